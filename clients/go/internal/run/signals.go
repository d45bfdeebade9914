//go:build linux

package run

import (
	"os"
	"os/signal"
	"slices"
	"syscall"
	"unsafe"
)

const firstRealTime, lastRealTime = syscall.Signal(34), syscall.Signal(64)

// Signals has the signals that the caller ignores and blocks. Bit 0 is signal 1.
type Signals struct{ Ignored, Blocked uint64 }

// interruptions ask a program to end.
var interruptions = map[syscall.Signal]string{
	syscall.SIGHUP: "SIGHUP", syscall.SIGINT: "SIGINT", syscall.SIGQUIT: "SIGQUIT", syscall.SIGTERM: "SIGTERM",
}

// crashes end the process as they would end any other. The runtime would exit with 2, which means a wrong argument.
var crashes = []syscall.Signal{syscall.SIGILL, syscall.SIGTRAP, syscall.SIGBUS, syscall.SIGFPE, syscall.SIGSEGV, syscall.SIGSYS}

func isPassedOn(s syscall.Signal) bool {
	switch s {
	case syscall.SIGABRT, syscall.SIGUSR1, syscall.SIGUSR2, syscall.SIGALRM, syscall.SIGTSTP, syscall.SIGWINCH, syscall.SIGPWR:
		return true
	}
	return interruptions[s] != "" || s >= firstRealTime
}

// catch returns the signals that the guard passes on, and SIGCHLD. It ignores those that
// the caller ignores. A child inherits that, and gets the default action for all others.
func (caller Signals) catch() (passedOn, children chan os.Signal) {
	passedOn, children = make(chan os.Signal, 256), make(chan os.Signal, 1)
	fatal := make(chan os.Signal, 1)
	go func() { dieOf((<-fatal).(syscall.Signal)) }()
	for s := syscall.SIGHUP; s <= lastRealTime; s++ {
		switch {
		case s == syscall.SIGCHLD:
			signal.Notify(children, s)
		case caller.Ignored&(1<<(s-1)) != 0 || handlerOf(s) == ignoreHandler:
			signal.Ignore(s)
		case s == syscall.SIGPIPE:
			signal.Notify(make(chan os.Signal, 1), s) // A closed standard error must not end this process.
		case isPassedOn(s):
			signal.Notify(passedOn, s)
		case slices.Contains(crashes, s):
			signal.Notify(fatal, s)
		}
	}
	return passedOn, children
}

// An action is the kernel's struct sigaction. Its first word is the handler.
type action [4]uintptr

const ignoreHandler = 1

func handlerOf(s syscall.Signal) uintptr {
	var present action
	syscall.RawSyscall6(syscall.SYS_RT_SIGACTION, uintptr(s), 0, uintptr(unsafe.Pointer(&present)), 8, 0, 0)
	return present[0]
}

// dieOf returns only in the first process of a container, which no default action ends.
func dieOf(s syscall.Signal) {
	syscall.RawSyscall6(syscall.SYS_RT_SIGACTION, uintptr(s), uintptr(unsafe.Pointer(new(action))), 0, 8, 0, 0)
	_ = syscall.Kill(os.Getpid(), s)
}

// setMask blocks these signals on the calling thread, and returns the former ones.
func setMask(blocked uint64) (former uint64) {
	const replace = 2
	syscall.RawSyscall6(syscall.SYS_RT_SIGPROCMASK, replace, uintptr(unsafe.Pointer(&blocked)), uintptr(unsafe.Pointer(&former)), 8, 0, 0)
	return former
}
