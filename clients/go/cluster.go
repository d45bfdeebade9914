package lockstep

import (
	"net/http"
	"slices"
	"strconv"
	"sync"
)

// knownCluster keeps a client from returning to a cluster that a restore or a recovery has replaced.
type knownCluster struct {
	mu       sync.Mutex
	id       string
	epoch    int64
	replaced []string
}

func (k *knownCluster) current() string {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.id
}

// accept reports whether the client may believe a response.
func (k *knownCluster) accept(header http.Header) bool {
	id := header.Get("Lockstep-Cluster")
	epoch, _ := strconv.ParseInt(header.Get("Lockstep-Epoch"), 10, 64) // A starting node omits it.
	k.mu.Lock()
	defer k.mu.Unlock()
	switch {
	case id == "":
		return true
	case id == k.id:
		epoch = max(epoch, k.epoch)
	case slices.Contains(k.replaced, id) || succeeds(k.id, id):
		return false
	case epoch > k.epoch || succeeds(id, k.id):
		k.replaced = append(k.replaced, k.id)
	}
	k.id, k.epoch = id, epoch
	return true
}

// The id of a successor ends as that of its predecessor begins.
func succeeds(later, earlier string) bool {
	return len(later) == 32 && len(earlier) == 32 && later[16:] == earlier[:16]
}
