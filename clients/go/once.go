package lockstep

import (
	"context"
	"strings"
	"time"
)

const everyMax = 366 * 24 * time.Hour

// Once calls work, unless another client runs it or has done it in the present period.
// Periods count from 1970 in UTC, and the cluster corrects a wrong clock of this host.
// The run of an earlier period also keeps it out. It reports whether it has called work.
//
// The period is done only if work returns nil before its context ends. With [MaxWait],
// Once waits while another client runs the work, and takes over if that run fails.
// The rest is as for [Client.WithLock].
func (c *Client) Once(ctx context.Context, name string, every time.Duration, work Work, options ...GrantOption) (bool, error) {
	if every < time.Second || every > everyMax {
		return false, invalid("the period is %v: give 1 s to 366 days", every)
	}
	length := func(a *acquisition) { a.header.Set("Lockstep-Period-Length", millis(every)) }
	now := time.Now().UnixMilli()
	start := time.UnixMilli(now - now%every.Milliseconds()).UTC().Format("2006-01-02T15:04:05.000Z")
	return c.OnceFor(ctx, name, strings.Replace(start, ".000Z", "Z", 1), work, append([]GrantOption{Job(every), length}, options...)...)
}

// OnceFor is like [Client.Once], for a period with a name of your own, such as a date.
// Runs of other periods can go on beside it.
// The option [Job] states the interval in which the job must succeed.
func (c *Client) OnceFor(ctx context.Context, name, period string, work Work, options ...GrantOption) (bool, error) {
	return c.once(ctx, &acquisition{kind: onceKind, name: name, fields: fields{"period": period}}, work, options)
}

func (c *Client) once(ctx context.Context, a *acquisition, work Work, options []GrantOption) (bool, error) {
	err := c.hold(ctx, a, work, options)
	if code := details(err).Code; !a.hasRun && (code == "period-done" || code == "period-running" && a.wait <= 0) {
		err = nil
	}
	return a.hasRun, err
}
