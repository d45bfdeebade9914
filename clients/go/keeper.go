package lockstep

import (
	"context"
	"errors"
	"sync"
	"time"
)

// An expiry has the times of a lease, on the client's clock.
type expiry struct{ ttl, start, renewAt, doubtAt, deadline time.Duration }

// A keeper has the state of a lease or grant that the renewer renews, and reports doubt and loss.
type keeper struct {
	client   *Client
	subject  string
	lease    string
	hasGrant bool
	renewal  Request // renews it alone

	of          *acquisition // is nil for a lease without a grant
	heldSince   time.Duration
	loggedDoubt sync.Once

	doubted, lost context.Context // each ends with its cause
	doubt, lose   context.CancelCauseFunc
	running       context.Context // ends with stop or the loss
	stop          context.CancelFunc

	mu       sync.Mutex
	expiry   expiry
	failure  error // of the last renewal
	renewing bool
	askedAt  time.Duration // the start of the last renewal or hedge
	calmAt   time.Duration // Until this time, hurry has no further effect.
}

// keep starts the renewals of a lease, or of the grant on it if there is an acquisition.
// In doubt it cancels doubted, a child of ctx. The end of ctx does not end the renewals.
func (c *Client) keep(ctx context.Context, subject string, first leased, of *acquisition) *keeper {
	k := &keeper{client: c, subject: subject, lease: first.lease, expiry: first.expiry, renewal: leaseRenewal(first.lease)}
	if of != nil {
		k.of, k.hasGrant, k.renewal = of, of.kind != onceKind, of.renewal(first.lease)
		k.heldSince = c.now()
	}
	k.doubted, k.doubt = context.WithCancelCause(ctx)
	k.lost, k.lose = context.WithCancelCause(context.Background())
	running, stop := context.WithCancel(k.lost)
	k.running = running
	k.stop = func() {
		stop()
		k.doubt(nil)
		c.renewer.remove(k)
	}
	c.renewer.add(k)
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
	if k.isOverdue() {
		reason = "it has reached its MaxHold"
	}
	if k.lost.Err() != nil || now < k.expiry.doubtAt && !k.isOverdue() {
		return context.Cause(k.lost)
	}
	err := newError("grant-in-doubt", Unknown, "%s is in doubt: %s", k.subject, reason)
	k.loggedDoubt.Do(func() { k.log(err) })
	k.doubt(err)
	return err
}

func (k *keeper) isOverdue() bool {
	return k.of != nil && k.of.maxHold > 0 && k.client.now()-k.heldSince >= k.of.maxHold
}

func (k *keeper) log(err error) {
	if k.of != nil && k.running.Err() == nil {
		k.client.warn(details(err).Message)
	}
}

// end records the loss, which is final.
func (k *keeper) end(reason string) {
	err := lostError(k.subject, reason)
	k.log(err)
	k.lose(err)
	k.doubt(err)
}

func lostError(subject, reason string) error {
	return newError("grant-lost", Unknown, "%s is lost: %s", subject, reason)
}

func (k *keeper) isDue(now time.Duration) bool {
	k.mu.Lock()
	defer k.mu.Unlock()
	return !k.renewing && now >= k.expiry.renewAt
}

// hurry repeats a recent renewal. A stopping node closes the connection just after one,
// so that the client has the whole TTL for the handshake with the next node.
func (k *keeper) hurry(now time.Duration) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if e := &k.expiry; now-e.start < e.ttl/8 && now >= k.calmAt {
		e.renewAt, k.calmAt = now, now+e.ttl/3
	}
}

// beginRenewal reports whether the caller must renew, and record the result.
// With early, a renewal that is due soon begins too, so that it can share a request.
func (k *keeper) beginRenewal(now time.Duration, early bool) bool {
	k.mu.Lock()
	defer k.mu.Unlock()
	due := k.expiry.renewAt
	if early {
		due -= k.expiry.ttl / 6
	}
	if k.renewing || now < due {
		return false
	}
	k.renewing, k.askedAt = true, now
	return true
}

// beginHedge reports whether an unanswered renewal needs a second request beside it.
// That happens at most four times, between half of the TTL and the doubt.
func (k *keeper) beginHedge(now time.Duration) bool {
	k.mu.Lock()
	defer k.mu.Unlock()
	e := k.expiry
	if !k.renewing || now < max(e.deadline-e.ttl/2, k.askedAt+e.ttl/15) || now >= e.doubtAt {
		return false
	}
	k.askedAt = now
	return true
}

func (k *keeper) record(renewed expiry, err error, isHedge bool) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.running.Err() != nil {
		return
	}
	if !isHedge {
		k.renewing, k.failure = false, err
	}
	if errors.Is(err, ErrLost) {
		k.end(details(err).Message)
	} else if err == nil && k.client.now() < k.expiry.deadline && renewed.start >= k.expiry.start {
		k.expiry = renewed
	}
}
