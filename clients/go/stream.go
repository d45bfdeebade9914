package lockstep

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/url"
	"strconv"
	"time"
)

// A node that is in contact with the majority sends a frame at least every 5 s.
const silenceMax = 7 * time.Second

var errBreak = errors.New("the program has left its loop")

type frame struct {
	Event         string
	Revision      int64
	Items, Events []item
	RetryMillis   int64 `json:"retry_ms"`
}

// A stream is a watch that resumes across connections and nodes.
type stream struct {
	client  *Client
	request Request
	yield   func(kind EventKind, revision int64, items []item) bool

	from      int64      // the next revision, or 0 while it needs the state
	cluster   url.Values // the origin of that revision
	wasOpened bool
	moves     int64 // those of the client before the present connection
}

// run returns nil when yield has returned false.
func (s *stream) run(ctx context.Context) error {
	ctx, cancel := s.client.whileOpen(ctx)
	defer cancel()
	s.request.Header.Set("Accept", "application/x-ndjson")
	for warned := false; ; sleep(ctx, jitter(2*retryPause)) {
		err := s.connect(ctx)
		status := details(err).Status
		// A node may still count the previous connection, and a new token may arrive.
		mayPass := s.wasOpened && (status == 429 || status == 401 && s.client.credentials.Renewable())
		switch {
		case err == errBreak:
			return nil
		case err != nil && !isTemporary(err) && !mayPass:
			return err
		case err != nil && !warned:
			s.client.warn("the watch goes on after a failure", "path", s.request.Path, "error", err)
		}
		if warned = err != nil; warned {
			sleep(ctx, s.client.outage.pause(s.client.now()))
		}
	}
}

func (s *stream) connect(ctx context.Context) error {
	k := &call{Request: s.request, isStream: true}
	k.Query, s.moves = maps.Clone(k.Query), s.client.mover.moves.Load()
	if s.from == 0 {
		k.Query.Set("initial", "true")
	} else {
		k.Query.Set("from", fmt.Sprint(s.from))
		maps.Copy(k.Query, s.cluster)
	}
	response, err := s.client.send(ctx, k)
	if details(err).Status == 410 && s.from != 0 {
		return s.reset()
	} else if err != nil {
		return err
	}
	defer response.abort()
	if !s.wasOpened && s.startsBeyond(response) {
		// The node may only be behind, so a linearizable read decides, which needs no permission.
		current, err := s.client.Do(ctx, Request{Path: "/v1/auth"})
		if err != nil {
			return err
		} else if s.startsBeyond(current) {
			response.abort()
			return s.reset()
		}
	}
	s.wasOpened = true
	if id, epoch := response.Header.Get("Lockstep-Cluster"), response.Header.Get("Lockstep-Epoch"); id != "" && epoch != "" {
		s.cluster = url.Values{"cluster": {id}, "epoch": {epoch}}
	}
	if err = s.read(ctx, response); err == nil && ctx.Err() == nil && !s.hasMoved() {
		s.client.pool.closeStale(k, time.Now())
		s.client.routes.failOver(k.route)
	}
	return err
}

// read returns nil to continue on the next node. It ignores the frames of newer versions.
func (s *stream) read(ctx context.Context, response *Response) (err error) {
	var state []item
	for lines := bufio.NewReader(impatientReader{response}); err == nil && ctx.Err() == nil && !s.hasMoved(); {
		var f frame
		line, broken := lines.ReadBytes('\n')
		if broken != nil || json.Unmarshal(line, &f) != nil || f.Event == "" || !s.client.cluster.accept(response.Header) {
			return nil
		}
		switch f.Event {
		case "state":
			state = append(state, f.Items...)
		case "synced":
			s.from = f.Revision + 1
			err, state = s.emit(EventState, f.Revision, state), nil
		case "change":
			s.from = f.Revision + 1
			err = s.emit(EventChanges, f.Revision, f.Events)
		case "progress":
			if s.from != 0 {
				s.from = max(s.from, f.Revision+1)
			}
		case "gap", "diverged":
			return s.reset()
		case "goodbye":
			sleep(ctx, time.Duration(f.RetryMillis)*time.Millisecond)
			return nil
		case "denied": // The next request has new credentials, or gets the reason.
			return nil
		}
	}
	return err
}

// startsBeyond reports whether the watch starts after the revision that follows
// that of the response. A node would wait for it in silence.
func (s *stream) startsBeyond(response *Response) bool {
	revision, err := strconv.ParseInt(response.Header.Get("Lockstep-Revision"), 10, 64)
	return err == nil && s.from > revision+1
}

func (s *stream) hasMoved() bool { return s.from != 0 && s.moves != s.client.mover.moves.Load() }

func (s *stream) reset() error {
	if s.from == 0 {
		return nil
	}
	s.from = 0
	return s.emit(EventReset, 0, nil)
}

func (s *stream) emit(kind EventKind, revision int64, items []item) error {
	if !s.yield(kind, revision, items) {
		return errBreak
	}
	return nil
}

// An impatientReader ends a silent stream. The time that the program spends on an event does not count.
type impatientReader struct{ response *Response }

func (r impatientReader) Read(p []byte) (int, error) {
	defer time.AfterFunc(silenceMax, r.response.abort).Stop()
	return r.response.stream.Read(p)
}
