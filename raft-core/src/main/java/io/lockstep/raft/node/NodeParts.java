package io.lockstep.raft.node;

import io.lockstep.raft.Membership;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.RaftOptions;
import io.lockstep.raft.spi.CommitStore;
import io.lockstep.raft.spi.HardStateStore;
import io.lockstep.raft.spi.LogStore;
import io.lockstep.raft.spi.RepairStore;
import io.lockstep.raft.spi.SnapshotStore;
import io.lockstep.raft.spi.StateMachine;
import io.lockstep.raft.spi.Transport;
import org.jspecify.annotations.Nullable;

/**
 * The dependencies of a {@link RaftNode}. After {@link RaftNode#start} only the node may use the
 * stores and change the state machine.
 *
 * @param founders the membership before the first entry
 * @param joinedAs the storage id of a node that joined an existing cluster; null for a founder
 * @param transport the caller starts it, with a receiver that calls {@link RaftNode#receive}
 * @param stateMachine must not have applied any entry yet
 * @param startNumber different for each start of this node
 * @param seed for the random election timeouts
 * @param <R> the state machine's result
 */
public record NodeParts<R>(
    NodeId self,
    Membership founders,
    @Nullable String joinedAs,
    RaftOptions raftOptions,
    NodeOptions nodeOptions,
    CoreFactory core,
    LogStore log,
    HardStateStore hardState,
    SnapshotStore snapshots,
    RepairStore repairs,
    CommitStore commits,
    Transport transport,
    StateMachine<R> stateMachine,
    Loops loops,
    NodeClock clock,
    long startNumber,
    long seed,
    FatalHandler fatal,
    NodeListener listener) {

  /**
   * The threads of a node.
   *
   * @param raft runs the core; never blocks
   * @param log writes the log and the hard state; waits for the disk
   * @param apply runs the state machine
   * @param snapshots writes and reads snapshots; may wait for the disk for seconds
   */
  public record Loops(Loop raft, Loop log, Loop apply, Loop snapshots) {}
}
