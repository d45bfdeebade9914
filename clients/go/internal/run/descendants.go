//go:build linux

package run

import (
	"bytes"
	"fmt"
	"io"
	"math"
	"os"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"unsafe"
)

// Without /proc, each search probes the nearPids ids after this process's own, and the next partPids of all ids.
const pidsMax, nearPids, partPids = 1 << 22, 1 << 15, 1 << 18

// descendants finds the processes below this one. Only one goroutine may use it.
type descendants struct {
	hasProc  bool     // The files in /proc list children, and belong to this namespace.
	orphans  *os.File // the children file of the first thread, which adopts orphans; kept open in case descriptors run out
	nextPart int
}

// adoptOrphans makes this process a subreaper, so that no descendant can leave it.
func adoptOrphans() (*descendants, error) {
	const setChildSubreaper = 36
	if _, _, err := syscall.RawSyscall(syscall.SYS_PRCTL, setChildSubreaper, 1, 0); err != 0 {
		return nil, fmt.Errorf("cannot guard a command, because the system refuses a subreaper (%v): allow prctl, or use 'lockstep'", err)
	}
	reserveThreads()
	self, _ := os.Readlink("/proc/self")
	orphans, err := os.Open("/proc/self/task/" + self + "/children")
	return &descendants{hasProc: err == nil && self == strconv.Itoa(os.Getpid()), orphans: orphans}, nil
}

// reserveThreads leaves idle threads behind. The runtime dies if it needs one more at a limit of processes.
func reserveThreads() {
	const spare = 3
	var locked sync.WaitGroup
	locked.Add(spare)
	for range spare {
		go func() {
			runtime.LockOSThread()
			defer runtime.UnlockOSThread()
			locked.Done()
			locked.Wait()
		}()
	}
	locked.Wait()
}

// reap passes on each child that has ended, or with WUNTRACED has stopped. It reports whether any child is left.
func reap(options int, changed func(pid int, status syscall.WaitStatus)) bool {
	for {
		var status syscall.WaitStatus
		pid, err := syscall.Wait4(-1, &status, syscall.WNOHANG|options, nil)
		if pid > 0 {
			changed(pid, status)
		} else if err != syscall.EINTR {
			return err == nil
		}
	}
}

// below returns the children that are not spared, and with /proc their descendants.
// A process whose parent exits during the search becomes a child, so it lists the children until none is new.
func (d *descendants) below(isSpared func(child int) bool) (found []int) {
	if !d.hasProc {
		return slices.DeleteFunc(d.children(), isSpared)
	}
	const listingsMax = 8 // A command can make new orphans without end.
	isKnown := map[int]bool{}
	for range listingsMax {
		searched := len(found)
		for _, child := range d.children() {
			if !isKnown[child] && !isSpared(child) {
				found = append(found, child)
			}
			isKnown[child] = true
		}
		if len(found) == searched {
			break
		}
		for ; searched < len(found); searched++ {
			next, _ := listedChildren(found[searched]) // The process may have exited.
			for _, pid := range next {
				isKnown[pid] = true
			}
			found = append(found, next...)
		}
	}
	return found
}

func (d *descendants) children() (found []int) {
	self := os.Getpid()
	if d.hasProc {
		if found, err := listedChildren(self); err == nil {
			return found
		}
		return d.adopted()
	}
	part := d.nextPart
	d.nextPart = (part + partPids) % pidsMax
	for _, ids := range [][2]int{{self, self + nearPids}, {part, part + partPids}} {
		for pid := ids[0] + 1; pid <= ids[1]; pid++ {
			const byPid, options = 1, syscall.WEXITED | syscall.WNOHANG | syscall.WNOWAIT
			var info [128]byte
			_, _, err := syscall.RawSyscall6(syscall.SYS_WAITID, byPid, uintptr(pid), uintptr(unsafe.Pointer(&info)), options, 0, 0)
			if err == 0 && !slices.Contains(found, pid) {
				found = append(found, pid)
			}
		}
	}
	return found
}

// adopted returns the orphans, and the children that the first thread has started. It needs /proc, but no new descriptor.
func (d *descendants) adopted() []int {
	list, _ := io.ReadAll(io.NewSectionReader(d.orphans, 0, math.MaxInt32)) // The caller searches again.
	return pidsIn(list)
}

// searchesForAll returns the number of calls of children that together find each child.
func (d *descendants) searchesForAll() int {
	if d.hasProc {
		return 1
	}
	return pidsMax / partPids
}

func listedChildren(parent int) (children []int, err error) {
	threads, err := os.ReadDir(fmt.Sprintf("/proc/%d/task", parent))
	for _, entry := range threads {
		thread, _ := strconv.Atoi(entry.Name())
		children = append(children, childrenOfThread(parent, thread)...)
	}
	return children, err
}

func childrenOfThread(parent, thread int) []int {
	list, _ := os.ReadFile(fmt.Sprintf("/proc/%d/task/%d/children", parent, thread)) // The thread may have exited.
	return pidsIn(list)
}

func pidsIn(list []byte) (pids []int) {
	for word := range strings.FieldsSeq(string(list)) {
		pid, _ := strconv.Atoi(word)
		pids = append(pids, pid)
	}
	return pids
}

// signalGroups sends one signal to each process group of these processes, which includes
// their newest children. No other process can be in such a group, because each is in a new session.
func signalGroups(pids []int, s syscall.Signal) {
	signalled := map[int]bool{syscall.Getpgrp(): true}
	for _, pid := range pids {
		if group, err := syscall.Getpgid(pid); err == nil && group > 1 && !signalled[group] {
			signalled[group] = true
			_ = syscall.Kill(-group, s) // The caller searches again.
		}
	}
}

// nameOf returns the name of a process, also of a zombie. It returns "" if /proc does not tell.
func nameOf(pid int) string {
	name, _ := os.ReadFile(fmt.Sprintf("/proc/%d/comm", pid))
	return strings.TrimSuffix(string(name), "\n")
}

func environmentOf(pid int) ([]byte, error) { return os.ReadFile(fmt.Sprintf("/proc/%d/environ", pid)) }

// isForkWithoutExec reports whether a process still runs the program that it has inherited, and is not exiting.
func isForkWithoutExec(pid int) bool {
	const flagsField = 6                  // counted from the field after the name
	const exiting, forkNoExec = 0x4, 0x40 // the kernel's PF_EXITING and PF_FORKNOEXEC
	stat, _ := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	fields := strings.Fields(string(stat[bytes.LastIndexByte(stat, ')')+1:]))
	if len(fields) <= flagsField {
		return false
	}
	flags, _ := strconv.ParseUint(fields[flagsField], 10, 64)
	return flags&(exiting|forkNoExec) == forkNoExec
}

func sessionOf(pid int) int {
	session, _, _ := syscall.RawSyscall(syscall.SYS_GETSID, uintptr(pid), 0, 0)
	return int(session)
}
