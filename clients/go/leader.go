package lockstep

import (
	"context"
	"iter"
	"time"
)

// A Leader is the winner of an election. The zero value means that nobody leads.
type Leader struct {
	Owner string
	Value string
	Token int64
}

func (i item) leader() Leader { return Leader{i.Owner, i.value(), i.Token} }

const (
	campaignPauseMax = 10 * time.Second
	stableTerm       = 30 * time.Second
)

// Campaign calls [Client.WithLeadership] again after each term, until ctx ends or the client
// is closed. It then returns nil. After a failed term it logs the error, and pauses for 0.1 s,
// doubling up to 10 s. It returns an error that no retry solves, such as a missing permission.
func (c *Client) Campaign(ctx context.Context, election string, work Work, options ...GrantOption) error {
	ctx, cancel := c.whileOpen(ctx)
	defer cancel()
	for pause := retryPause; ; pause = min(2*pause, campaignPauseMax) {
		a, start := &acquisition{kind: electionKind, name: election, fields: fields{}}, c.now()
		err := c.hold(ctx, a, work, options)
		if err != nil && ctx.Err() == nil {
			if !a.hasRun && !isTemporary(err) {
				return err
			}
			c.warn("the term has failed, and the campaign goes on", "election", election, "error", err)
		}
		if err == nil || c.now()-start >= stableTerm {
			pause = retryPause
		}
		if !sleep(ctx, pause) {
			return nil
		}
	}
}

// Leader returns the present leader of an election, or [ErrNotFound].
func (c *Client) Leader(ctx context.Context, election string) (Leader, error) {
	var found item
	err := c.doJSON(ctx, Request{Path: "/v1/elections/" + Escape(election)}, &found)
	return found.leader(), err
}

// WatchLeader yields the present leader, and then each change of the leader
// or its value. It resumes and ends as [Client.Watch] does.
func (c *Client) WatchLeader(ctx context.Context, election string) iter.Seq2[Leader, error] {
	return func(yield func(Leader, error) bool) {
		s := &stream{client: c, request: keyRequest("GET", "/v1/watch/", election)}
		s.request.Query.Set("kind", "election")
		var reported *Leader
		s.yield = func(kind EventKind, _ int64, items []item) bool {
			var leader Leader
			// A transfer has two events in one revision, of which the last one counts.
			if last := len(items) - 1; last >= 0 && items[last].Type != "vacant" {
				leader = items[last].leader()
			}
			if kind == EventReset || reported != nil && *reported == leader {
				return true
			}
			reported = &leader
			return yield(leader, nil)
		}
		if err := s.run(ctx); err != nil {
			yield(Leader{}, err)
		}
	}
}
