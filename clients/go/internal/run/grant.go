//go:build linux

package run

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"regexp"
	"strings"
	"time"

	lockstep "lockstep.invalid/lockstep/clients/go"
	"lockstep.invalid/lockstep/clients/go/internal/config"
)

const (
	holdingMax = 16
	// The request that records a program that cannot start has this long.
	recordTimeout = 3 * time.Second
)

// underGrant calls work under the grant that the arguments describe.
func (c *call) underGrant(ctx context.Context, client *lockstep.Client, work lockstep.Work) (err error) {
	chosen := []lockstep.GrantOption{lockstep.TTL(c.ttl), lockstep.MaxWait(c.wait)}
	add := func(applies bool, option lockstep.GrantOption) {
		if applies {
			chosen = append(chosen, option)
		}
	}
	schedule := lockstep.Schedule{Cron: c.values["--cron"], Zone: c.values["--zone"], Grace: c.grace}
	add(c.maxHold > 0, lockstep.MaxHold(c.maxHold))
	add(c.isSet("--shared"), lockstep.Shared())
	add(c.isSet("--fail-on-deadlock"), lockstep.FailOnDeadlock())
	add(c.isSet("--job") || c.every > 0 && c.every <= everyMax, lockstep.Job(c.every))
	add(c.has("--cron"), lockstep.OnSchedule(schedule))
	add(c.has("--permits"), lockstep.Permits(c.permits))
	add(c.values["--value"] != "", lockstep.LeaderValue(c.values["--value"]))
	switch {
	case c.verb == "lock":
		return client.WithLock(ctx, c.name, work, chosen...)
	case c.verb == "elect":
		return client.WithLeadership(ctx, c.name, work, chosen...)
	case c.verb == "semaphore":
		return client.WithPermit(ctx, c.name, c.limit, work, chosen...)
	case c.has("--cron"):
		_, err = client.OnceOn(ctx, c.name, schedule, work, chosen...)
	case !c.has("--period") && c.every <= everyMax:
		_, err = client.Once(ctx, c.name, c.every, work, chosen...)
	default:
		_, err = client.OnceFor(ctx, c.name, c.period(), work, chosen...)
	}
	return err
}

// recordFailedStart takes no grant from another host. It ignores failures,
// because the user must learn about the program, whatever else is wrong.
func (c *call) recordFailedStart(owner string, status int) {
	client, err := connect(c, owner, new(config.Run), recordTimeout)
	if err != nil {
		return
	}
	body, job := map[string]string{}, "true"
	for _, field := range []string{"cron", "zone", "due"} {
		if c.has("--" + field) {
			body[field] = c.values["--"+field]
		}
	}
	if c.grace > 0 {
		body["grace"] = fmt.Sprint(c.grace.Milliseconds(), "ms")
	}
	if c.verb == "once" && !c.has("--cron") {
		body["period"] = c.period()
	}
	if c.every > 0 && c.every <= everyMax {
		job = fmt.Sprint(c.every.Milliseconds(), "ms")
	}
	_, _ = client.Do(context.Background(), lockstep.Request{
		Method: "POST", Path: "/v1/jobs/" + lockstep.Escape(c.name) + ":fail", Query: url.Values{"kind": {c.verb}}, Body: body,
		Header: http.Header{
			"Lockstep-Job": {job}, "Lockstep-Owner": {lockstep.Escape(owner)},
			"Lockstep-Result": {fmt.Sprint("failure;exit status ", status)},
		},
	})
}

// outerGrants names the grants of the enclosing commands. A daemon leaves them by dropping LOCKSTEP_RUN.
func outerGrants() (names []string) {
	if os.Getenv("LOCKSTEP_RUN") == "" {
		return nil
	}
	valid := regexp.MustCompile(`^[0-9a-f]{17,31}:[1-9][0-9]{0,15}$`)
	for name := range strings.SplitSeq(os.Getenv("LOCKSTEP_HOLDING"), ",") {
		if valid.MatchString(name) {
			names = append(names, name)
		}
	}
	return names
}

// variables returns those that the command gets. runID marks its descendants.
func (c *call) variables(grant *lockstep.Grant, runID string) map[string]string {
	holding := append(outerGrants(), fmt.Sprintf("%s:%d", grant.Lease(), grant.Token()))
	variables := map[string]string{
		"LOCKSTEP_LOCK_NAME":  c.name,
		"LOCKSTEP_LOCK_TOKEN": fmt.Sprint(grant.Token()),
		"LOCKSTEP_HOLDING":    strings.Join(holding[max(0, len(holding)-holdingMax):], ","),
		"LOCKSTEP_RUN":        strings.TrimPrefix(os.Getenv("LOCKSTEP_RUN")+":"+runID, ":"),
	}
	// A grant that is not a job is a part of the enclosing job, so it passes that due time on.
	if _, hasOuter := os.LookupEnv("LOCKSTEP_DUE"); !grant.Due().IsZero() {
		variables["LOCKSTEP_DUE"] = grant.Due().Format(time.RFC3339Nano)
	} else if hasOuter && c.isJob() {
		variables["LOCKSTEP_DUE"] = ""
	}
	return variables
}
