//go:build linux

package run

import (
	"fmt"
	"os"
	"slices"
	"sync/atomic"
	"syscall"
	"time"

	"lockstep.invalid/lockstep/clients/go/internal/clock"
)

// The guard kills the command this long before the end of the grant, if the holder has not.
const guardMargin = 300 * time.Millisecond

const (
	notRenewed = "could not renew %s in time, and stopped the command: check the cluster and the network, or give a longer --ttl"
	holderDied = "the process that held the grant has died, so the command was killed: run it again"
)

var now = clock.System()

// A guardPhase tells whether the guard must end a command if the holder fails.
type guardPhase int

const (
	// The command has no process, before the grant and after its end. Next: guarding, at the first deadline.
	unguarded guardPhase = iota
	// The command may have a process. Next: overdue, or unguarded when it has ended.
	guarding
	// The deadline has passed, but a later one may be unread. Next: guarding if so, and otherwise unguarded.
	overdue
)

// A guard is the process that the user has started, and the parent of the holder. It ends the command if the holder dies or hangs.
type guard struct {
	call      *call
	link      *link
	processes *descendants
	inherited []int // the children that this process had before its exec
	check     *check

	// After the start, exactly one of these is set.
	holder int                 // until the guard has reaped it
	status *syscall.WaitStatus // of the holder

	phase    guardPhase
	deadline <-chan time.Time // is nil exactly in unguarded
	failure  string           // is set if the guard has killed the command at the deadline

	interrupted atomic.Bool // SIGINT has arrived. Only this field belongs to two goroutines.
}

func guardHolder(self string, arguments []string, c *call, caller Signals) (err error) {
	g := &guard{call: c, check: &check{call: c}}
	signals, children := caller.catch()
	if g.processes, err = adoptOrphans(); err != nil {
		return err
	}
	if g.reap() {
		g.inherited = g.processes.children()
	}
	if err := g.startHolder(self, arguments, caller); err != nil {
		return fmt.Errorf("cannot start the process that holds the grant: %v. Check the limits of processes and files, and call lockstep-run by its path", err)
	}
	go g.passOn(signals)
	for received := g.link.received; received != nil || g.status == nil; {
		select {
		case m, isOpen := <-received:
			if isOpen {
				g.handle(m)
			} else {
				received = nil
			}
		case <-children:
			g.reap()
		case <-g.check.due:
			g.check.advance(g.link)
		case <-g.deadline:
			g.expire()
		}
	}
	return g.finish()
}

// startHolder leaves the word "lockstep" out of the arguments, so that pkill -f lockstep ends only one process.
func (g *guard) startHolder(self string, arguments []string, caller Signals) error {
	ends, err := syscall.Socketpair(syscall.AF_UNIX, syscall.SOCK_STREAM, 0)
	if err != nil {
		return err
	}
	defer syscall.Close(ends[1])
	g.link = newLink(ends[0])
	words := append([]string{holderName, holderWord, fmt.Sprint(ends[1], caller.Ignored, caller.Blocked)}, arguments...)
	attributes := &syscall.ProcAttr{Env: os.Environ(), Files: standardFiles, Sys: &syscall.SysProcAttr{Setsid: true}}
	if g.holder, err = syscall.ForkExec("/proc/self/exe", words, attributes); err != nil {
		if self, err = findProgram(self); err == nil {
			g.holder, err = syscall.ForkExec(self, words, attributes)
		}
	}
	return err
}

func (g *guard) passOn(signals chan os.Signal) {
	for s := range signals {
		if s == syscall.SIGINT {
			g.interrupted.Store(true)
		}
		g.link.send(signalMessage, int64(s.(syscall.Signal)))
	}
}

func (g *guard) handle(m message) {
	switch m.kind {
	case deadlineMessage:
		g.phase, g.deadline = guarding, time.After(time.Duration(m.number)-guardMargin-quickTick-now())
		go g.link.send(seenMessage, m.number) // A full socket must not block the deadline.
	case startedMessage:
		g.check.begin(m.number)
	case doneMessage:
		g.phase, g.deadline = unguarded, nil
		g.check.stop()
	}
}

// expire first leaves a moment for the messages that have arrived while this process was stopped.
func (g *guard) expire() {
	if g.phase == guarding {
		g.phase, g.deadline = overdue, time.After(quickTick)
		return
	}
	g.failure = fmt.Sprintf(notRenewed, g.call.subject())
	g.killAll()
}

// reap also continues a stopped holder, and reaps the orphans of a container.
func (g *guard) reap() bool {
	return reap(syscall.WUNTRACED, func(pid int, status syscall.WaitStatus) {
		switch {
		case status.Stopped() && pid == g.holder:
			_ = syscall.Kill(pid, syscall.SIGCONT) // The deadline covers a failure.
		case status.Stopped():
		case pid == g.holder:
			g.status, g.holder = &status, 0
		case pid == g.check.pid:
			g.check.exited(statusOf(status), g.link)
		}
	})
}

// killAll kills the holder too, and returns when no process of the command is left.
func (g *guard) killAll() {
	g.check.stop()
	isForeign := func(child int) bool { return slices.Contains(g.inherited, child) || sessionOf(child) == sessionOf(0) }
	for empty, pause := 0, time.Millisecond; empty < g.processes.searchesForAll() && g.reap(); empty++ {
		pids := g.processes.below(isForeign)
		if g.holder != 0 { // Without a free descriptor, the search finds only orphans.
			pids = append(pids, g.holder)
		}
		if len(pids) > 0 {
			signalGroups(pids, syscall.SIGKILL)
			time.Sleep(pause)
			empty, pause = -1, min(pause+pause/4, time.Second)
		}
	}
	g.phase, g.deadline = unguarded, nil
}

func (g *guard) finish() error {
	if g.phase != unguarded {
		g.killAll()
		return exit{lost, holderDied}
	}
	switch status := statusOf(*g.status); {
	case g.status.Signaled() && g.failure != "":
		return exit{lost, g.failure}
	case g.status.Signaled():
		return exit{lost, "the process that holds " + g.call.subject() + " was killed: check whether the command has run"}
	case status == 128+int(syscall.SIGINT) && g.interrupted.Load():
		flush(tick)
		dieOf(syscall.SIGINT) // A calling shell ends its loop only if SIGINT ends this process.
	}
	return exit{status: g.status.ExitStatus()}
}
