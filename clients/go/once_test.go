package lockstep

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"strings"
	"testing"
	"time"
)

func TestWaitingReplicaTakesOverOnlyAfterAFailure(t *testing.T) {
	c, ctx, name := onNode(t, WithOwner("me, ü"))
	tookOver := make(chan bool)
	wantError(t, errorOf(c.OnceFor(ctx, name, "p", func(_ context.Context, claim *Grant) error {
		go func() { tookOver <- must(c.OnceFor(ctx, name, "p", noWork, MaxWait(time.Hour))) }()
		must(c.Put(ctx, name, nil, IfHeld(claim)))
		wantEqual(t, must(c.OnceFor(ctx, name, claim.Period(), noWork)), false)
		wantError(t, errorOf(c.OnceFor(ctx, name, "p", noWork, MaxWait(retryPause))), ErrBusy)
		return io.EOF
	})), io.EOF)
	wantEqual(t, <-tookOver, true)
	wantEqual(t, must(c.OnceFor(ctx, name, "p", noWork, MaxWait(time.Hour))), false)

	type run struct {
		Owner, Result string
		Refused       int
	}
	var job struct{ Runs []run }
	must(0, c.doJSON(ctx, Request{Path: "/v1/jobs/" + name}, &job))
	wantEqual(t, job.Runs, []run{{"me, ü", "success", 0}, {"me, ü", "failure", 1}})
}

func TestLaterPeriodIsBusyWhileAnEarlierRunGoesOn(t *testing.T) {
	c, ctx, name := onNode(t)
	wantEqual(t, must(c.Once(ctx, name, time.Second, func(context.Context, *Grant) error {
		// Another length gives another period at once.
		wantEqual(t, must(c.Once(ctx, name, 1001*time.Millisecond, noWork)), false)
		wantEqual(t, must(c.OnceFor(ctx, name, "p", noWork, Job(time.Second))), true)
		return nil
	})), true)
}

type logLines chan string

func (l logLines) Write(line []byte) (int, error) {
	l <- string(line)
	return len(line), nil
}

func TestMaxHoldStopsTheWorkIsLoggedAndLeavesThePeriodOpen(t *testing.T) {
	log := make(logLines, 10)
	c, ctx, name := onNode(t, WithLogger(slog.New(slog.NewTextHandler(log, nil))))
	wantError(t, errorOf(c.Once(ctx, name, 24*time.Hour, func(ctx context.Context, claim *Grant) error {
		wantEqual(t, claim.Period()[10:], "T00:00:00Z")
		<-ctx.Done()
		return nil
	}, MaxHold(time.Millisecond))), ErrInDoubt)
	wantEqual(t, strings.Contains(<-log, "in doubt: it has reached its MaxHold"), true)
	wantEqual(t, must(c.Once(ctx, name, 24*time.Hour, noWork)), true)
}

func TestSeveralLocksAreHeldTogetherAndGuardATransaction(t *testing.T) {
	c, ctx, name := onNode(t)
	txn := Request{Method: "POST", Path: "/v1/txn", Body: fields{"then": []fields{{"put": name, "value": "1"}}}}
	both := []string{name + "b", name + "a", name + "b"}
	wantError(t, c.WithLocks(ctx, both, func(_ context.Context, grant *Grant) error {
		wantError(t, c.WithLock(ctx, name+"b", noWork, MaxWait(0)), ErrBusy)
		wantError(t, c.WithLocks(ctx, both, noWork, MaxWait(time.Second)), ErrBusy)
		txn.IfHeld = []*Grant{grant}
		return errorOf(c.Do(ctx, txn))
	}), nil)
	wantError(t, errorOf(c.Do(ctx, txn)), ErrLost)
	wantError(t, c.WithLocks(ctx, both, noWork), nil)
}

func TestCampaignOutlastsFailedTermsButNotARefusal(t *testing.T) {
	c, ctx, name := onNode(t, WithLogger(nil))
	wantEqual(t, details(c.Campaign(ctx, name, noWork, TTL(time.Millisecond))).Status, 422)
	terms := 0
	wantError(t, c.Campaign(ctx, name, func(context.Context, *Grant) error {
		if terms++; terms == 3 {
			c.Close()
		}
		return errors.New("own")
	}), nil)
	wantEqual(t, terms, 3)
}
