package main

import (
	"context"
	"errors"
	"maps"
	"sync"
	"sync/atomic"
	"time"

	lockstep "lockstep.invalid/lockstep/clients/go"
)

var (
	errUnfinished = errors.New("the work of the period is unfinished")
	errOwn        = errors.New("the program's own failure")
	errInterrupt  = errors.New("the program's own interrupt")
)

// A task is the program behind one handle.
type task struct {
	client *client
	origin command
	ctx    context.Context
	cancel context.CancelCauseFunc
	left   chan struct{}
	leave  func()
	ended  chan error
	grant  atomic.Pointer[lockstep.Grant]
	block  atomic.Int32
}

func newTask(c *client, cmd command) *task {
	t := &task{client: c, origin: cmd, left: make(chan struct{}), ended: make(chan error, 1)}
	t.ctx, t.cancel = context.WithCancelCause(context.Background())
	t.leave = sync.OnceFunc(func() { close(t.left) })
	return t
}

func (t *task) report(event string, more message) {
	m := message{"client": t.origin.Client, "handle": t.origin.Handle, "event": event, "at_ms": stamp(bootTime())}
	maps.Copy(m, more)
	emit(m)
}

func (t *task) state() string {
	grant := t.grant.Load()
	if grant == nil {
		return ""
	}
	switch err := grant.Check(); {
	case err == nil:
		return "held"
	case errors.Is(err, lockstep.ErrInDoubt):
		return "in_doubt"
	}
	return "lost"
}

// hold reports the events of a grant. It never calls Check, so the client must notice a loss itself.
func (t *task) hold(cmd command, work func(context.Context) error) error {
	return t.client.hold(t.ctx, cmd, func(ctx context.Context, grant *lockstep.Grant) error {
		t.grant.Store(grant)
		deadline := t.reportDeadline("held", 0)
		returned := make(chan struct{})
		go t.observe(ctx, deadline, returned)
		defer func() {
			returned <- struct{}{}
			t.report("stopped", nil)
		}()
		return work(ctx)
	})
}

func (t *task) observe(ctx context.Context, deadline time.Duration, returned <-chan struct{}) {
	for stop, lost := ctx.Done(), t.grant.Load().Lost(); ; {
		select {
		case <-stop:
			if stop = nil; errors.Is(context.Cause(ctx), lockstep.ErrInDoubt) {
				t.report("doubt", nil)
			}
		case <-lost:
			lost = nil
			t.report("lost", nil)
		case <-time.After(50 * time.Millisecond):
			deadline = t.reportDeadline("renewed", deadline)
		case <-returned:
			return
		}
	}
}

// reportDeadline reports the deadline if it has moved, and returns it on the client's clock.
func (t *task) reportDeadline(event string, known time.Duration) time.Duration {
	for grant := t.grant.Load(); ; {
		now, left, at := t.client.now(), grant.Remaining(), bootTime()
		if t.client.now()-now > time.Millisecond {
			continue // A pause between the readings would falsify the deadline.
		}
		if known != 0 && (left == 0 || now+left < known+10*time.Millisecond) {
			return known
		}
		t.report(event, message{"at_ms": stamp(at), "deadline_ms": stamp(at + left), "lease": grant.Lease()})
		return now + left
	}
}

func (t *task) acquire(cmd command, result message) error {
	held := make(chan string)
	go func() {
		err := t.hold(cmd, func(context.Context) error {
			held <- t.state()
			<-t.left
			if cmd.Kind == "once" {
				return errUnfinished // A release leaves the period open.
			}
			return nil
		})
		if err == errUnfinished {
			err = nil
		}
		t.ended <- err
	}()
	select {
	case result["state"] = <-held:
		return nil
	case err := <-t.ended:
		return err
	}
}

func (t *task) lead(cmd command) error {
	cmd.Endless = true
	return t.hold(cmd, func(ctx context.Context) error {
		defer context.AfterFunc(ctx, func() { t.report("interrupted", nil) })()
		<-t.left
		return nil
	})
}

func (t *task) use(cmd command, result message) (err error) {
	defer func() {
		if value := recover(); value != nil {
			err = value.(error)
		}
		if errors.Is(err, errOwn) {
			result["caught"] = []string{"exception"}
		}
		// A cancelled call must give the program its own cause.
		if describe(err)["error"] == "cancelled" {
			if result["raised"] = []string{"interrupt"}; errors.Is(err, errInterrupt) {
				result["caught"] = result["raised"]
			}
		}
		result["ended_ms"] = stamp(bootTime())
		if cmd.Again == "enter" && t.state() == "held" {
			t.report("entered", message{"block": 2, "before": "released"})
		}
	}()
	if cmd.Kind == "counter" {
		return t.client.add(t.ctx, cmd.Name, 1, result)
	}
	return t.hold(cmd, func(ctx context.Context) error {
		result["token"] = t.grant.Load().Token()
		t.block.Store(1)
		defer t.block.Store(0)
		t.report("entered", message{"block": 1, "before": "held", "stops": true})
		for range cmd.Swallow + 1 {
			select {
			case <-t.left:
			case <-ctx.Done():
			}
		}
		if cmd.Block != "throw" {
			err := ctx.Err()
			result["work_done"] = err == nil
			return err
		}
		if result["raised"] = []string{"exception"}; cmd.Form%2 == 1 {
			panic(errOwn)
		}
		return errOwn
	})
}

func (t *task) watch(prefix string) {
	for event, err := range t.client.Watch(t.ctx, prefix, lockstep.Prefix()) {
		if err != nil {
			t.report("ended", describe(err))
			return
		}
		keys := []string{}
		for _, change := range event.Changes {
			keys = append(keys, change.Key)
		}
		t.report(string(event.Kind), message{"keys": keys})
	}
}
