package lockstep

import (
	"context"
	"iter"
)

// A Leader is the winner of an election. The zero value means that nobody leads.
type Leader struct {
	Owner string
	Value string
	Token int64
}

func (i item) leader() Leader { return Leader{i.Owner, i.value(), i.Token} }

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
