package lockstep

import (
	"context"
	"encoding/json"
	"time"
)

const graceMax = 7 * 24 * time.Hour

// A Schedule says when a job is due. The cluster parses it, and computes the
// due times from its own clock. The client starts nothing at these times.
type Schedule struct {
	Cron  string        // five fields, six with seconds first, or a word such as "@daily"
	Zone  string        // an IANA name such as "Europe/Berlin"; it is required
	Grace time.Duration // the job is late if no run begins within it: 1 s to 7 days, or 0 for 10 min
	Due   time.Time     // an earlier due time, to catch up; the zero value means the latest one
}

// OnSchedule makes the lock of [Client.WithLock] a job with a schedule. [Grant.Due]
// returns the due time. Unlike [Client.OnceOn], a lock does not skip a finished due time.
func OnSchedule(schedule Schedule) GrantOption {
	return func(a *acquisition) { a.schedule = &schedule }
}

// OnceOn is like [Client.Once], for the latest due time of a schedule.
// [Grant.Due] returns that time. A call that waits stays with it.
func (c *Client) OnceOn(ctx context.Context, name string, schedule Schedule, work Work, options ...GrantOption) (bool, error) {
	return c.once(ctx, &acquisition{kind: onceKind, name: name, fields: fields{}, schedule: &schedule}, work, options)
}

// addSchedule checks the schedule, and adds it to the fields of each request that acquires.
func (a *acquisition) addSchedule() error {
	s := a.schedule
	switch job := a.header.Get("Lockstep-Job"); {
	case s == nil:
		return nil
	case a.fields["period"] != nil:
		return invalid("the call has both a period and a schedule: use OnceOn for a schedule")
	case a.kind != onceKind && a.kind != lockKind || a.fields["names"] != nil:
		return invalid("only a single lock or a claim takes a schedule: use WithLock or OnceOn")
	case job != "" && job != "true":
		return invalid("the job has both an interval and a schedule: remove the option Job")
	case s.Cron == "" || s.Zone == "":
		return invalid(`a schedule needs Cron and Zone: give both, such as "0 3 * * *" and "Europe/Berlin"`)
	case s.Grace != 0 && (s.Grace < time.Second || s.Grace > graceMax):
		return invalid("the grace is %v: give 1 s to 7 days", s.Grace)
	}
	a.fields["cron"], a.fields["zone"] = s.Cron, s.Zone
	if s.Grace != 0 {
		a.fields["grace"] = millis(s.Grace)
	}
	if !s.Due.IsZero() {
		a.fields["due"] = s.Due.UTC().Format(time.RFC3339Nano)
	} else if run := a.client.config.Run; run != nil && run.Due != "" {
		a.fields["due"] = run.Due
	}
	return nil
}

// keepDue names the due time of a refusal in later attempts, because a long wait can pass the next one.
func (a *acquisition) keepDue(refusal error) {
	var problem struct{ Due string }
	if a.schedule != nil && json.Unmarshal(details(refusal).Problem, &problem) == nil && problem.Due != "" {
		a.fields["due"] = problem.Due
	}
}
