package lockstep

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"sync/atomic"
	"time"
)

// A Grant is a lock, permit, leadership or claim. It is valid only until its function returns.
type Grant struct {
	of       *acquisition
	lease    string
	token    int64
	period   string
	due      time.Time
	keeper   *keeper
	outer    *Grant
	released atomic.Bool
}

// Token returns the fencing token, which is greater than that of each earlier grant of the name.
func (g *Grant) Token() int64 { return g.token }

// Lease returns the id of the grant's lease, which ends with the release.
func (g *Grant) Lease() string { return g.lease }

// Check reads the clock, and returns an error that matches [ErrInDoubt] or
// [ErrLost] unless the program can rely on the grant, and on the enclosing grants
// of this client whose functions still run. It sends no request.
func (g *Grant) Check() error {
	if g.released.Load() {
		return lostError(g.of.subject(), "its function has returned")
	}
	err := g.keeper.check()
	for outer := g.outer; outer != nil && err == nil; outer = outer.outer {
		if !outer.released.Load() {
			err = outer.keeper.check()
		}
	}
	return err
}

// Remaining returns the time for which the grant lasts without a further renewal.
func (g *Grant) Remaining() time.Duration {
	if g.released.Load() || g.keeper.lost.Err() != nil {
		return 0
	}
	return max(0, g.keeper.times().deadline-g.of.client.now())
}

// Lost returns a channel that is closed if the grant is lost while its function
// runs. Another client may then hold it, so even a graceful stop must end.
func (g *Grant) Lost() <-chan struct{} { return g.keeper.lost.Done() }

// guard returns the value for If-Lock.
func (g *Grant) guard() string {
	text := fmt.Sprintf("%s;token=%d", Escape(g.of.name), g.token)
	if g.of.kind == semaphoreKind || g.of.fields["mode"] == "shared" {
		text += ";lease=" + g.lease // Other holders can have the same token.
	}
	if g.of.kind != lockKind {
		text += ";kind=" + g.of.kind.name
	}
	return text
}

// Period returns the name of the period under [Client.Once], and is empty otherwise.
// Under [Client.OnceOn], it is the due time in UTC.
func (g *Grant) Period() string {
	if period, ok := g.of.fields["period"].(string); ok && g.period == "" {
		return period
	}
	return g.period
}

// Due returns the due time of this run, with the offset of its zone.
// Without a [Schedule], it returns the zero time.
func (g *Grant) Due() time.Time { return g.due }

func (g *Grant) release(result string) error {
	state := g.keeper.check()
	g.released.Store(true)
	g.keeper.stop()
	a := g.of
	if errors.Is(state, ErrLost) {
		a.abandon(g.lease)     // The cluster may count it as held for a little longer.
		own := *details(state) // The state is also the cause of the function's context.
		own.cause = state
		return &own
	}
	request, completes := a.release(g.lease), a.kind == onceKind && result == succeeded
	if completes {
		request = a.post("done", fields{"token": g.token})
	}
	request.Header = http.Header{"Lockstep-Result": {result}}
	release := &call{Request: request, repeatable: true, isUpkeep: true, grantEnd: g.keeper.times().deadline}
	_, err := a.client.send(context.Background(), release)
	if a.queued {
		a.abandon(g.lease)
	} else if err != nil {
		a.client.abandon(a.ttl, request)
	}
	switch e := details(err); {
	case err == nil:
		return nil
	case !e.Is(ErrLost):
		e.Outcome = Unknown
		if a.client.config.Run == nil { // lockstep-run speaks of its command instead.
			e.Message = fmt.Sprintf("the function has run, but the release of %s has failed: %s", a.subject(), e.Message)
		}
		return e
	case e.Outcome == Unknown && e.Code != "grant-lost" && !completes:
		return nil // An attempt without a response has released it.
	default:
		return lostError(a.subject(), e.Message)
	}
}
