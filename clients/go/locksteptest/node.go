// Package locksteptest gives a test an empty Lockstep node, and lets it lose its connection or its grants.
//
// The server is the jar in LOCKSTEP_JAR, the installation in LOCKSTEP_HOME, or lockstep on the PATH.
package locksteptest

import (
	"strconv"
	"testing"

	lockstep "lockstep.invalid/lockstep/clients/go"
	"lockstep.invalid/lockstep/clients/go/internal/config"
)

// The processes without a test. Each ends with the test binary.
var idle = make(chan *process, 64)

// A Node belongs to one test. A control that fails marks the test as failed. Any goroutine may call one.
type Node struct {
	Endpoint  string // the URL for the clients of Lockstep and etcd
	ZooKeeper string // the address for ZooKeeper's clients

	t       testing.TB
	process *process
}

// Start returns an empty node. Later tests reuse its process, and parallel tests get one each.
// Until the test ends, [lockstep.New] reaches this node, and LOCKSTEP_ENDPOINTS names it.
// The test fails at once if that variable was set before.
func Start(t testing.TB) *Node {
	t.Helper()
	if err := config.RefuseOtherCluster(); err != nil {
		t.Fatal("locksteptest: ", err)
	}
	var p *process
	var err error
	select {
	case p = <-idle:
		_, err = p.send("clear")
	default:
		p, err = start()
	}
	if err != nil {
		t.Fatal("locksteptest: ", err)
	}
	n := &Node{p.endpoint, p.zooKeeper, t, p}
	remove := config.AddTestNode(n.Endpoint)
	t.Cleanup(func() {
		n.Reconnect()
		remove()
		select {
		case idle <- p:
		default:
			p.connection.Close()
		}
	})
	return n
}

// Connect returns a new client of this node, which ends with the test.
func (n *Node) Connect(options ...lockstep.Option) *lockstep.Client {
	n.t.Helper()
	client, err := n.process.connect(options...)
	if err != nil {
		n.t.Fatal(err)
	}
	n.t.Cleanup(client.Close)
	return client
}

// CutOff closes the connections of all clients, and each new one until [Node.Reconnect].
func (n *Node) CutOff() { n.send("cut") }

// Reconnect lets the clients connect again.
func (n *Node) Reconnect() { n.send("reconnect") }

// RivalHolds gives a lock to another client, until [Node.RevokeLock]. Its holders lose it.
func (n *Node) RivalHolds(name string) { n.send("rival", name) }

// RevokeLock takes a lock away. Its holders learn that at their next renewal or guarded write.
func (n *Node) RevokeLock(name string) { n.send("revoke-lock", name) }

// RevokeLeadership removes the leader of an election.
func (n *Node) RevokeLeadership(name string) { n.send("revoke-leadership", name) }

// RevokeClaim ends the claims of a name of once, so that their periods are open again.
func (n *Node) RevokeClaim(name string) { n.send("revoke-claim", name) }

// RevokeShard ends the lease of a shard's worker.
func (n *Node) RevokeShard(group string, number int) {
	n.send("revoke-shard", group, strconv.Itoa(number))
}

func (n *Node) send(words ...string) {
	if _, err := n.process.send(words...); err != nil {
		n.t.Error("locksteptest: ", err)
	}
}
