package lockstep

import (
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"time"
)

const (
	movePause       = time.Minute
	failedMovePause = 10 * time.Minute // The endpoints may not include the named nodes.
	probeLimit      = 2 * time.Second
)

// A mover takes the client to another node when a crowded one asks for that.
// It leaves only after the other node has responded.
type mover struct {
	client    *Client
	allowedAt atomic.Int64
	moves     atomic.Int64 // A watch reconnects when this changes.
}

func (m *mover) isMovable() bool {
	c := m.client
	return c.config.KeepOrder == "false" && int64(c.now()) >= m.allowedAt.Load() && c.routes.count() > 1
}

// observe reads the headers of a success.
func (m *mover) observe(from route, header http.Header) {
	targets, allowedAt := header.Get("Lockstep-Move"), m.allowedAt.Load()
	if targets != "" && m.isMovable() && m.allowedAt.CompareAndSwap(allowedAt, int64(m.client.now()+failedMovePause)) {
		go m.search(from, strings.Split(targets, ","), header.Get("Lockstep-Cluster"))
	}
}

func (m *mover) search(from route, nodes []string, cluster string) {
	c := m.client
	others := c.routes.except(from)
	for _, i := range rand.Perm(len(others)) {
		probe := &call{Request: Request{Method: "GET", Path: "/livez"}, route: others[i], isProbe: true}
		response, err := c.attempt(c.open, probe, probeLimit, probeLimit)
		if err == nil && slices.Contains(nodes, response.Header.Get("Lockstep-Node")) && response.Header.Get("Lockstep-Cluster") == cluster {
			c.routes.moveTo(probe.route)
			c.pool.discard(func(idle *connection) bool { return idle.route != probe.route })
			m.allowedAt.Store(int64(c.now() + movePause))
			m.moves.Add(1)
			return
		}
	}
}
