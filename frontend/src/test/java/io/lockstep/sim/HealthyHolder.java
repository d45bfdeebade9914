package io.lockstep.sim;

import static io.lockstep.sim.ScriptedSystem.MILLI;

import io.lockstep.frontend.resource.LeaseFields;
import io.lockstep.kv.TestMachine;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.GrantReference;
import io.lockstep.kv.command.Renewal;
import io.lockstep.kv.command.RenewalResult;
import io.lockstep.kv.command.Result;
import io.lockstep.raft.sim.Simulation;
import io.lockstep.service.SubmissionResult;
import java.util.List;

/**
 * Holds a lock by the rules of the Java client. It renews when the node has told it to, gives each
 * call a third of the remaining time, and goes to the next node after a failure. It is in doubt
 * when only a quarter of the TTL remains.
 */
public final class HealthyHolder {
  private static final long TTL = 15_000 * MILLI;
  private static final long TICK = 50 * MILLI;
  private static final long TIMEOUT_MIN = 100 * MILLI;
  private static final int SPREAD_PERMILLE = 50;

  private final ScriptedSystem system;
  private final Simulation simulation;
  private int node;
  private long deadline;
  private long renewAt;
  private long slowestRenewal;
  private long leastLeft = TTL;

  public HealthyHolder(ScriptedSystem system, int node) {
    this.system = system;
    this.simulation = system.simulation;
    this.node = node;
  }

  public void acquire(String lock) {
    Command.LockAcquire acquire = TestMachine.acquireOwn(lock, TTL / MILLI, 0);
    system.observed.witness().holders().requested(acquire);
    long sentAt = simulation.now();
    system.submit(
        node,
        acquire,
        TTL / 3,
        answer -> {
          if (!(answer instanceof SubmissionResult.Done done
              && done.applied().result() instanceof Result.LockGranted grant)) {
            throw new AssertionError("a free lock was not granted: " + answer);
          }
          held(grant, done, sentAt);
        });
  }

  /** The longest time from when a renewal was due until its success, or the loss of the lock. */
  public long slowestRenewal() {
    return Math.max(slowestRenewal, Math.min(simulation.now(), deadline) - renewAt);
  }

  /** How close the holder has come to a doubt; not positive if it was in doubt. */
  public long margin() {
    return Math.min(leastLeft, left()) - TTL / 4;
  }

  private long left() {
    return Math.max(0, deadline - simulation.now());
  }

  private void held(Result.LockGranted grant, SubmissionResult.Done done, long sentAt) {
    long commitMillis = LeaseFields.commitMillisOf(done.timing());
    int spread = system.chance.below(SPREAD_PERMILLE);
    deadline = sentAt + grant.expiresInMillis() * MILLI;
    renewAt =
        sentAt + LeaseFields.renewAfter(grant.expiresInMillis(), commitMillis, spread) * MILLI;
    Renewal renewal = new Renewal.OfGrant(grant.name(), new GrantReference.ByToken(grant.token()));
    callAt(renewAt, new Command.Renew(List.of(renewal)));
  }

  private void callAt(long time, Command renew) {
    simulation.at(
        time + system.chance.below(TICK), () -> attempt(renew, simulation.now() + left() / 3, 1));
  }

  private void attempt(Command renew, long callEnd, int number) {
    long sentAt = simulation.now();
    if (left() == 0) {
      return;
    }
    if (sentAt >= callEnd) {
      callAt(sentAt + left() / 50, renew);
      return;
    }
    system.submit(
        node,
        renew,
        Math.max(TIMEOUT_MIN, callEnd - sentAt),
        answer -> {
          if (answer instanceof SubmissionResult.Done done) {
            answered(done, sentAt);
            return;
          }
          int nodes = system.cluster.nodes().size();
          node = (node + 1) % nodes;
          long pause = number % nodes == 0 ? system.backOff(number / nodes) : 0;
          simulation.at(
              Math.min(simulation.now() + pause, callEnd),
              () -> attempt(renew, callEnd, number + 1));
        });
  }

  private void answered(SubmissionResult.Done done, long sentAt) {
    slowestRenewal = slowestRenewal();
    leastLeft = Math.min(leastLeft, left());
    if (done.applied().result() instanceof Result.Renewed renewed
        && renewed.results().getFirst() instanceof RenewalResult.Held(Result.LockGranted grant)) {
      held(grant, done, sentAt);
    } else {
      leastLeft = 0;
    }
  }
}
