//go:build linux

package run

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"
)

// A scene runs a supervisor with a clock, a grant, a guard and processes that the test controls.
type scene struct {
	*supervisor
	t         *testing.T
	elapsed   time.Duration
	grantEnd  time.Duration // as a value of elapsed
	isCutOff  bool          // Otherwise each step renews the grant.
	isStopped bool          // Otherwise the guard confirms each deadline.
	found     state
	signals   []string // such as "5s all killed", up to the first SIGKILL
}

const origin = time.Hour

func newScene(t *testing.T, arguments string) *scene {
	c, err := parse(strings.Fields(arguments + " name --ttl=20s -- true"))
	if err != nil {
		t.Fatal(err)
	}
	s := &scene{t: t, grantEnd: c.ttl}
	clock, stderr := now, os.Stderr
	now = func() time.Duration { return origin + s.elapsed }
	if os.Stderr, err = os.Create(filepath.Join(t.TempDir(), "stderr")); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		flush(time.Minute)
		os.Stderr.Close()
		now, os.Stderr = clock, stderr
	})
	s.supervisor = newSupervisor(c, func() time.Duration { return s.grantEnd - s.elapsed }, func(string, int64) {})
	return s
}

func started(t *testing.T, arguments string) *scene {
	s := newScene(t, arguments)
	if !s.start(func() (processes, error) { return s, nil }) {
		t.Fatal(s.failure)
	}
	return s
}

func (s *scene) poll() state                       { return s.found }
func (s *scene) members() []int                    { return []int{7, 8} }
func (s *scene) signalFirst(signal syscall.Signal) { s.record("first", signal) }
func (s *scene) signalGroup(signal syscall.Signal) { s.record("group", signal) }
func (s *scene) signalAll(signal syscall.Signal)   { s.record("all", signal) }

func (s *scene) record(target string, signal syscall.Signal) {
	if !slices.ContainsFunc(s.signals, func(sent string) bool { return strings.HasSuffix(sent, "killed") }) {
		s.signals = append(s.signals, fmt.Sprint(s.elapsed, " ", target, " ", signal))
	}
}

// runUntil sleeps as long as the supervisor asks, so the recorded times also test its pauses.
func (s *scene) runUntil(end time.Duration) {
	for s.phase != ended {
		if !s.isCutOff {
			s.grantEnd = s.elapsed + s.call.ttl
		}
		s.step()
		if !s.isStopped {
			s.handle(message{seenMessage, int64(s.offered)})
		}
		if s.elapsed >= end {
			return
		}
		s.elapsed = min(end, s.elapsed+max(s.pause(), time.Millisecond))
	}
}

func (s *scene) send(signal syscall.Signal) { s.handle(message{signalMessage, int64(signal)}) }

func (s *scene) wantSignals(want ...string) {
	s.t.Helper()
	if !slices.Equal(s.signals, want) {
		s.t.Errorf("got the signals %q, want %q", s.signals, want)
	}
}

func (s *scene) wantResult(result, failure string) {
	s.t.Helper()
	if s.result() != result || !strings.Contains(s.failure, failure) || (failure == "") != (s.failure == "") {
		s.t.Errorf("got %q and %q, want %q and %q", s.result(), s.failure, result, failure)
	}
}

func (s *scene) output() string {
	flush(time.Minute)
	text, _ := os.ReadFile(os.Stderr.Name())
	return string(text)
}

func TestRenewedCommandGetsNoSignalAndKeepsItsStatus(t *testing.T) {
	s := started(t, "lock")
	s.runUntil(time.Minute)
	s.found = state{hasExited: true, status: 3, hasEnded: true}
	s.step()
	s.wantSignals()
	s.wantResult("failure;exit status 3", "")
}

func TestCommandDoesNotStartInDoubt(t *testing.T) {
	s := newScene(t, "lock")
	s.elapsed = 15 * time.Second
	s.start(func() (processes, error) {
		t.Error("the command has started")
		return s, nil
	})
	s.wantResult("stopped;doubt", "could not renew")
}

func TestOutageEndsTheCommandBeforeTheGrant(t *testing.T) {
	s := started(t, "lock")
	s.isCutOff = true
	s.runUntil(time.Minute)
	s.wantSignals("15s all terminated", "19.5s all killed")
	s.wantResult("stopped;doubt", "could not renew")
}

func TestRenewalDoesNotCountWhileTheGuardIsStopped(t *testing.T) {
	s := started(t, "lock")
	s.isStopped = true
	s.runUntil(time.Minute)
	s.wantSignals("15s all terminated", "19.5s all killed")
	s.wantResult("stopped;doubt", "was stopped for too long")
}

func TestMaxHoldEndsTheCommandAfterAGrace(t *testing.T) {
	s := started(t, "lock --max-hold=30s")
	s.runUntil(time.Minute)
	s.wantSignals("30s all terminated", "35s all killed")
	s.wantResult("stopped;max-hold", "--max-hold of 30s")
}

func TestGraceDoesNotOutlastTheGrant(t *testing.T) {
	s := started(t, "lock --max-hold=14900ms")
	s.isCutOff = true
	s.runUntil(time.Minute)
	s.wantSignals("14.9s all terminated", "15s all terminated", "19.5s all killed")
}

func TestFailedCheckLeavesTheGraceOfAnOutageWhole(t *testing.T) {
	s := started(t, "elect --check=false")
	s.isCutOff = true
	s.runUntil(16 * time.Second)
	s.handle(message{unhealthyMessage, 3})
	s.runUntil(time.Minute)
	s.wantSignals("15s all terminated", "19.5s all killed")
}

func TestMaxHoldAndCheckEndACommandThatHasSurvivedAnOutage(t *testing.T) {
	for _, arguments := range []string{"lock --max-hold=30s", "elect --check=false"} {
		t.Run(arguments, func(t *testing.T) {
			s := started(t, arguments)
			s.isCutOff = true
			s.runUntil(16 * time.Second)
			s.isCutOff = false
			s.runUntil(30 * time.Second)
			if s.call.has("--check") {
				s.handle(message{unhealthyMessage, 3})
			}
			s.runUntil(time.Minute)
			s.wantSignals("15s all terminated", "30s all terminated", "35s all killed")
			s.wantResult("stopped;doubt", "could not renew")
		})
	}
}

func TestLostGrantKillsAtOnce(t *testing.T) {
	s := started(t, "lock")
	s.grantLost()
	s.step()
	s.wantSignals("0s all killed")
	s.wantResult("stopped;doubt", "released it by force")
}

func TestDeathOfTheGuardKillsAtOnce(t *testing.T) {
	s := started(t, "lock")
	s.guardDied()
	s.step()
	s.wantSignals("0s all killed")
	s.wantResult("stopped;killed", "was killed")
}

func TestOnlyTheSignalsOfATerminalGoToTheGroup(t *testing.T) {
	s := started(t, "lock")
	for _, signal := range []syscall.Signal{syscall.SIGHUP, syscall.SIGWINCH, syscall.SIGUSR1, syscall.SIGTSTP} {
		s.send(signal)
	}
	s.runUntil(time.Minute)
	s.wantSignals("0s group hangup", "0s group window changed", "0s first user defined signal 1")
}

func TestLeftoversOfAnInterruptedCommandAreEndedAndItIsNoSuccess(t *testing.T) {
	s := started(t, "lock")
	s.send(syscall.SIGINT)
	s.found.hasExited = true
	s.runUntil(time.Minute)
	s.found.hasEnded = true
	s.step()
	s.wantSignals("0s group interrupt", "1s all terminated", "6s all killed")
	s.wantResult("stopped;SIGINT", "")
	if s.status != 130 {
		t.Error("the status is", s.status)
	}
}

func TestLeftoversKeepTheGrantUntilAnInterruption(t *testing.T) {
	s := started(t, "lock")
	s.found.hasExited = true
	s.runUntil(time.Minute)
	s.send(syscall.SIGUSR1)
	s.send(syscall.SIGHUP)
	s.wantSignals("1m0s all terminated")
	if got := s.output(); got != "lockstep: the command has exited; keeping the lock 'name' until its processes end: 7 8\n" {
		t.Error(got)
	}
}

func TestOrphansOfACommandThatDiedOfASignalAreEnded(t *testing.T) {
	s := started(t, "elect")
	s.found = state{hasExited: true, status: 137, signalled: true}
	s.runUntil(time.Minute)
	s.wantSignals("1s all terminated", "6s all killed")
	s.wantResult("failure;exit status 137", "")
}
