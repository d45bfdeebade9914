package lockstep

import (
	"context"
	"fmt"
	"math"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"lockstep.invalid/lockstep/clients/go/internal/config"
)

// A mockSequence is a node with one sequence, and a generator with blocks of 10.
type mockSequence struct {
	client                       *Client
	ids                          *IDGenerator
	last, maximum, now, requests atomic.Int64
	restored, refuses            atomic.Bool
	gate                         sync.RWMutex // A writer makes the node silent.
}

func newMockSequence(t *testing.T) *mockSequence {
	s := new(mockSequence)
	s.maximum.Store(math.MaxInt64)
	clock := func(c *config.Config) { c.Now = func() time.Duration { return time.Duration(s.now.Load()) } }
	s.client = onMock(t, s.serve, WithTimeout(time.Hour), clock)
	s.ids = must(s.client.NewIDGenerator("orders", 10))
	return s
}

func (s *mockSequence) serve(w http.ResponseWriter, r *http.Request) {
	s.requests.Add(1)
	s.gate.RLock()
	defer s.gate.RUnlock()
	w.Header().Set("Lockstep-Cluster", strings.Repeat("a", 32))
	if s.restored.Load() {
		w.Header().Set("Lockstep-Cluster", strings.Repeat("b", 16)+strings.Repeat("a", 16))
	}
	count := must(strconv.ParseInt(r.URL.Query().Get("count"), 10, 64))
	switch {
	case s.refuses.Load():
		http.Error(w, `{"code":"forbidden","outcome":"not_applied"}`, http.StatusForbidden)
	case s.last.Load()+count > s.maximum.Load():
		http.Error(w, `{"code":"ids-exhausted","outcome":"not_applied"}`, http.StatusConflict)
	default:
		fmt.Fprintf(w, `{"first":"%d"}`, s.last.Add(count)-count+1)
	}
}

func (s *mockSequence) wantIDs(t *testing.T, first, last int64) {
	t.Helper()
	for id := first; id <= last; id++ {
		wantEqual(t, must(s.ids.Next(t.Context())), id)
	}
}

func (s *mockSequence) wantCode(t *testing.T, code string) {
	t.Helper()
	wantEqual(t, details(errorOf(s.ids.Next(t.Context()))).Code, code)
}

func (s *mockSequence) awaitFetch() {
	s.ids.mu.Lock()
	running := s.ids.running
	s.ids.mu.Unlock()
	if running != nil {
		<-running.ended
	}
}

func TestGoroutinesShareAGeneratorAndEachSeesIncreasingIDs(t *testing.T) {
	c, ctx, name := onNode(t)
	generator := must(c.NewIDGenerator(name, 500))
	taken := make([][]int64, 16)
	var group sync.WaitGroup
	for i := range taken {
		group.Add(1)
		go func() {
			defer group.Done()
			for range 500 {
				taken[i] = append(taken[i], must(generator.Next(ctx)))
			}
		}()
	}
	group.Wait()
	for _, ids := range taken {
		wantEqual(t, slices.IsSorted(ids), true)
	}
	wantEqual(t, len(slices.Compact(slices.Sorted(slices.Values(slices.Concat(taken...))))), 8000)
}

func TestNextBlockIsFetchedWhenHalfOfThePresentOneIsUsed(t *testing.T) {
	s := newMockSequence(t)
	s.wantIDs(t, 1, 4)
	s.awaitFetch()
	wantEqual(t, s.last.Load(), 10)
	s.wantIDs(t, 5, 5)
	s.awaitFetch()
	wantEqual(t, s.last.Load(), 20)
}

func TestLastIDsBelowTheMaximumAreUsed(t *testing.T) {
	s := newMockSequence(t)
	s.maximum.Store(27)
	s.wantIDs(t, 1, 27)
	s.wantCode(t, "ids-exhausted")
	s.maximum.Store(100)
	s.wantIDs(t, 28, 50)
}

func TestFailedFetchFailsOnlyACallWithoutAnID(t *testing.T) {
	s := newMockSequence(t)
	s.wantIDs(t, 1, 1)
	s.refuses.Store(true)
	s.wantIDs(t, 2, 5)
	s.awaitFetch()
	s.wantIDs(t, 6, 10)
	s.awaitFetch()
	wantEqual(t, s.requests.Load(), 2)
	s.wantCode(t, "forbidden")
	s.refuses.Store(false)
	s.wantIDs(t, 11, 11)
}

func TestContextEndsTheWaitButNotTheFetch(t *testing.T) {
	s := newMockSequence(t)
	s.gate.Lock()
	ctx, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
	defer cancel()
	err := errorOf(s.ids.Next(ctx))
	s.gate.Unlock()
	wantError(t, err, context.DeadlineExceeded)
	s.wantIDs(t, 1, 1)
	wantEqual(t, s.requests.Load(), 1)
}

func TestSilentNodeFailsAGeneratorAtTheTimeout(t *testing.T) {
	silent := func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() }
	generator := must(onMock(t, silent, WithTimeout(200*time.Millisecond)).NewIDGenerator("orders", 10))
	wantError(t, errorOf(generator.Next(t.Context())), ErrUnavailable)
}

func TestCloseEndsTheWaitForABlockAndTheUseOfIDsInMemory(t *testing.T) {
	s := newMockSequence(t)
	s.wantIDs(t, 1, 1)
	s.gate.Lock()
	defer s.gate.Unlock()
	time.AfterFunc(50*time.Millisecond, s.client.Close)
	wantError(t, errorOf(must(s.client.NewIDGenerator("other", 10)).Next(t.Context())), ErrClosed)
	s.wantCode(t, "closed")
}

func TestBlockIsDroppedWhenTheClientSeesARestoredCluster(t *testing.T) {
	s := newMockSequence(t)
	s.wantIDs(t, 1, 1)
	s.restored.Store(true)
	s.last.Store(1)
	wantEqual(t, must(s.client.NextID(t.Context(), "orders")), 2)
	s.wantIDs(t, 3, 3)
}

func TestOldBlockIsUsedOnlyAfterItsClusterHasResponded(t *testing.T) {
	s := newMockSequence(t)
	s.wantIDs(t, 1, 1)
	s.now.Add(int64(confirmAfter))
	s.wantIDs(t, 2, 2)
	s.awaitFetch()
	wantEqual(t, s.last.Load(), 11)

	s.now.Add(int64(30 * time.Second))
	s.refuses.Store(true)
	s.wantCode(t, "forbidden")
	s.refuses.Store(false)
	s.maximum.Store(11)
	s.wantIDs(t, 3, 3)

	s.now.Add(int64(30 * time.Second))
	s.restored.Store(true)
	s.maximum.Store(1000)
	s.last.Store(499)
	s.wantIDs(t, 501, 501)
}

func TestBlockSizeOutsideTheLimitsIsRefused(t *testing.T) {
	for _, size := range []int{0, 1_000_001} {
		wantEqual(t, details(errorOf(newMockSequence(t).client.NewIDGenerator("orders", size))).Code, "invalid-argument")
	}
}
