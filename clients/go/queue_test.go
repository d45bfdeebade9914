package lockstep

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

// A slowNode responds to /v1/slow only when the test lets it, and never to /v1/silent.
type slowNode struct {
	url         string
	arrived     chan struct{}
	respond     chan struct{}
	connections sync.Map
}

func newSlowNode(t *testing.T) *slowNode {
	n := &slowNode{arrived: make(chan struct{}, 1000), respond: make(chan struct{})}
	n.url = mockURL(t, func(w http.ResponseWriter, r *http.Request) {
		n.connections.Store(r.RemoteAddr, true)
		switch r.URL.Path {
		case "/v1/slow":
			n.arrived <- struct{}{}
			select {
			case <-n.respond:
			case <-r.Context().Done():
			}
		case "/v1/silent":
			<-r.Context().Done()
		}
		fmt.Fprint(w, "slow")
	})
	return n
}

// fill starts the calls, and returns their results when the first 64 have arrived.
func (n *slowNode) fill(t *testing.T, c *Client, count int, template call) chan error {
	results := make(chan error, count)
	for range count {
		go func() {
			ctx, cancel := c.whileOpen(t.Context())
			defer cancel()
			k := template
			k.Method, k.Path = "GET", "/v1/slow"
			results <- errorOf(c.send(ctx, &k))
		}()
	}
	for range callsMax {
		<-n.arrived
	}
	return results
}

func otherNode(t *testing.T) string {
	return mockURL(t, func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "other") })
}

func TestManyCallsShare64Connections(t *testing.T) {
	node := newSlowNode(t)
	results := node.fill(t, clientOf(t, node.url, WithTimeout(time.Hour)), 500, call{})
	close(node.respond)
	for range 500 {
		wantError(t, <-results, nil)
	}
	connections := 0
	for range node.connections.Range {
		connections++
	}
	wantEqual(t, connections, callsMax)
}

func TestRenewalsAndWaitsPassFullQueuesAndCloseEndsTheQueues(t *testing.T) {
	node := newSlowNode(t)
	c := clientOf(t, node.url, WithTimeout(time.Hour))
	calls := node.fill(t, c, 2*callsMax, call{})
	node.fill(t, c, callsMax, call{isUpkeep: true})
	request := Request{Method: "GET", Path: "/v1/any"}
	must(c.send(t.Context(), &call{Request: request, isUpkeep: true, isRenewal: true}))
	must(c.Do(t.Context(), Request{Path: "/v1/any", Wait: time.Minute}))
	c.Close()
	for range 2 * callsMax {
		wantError(t, <-calls, ErrClosed)
	}
}

func TestTimeoutInTheQueueNamesItAndKeepsTheNode(t *testing.T) {
	node := newSlowNode(t)
	c := clientOf(t, node.url+","+otherNode(t), WithTimeout(time.Hour))
	node.fill(t, c, callsMax, call{})
	write := &call{Request: Request{Method: "PUT", Path: "/v1/any"}, limit: time.Millisecond}
	err := errorOf(c.send(t.Context(), write))
	wantError(t, err, ErrUnavailable)
	wantEqual(t, details(err).Outcome, NotApplied)
	wantEqual(t, strings.Contains(err.Error(), "in the client's queue"), true)
	close(node.respond)
	wantEqual(t, bodyOf(t, c), "slow")
}

func TestCallersDeadlineAfterTheQueueLeavesOnlyANodeThatServedNothing(t *testing.T) {
	for _, hasServed := range []bool{true, false} {
		node := newSlowNode(t)
		c := clientOf(t, node.url+","+otherNode(t), WithTimeout(time.Hour))
		k := &call{Request: Request{Method: "GET", Path: "/v1/silent"}}
		// This lane has no room, so the test takes its turn only once the call has queued.
		lane, hasSlot := make(slots), make(chan bool)
		queued := &observedContext{Context: t.Context(), onDone: sync.OnceFunc(func() {
			if hasServed {
				bodyOf(t, c)
			}
		})}
		go func() { hasSlot <- c.queue(queued, k, lane, time.Hour) }()
		lane.give()
		wantEqual(t, <-hasSlot, true)
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		wantError(t, errorOf(c.send(ctx, k)), context.DeadlineExceeded)
		wantEqual(t, bodyOf(t, c) == "slow", hasServed)
	}
}

// An observedContext tells the test when a call begins to wait on it.
type observedContext struct {
	context.Context
	onDone func()
}

func (c *observedContext) Done() <-chan struct{} {
	c.onDone()
	return c.Context.Done()
}

func TestQueuedCallsFollowTheFailoverOfTheCallsBeforeThem(t *testing.T) {
	var requests atomic.Int32
	arrived := make(chan struct{})
	failing := mockURL(t, func(http.ResponseWriter, *http.Request) {
		if requests.Add(1) == callsMax {
			close(arrived)
		}
		<-arrived
		panic(http.ErrAbortHandler)
	})
	c := clientOf(t, failing+","+otherNode(t), WithTimeout(time.Hour))
	var calls sync.WaitGroup
	for range 3 * callsMax {
		calls.Go(func() { bodyOf(t, c) })
	}
	calls.Wait()
	wantEqual(t, requests.Load(), callsMax)
}
