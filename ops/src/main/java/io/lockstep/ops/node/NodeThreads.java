package io.lockstep.ops.node;

import io.lockstep.ops.stall.CountingLoop;
import io.lockstep.ops.stall.CountingStateMachine;
import io.lockstep.ops.stall.CountingTransport;
import io.lockstep.ops.stall.StallDetector;
import io.lockstep.ops.stall.ThreadKind;
import io.lockstep.ops.stall.TurnCounter;
import io.lockstep.raft.node.FatalHandler;
import io.lockstep.raft.node.Loop;
import io.lockstep.raft.node.NodeClock;
import io.lockstep.raft.node.ThreadLoop;
import io.lockstep.raft.spi.StateMachine;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;

/** The loops of one node, other than those that serve clients. */
final class NodeThreads {
  private final PeerLoop raft;
  private final ThreadLoop log;
  private final ThreadLoop apply;
  private final ThreadLoop snapshots;
  private final ThreadLoop transfers;
  private final ThreadLoop service;
  private final StallDetector stalls;
  private final TurnCounter applyTurns;
  private final Loop countedApply;
  private final Loop countedService;

  /**
   * Creates the loops.
   *
   * @param peers the event loop of the connections to the other members
   * @param log writes the log, the term and the vote
   * @param transfers reads and writes the snapshots that are transferred between members. It is
   *     separate from {@link #snapshots}, because taking a snapshot may block that loop for seconds
   * @param stalls watches the loops that all clients share, and stops with them
   */
  NodeThreads(
      ScheduledExecutorService peers,
      ThreadLoop log,
      ThreadLoop transfers,
      StallDetector stalls,
      NodeClock clock,
      FatalHandler fatal) {
    this.raft = new PeerLoop("raft", peers, fatal);
    this.log = log;
    this.apply = new ThreadLoop("apply", clock, fatal);
    this.snapshots = new ThreadLoop("snapshots", clock, fatal);
    this.transfers = transfers;
    this.service = new ThreadLoop("service", clock, fatal);
    this.stalls = stalls;
    this.applyTurns = stalls.newCounter(ThreadKind.APPLY);
    this.countedApply = new CountingLoop(apply, applyTurns);
    this.countedService = new CountingLoop(service, stalls.newCounter(ThreadKind.SERVICE));
    CountingTransport.assignToRaft(peers);
  }

  void start() {
    log.start();
    apply.start();
    snapshots.start();
    transfers.start();
    service.start();
  }

  void stop() {
    stalls.stop();
    service.stop();
    transfers.stop();
    snapshots.stop();
    apply.stop();
    log.stop();
    raft.stop();
  }

  Loop raft() {
    return raft;
  }

  ThreadLoop log() {
    return log;
  }

  Loop apply() {
    return countedApply;
  }

  /** Wraps the state machine, so that the stall detector measures each entry by itself. */
  <R> StateMachine<R> countEntries(StateMachine<R> machine) {
    return new CountingStateMachine<>(machine, applyTurns);
  }

  /** Takes snapshots and hashes the state. Large writes can wait for it. */
  ThreadLoop snapshots() {
    return snapshots;
  }

  /** Runs the tasks of the {@code Coordinator}. */
  Loop service() {
    return countedService;
  }

  /**
   * Runs slow disk operations, such as creating the next log segment. Each task gets its own
   * thread. At the limit on threads, it runs on the calling one.
   */
  static Executor bulk() {
    return task -> {
      if (!ThreadLimit.tryStart("bulk", task)) {
        task.run();
      }
    };
  }
}
