package lockstep

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptrace"
	"sync/atomic"
	"time"
)

const (
	userAgent       = "lockstep-go/0.11.0"
	problemBytesMax = 1 << 20
	// The client gives up a little later than the node, so that the node's reason arrives.
	grace = 100 * time.Millisecond
)

var (
	errForeign  = errors.New("but not from Lockstep")
	errReplaced = errors.New("a restore or a recovery has replaced its cluster")
	errTimedOut = errors.New("timed out")
)

// attempt sends a request once. The error is an *Error if a node has refused it.
func (c *Client) attempt(parent context.Context, k *call, limit, left time.Duration) (response *Response, err error) {
	limit = max(attemptMin, min(limit, left, time.Minute))
	ctx, cancel := context.WithCancelCause(parent)
	abort := func() { cancel(errTimedOut) }
	defer time.AfterFunc(min(limit+k.Wait+grace, left), abort).Stop()
	// Addresses that accept no connection must leave time for the last one.
	connecting := time.AfterFunc(min(limit, c.config.Timeout/time.Duration(c.routes.count()))+grace, abort)
	defer connecting.Stop()
	endTurn := k.endTurn
	if endTurn == nil {
		endTurn = func() {}
	}
	defer endTurn()
	var connected atomic.Bool
	defer func() {
		if err != nil || !k.isStream {
			abort()
		}
		if err != nil && connected.Load() && details(err).Outcome != NotApplied {
			k.maybeApplied = true
		}
	}()
	if k.route, err = c.routes.resolve(ctx, k.route); err != nil {
		return nil, err
	}
	trace := &httptrace.ClientTrace{GotConn: func(httptrace.GotConnInfo) {
		connected.Store(true)
		if k.Wait > 0 { // The next call can reuse the connection of a short one.
			endTurn()
		}
		connecting.Stop()
	}}
	request, err := c.httpRequest(httptrace.WithClientTrace(ctx, trace), k, limit)
	if err != nil {
		return nil, invalid("%v", err)
	}
	response = &Response{sentAt: c.now(), abort: abort}
	began, moves := time.Now(), c.mover.moves.Load()
	if k.isHedge {
		c.pool.closeStale(k, began.Add(-limit/2)) // A hedge needs a connection that has just worked, or a new one.
	}
	connection := c.pool.take(k)
	if err := k.exchange(connection, request, response); err != nil {
		if !connected.Load() {
			if connection.isOpen() && time.Since(began) > time.Second {
				c.outage.slowHandshake(k.route, c.now())
			}
			c.pool.giveBack(connection) // Its handshake may still succeed.
			return nil, err
		}
		connection.close()
		if parent.Err() == nil || k.hasMissedDeadline(parent) {
			c.pool.closeStale(k, began)
		}
		return nil, err
	}
	if response.stream == nil {
		c.pool.giveBack(connection)
	}
	if !c.cluster.accept(response.Header) {
		return nil, errReplaced
	}
	if k.endTurn != nil && response.Status < 500 && response.isFromNode() {
		c.routes.moveTo(k.route) // The next call in turn reuses this connection.
	}
	if !response.isSuccess() {
		return nil, response.refusal()
	}
	if !k.isStream && !k.isProbe && moves == c.mover.moves.Load() {
		c.routes.setRenewalRoute(k.route)
	}
	c.mover.observe(k.route, response.Header)
	return response, nil
}

func (c *Client) httpRequest(ctx context.Context, k *call, limit time.Duration) (*http.Request, error) {
	request, err := http.NewRequestWithContext(ctx, k.Method, k.route.url.String()+k.target(), bytes.NewReader(k.content))
	if err != nil {
		return nil, err
	}
	request.URL.Host = net.JoinHostPort(k.route.address, k.route.url.Port())
	request.Close = c.open.Err() != nil
	header := request.Header
	if _, isRaw := k.Body.([]byte); k.Body != nil && !isRaw {
		header.Set("Content-Type", "application/json")
	}
	for name, values := range k.Header {
		header[http.CanonicalHeaderKey(name)] = values
	}
	header.Set("User-Agent", userAgent)
	header.Set("Request-Timeout", millis(limit))
	if c.mover.isMovable() {
		header.Set("Lockstep-Movable", "true")
	}
	if token := c.credentials.Token(); token != "" {
		header.Set("Authorization", "Bearer "+token)
	}
	// If net/http finds this header under its canonical name, it repeats the request
	// after a broken connection. That would hide an attempt with an unknown outcome.
	header.Del("Idempotency-Key")
	if k.key != "" {
		header["idempotency-key"] = []string{k.key}
	}
	return request, nil
}

func (k *call) exchange(over *connection, request *http.Request, into *Response) error {
	raw, err := over.transport.RoundTrip(request)
	if err != nil {
		return err
	}
	if k.isRenewal && !raw.Close {
		over.client.renewer.socket.Store(over.socket.Load())
	}
	into.Status, into.Header = raw.StatusCode, raw.Header
	var body io.Reader = raw.Body
	if !into.isSuccess() {
		body = io.LimitReader(body, problemBytesMax)
	} else if k.isStream {
		into.stream = body
		context.AfterFunc(request.Context(), func() {
			raw.Body.Close()
			over.close()
		})
		return nil
	}
	defer raw.Body.Close()
	into.Body, err = io.ReadAll(body)
	return err
}

func (r *Response) isFromNode() bool { return r.Header.Get("Lockstep-Node") != "" }

func (r *Response) isSuccess() bool { return r.Status < 400 && r.isFromNode() }

func (r *Response) refusal() error {
	var problem struct {
		Code, Title, Detail string
		Outcome             Outcome
	}
	if r.Status < 400 || json.Unmarshal(r.Body, &problem) != nil || problem.Code == "" ||
		problem.Outcome == "" && !r.isFromNode() {
		return fmt.Errorf("status %d, %w", r.Status, errForeign)
	}
	message := cmp.Or(problem.Detail, problem.Title)
	return &Error{Code: problem.Code, Outcome: cmp.Or(problem.Outcome, Unknown), Message: message, Status: r.Status, Problem: r.Body}
}
