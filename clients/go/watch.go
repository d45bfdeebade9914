package lockstep

import (
	"context"
	"iter"
)

// An EventKind says how to apply an [Event].
type EventKind string

const (
	// EventState has all watched keys. It replaces the program's copy.
	EventState EventKind = "state"
	// EventChanges has all changes of one revision.
	EventChanges EventKind = "changes"
	// EventReset says that changes are missing, as after a restore. An EventState follows.
	EventReset EventKind = "reset"
)

// An Event is a step of a watch.
type Event struct {
	Kind     EventKind
	Revision int64
	Changes  []Change
}

// A Change is the new state of a key. A deleted or expired one has only its Key.
type Change struct {
	KeyValue
	Deleted bool
}

// A WatchOption changes a setting of [Client.Watch].
type WatchOption func(*stream)

// Prefix watches all keys that begin with the key.
func Prefix() WatchOption {
	return func(s *stream) { s.request.Query.Set("prefix", "true") }
}

// AfterRevision begins with the changes after a revision, in place of the state.
// A revision that the cluster has not reached causes an [EventReset].
func AfterRevision(revision int64) WatchOption {
	return func(s *stream) { s.from = revision + 1 }
}

// Watch yields the state of a key, and then each change, once and in order.
// It waits out an outage. It ends after an error, such as the end of ctx.
func (c *Client) Watch(ctx context.Context, key string, options ...WatchOption) iter.Seq2[Event, error] {
	return func(yield func(Event, error) bool) {
		s := &stream{client: c, request: keyRequest("GET", "/v1/watch/", key)}
		for _, apply := range options {
			apply(s)
		}
		s.yield = func(kind EventKind, revision int64, items []item) bool {
			event := Event{Kind: kind, Revision: revision}
			for _, i := range items {
				event.Changes = append(event.Changes, Change{i.keyValue(), kind == EventChanges && i.Type != "put"})
			}
			return yield(event, nil)
		}
		if err := s.run(ctx); err != nil {
			yield(Event{}, err)
		}
	}
}
