package io.lockstep.system.ids;

import io.lockstep.kv.TestMachine;
import io.lockstep.kv.apply.SafetyRules;
import io.lockstep.kv.apply.State;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.snapshot.KvSnapshot;
import io.lockstep.kv.snapshot.NewEpoch;
import io.lockstep.service.SoloLeader;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/** One leader after another, in a cluster and in those that restores make of it. Thread-safe. */
final class SimulatedCluster {
  /** A result, and the number of restores before the cluster that gave it. */
  record Answer(Result result, int epoch) {}

  /** Whether it has no leader. Each result is null then. */
  volatile boolean isDown;

  private final SafetyRules rules;
  private final ReentrantLock lock = new ReentrantLock();
  private SoloLeader leader;
  private long leaders;
  private volatile int epoch;

  SimulatedCluster(SafetyRules rules, long wallMillis) {
    this.rules = rules;
    leader = elect(((KvSnapshot) TestMachine.newest().machine.snapshot()).state(), wallMillis);
  }

  private SoloLeader elect(State state, long wallMillis) {
    SoloLeader next = new SoloLeader(state, rules, ++leaders << 32);
    next.advance(0, wallMillis);
    return next;
  }

  int epoch() {
    return epoch;
  }

  Answer submit(Command command) {
    return locked(() -> new Answer(isDown ? null : leader.submit(command), epoch));
  }

  void advance(long millis, long wallMillis) {
    change(() -> leader.advance(millis, wallMillis));
  }

  State state() {
    return locked(() -> leader.state());
  }

  void changeLeader(long wallMillis) {
    change(() -> leader = elect(leader.state(), wallMillis));
  }

  /** The clock of the machine that restores shows {@code restoreMillis}. */
  @SuppressWarnings("NonAtomicVolatileUpdate") // Only one change runs at a time.
  void restore(State backup, long restoreMillis, long wallMillis) {
    change(() -> {
      leader = elect(NewEpoch.begin(backup, restoreMillis, 0, backup.revision()), wallMillis);
      epoch = epoch + 1;
    });
  }

  private void change(Runnable action) {
    locked(() -> {
      action.run();
      return true;
    });
  }

  private <T> T locked(Supplier<T> action) {
    lock.lock();
    try {
      return action.get();
    } finally {
      lock.unlock();
    }
  }
}
