package lockstep

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"
)

// Work runs under a grant. It must return soon after ctx has ended, and
// must first wait for the goroutines that rely on the grant.
type Work func(ctx context.Context, grant *Grant) error

// A GrantOption changes how a grant is acquired.
type GrantOption func(*acquisition)

// TTL sets the time after which the grant of a dead program ends: 1 s to 24 h,
// and 15 s by default. In doubt, the work has a quarter of it to stop.
func TTL(ttl time.Duration) GrantOption {
	return func(a *acquisition) { a.ttl = ttl }
}

// MaxWait limits the wait, but not the work. The call then fails with [ErrBusy].
// With 0 it tries once. By default it waits until its context ends.
// Each request keeps its timeout, so in an outage the call can end later.
func MaxWait(wait time.Duration) GrantOption {
	return func(a *acquisition) { a.wait = wait }
}

// MaxHold limits the work: 1 ms to 365 days. After it the grant is in doubt for good.
// The client renews it until the function returns, and the cluster reports it as overdue.
func MaxHold(limit time.Duration) GrantOption {
	return func(a *acquisition) {
		a.maxHold = limit
		a.header.Set("Lockstep-Max-Hold", millis(limit))
	}
}

// Job lets "lockstep jobs" list the runs under a lock. Unless every is 0, the job
// is late if a whole period of that length, 1 s to 366 days, has no success.
// It also states the interval of [Client.OnceFor].
func Job(every time.Duration) GrantOption {
	return func(a *acquisition) {
		if a.header.Set("Lockstep-Job", "true"); every != 0 {
			a.header.Set("Lockstep-Job", millis(every))
		}
	}
}

// FailOnDeadlock lets the cluster end the wait with [ErrDeadlock] if it is part of a cycle.
func FailOnDeadlock() GrantOption {
	return func(a *acquisition) { a.failOnDeadlock = true }
}

// Shared lets [Client.WithLock] share the lock with other shared holders.
func Shared() GrantOption {
	return func(a *acquisition) { a.fields["mode"] = "shared" }
}

// Permits lets [Client.WithPermit] take several permits.
func Permits(count int) GrantOption {
	return func(a *acquisition) { a.fields["permits"] = count }
}

// LeaderValue lets [Client.WithLeadership] publish a value, such as the leader's address.
func LeaderValue(value string) GrantOption {
	return func(a *acquisition) { a.fields["value_base64"] = []byte(value) }
}

// WithLock waits for a lock, calls work once on this goroutine, and releases
// the lock when work returns or panics. A lock is not re-entrant.
//
// The context of work ends with ctx, with [Client.Close], and when the lock is
// in doubt; [context.Cause] says why. The client renews the lock until work
// has returned. WithLock returns the error of work. After a loss it returns an
// error that matches [ErrLost], even if work has succeeded.
func (c *Client) WithLock(ctx context.Context, name string, work Work, options ...GrantOption) error {
	return c.hold(ctx, &acquisition{kind: lockKind, name: name, fields: fields{}}, work, options)
}

// WithLocks is like [Client.WithLock], for up to 32 locks. It gets them all at
// once and with one token, so the order of the names cannot cause a deadlock.
func (c *Client) WithLocks(ctx context.Context, names []string, work Work, options ...GrantOption) error {
	a := &acquisition{kind: lockKind, fields: fields{}}
	if names = slices.Compact(slices.Sorted(slices.Values(names))); len(names) > 0 {
		a.name = names[0]
	}
	if len(names) > 1 {
		a.fields["names"] = names
	}
	return c.hold(ctx, a, work, options)
}

// WithPermit is like [Client.WithLock], for one of the limit permits of a semaphore.
func (c *Client) WithPermit(ctx context.Context, name string, limit int, work Work, options ...GrantOption) error {
	return c.hold(ctx, &acquisition{kind: semaphoreKind, name: name, fields: fields{"limit": limit}}, work, options)
}

// WithLeadership is like [Client.WithLock], for one term as the leader of an election.
func (c *Client) WithLeadership(ctx context.Context, name string, work Work, options ...GrantOption) error {
	return c.hold(ctx, &acquisition{kind: electionKind, name: name, fields: fields{}}, work, options)
}

func (c *Client) hold(ctx context.Context, a *acquisition, work Work, options []GrantOption) (err error) {
	if a.name == "" || work == nil {
		return invalid("a grant needs a name and a function: give both")
	}
	a.client, a.ttl, a.header = c, defaultTTL, http.Header{}
	if a.kind == onceKind {
		a.header.Set("Lockstep-Owner", Escape(c.config.Owner))
	} else {
		a.wait, a.fields["owner"] = forever, strings.ToValidUTF8(c.config.Owner, "\uFFFD") // It is only a label.
	}
	for _, apply := range options {
		apply(a)
	}
	if err := a.addSchedule(); err != nil {
		return err
	}
	c.holding.Add(1)
	defer c.holding.Add(-1)
	ctx, cancel := c.whileOpen(ctx)
	defer cancel()
	granted, err := a.acquire(ctx)
	if err != nil {
		return err
	}
	grant := &Grant{of: a, lease: granted.lease, token: granted.token, period: granted.period, due: granted.due}
	grant.outer, _ = ctx.Value(grantKey{c}).(*Grant)
	grant.keeper = c.keep(ctx, a.subject(), granted, a)
	ctx = context.WithValue(grant.keeper.doubted, grantKey{c}, grant)
	result := "failure;panic"
	defer func() {
		cause := context.Cause(ctx)
		if err == nil && a.kind == onceKind && result != succeeded {
			err = cause // The work may have returned early.
		}
		if errors.Is(err, context.Canceled) && cause != nil && !errors.Is(err, cause) {
			err = fmt.Errorf("%w: %w", err, cause)
		}
		if inner := details(err); inner.afterWork {
			inner.afterWork = false // Only the work of a nested call is finished.
		}
		if failure := grant.release(result); err == nil {
			err, details(failure).afterWork = failure, true
		} else if errors.Is(failure, ErrLost) && !errors.Is(err, ErrLost) {
			err = errors.Join(failure, err)
		}
	}()
	a.hasRun = true
	err = work(ctx, grant)
	result = grant.result(ctx, err)
	return err
}

// grantKey finds the innermost grant of a client in a context.
type grantKey struct{ client *Client }

// heldIn names the grants under which the caller runs, the innermost first.
func (c *Client) heldIn(ctx context.Context) (held []string) {
	for g, _ := ctx.Value(grantKey{c}).(*Grant); g != nil; g = g.outer {
		if g.Remaining() > 0 && g.of.kind != onceKind {
			held = append(held, fmt.Sprintf("%s:%d", g.lease, g.token))
		}
	}
	if c.config.Run != nil {
		held = append(held, c.config.Run.Holding...)
	}
	return held
}
