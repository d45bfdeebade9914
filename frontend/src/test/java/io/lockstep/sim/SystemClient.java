package io.lockstep.sim;

import io.lockstep.raft.sim.Chance;

/** A client that performs one action after the other, through different nodes. */
final class SystemClient {
  private final SystemWorkload workload;
  private final Chance chance;
  private final ClientCalls calls;
  private final ClientTurns turns = new ClientTurns(this::pause);
  private final KeyCalls keys;
  private final SimLockCalls locks;

  SystemClient(SystemWorkload workload, int index) {
    this.workload = workload;
    chance = workload.chance();
    calls = new ClientCalls(workload, index);
    keys = new KeyCalls(workload, calls, "c" + index, turns);
    locks = new SimLockCalls(workload, calls, index, turns, keys);
  }

  /** Returns the number of turns with a response. */
  long answered() {
    return turns.answered();
  }

  /** Renews the lease during a flood of writes, in addition to the client's other calls. */
  void renewDuringFlood() {
    locks.renewDuringFlood();
  }

  void pause() {
    long gap = workload.cluster().settings().clientPauseNanos();
    workload.simulation().after(chance.delay(gap), this::next);
  }

  private void next() {
    if (workload.isStopped()) {
      return;
    }
    turns.begin();
    calls.chooseNode();
    int dice = chance.below(32);
    if (dice < 8) {
      keys.get();
    } else if (dice < 18) {
      keys.put(false);
    } else if (dice < 22) {
      keys.put(true);
    } else if (dice < 24) {
      keys.delete();
    } else if (dice < 28) {
      locks.useLease();
    } else if (chance.oneIn(8)) {
      long turn = turns.current();
      new TwinLeases(workload, calls, "twins", () -> turns.end(turn, true)).begin();
    } else {
      locks.useLock();
    }
  }
}
