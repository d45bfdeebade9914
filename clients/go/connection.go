package lockstep

import (
	"context"
	"crypto/tls"
	"net"
	"net/http"
	"sync/atomic"
	"time"
)

const (
	idleMax = 30 * time.Second
	// A busy node delays handshakes, so one may outlast the request that began it.
	handshakeMax = 30 * time.Second
)

// A connection has a Transport of its own, because a Transport can neither
// reserve nor close a single one of its connections.
type connection struct {
	client    *Client
	route     route
	transport *http.Transport
	socket    atomic.Pointer[socket]

	// pool.mu guards these.
	idleSince time.Time
	wasUsed   bool
	suspect   bool // The pool keeps this stale connection for renewals until it has a newer one.
}

// A socket records how far its connection is.
type socket struct {
	net.Conn
	ready, closed atomic.Bool
	openedAt      time.Time
	dialed        <-chan struct{} // is closed when the handshake has ended
}

func (s *socket) Close() error {
	s.closed.Store(true)
	return s.Conn.Close()
}

// newConnection returns a connection that opens with its first request.
func newConnection(client *Client, to route) *connection {
	c := &connection{client: client, route: to}
	// With its own dialers, a Transport uses HTTP/1.1, so a dead connection costs only one request.
	c.transport = &http.Transport{
		DialContext:        c.dial,
		DialTLSContext:     c.dial,
		DisableCompression: true,
		MaxConnsPerHost:    1, // A request waits for the handshake of the previous one.
		IdleConnTimeout:    idleMax,
	}
	return c
}

// dial goes on after the end of its request, until close.
func (c *connection) dial(ctx context.Context, network, address string) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(ctx, max(handshakeMax, c.client.config.Timeout))
	defer cancel()
	if run := c.client.config.Run; run != nil && run.Socket != "" {
		network, address = "unix", run.Socket
	}
	plain, err := new(net.Dialer).DialContext(ctx, network, address)
	if err != nil {
		return nil, err
	}
	s := &socket{Conn: plain, openedAt: time.Now(), dialed: ctx.Done()}
	c.socket.Store(s)
	if c.route.url.Scheme != "https" {
		s.ready.Store(true)
		return s, nil
	}
	secure := tls.Client(s, c.client.credentials.TLS(c.route.url.Hostname(), address))
	if err := secure.HandshakeContext(ctx); err != nil {
		s.Close()
		return nil, err
	}
	s.ready.Store(true)
	if now := c.client.now(); c.client.outage.isLong(now) && c.client.hasShortCalls() {
		// The node's queue is that long, and the other clients in it still need their grants.
		c.client.watchesFrom.Store(int64(now + time.Since(s.openedAt)))
	}
	if c.client.pool.resetIdleTime(c) {
		c.client.routes.setRenewalRouteIfEmpty(c.route)
	}
	return secure, nil
}

// isOpen is also true during the TLS handshake.
func (c *connection) isOpen() bool {
	s := c.socket.Load()
	return s != nil && !s.closed.Load()
}

func (c *connection) isReady() bool { return c.isOpen() && c.socket.Load().ready.Load() }

func (c *connection) close() { c.transport.CloseIdleConnections() }
