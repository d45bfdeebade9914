//go:build linux

package run

import (
	"bytes"
	"cmp"
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"syscall"
	"time"

	lockstep "lockstep.invalid/lockstep/clients/go"
)

const (
	killMargin    = 500 * time.Millisecond // between SIGKILL and the end of the grant
	termMarginMin = 600 * time.Millisecond // between SIGTERM and the end of the grant
	termGrace     = 5 * time.Second        // between SIGTERM and SIGKILL while the grant is safe
	// Timers stop while the machine sleeps, so the supervisor reads the clock at this interval.
	tick      = 200 * time.Millisecond
	quickTick = 10 * time.Millisecond
	never     = 2 * durationMax
	succeeded = "success"
)

// A supervisor runs the command, and ends it before its grant. All times are those of now.
type supervisor struct {
	call      *call
	guard     *link
	processes *descendants
	children  chan os.Signal
	blocked   uint64

	runID    string
	first    int          // the first process of the command; 0 after its exit
	status   int          // of that process
	sessions map[int]bool // those that belong to the command, whatever their environment
	daemons  []int        // the children that had left the command at the last search

	end, offered                   time.Duration // of the grant: the one that the guard has seen, and the newest
	maxHoldAt, leftoversAt, killAt time.Duration
	daemonsSince                   time.Duration
	expired, terminating           bool
	interruption                   syscall.Signal
	failure, stopCause             string
}

// supervise returns when no process of the command is left.
func (s *supervisor) supervise(grant *lockstep.Grant) {
	defer s.guard.send(doneMessage, 0)
	s.maxHoldAt, s.leftoversAt, s.killAt = now()+cmp.Or(s.call.maxHold, never), never, never
	s.offer(grant)
	if s.end = s.offered; now() >= s.termAt() {
		s.fail("doubt", notRenewed)
		return
	}
	s.runID = rand.Text()
	first, err := startProgram(s.call.words, s.call.variables(grant, s.runID), standardFiles, s.blocked)
	if err != nil {
		s.status = report(err)
		return
	}
	s.first, s.sessions = first, map[int]bool{first: true}
	s.guard.send(startedMessage, grant.Token())
	timer, received, isLost := time.NewTimer(0), s.guard.received, grant.Lost()
	for {
		select {
		case m, isOpen := <-received:
			if s.handle(m); !isOpen {
				received = nil
				s.fail("killed", "was killed while it held %s, so the command was killed too")
				s.killAt = min(s.killAt, now())
			}
		case <-isLost: // After a forced release, the next holder may already work.
			isLost = nil
			s.fail("doubt", "lost %s, and killed the command: it expired, or somebody released it by force")
			s.killAt = min(s.killAt, now())
		case <-s.children:
		case <-timer.C:
		}
		if s.isEmpty() {
			break
		}
		s.meetDeadlines()
		s.offer(grant)
		timer.Reset(s.pause())
	}
	// A command is not a success if a signal has ended the work that it left to its children.
	if s.status == 0 && s.terminating && s.interruption != 0 {
		s.status = 128 + int(s.interruption)
	}
}

// offer tells the guard of a renewal. It counts only after the guard has
// seen it, because a stopped guard can neither pass on signals nor guard.
func (s *supervisor) offer(grant *lockstep.Grant) {
	// The clock comes first: a pause between the two readings then makes the end earlier.
	if end := now() + grant.Remaining(); s.offered == s.end && end > s.end+quickTick {
		s.offered = end
		s.guard.send(deadlineMessage, int64(end))
	}
}

func (s *supervisor) termAt() time.Duration { return s.end - max(s.call.ttl/4, termMarginMin) }

func (s *supervisor) pause() time.Duration {
	t := now()
	switch {
	case t >= s.killAt: // Many rounds mean a process of another user, or one that hangs in the kernel.
		return min(tick, quickTick+max(0, t-s.killAt-time.Second)/4)
	case !s.expired && s.termAt()-t < 2*tick, s.first == 0 && s.leftoversAt != never:
		return quickTick
	}
	return min(tick, min(s.end-killMargin, s.killAt, s.maxHoldAt)-t)
}

func (s *supervisor) meetDeadlines() {
	t := now()
	if t >= s.termAt() && !s.expired {
		if s.expired = true; s.offered > s.end {
			s.fail("doubt", "was stopped for too long, so it has ended the command and given up %s")
		}
		s.fail("doubt", notRenewed)
		s.signalAll(syscall.SIGTERM)
	}
	if t >= s.maxHoldAt {
		s.maxHoldAt = never
		s.giveUp("max-hold", "it has run for its --max-hold of "+formatDuration(s.call.maxHold))
	}
	if t >= s.leftoversAt {
		s.leftoversAt = never
		s.handleLeftovers()
	}
	if t >= s.end-killMargin {
		s.killAt = min(s.killAt, t)
	}
	if t >= s.killAt {
		s.signalAll(syscall.SIGKILL)
	}
}

func (s *supervisor) handle(m message) {
	switch m.kind {
	case seenMessage:
		s.end = time.Duration(m.number)
	case signalMessage:
		s.passOn(syscall.Signal(m.number))
	case unhealthyMessage:
		times := map[bool]string{true: "time", false: "times"}[m.number == 1]
		s.giveUp("check failed", fmt.Sprintf("its --check has failed %d %s in a row", m.number, times))
	}
}

// passOn sends the signals of a terminal to the whole process group. The
// others have a meaning only for the program itself, and would end its children.
func (s *supervisor) passOn(signal syscall.Signal) {
	isInterruption := interruptions[signal] != ""
	if isInterruption {
		s.interruption = signal
	}
	switch {
	case signal == syscall.SIGTSTP:
		note("cannot suspend while it holds %s: end it with Ctrl-C", s.call.subject())
	case s.first == 0 && isInterruption:
		s.terminate()
	case s.first == 0:
	case isInterruption || signal == syscall.SIGWINCH:
		_ = syscall.Kill(-s.first, signal) // The process may belong to another user.
	default:
		_ = syscall.Kill(s.first, signal)
	}
}

func (s *supervisor) handleLeftovers() {
	if s.interruption != 0 || s.failure != "" {
		s.terminate()
		return
	}
	pids := strings.Trim(fmt.Sprint(s.processes.below(s.hasLeft)), "[]")
	note("the command has exited; keeping %s until its processes end: %s", s.call.subject(), pids)
}

func (s *supervisor) giveUp(cause, reason string) {
	if s.failure == "" {
		s.fail(cause, "stopped the command and gave up %s, because "+reason)
		s.terminate()
	}
}

func (s *supervisor) fail(cause, format string) {
	if s.failure == "" {
		s.failure, s.stopCause = fmt.Sprintf(format, s.call.subject()), cause
	}
}

func (s *supervisor) terminate() {
	if !s.terminating {
		s.terminating, s.killAt = true, min(s.killAt, now()+termGrace)
		s.signalAll(syscall.SIGTERM)
	}
}

func (s *supervisor) signalAll(signal syscall.Signal) {
	var pids []int
	if s.first != 0 {
		pids = append(pids, s.first)
	}
	if signal == syscall.SIGKILL && !s.processes.hasProc {
		signalGroups(pids, signal) // The search takes long.
	}
	pids = append(pids, s.processes.below(s.hasLeft)...)
	for _, pid := range pids {
		s.sessions[sessionOf(pid)] = true // The death of its parent must not make it a daemon.
	}
	signalGroups(pids, signal)
}

// hasLeft reports whether an orphan is a daemon that has left the command. It
// and all its descendants then have a new session, and lack the id.
func (s *supervisor) hasLeft(pid int) bool {
	if !s.processes.hasProc || s.sessions[sessionOf(pid)] {
		return false
	}
	environment, err := os.ReadFile(fmt.Sprintf("/proc/%d/environ", pid))
	if bytes.Contains(environment, []byte(s.runID)) || errors.Is(err, syscall.EMFILE) || errors.Is(err, syscall.ENFILE) {
		return false
	}
	children, _ := listedChildren(pid) // The process may have exited.
	return !slices.ContainsFunc(children, func(child int) bool { return !s.hasLeft(child) })
}

func (s *supervisor) isEmpty() bool {
	hasChildren := reap(0, func(pid int, status syscall.WaitStatus) {
		if pid == s.first {
			s.first, s.status, s.leftoversAt = 0, statusOf(status), now()+time.Second
		}
	})
	if !hasChildren || s.first != 0 || !s.processes.hasProc {
		return !hasChildren
	}
	// A process has no environment while it starts a program or exits, so one search is not enough.
	children := s.processes.children()
	if slices.ContainsFunc(children, func(child int) bool { return !s.hasLeft(child) }) {
		children = nil
	}
	if children == nil || !slices.Equal(children, s.daemons) {
		s.daemons, s.daemonsSince = children, now()
	}
	return children != nil && now()-s.daemonsSince >= tick
}

// result returns the value of Lockstep-Result.
func (s *supervisor) result() string {
	switch cause := cmp.Or(s.stopCause, interruptions[s.interruption]); {
	case cause != "":
		return "stopped;" + cause
	case s.status != 0:
		return fmt.Sprint("failure;exit status ", s.status)
	}
	return succeeded
}
