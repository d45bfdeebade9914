package lockstep

import (
	"context"
	"sync"
)

const (
	callsMax = 64
	pollsMax = 128
	lineMax  = 16
	// New waits have further slots, so that standbys do not slow a lock that changes hands often.
	newPollsMax = 64
)

// slots is a semaphore.
type slots chan struct{}

func (s slots) take(ctx context.Context) bool {
	select {
	case s <- struct{}{}:
		return true
	case <-ctx.Done():
		return false
	}
}

func (s slots) tryTake() bool {
	select {
	case s <- struct{}{}:
		return true
	default:
		return false
	}
}

func (s slots) give() { <-s }

// lines lets a few callers of each name wait in the cluster, and queues the others here.
type lines struct {
	mu     sync.Mutex
	byPath map[string]*line
}

type line struct {
	slots
	callers int
}

func (l *lines) join(path string) (turns slots, leave func()) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.byPath == nil {
		l.byPath = map[string]*line{}
	}
	joined := l.byPath[path]
	if joined == nil {
		joined = &line{slots: make(slots, lineMax)}
		l.byPath[path] = joined
	}
	joined.callers++
	return joined.slots, func() {
		l.mu.Lock()
		defer l.mu.Unlock()
		if joined.callers--; joined.callers == 0 {
			delete(l.byPath, path)
		}
	}
}
