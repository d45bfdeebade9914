//go:build linux

package run

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"slices"
	"syscall"
	"time"
)

// A state is what a poll has found out about a command.
type state struct {
	hasExited bool  // The first process has exited.
	status    int   // of the first process, as a shell reports it; 0 unless hasExited
	hasEnded  bool  // No process of the command is left. It implies hasExited.
	daemons   []int // the orphans that have left the command; nil unless hasEnded
}

// A command knows which descendants of the holder belong to the user's command, and signals them.
// A process belongs to it if it is in one of its sessions, has its id, or descends from such a process.
type command struct {
	all   *descendants
	runID string
	first int // is valid until state.hasExited
	state state

	// The sessions whose processes belong to the command, whatever their environment. It never shrinks.
	sessions map[int]bool
	// The sessions of the orphans that began just before SIGKILL ended the first process.
	// Their processes leave only if their environment shows that the user has removed the id.
	recentSessions map[int]bool
	// When a poll first found each present orphan. It changes only while the first process runs.
	orphanedAt map[int]time.Duration

	// All children at the last poll, if each had left the command; otherwise nil.
	leaving      []int
	leavingSince time.Duration // the first poll that found this list
}

func newCommand(all *descendants, first int, runID string) *command {
	return &command{all: all, runID: runID, first: first, sessions: map[int]bool{first: true}, recentSessions: map[int]bool{}}
}

// poll reaps the children that have ended. The caller repeats it at least once in a tick.
func (c *command) poll() state {
	if !c.state.hasExited {
		c.recordOrphans()
	}
	hasChildren := reap(0, func(pid int, status syscall.WaitStatus) {
		if pid == c.first && !c.state.hasExited {
			c.exited(status)
		}
	})
	if !hasChildren {
		c.state.hasEnded = true
	} else if c.state.hasExited && c.all.hasProc {
		c.findDaemons()
	}
	return c.state
}

func (c *command) recordOrphans() {
	former := c.orphanedAt
	c.orphanedAt = map[int]time.Duration{}
	for _, pid := range c.all.adopted() {
		since, isKnown := former[pid]
		if !isKnown {
			since = now()
		}
		c.orphanedAt[pid] = since
	}
}

func (c *command) exited(status syscall.WaitStatus) {
	c.state.hasExited, c.state.status = true, statusOf(status)
	if (status.Signaled() || reportsSignal(c.state.status)) && c.all.hasProc {
		c.keepNewOrphans(status.Signal() == syscall.SIGKILL)
	}
}

// reportsSignal recognizes the status of a script whose program has died of a signal. Ordinary failures
// give the others: 129 is git's wrong usage, 141 comes from "| head", and programs choose higher ones.
func reportsSignal(status int) bool { return status >= 130 && status <= 143 && status != 141 }

// keepNewOrphans keeps the processes that have lost their parent with the first process.
// The kernel does not tell when it has passed on an orphan, so those of the last tick count too.
// A new process counts only after SIGKILL, because a script's trap may have started it as a daemon.
func (c *command) keepNewOrphans(wasKilled bool) {
	t := now()
	isEarlier := func(pid int) bool {
		since, isKnown := c.orphanedAt[pid]
		return isKnown && t-since >= tick
	}
	for _, pid := range c.all.below(isEarlier) {
		if t-startOf(pid) >= time.Second {
			c.sessions[sessionOf(pid)] = true
		} else if wasKilled {
			c.recentSessions[sessionOf(pid)] = true
		}
	}
}

// findDaemons ends the command if only daemons are left. One search is not
// enough, because a process has no environment while it starts a program or exits.
func (c *command) findDaemons() {
	children := c.all.children()
	if !c.haveLeft(children) {
		children = nil
	}
	if children == nil || !slices.Equal(children, c.leaving) {
		c.leaving, c.leavingSince = children, now()
	} else if now()-c.leavingSince >= tick {
		c.state.hasEnded, c.state.daemons = true, children
	}
}

// hasLeft reports whether an orphan is a daemon that has left the command. It
// and all its descendants then have a new session, and lack the id.
func (c *command) hasLeft(pid int) bool {
	session := sessionOf(pid)
	if !c.all.hasProc || c.sessions[session] {
		return false
	}
	environment, err := os.ReadFile(fmt.Sprintf("/proc/%d/environ", pid))
	if bytes.Contains(environment, []byte(c.runID)) || errors.Is(err, syscall.EMFILE) || errors.Is(err, syscall.ENFILE) {
		return false
	}
	if c.recentSessions[session] && !bytes.Contains(environment, []byte("LOCKSTEP_LOCK_TOKEN=")) {
		return false
	}
	children, _ := listedChildren(pid) // The process may have exited.
	return c.haveLeft(children)
}

func (c *command) haveLeft(pids []int) bool {
	return !slices.ContainsFunc(pids, func(pid int) bool { return !c.hasLeft(pid) })
}

func (c *command) members() []int { return c.all.below(c.hasLeft) }

// keepMembers comes before a signal, because the death of a parent must not make its child a daemon.
// The present orphans are then no victims of that signal.
func (c *command) keepMembers() []int {
	members := c.members()
	for _, pid := range members {
		c.sessions[sessionOf(pid)] = true
	}
	if !c.state.hasExited {
		c.orphanedAt = map[int]time.Duration{}
		for _, pid := range c.all.adopted() {
			c.orphanedAt[pid] = now() - tick
		}
	}
	return members
}

func (c *command) signalFirst(signal syscall.Signal) { _ = syscall.Kill(c.first, signal) }

func (c *command) signalGroup(signal syscall.Signal) {
	if interruptions[signal] != "" && c.all.hasProc { // Without /proc, no process can leave.
		c.keepMembers()
	}
	_ = syscall.Kill(-c.first, signal) // The process may belong to another user.
}

func (c *command) signalAll(signal syscall.Signal) {
	var pids []int
	if !c.state.hasExited {
		pids = append(pids, c.first)
	}
	if signal == syscall.SIGKILL && !c.all.hasProc {
		signalGroups(pids, signal) // The search takes long.
	}
	signalGroups(append(pids, c.keepMembers()...), signal)
}
