//go:build linux

package run

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"sync"
	"syscall"
	"time"

	lockstep "lockstep.invalid/lockstep/clients/go"
	"lockstep.invalid/lockstep/clients/go/internal/config"
)

const holderName = "grant-holder"

// A holderPhase is the state of the wait for the grant.
type holderPhase int

const (
	// The holder waits for the grant, or the cluster has refused it. Next: cancelled or granted.
	waiting holderPhase = iota
	// A signal or the guard's death has ended the wait. The holder releases a grant that still arrives.
	cancelled
	// A supervisor has taken over the guard's messages, and the holder releases the grant after it.
	granted
)

// A holder acquires the grant, lets a supervisor run the command, and releases the grant.
type holder struct {
	call        *call
	guard       *link
	descendants *descendants
	children    chan os.Signal // gets SIGCHLD
	blocked     uint64         // the signals that the command must find blocked
	extras      config.Run

	phase      holderPhase
	refusal    error       // the cluster's last refusal, which the client does not return for a job. Read it after that call.
	reason     error       // is set exactly in cancelled
	supervisor *supervisor // is set exactly in granted
}

func hold(c *call, guard *link, caller Signals) (err error) {
	h := &holder{call: c, guard: guard, blocked: caller.Blocked}
	_, h.children = caller.catch()                             // systemd and pkill send this process copies of the guard's signals.
	_ = os.WriteFile("/proc/self/comm", []byte(holderName), 0) // Otherwise ps calls it "exe".
	h.descendants, err = adoptOrphans()
	if err != nil {
		return err
	}
	owner := c.values["--owner"]
	if host, _ := os.Hostname(); !c.has("--owner") {
		owner = fmt.Sprintf("%d@%s", os.Getppid(), host)
	}
	if _, err := findProgram(c.words[0]); err != nil {
		if c.isJob() {
			c.recordFailedStart(owner, exitOf(err).status)
		}
		return err
	}
	h.extras.Holding, h.extras.Due = outerGrants(), c.values["--due"]
	client, err := h.connect(owner)
	if err != nil {
		return err
	}
	err = h.acquireAndRun(client)
	switch {
	case h.phase == cancelled:
		return h.reason
	case h.phase == granted:
		return h.outcome(err)
	case err == nil:
		return h.skip(h.refusal)
	}
	return h.skip(err)
}

// connect handles the guard's messages meanwhile, because a file of the settings can be a pipe without a writer.
func (h *holder) connect(owner string) (*lockstep.Client, error) {
	var client *lockstep.Client
	returned := make(chan error)
	go func() {
		var err error
		client, err = connect(h.call, owner, &h.extras, durationMax)
		returned <- err
	}()
	for {
		select {
		case err := <-returned:
			return client, err
		case m, isOpen := <-h.guard.received:
			if err := h.cancellation(m, isOpen); err != nil {
				return nil, err
			}
		}
	}
}

func (h *holder) acquireAndRun(client *lockstep.Client) error {
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	grants, finished, returned := make(chan *lockstep.Grant), make(chan error), make(chan error)
	progress, erase := time.NewTimer(durationMax), func() {}
	queued := sync.OnceFunc(func() { progress.Reset(time.Second) })
	h.extras.Refused = func(err error) {
		h.refusal = err
		if errors.Is(err, lockstep.ErrBusy) {
			queued()
		}
	}
	go func() {
		returned <- h.call.underGrant(ctx, client, func(_ context.Context, grant *lockstep.Grant) error {
			grants <- grant
			return <-finished
		})
	}()
	for received := h.guard.received; ; {
		select {
		case <-progress.C:
			erase = sync.OnceFunc(showProgress("waiting for " + h.call.subject()))
		case m, isOpen := <-received:
			if reason := h.cancellation(m, isOpen); reason != nil {
				h.phase, h.reason, received = cancelled, reason, nil
				cancel()
			}
		case grant := <-grants:
			progress.Stop()
			erase()
			received = nil
			if h.phase == waiting {
				h.run(grant)
			}
			finished <- nil
		case err := <-returned:
			erase()
			return err
		}
	}
}

// run returns when no process of the command is left.
func (h *holder) run(grant *lockstep.Grant) {
	h.phase, h.supervisor = granted, newSupervisor(h.call, grant.Remaining, h.guard.send)
	launch := func() (processes, error) {
		runID := rand.Text()
		first, err := startProgram(h.call.words, h.call.variables(grant, runID), standardFiles, h.blocked)
		if err != nil {
			return nil, err
		}
		return newCommand(h.descendants, first, runID, h.call.verb == "elect"), nil
	}
	if h.supervisor.start(launch) {
		h.guard.send(startedMessage, grant.Token())
		h.supervisor.supervise(h.guard.received, grant.Lost(), h.children)
	}
	h.guard.send(doneMessage, 0)
	h.extras.Result = h.supervisor.result()
}

// cancellation returns nil unless the message ends the wait.
func (h *holder) cancellation(m message, isOpen bool) error {
	switch s := syscall.Signal(m.number); {
	case !isOpen:
		return exit{lost, "was killed while it waited for " + h.call.subject() + ", so the command did not run"}
	case s == syscall.SIGTSTP:
		note("cannot suspend while it waits for %s: end it with Ctrl-C", h.call.subject())
	case s != syscall.SIGWINCH:
		return exit{status: 128 + int(s)}
	}
	return nil
}

// skip explains why the command did not run. Cron mails all output, so with status 0 it prints only to a terminal.
func (h *holder) skip(err error) error {
	refusal := new(lockstep.Error)
	errors.As(err, &refusal)
	status, reason := 0, "is done for this period"
	if refusal.Is(lockstep.ErrBusy) {
		var problem struct{ Holder struct{ Owner string } }
		_ = json.Unmarshal(refusal.Problem, &problem) // The end of a wait names no holder.
		status, reason = h.call.conflictStatus, "is busy"
		if problem.Holder.Owner != "" {
			reason += " (held by " + problem.Holder.Owner + ")"
		}
		if h.call.verb == "once" {
			reason += ": another run goes on; try again later to take over if it fails"
		} else {
			reason += ": try again later, or give a longer --wait"
		}
	} else if refusal.Code != "period-done" {
		return err
	}
	if status != 0 || isTerminal() {
		note("the command did not run, because %s %s", h.call.subject(), reason)
	}
	return exit{status: status}
}

// outcome combines the end of the command with the failure of the release.
func (h *holder) outcome(release error) error {
	failure, status := h.supervisor.failure, h.supervisor.status
	completes := h.call.verb == "once" && h.extras.Result == succeeded
	switch isLost := errors.Is(release, lockstep.ErrLost); {
	case release != nil && completes:
		cause := exitOf(release)
		return exit{cause.status, "the command succeeded, but could not complete the period, so it may run again: " + cause.message}
	case isLost && failure == "":
		return exit{lost, fmt.Sprintf("the command exited with status %d, but %s was lost by then: check for an overlap", status, h.call.subject())}
	case !isLost && errors.Is(release, lockstep.ErrAfterWork):
		warn("could not release %s, so it will expire: %s", h.call.subject(), exitOf(release).message)
	}
	if failure != "" {
		return exit{lost, failure}
	}
	return exit{status: status}
}
