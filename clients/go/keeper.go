package lockstep

import (
	"context"
	"errors"
	"sync"
	"time"
)

// Timers stop during a suspension, so a keeper reads the clock at this interval.
const tick = 100 * time.Millisecond

// An expiry has the times of a lease, on the client's clock.
type expiry struct{ renewAt, doubtAt, deadline time.Duration }

// A keeper renews a lease or grant, and reports doubt and loss.
type keeper struct {
	client  *Client
	subject string

	doubted, lost context.Context // each ends with its cause
	doubt, lose   context.CancelCauseFunc
	stop          context.CancelFunc

	mu      sync.Mutex
	expiry  expiry
	failure error // of the last renewal
}

// keep starts the renewals. In doubt it cancels doubted, a child of ctx. The end of ctx does not end them.
func (c *Client) keep(ctx context.Context, subject string, first expiry, renewal Request) *keeper {
	k := &keeper{client: c, subject: subject, expiry: first}
	k.doubted, k.doubt = context.WithCancelCause(ctx)
	k.lost, k.lose = context.WithCancelCause(context.Background())
	running, stop := context.WithCancel(k.lost)
	k.stop = func() {
		stop()
		k.doubt(nil)
	}
	go func() {
		for sleep(running, tick) {
			k.check()
		}
	}()
	go func() {
		for sleep(running, tick) {
			if c.now() >= k.times().renewAt {
				k.renew(running, renewal)
			}
		}
	}()
	return k
}

func (k *keeper) times() expiry {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.expiry
}

// check reads the clock, and returns an error in doubt or after a loss.
func (k *keeper) check() error {
	k.mu.Lock()
	defer k.mu.Unlock()
	now, reason := k.client.now(), "no renewal has succeeded in time"
	if k.failure != nil {
		reason += ": " + details(k.failure).Message
	}
	if now >= k.expiry.deadline {
		k.end(reason)
	}
	if k.lost.Err() != nil || now < k.expiry.doubtAt {
		return context.Cause(k.lost)
	}
	err := newError("grant-in-doubt", Unknown, "%s is in doubt: %s", k.subject, reason)
	k.doubt(err)
	return err
}

// end records the loss, which is final.
func (k *keeper) end(reason string) {
	err := lostError(k.subject, reason)
	k.lose(err)
	k.doubt(err)
}

func lostError(subject, reason string) error {
	return newError("grant-lost", Unknown, "%s is lost: %s", subject, reason)
}

// renew uses a third of the remaining time, so that time is left for other nodes.
func (k *keeper) renew(ctx context.Context, renewal Request) {
	if errors.Is(k.check(), ErrLost) {
		return
	}
	c := k.client
	limit := max(attemptMin, min((k.times().deadline-c.now())/3, c.config.Timeout))
	renewed, err := c.sendForLease(ctx, &call{Request: renewal, repeatable: true, isUpkeep: true, limit: limit})
	k.mu.Lock()
	defer k.mu.Unlock()
	if ctx.Err() != nil {
		return
	}
	k.failure = err
	if errors.Is(err, ErrLost) {
		k.end(details(err).Message)
	} else if err == nil && c.now() < k.expiry.deadline {
		k.expiry = renewed.expiry
	}
}
