//go:build linux

package run

import (
	"cmp"
	"fmt"
	"os"
	"strings"
	"syscall"
	"time"
)

const (
	killMargin    = 500 * time.Millisecond // between SIGKILL and the end of the grant
	termMarginMin = 600 * time.Millisecond // between SIGTERM and the end of the grant
	termGrace     = 5 * time.Second        // between SIGTERM and SIGKILL while the grant is safe
	drainTime     = time.Second            // for the other processes to exit after the first one
	// Timers stop while the machine sleeps, so the supervisor reads the clock at this interval.
	tick      = 200 * time.Millisecond
	quickTick = 10 * time.Millisecond
	never     = 2 * durationMax
	succeeded = "success"
)

// A phase tells how far the command is. The reasons to stop it can arise in any phase.
type phase int

const (
	// No process has started. Next: running, unless the grant is in doubt or the program cannot start.
	starting phase = iota
	// The first process runs. Next: draining or ended.
	running
	// The first process has exited, and the others have drainTime to exit. Next: outlived or ended.
	draining
	// Processes have outlived the first one. The supervisor has reported or terminated them. Next: ended.
	outlived
	// No process is left, so the holder may release the grant.
	ended
)

// processes are those of a command that has started. The type command implements them, and tests replace it.
type processes interface {
	poll() state
	members() []int
	signalFirst(syscall.Signal) // only in the phase running
	signalGroup(syscall.Signal) // only in the phase running
	signalAll(syscall.Signal)
}

// A supervisor decides when the command gets which signal, so that it ends before its grant.
// Only the holder's main goroutine uses it. All times are readings of the clock now().
type supervisor struct {
	call      *call
	remaining func() time.Duration            // of the grant
	tellGuard func(kind string, number int64) // sends a message

	phase     phase
	processes processes     // is nil in starting
	status    int           // of the first process, from draining on; or of a failed start
	signalled bool          // The first process has died of a signal.
	drainedAt time.Duration // the end of draining; has no meaning in other phases

	// The end of the grant: the one that the guard has confirmed, and the last one sent to it.
	// Both only grow, and end <= offered. While they differ, the supervisor offers no further one.
	end, offered time.Duration

	maxHoldAt time.Duration // is never without --max-hold, and after it has passed
	killAt    time.Duration // From then on, each step sends SIGKILL. It only moves to earlier times.

	// Each of these records that all processes have got one SIGTERM, and stays set.
	expired     bool // at the deadline. It sets no killAt, so a renewal gives the command more time.
	terminating bool // for another reason. It has set killAt.

	stopRequested bool          // --max-hold or --check asks for the end. It stays set.
	graceEnd      time.Duration // 0 until expired; then the time for SIGKILL without a renewal. stopRequested waits for it.

	interruption syscall.Signal // the last signal that has asked the command to end, or 0
	// The first reason for the exit status 76, as a message and as a word of the result. Both or neither are set.
	failure, stopCause string
}

func newSupervisor(c *call, remaining func() time.Duration, tellGuard func(string, int64)) *supervisor {
	s := &supervisor{call: c, remaining: remaining, tellGuard: tellGuard, maxHoldAt: now() + cmp.Or(c.maxHold, never), killAt: never}
	s.offer()
	s.end = s.offered
	return s
}

// start reports whether the command runs.
func (s *supervisor) start(launch func() (processes, error)) bool {
	if now() >= s.termAt() {
		s.fail("doubt", notRenewed)
		return false
	}
	started, err := launch()
	if err != nil {
		s.status = report(err)
		return false
	}
	s.phase, s.processes = running, started
	return true
}

// supervise returns when no process of the command is left.
func (s *supervisor) supervise(received <-chan message, isLost <-chan struct{}, children <-chan os.Signal) {
	timer := time.NewTimer(0)
	for s.phase != ended {
		select {
		case m, isOpen := <-received:
			if isOpen {
				s.handle(m)
			} else {
				received = nil
				s.guardDied()
			}
		case <-isLost:
			isLost = nil
			s.grantLost()
		case <-children:
		case <-timer.C:
		}
		s.step()
		timer.Reset(s.pause())
	}
}

// step follows each event, and each pause.
func (s *supervisor) step() {
	found := s.processes.poll()
	if found.hasExited && s.phase == running {
		s.phase, s.status, s.signalled, s.drainedAt = draining, found.status, found.signalled, now()+drainTime
	}
	if found.hasEnded {
		s.finish()
		return
	}
	s.meetDeadlines()
	s.offer()
}

func (s *supervisor) finish() {
	s.phase = ended
	// A command is not a success if a signal has ended the work that it left to its children.
	if s.status == 0 && s.terminating && s.interruption != 0 {
		s.status = 128 + int(s.interruption)
	}
}

// offer tells the guard of a renewal. The renewal counts only after the guard has confirmed
// it, because a stopped guard can neither pass on signals nor kill the command.
func (s *supervisor) offer() {
	// The clock comes first: a pause between the two readings then makes the end earlier.
	end := now() + s.remaining()
	if s.offered == s.end && end > s.end+quickTick {
		s.offered = end
		s.tellGuard(deadlineMessage, int64(end))
	}
}

func (s *supervisor) termAt() time.Duration { return s.end - max(s.call.ttl/4, termMarginMin) }

// pause returns the time until the next step.
func (s *supervisor) pause() time.Duration {
	t := now()
	switch {
	case t >= s.killAt: // Many rounds mean a process of another user, or one that hangs in the kernel.
		return min(tick, quickTick+max(0, t-s.killAt-time.Second)/4)
	case !s.expired && s.termAt()-t < 2*tick, s.phase == draining:
		return quickTick
	}
	return min(tick, min(s.end-killMargin, s.killAt, s.maxHoldAt)-t)
}

func (s *supervisor) meetDeadlines() {
	t := now()
	if t >= s.termAt() && !s.expired {
		s.expire()
	}
	if t >= s.maxHoldAt {
		s.maxHoldAt = never
		s.giveUp("max-hold", "it has run for its --max-hold of "+formatDuration(s.call.maxHold))
	}
	if s.phase == draining && t >= s.drainedAt {
		s.phase = outlived
		s.handleLeftovers()
	}
	if t >= s.end-killMargin {
		s.killAt = min(s.killAt, t)
	}
	if t >= s.killAt {
		s.processes.signalAll(syscall.SIGKILL)
	} else if s.stopRequested && t >= s.graceEnd {
		s.terminate()
	}
}

func (s *supervisor) expire() {
	s.expired, s.graceEnd = true, s.end-killMargin
	if s.offered > s.end {
		s.fail("doubt", "was stopped for too long, so it has ended the command and given up %s")
	} else {
		s.fail("doubt", notRenewed)
	}
	s.processes.signalAll(syscall.SIGTERM)
}

func (s *supervisor) handle(m message) {
	switch m.kind {
	case seenMessage:
		s.end = time.Duration(m.number)
	case signalMessage:
		s.passOn(syscall.Signal(m.number))
	case unhealthyMessage:
		times := "times"
		if m.number == 1 {
			times = "time"
		}
		s.giveUp("check failed", fmt.Sprintf("its --check has failed %d %s in a row", m.number, times))
	}
}

func (s *supervisor) guardDied() {
	s.fail("killed", "was killed while it held %s, so the command was killed too")
	s.killAt = min(s.killAt, now())
}

// grantLost leaves no grace. After a forced release, the next holder may already work.
func (s *supervisor) grantLost() {
	s.fail("doubt", "lost %s, and killed the command: it expired, or somebody released it by force")
	s.killAt = min(s.killAt, now())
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
	case s.phase != running && isInterruption:
		s.terminate()
	case s.phase != running: // The process that the signal is for has exited.
	case isInterruption || signal == syscall.SIGWINCH:
		s.processes.signalGroup(signal)
	default:
		s.processes.signalFirst(signal)
	}
}

func (s *supervisor) handleLeftovers() {
	if s.interruption != 0 || s.failure != "" || s.signalled {
		s.terminate()
		return
	}
	pids := strings.Trim(fmt.Sprint(s.processes.members()), "[]")
	note("the command has exited; keeping %s until its processes end: %s", s.call.subject(), pids)
}

// giveUp also ends a command that has survived the SIGTERM of an outage. It does not shorten
// the grace of that SIGTERM, because a server fails its check while it shuts down.
func (s *supervisor) giveUp(cause, reason string) {
	s.fail(cause, "stopped the command and gave up %s, because "+reason)
	s.stopRequested = true
}

// fail records only the first reason. The format has one %s, for the subject.
func (s *supervisor) fail(cause, format string) {
	if s.failure == "" {
		s.failure, s.stopCause = fmt.Sprintf(format, s.call.subject()), cause
	}
}

// terminate acts only once. SIGKILL follows after termGrace at the latest.
func (s *supervisor) terminate() {
	if !s.terminating {
		s.terminating, s.killAt = true, min(s.killAt, now()+termGrace)
		s.processes.signalAll(syscall.SIGTERM)
	}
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
