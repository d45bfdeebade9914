package lockstep

import (
	"crypto/rand"
	"fmt"
	"sync"
)

// A session gives idempotency keys. The cluster stores only the last answer of each.
type session struct {
	id     string
	number int64
}

func (s session) key() string { return fmt.Sprintf("lockstep-session:%s:%d", s.id, s.number) }

type sessions struct {
	mu   sync.Mutex
	idle []session
}

func (p *sessions) take() session {
	p.mu.Lock()
	defer p.mu.Unlock()
	last := len(p.idle) - 1
	if last < 0 {
		return session{rand.Text(), 1}
	}
	s := p.idle[last]
	p.idle = p.idle[:last]
	return s
}

func (p *sessions) give(s session) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.idle = append(p.idle, session{s.id, s.number + 1})
}
