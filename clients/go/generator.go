package lockstep

import (
	"context"
	"sync"
	"time"
)

const (
	blockSizeMax      = 1_000_000
	confirmAfter      = 10 * time.Second
	unconfirmedMax    = 30 * time.Second
	pauseAfterFailure = time.Second
)

// An IDGenerator serves the ids of a sequence from memory. It takes them in blocks, and
// fetches the next block in the background. It is safe for concurrent use, and needs no Close.
//
// The ids are unique, but they increase only within one generator. Unused ids become a gap.
//
// After a restore, an operator may let the sequence go on below the ids in memory. So the
// generator drops them when its client sees another cluster, and serves them only within
// 30 s of its last successful request.
type IDGenerator struct {
	client    *Client
	sequence  string
	blockSize int

	mu             sync.Mutex
	present, ahead idBlock
	cluster        string        // of the blocks
	confirmedAt    time.Duration // The cluster still served the sequence after this time.
	pausedUntil    time.Duration
	nextSize       int      // is smaller after a whole block did not fit
	running        *idFetch // One runs at a time, so the blocks arrive in order.
}

type idBlock struct{ next, left int64 }

// An idFetch takes a block, or only confirms the cluster with an id that it discards.
type idFetch struct {
	takesBlock bool
	count      int
	startedAt  time.Duration
	ended      chan struct{}
	err        error
}

// NewIDGenerator returns a generator whose blocks have 1 to 1,000,000 ids, such as 1,000.
// It sends no request.
func (c *Client) NewIDGenerator(sequence string, blockSize int) (*IDGenerator, error) {
	if blockSize < 1 || blockSize > blockSizeMax {
		return nil, invalid("the block size is %d: give 1 to %d", blockSize, blockSizeMax)
	}
	return &IDGenerator{client: c, sequence: sequence, blockSize: blockSize, nextSize: blockSize, pausedUntil: c.now()}, nil
}

// Next returns the next id. It waits for the cluster only if it can serve none from memory.
// If it gets no block, it fails, such as with the code "ids-exhausted" at the maximum of the
// sequence. A later call tries again. The end of ctx does not end a fetch.
func (g *IDGenerator) Next(ctx context.Context) (int64, error) {
	var failure error
	for {
		if g.client.open.Err() != nil {
			return 0, stopped(g.client.open, NotApplied)
		} else if ctx.Err() != nil {
			return 0, stopped(ctx, NotApplied)
		}
		id, awaited, err := g.take(failure)
		if awaited == nil {
			return id, err
		}
		select {
		case <-awaited.ended:
			failure = awaited.err
		case <-ctx.Done():
		}
	}
}

// take returns an id. Without one, it returns the failure, or else the fetch to wait for.
func (g *IDGenerator) take(failure error) (int64, *idFetch, error) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.keepOnlyBlocksOf(g.client.cluster.current())
	if g.present.left == 0 {
		g.present, g.ahead = g.ahead, idBlock{}
	}
	now := g.client.now()
	if g.present.left == 0 || now-g.confirmedAt >= unconfirmedMax {
		if failure != nil {
			return 0, nil, failure
		}
		return 0, g.fetch(now), nil
	}
	id := g.present.next
	g.present = idBlock{next: id + 1, left: g.present.left - 1}
	if (g.needsBlock() || now-g.confirmedAt >= confirmAfter) && now >= g.pausedUntil {
		g.fetch(now)
	}
	return id, nil, nil
}

func (g *IDGenerator) needsBlock() bool {
	return g.ahead.left == 0 && g.present.left <= int64(g.blockSize/2)
}

func (g *IDGenerator) keepOnlyBlocksOf(cluster string) {
	if cluster != g.cluster {
		g.present, g.ahead, g.cluster = idBlock{}, idBlock{}, cluster
	}
}

// fetch starts a fetch unless one runs.
func (g *IDGenerator) fetch(now time.Duration) *idFetch {
	if g.running == nil {
		g.running = &idFetch{takesBlock: g.needsBlock(), count: 1, startedAt: now, ended: make(chan struct{})}
		if g.running.takesBlock {
			g.running.count = g.nextSize
		}
		go g.run(g.running)
	}
	return g.running
}

func (g *IDGenerator) run(f *idFetch) {
	first, cluster, err := g.client.reserveIDs(g.client.open, g.sequence, f.count)
	for isExhausted(err) && f.count > 1 {
		f.count /= 2 // Fewer ids may fit below the maximum of the sequence.
		first, cluster, err = g.client.reserveIDs(g.client.open, g.sequence, f.count)
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	if err == nil {
		g.keepOnlyBlocksOf(cluster)
		g.confirmedAt = f.startedAt
		if f.takesBlock {
			g.ahead, g.nextSize = idBlock{next: first, left: int64(f.count)}, g.blockSize
		}
	} else {
		g.pausedUntil = g.client.now() + pauseAfterFailure
	}
	if isExhausted(err) {
		// The refusal also confirms the cluster, so the last ids in memory stay usable.
		g.confirmedAt, g.nextSize = f.startedAt, 1
	}
	f.err, g.running = err, nil
	close(f.ended)
}

func isExhausted(err error) bool { return details(err).Code == "ids-exhausted" }
