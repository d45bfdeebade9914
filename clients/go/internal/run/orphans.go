//go:build linux

package run

import (
	"bytes"
	"time"
)

// A search of the whole tree reads a file for each thread.
const treeInterval = time.Second

// An orphanTracker finds the processes that the death of the first process has orphaned.
// The kernel does not record a former parent, so the tracker looks while that process runs. It needs /proc.
//
// It never records a daemon of "setsid --fork" as a descendant, however young that is: it does
// not look below setsid, which is the daemon's only parent before it becomes an orphan.
type orphanTracker struct {
	all       *descendants
	first     int
	firstName string // at the last update

	// The descendants of the first process since the last search of the tree, and before that search.
	// Both are needed, because a search just after the death of that process finds none.
	seen, seenBefore map[int]bool
	nextSearchAt     time.Duration

	orphanedAt map[int]time.Duration // the update that first found each present orphan
}

// update comes before each attempt to reap the first process, which keeps its name until then.
func (o *orphanTracker) update() {
	t := now()
	o.firstName = nameOf(o.first)
	if t >= o.nextSearchAt {
		o.seenBefore, o.seen, o.nextSearchAt = o.seen, map[int]bool{}, t+treeInterval
		o.searchBelow(o.first)
	}
	for _, pid := range childrenOfThread(o.first, o.first) {
		o.seen[pid] = true
	}
	former := o.orphanedAt
	o.orphanedAt = map[int]time.Duration{}
	for _, pid := range o.all.adopted() {
		since, isKnown := former[pid]
		if !isKnown {
			since = t
		}
		o.orphanedAt[pid] = since
	}
}

func (o *orphanTracker) searchBelow(parent int) {
	children, _ := listedChildren(parent) // The process may have exited.
	// Read the name after the children, because the process may have become setsid meanwhile.
	if name := nameOf(parent); name == "setsid" || name == "" {
		return
	}
	for _, pid := range children {
		o.seen[pid] = true
		o.searchBelow(pid)
	}
}

// formerDescendants returns the processes that descended from the first process when it died.
// A signal to its group can end another parent a moment earlier, so the orphans of the last tick count too.
func (o *orphanTracker) formerDescendants() []int {
	isEarlierOrphan := func(pid int) bool {
		since, isKnown := o.orphanedAt[pid]
		return isKnown && now()-since >= tick
	}
	var found []int
	for _, pid := range o.all.below(isEarlierOrphan) {
		if o.seen[pid] || o.seenBefore[pid] || o.isWorker(pid) {
			found = append(found, pid)
		}
	}
	return found
}

// isWorker recognizes a fork of the first process that has overwritten its environment, as a backend
// of PostgreSQL does. It needs no earlier update, so it also finds one that has just begun.
func (o *orphanTracker) isWorker(pid int) bool {
	environment, _ := environmentOf(pid) // An unreadable environment counts as overwritten.
	hasEnvironment := bytes.Contains(environment, []byte("LOCKSTEP_LOCK_TOKEN="))
	return !hasEnvironment && isForkWithoutExec(pid) && nameOf(pid) == o.firstName
}
