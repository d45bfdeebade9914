//go:build linux

package run

import (
	"bytes"
	"errors"
	"slices"
	"syscall"
	"time"
)

// A state is what a poll has found out about a command.
type state struct {
	hasExited bool // The first process has exited.
	status    int  // of the first process, as a shell reports it; 0 unless hasExited
	signalled bool // The first process has died of a signal.
	hasEnded  bool // No process of the command is left. It implies hasExited.
}

// A command knows which descendants of the holder belong to the user's command, and signals them.
// If daemons can leave, a process belongs to it only if it is in one of its sessions, has the run id in its environment, or descends from such a process.
type command struct {
	all   *descendants
	runID string
	first int // the pid of the process that the holder has started; valid until state.hasExited
	state state

	daemonsLeave bool // Otherwise each descendant belongs to the command.

	// The sessions whose processes belong to the command, whatever their environment. It never shrinks.
	sessions map[int]bool
	orphans  *orphanTracker // is used only until state.hasExited

	// All children at the last poll, if each had left the command; otherwise nil.
	leaving      []int
	leavingSince time.Duration // the first poll that found this list
}

func newCommand(all *descendants, first int, runID string, keepsDaemons bool) *command {
	orphans := &orphanTracker{all: all, first: first}
	return &command{
		all: all, runID: runID, first: first, daemonsLeave: all.hasProc && !keepsDaemons,
		sessions: map[int]bool{first: true}, orphans: orphans,
	}
}

// poll reaps the children that have ended. The caller repeats it at least once in a tick.
func (c *command) poll() state {
	if !c.state.hasExited && c.daemonsLeave {
		c.orphans.update()
	}
	hasChildren := reap(0, func(pid int, status syscall.WaitStatus) {
		if pid == c.first && !c.state.hasExited {
			c.exited(status)
		}
	})
	if !hasChildren {
		c.state.hasEnded = true
	} else if c.state.hasExited && c.daemonsLeave {
		c.findDaemons()
	}
	return c.state
}

// exited trusts only the wait status to show a death by signal, because a command may itself exit with 137.
func (c *command) exited(status syscall.WaitStatus) {
	c.state.hasExited, c.state.status, c.state.signalled = true, statusOf(status), status.Signaled()
	if c.state.signalled && c.daemonsLeave {
		c.bindSessions(c.orphans.formerDescendants())
	}
}

// bindSessions adds the sessions of these processes to the command, so that none of them can become a daemon.
func (c *command) bindSessions(pids []int) {
	for _, pid := range pids {
		c.sessions[sessionOf(pid)] = true
	}
}

// findDaemons ends the command if only daemons are left. One search is not
// enough, because a process has no environment while it starts a program or exits.
func (c *command) findDaemons() {
	children := c.all.children()
	if !c.areDaemons(children) {
		children = nil
	}
	if children == nil || !slices.Equal(children, c.leaving) {
		c.leaving, c.leavingSince = children, now()
	} else if now()-c.leavingSince >= tick {
		c.state.hasEnded = true
	}
}

// isDaemon reports whether an orphan is a daemon that has left the command. It
// and all its descendants then have a new session, and lack the run id.
func (c *command) isDaemon(pid int) bool {
	if !c.daemonsLeave || c.sessions[sessionOf(pid)] {
		return false
	}
	environment, err := environmentOf(pid)
	if bytes.Contains(environment, []byte(c.runID)) || errors.Is(err, syscall.EMFILE) || errors.Is(err, syscall.ENFILE) {
		return false
	}
	children, err := listedChildren(pid)
	if err != nil && syscall.Kill(pid, 0) != syscall.ESRCH {
		return false // The process has not exited, but /proc hides it and its children, as with hidepid.
	}
	return c.areDaemons(children)
}

func (c *command) areDaemons(pids []int) bool {
	return !slices.ContainsFunc(pids, func(pid int) bool { return !c.isDaemon(pid) })
}

func (c *command) members() []int { return c.all.below(c.isDaemon) }

func (c *command) signalFirst(signal syscall.Signal) { _ = syscall.Kill(c.first, signal) }

// signalGroup first binds the sessions of the members, because the death of a parent must not make its child a daemon.
func (c *command) signalGroup(signal syscall.Signal) {
	if interruptions[signal] != "" && c.daemonsLeave {
		c.bindSessions(c.members())
	}
	_ = syscall.Kill(-c.first, signal) // The process may belong to another user.
}

// signalAll binds the sessions of the members, as signalGroup does.
func (c *command) signalAll(signal syscall.Signal) {
	var pids []int
	if !c.state.hasExited {
		pids = append(pids, c.first)
	}
	if signal == syscall.SIGKILL && !c.all.hasProc {
		signalGroups(pids, signal) // Kill these first, because a search without /proc is slow.
	}
	members := c.members()
	c.bindSessions(members)
	signalGroups(append(pids, members...), signal)
}
