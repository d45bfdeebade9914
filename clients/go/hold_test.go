package lockstep

import (
	"context"
	"errors"
	"io"
	"iter"
	"net/http"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"lockstep.invalid/lockstep/clients/go/internal/config"
)

func TestPanicAndGoexitReleaseTheLock(t *testing.T) {
	c, ctx, name := onNode(t)
	for want, exit := range map[any]func(){"own": func() { panic("own") }, nil: runtime.Goexit} {
		recovered := make(chan any)
		go func() {
			defer func() { recovered <- recover() }()
			c.WithLock(ctx, name, func(context.Context, *Grant) error { exit(); return nil })
		}()
		wantEqual(t, <-recovered, want)
		wantError(t, c.WithLock(ctx, name, noWork, MaxWait(0)), nil)
	}
}

func TestGuardOfEachKindHoldsOnlyInsideItsFunction(t *testing.T) {
	c, ctx, name := onNode(t)
	name += "/../ü, ;:"
	var grants []*Grant
	work := func(ctx context.Context, grant *Grant) error {
		grants = append(grants, grant)
		return errorOf(c.Put(ctx, name, nil, IfHeld(grant)))
	}
	wantError(t, c.WithLock(ctx, name, work), nil)
	wantError(t, c.WithLock(ctx, name, work, Shared()), nil)
	wantError(t, c.WithPermit(ctx, name, 3, work, Permits(2)), nil)
	wantError(t, c.WithLeadership(ctx, name, work), nil)
	for _, grant := range grants {
		wantError(t, grant.Check(), ErrLost)
		wantError(t, errorOf(c.Delete(ctx, name, IfHeld(grant))), ErrLost)
	}
}

func TestSharedLockAdmitsOnlySharedHolders(t *testing.T) {
	c, ctx, name := onNode(t)
	wantError(t, c.WithLock(ctx, name, func(ctx context.Context, _ *Grant) error {
		wantError(t, c.WithLock(ctx, name, noWork, MaxWait(0)), ErrBusy)
		return c.WithLock(ctx, name, noWork, Shared(), MaxWait(0))
	}, Shared()), nil)
}

func TestForcedReleaseFailsTheCallAlthoughTheWorkSucceeds(t *testing.T) {
	c, ctx, name := onNode(t)
	for _, writes := range []bool{false, true} {
		wantError(t, c.WithLock(ctx, name, func(ctx context.Context, grant *Grant) error {
			must(c.Do(ctx, Request{Method: "DELETE", Path: "/v1/locks/" + name + "?force=true&reason=test"}))
			if writes {
				wantError(t, errorOf(c.Put(ctx, name, nil, IfHeld(grant))), ErrLost)
				wantError(t, context.Cause(ctx), ErrLost)
			}
			return nil
		}, TTL(time.Hour)), ErrLost)
	}
}

func TestContextErrorOfTheWorkGetsTheDoubtAsItsCause(t *testing.T) {
	var now atomic.Int64
	c, ctx, name := onNode(t, func(c *config.Config) { c.Now = func() time.Duration { return time.Duration(now.Load()) } })
	wantError(t, c.WithLock(ctx, name, func(ctx context.Context, _ *Grant) error {
		for c.upkeep.tryTake() { // No renewal can end the doubt.
			defer c.upkeep.give()
		}
		now.Store(int64(50 * time.Minute))
		<-ctx.Done()
		return ctx.Err()
	}, TTL(time.Hour)), ErrInDoubt)
}

func TestCloseStopsTheWorkAndReleasesAfterIt(t *testing.T) {
	c, ctx, name := onNode(t)
	other, _, _ := onNode(t)
	wantError(t, c.WithLock(ctx, name, func(held context.Context, _ *Grant) error {
		c.Close()
		<-held.Done()
		wantError(t, other.WithLock(ctx, name, noWork, MaxWait(0)), ErrBusy)
		return held.Err()
	}), ErrClosed)
	wantError(t, other.WithLock(ctx, name, noWork, MaxWait(0)), nil)
}

func TestMoreCallersThanOneLineAllGetTheLockAlone(t *testing.T) {
	c, ctx, name := onNode(t)
	var group sync.WaitGroup
	must(c.Put(ctx, name, nil))
	for range 3 * lineMax {
		group.Go(func() {
			must(0, c.WithLock(ctx, name, func(ctx context.Context, _ *Grant) error {
				return errorOf(c.Put(ctx, name, append(must(c.Get(ctx, name)).Value, 'x')))
			}))
		})
	}
	group.Wait()
	wantEqual(t, len(must(c.Get(ctx, name)).Value), 3*lineMax)
	wantEqual(t, len(c.lines.byPath), 0)
}

func TestObserverSeesEachTerm(t *testing.T) {
	c, ctx, name := onNode(t, WithOwner("me"))
	next := pull(t, c.WatchLeader(ctx, name))
	wantEqual(t, next(), Leader{})
	wantError(t, c.WithLeadership(ctx, name, func(ctx context.Context, grant *Grant) error {
		want := Leader{"me", "address", grant.Token()}
		wantEqual(t, next(), want)
		wantEqual(t, must(c.Leader(ctx, name)), want)
		return nil
	}, LeaderValue("address")), nil)
	wantEqual(t, next(), Leader{})
	wantError(t, errorOf(c.Leader(ctx, name)), ErrNotFound)
}

func pull[T any](t *testing.T, values iter.Seq2[T, error]) func() T {
	next, stop := iter.Pull2(values)
	t.Cleanup(stop)
	return func() T {
		value, err, _ := next()
		return must(value, err)
	}
}

func TestClusterEndsAWaitForTheCallersOwnLock(t *testing.T) {
	c, ctx, name := onNode(t)
	wantError(t, c.WithLock(ctx, name, func(ctx context.Context, _ *Grant) error {
		return c.WithLock(ctx, name, noWork, FailOnDeadlock(), MaxWait(time.Minute))
	}), ErrDeadlock)
}

func TestInnerCheckFailsAfterTheLossOfTheOuterLock(t *testing.T) {
	c, ctx, name := onNode(t)
	wantError(t, c.WithLock(ctx, name, func(held context.Context, outer *Grant) error {
		return c.WithLock(held, name+"/inner", func(_ context.Context, inner *Grant) error {
			must(c.Do(ctx, Request{Method: "DELETE", Path: "/v1/locks/" + name + "?force=true&reason=test"}))
			wantError(t, errorOf(c.Put(ctx, name, nil, IfHeld(outer))), ErrLost)
			wantError(t, inner.Check(), ErrLost)
			return nil
		})
	}), ErrLost)
	wantError(t, c.WithLock(ctx, name+"/inner", noWork, MaxWait(0)), nil)
}

func TestOnlyAFailureAfterTheOwnWorkMatchesErrAfterWork(t *testing.T) {
	c := onMock(t, func(w http.ResponseWriter, r *http.Request) {
		if name, verb, _ := strings.Cut(r.URL.Path, ":"); name == "/v1/locks/"+verb {
			http.Error(w, `{"code":"forbidden"}`, http.StatusForbidden)
		} else {
			io.WriteString(w, `{"lease":"l","ttl_ms":90000,"expires_in_ms":90000,"renew_after_ms":30000}`)
		}
	})
	nested := func(ctx context.Context, _ *Grant) error { return c.WithLock(ctx, "release", noWork) }
	for name, work := range map[string]Work{"acquire": noWork, "release": noWork, "outer": nested} {
		err := c.WithLock(t.Context(), name, work)
		wantEqual(t, details(err).Code, "forbidden")
		wantEqual(t, errors.Is(err, ErrAfterWork), name == "release")
	}
}

func TestShutdownReturnsAfterTheRelease(t *testing.T) {
	c, ctx, name := onNode(t)
	other, _, _ := onNode(t)
	step := make(chan bool)
	go c.WithLock(ctx, name, func(context.Context, *Grant) error { <-step; <-step; return nil })
	step <- true
	brief, cancel := context.WithTimeout(ctx, time.Millisecond)
	defer cancel()
	wantError(t, c.Shutdown(brief), context.DeadlineExceeded)
	step <- true
	wantError(t, c.Shutdown(ctx), nil)
	wantError(t, other.WithLock(ctx, name, noWork, MaxWait(0)), nil)
}
