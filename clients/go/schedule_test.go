package lockstep

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"runtime"
	"strings"
	"testing"
	"time"
)

var yearly = Schedule{Cron: "0 0 1 1 *", Zone: "Asia/Kolkata", Grace: time.Hour}

const newYear = "-01-01T00:00:00+05:30"

type jobReport struct {
	Every    int64 `json:"every_ms"`
	Schedule struct {
		Grace int64 `json:"grace_ms"`
	}
}

func reportOf(ctx context.Context, c *Client, name, kind string) (job jobReport) {
	must(0, c.doJSON(ctx, Request{Path: "/v1/jobs/" + name + "?kind=" + kind}, &job))
	return job
}

func TestClaimHasThePeriodOfTheClusterAndCanCatchUp(t *testing.T) {
	c, ctx, name := onNode(t)
	var due time.Time
	work := func(_ context.Context, claim *Grant) error {
		due = claim.Due()
		wantEqual(t, claim.Period(), fmt.Sprint(due.Year()-1, "-12-31T18:30:00Z"))
		return nil
	}
	wantEqual(t, must(c.OnceOn(ctx, name, yearly, work)), true)
	wantEqual(t, due.Format(time.RFC3339)[4:], newYear)
	wantEqual(t, must(c.OnceOn(ctx, name, yearly, work)), false)
	wantEqual(t, reportOf(ctx, c, name, "once").Schedule.Grace, 3_600_000)

	earlier := yearly
	earlier.Due = due.AddDate(-1, 0, 0)
	wantEqual(t, must(c.OnceOn(ctx, name, earlier, work)), true)
	wantEqual(t, due.Equal(earlier.Due), true)
}

func TestWaitingClaimStaysWithItsDueTime(t *testing.T) {
	sent := make(chan string, 2)
	c := onMock(t, func(w http.ResponseWriter, r *http.Request) {
		var body struct{ Cron, Due string }
		must(0, json.NewDecoder(r.Body).Decode(&body))
		code := "period-done"
		if sent <- body.Cron + "," + body.Due; len(sent) == 1 {
			code = "period-running"
		}
		w.WriteHeader(http.StatusConflict)
		fmt.Fprintf(w, `{"code":%q,"outcome":"not_applied","due":"2027%s"}`, code, newYear)
	})
	wantEqual(t, must(c.OnceOn(t.Context(), "a", yearly, noWork, MaxWait(time.Hour))), false)
	wantEqual(t, []string{<-sent, <-sent}, []string{yearly.Cron + ",", yearly.Cron + ",2027" + newYear})
}

func TestLockHasItsDueTimeAlsoAfterAWait(t *testing.T) {
	c, ctx, name := onNode(t)
	// Without a slot for a long poll, the grant arrives in the response to the ticket.
	for c.polls.tryTake() || c.newPolls.tryTake() {
	}
	waited := make(chan time.Time, 1)
	wantError(t, c.WithLock(ctx, name, func(_ context.Context, first *Grant) error {
		wantEqual(t, first.Due().Format(time.RFC3339)[4:], newYear)
		go func() {
			var due time.Time
			must(0, c.WithLock(ctx, name, func(_ context.Context, second *Grant) error {
				due = second.Due()
				return nil
			}, OnSchedule(yearly)))
			waited <- due
		}()
		for lock := (struct{ Queue []any }{}); len(lock.Queue) == 0; runtime.Gosched() {
			must(0, c.doJSON(ctx, Request{Path: "/v1/locks/" + name}, &lock))
		}
		return nil
	}, OnSchedule(yearly)), nil)
	wantEqual(t, (<-waited).Format(time.RFC3339)[4:], newYear)
	wantEqual(t, reportOf(ctx, c, name, "lock").Schedule.Grace, 3_600_000)
}

func TestNamedPeriodStatesAnInterval(t *testing.T) {
	c, ctx, name := onNode(t)
	must(c.OnceFor(ctx, name, "May", func(_ context.Context, claim *Grant) error {
		wantEqual(t, claim.Period(), "May")
		wantEqual(t, claim.Due().IsZero(), true)
		return nil
	}, Job(time.Hour)))
	wantEqual(t, reportOf(ctx, c, name, "once").Every, 3_600_000)
}

func TestWrongScheduleIsRefusedWithoutARequest(t *testing.T) {
	c := onMock(t, func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(http.StatusBadRequest)
		must(io.WriteString(w, `{"code":"sent"}`))
	})
	ctx, option := t.Context(), OnSchedule(yearly)
	for advice, err := range map[string]error{
		"use OnceOn":            errorOf(c.Once(ctx, "a", time.Hour, noWork, option)),
		"both a period":         errorOf(c.OnceFor(ctx, "a", "p", noWork, option)),
		"only a single lock":    c.WithLocks(ctx, []string{"a", "b"}, noWork, option),
		"use WithLock":          c.WithPermit(ctx, "a", 1, noWork, option),
		"takes a schedule":      c.WithLeadership(ctx, "a", noWork, option),
		"remove the option Job": c.WithLock(ctx, "a", noWork, option, Job(time.Hour)),
		"needs Cron and Zone":   errorOf(c.OnceOn(ctx, "a", Schedule{Cron: "@daily"}, noWork)),
		"give both":             c.WithLock(ctx, "a", noWork, OnSchedule(Schedule{})),
		"1 s to 7 days":         errorOf(c.OnceOn(ctx, "a", Schedule{Cron: "@daily", Zone: "UTC", Grace: 60}, noWork)),
	} {
		if e := details(err); e.Code != "invalid-argument" || !strings.Contains(e.Message, advice) {
			t.Errorf("got %v, want %q", err, advice)
		}
	}
}
