// Package lockstep is the client of Lockstep, a service for locks, elections and keys.
//
// There is one way to hold a grant: pass a function to [Client.WithLock],
// [Client.WithPermit] or [Client.WithLeadership]. The client cancels the
// function's context before the grant can end, renews the grant until the
// function has returned, and then releases it.
package lockstep

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"lockstep.invalid/lockstep/clients/go/internal/config"
)

// A Client talks to one cluster. It is safe for concurrent use.
type Client struct {
	config      config.Config
	credentials *config.Credentials
	routes      *routes
	cluster     knownCluster
	sessions    sessions
	lines       lines
	pool        pool
	renewer     renewer
	outage      outage
	mover       mover

	// Each kind of request has its own slots, so a renewal never queues behind a call.
	calls, renewals, upkeep, polls, newPolls slots
	reconnect                                slots // has the one call that connects in a long outage

	holding      atomic.Int32             // the calls that wait for, hold or release a grant
	shortCalls   atomic.Int32             // those in progress that neither wait nor stream
	servedCalls  atomic.Int64             // counts all but renewals and releases
	abandoned    atomic.Int32             // the grants and leases whose end is still to be sent
	watchesFrom  atomic.Int64             // the earliest time at which a watch connects
	lastEndpoint atomic.Pointer[endpoint] // has served the last call

	open          context.Context // ends with Close
	close         context.CancelCauseFunc
	registrations sync.Map // a set of *Registration
}

// An Option changes a setting of [New].
type Option func(*config.Config)

// WithEndpoints sets the URLs of the nodes, in place of LOCKSTEP_ENDPOINTS.
func WithEndpoints(urls ...string) Option {
	return func(c *config.Config) { c.Endpoints, c.IsAmbient = strings.Join(urls, ","), false }
}

// WithCertificates sets the folder that "lockstep certs user" wrote, in place of LOCKSTEP_CERTS.
func WithCertificates(folder string) Option {
	return func(c *config.Config) { c.Certificates = folder }
}

// WithToken sets the user's token, in place of LOCKSTEP_AUTH_TOKEN.
func WithToken(token string) Option {
	return func(c *config.Config) { c.Token, c.TokenFile = token, "" }
}

// WithTokenFile sets a file with the token, in place of LOCKSTEP_AUTH_TOKEN_FILE.
func WithTokenFile(path string) Option {
	return func(c *config.Config) { c.Token, c.TokenFile = "", path }
}

// WithTimeout limits a call with all its retries. The default is 10 s.
func WithTimeout(timeout time.Duration) Option {
	return func(c *config.Config) { c.Timeout = timeout }
}

// WithOwner sets the name that others see for this client's grants. The default is PID@HOST.
func WithOwner(owner string) Option {
	return func(c *config.Config) { c.Owner = owner }
}

// WithLogger sets the logger for doubt, loss, a change of the node, and failures
// that no call returns. The default
// is [slog.Default], and nil discards them.
func WithLogger(logger *slog.Logger) Option {
	return func(c *config.Config) { c.Logger = cmp.Or(logger, slog.New(slog.DiscardHandler)) }
}

// New returns a client. It checks the settings, but connects only with the first call.
func New(options ...Option) (*Client, error) {
	settings := config.FromEnvironment()
	for _, apply := range options {
		apply(&settings)
	}
	settings.PreferTestNode()
	urls, err := settings.Validate()
	if err != nil {
		return nil, fmt.Errorf("lockstep: %w", err)
	}
	credentials, err := settings.Credentials()
	if err != nil {
		return nil, fmt.Errorf("lockstep: %w", err)
	}
	c := &Client{
		config:      settings,
		credentials: credentials,
		routes:      newRoutes(urls, settings),
		calls:       make(slots, callsMax),
		renewals:    make(slots, callsMax),
		upkeep:      make(slots, callsMax),
		polls:       make(slots, pollsMax),
		reconnect:   make(slots, 1),
		newPolls:    make(slots, newPollsMax),
	}
	c.pool.client, c.renewer.client, c.mover.client = c, c, c
	c.open, c.close = context.WithCancelCause(context.Background())
	return c, nil
}

// Close ends all calls, waits, watches and registrations, and cancels the
// contexts of the functions that hold a grant. It does not wait for these
// functions: each keeps its grant until it returns.
func (c *Client) Close() {
	c.close(ErrClosed)
	for registration := range c.registrations.Range {
		registration.(*Registration).Close()
	}
	c.pool.discardAll()
}

// Shutdown closes the client, and waits until the functions under grants have
// returned, and their grants and all waits have ended. It returns the error of ctx
// if that ends first. Inside such a function, call [Client.Close] instead.
func (c *Client) Shutdown(ctx context.Context) error {
	c.Close()
	for c.holding.Load() > 0 {
		if !sleep(ctx, 5*time.Millisecond) {
			return ctx.Err()
		}
	}
	return nil
}

func (c *Client) now() time.Duration { return c.config.Now() }

// whileOpen returns a context that also ends with Close.
func (c *Client) whileOpen(ctx context.Context) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancelCause(ctx)
	if c.open.Err() != nil {
		cancel(ErrClosed)
	}
	stop := context.AfterFunc(c.open, func() { cancel(ErrClosed) })
	return ctx, func() {
		stop()
		cancel(nil)
	}
}

// warn logs on another goroutine, because a blocked logger must not delay a renewal.
func (c *Client) warn(message string, args ...any) {
	go c.config.Logger.Warn("lockstep: "+message, args...)
}

func (c *Client) logChangeOfNode(served route) {
	if served.endpoint != c.routes.first(false).endpoint {
		return // A late response says nothing about the next call.
	}
	if before := c.lastEndpoint.Swap(served.endpoint); before != nil && before != served.endpoint {
		go c.config.Logger.Info("lockstep: the client now uses another node", "node", fmt.Sprint(served))
	}
}

// sleep reports false if the context ends first.
func sleep(ctx context.Context, d time.Duration) bool {
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
	return ctx.Err() == nil
}
