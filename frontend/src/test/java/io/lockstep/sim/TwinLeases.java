package io.lockstep.sim;

import io.lockstep.kv.command.AcquireRequests;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LeaseSource;
import io.lockstep.kv.command.Renewal;
import io.lockstep.kv.command.Result;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.service.SubmissionResult;
import java.util.List;
import java.util.function.Consumer;

/**
 * Two leases that expire at the same moment: one holds a lock, and the other waits for it. The
 * waiter must not be granted the lock.
 */
final class TwinLeases {
  private static final long TTL_MILLIS = 1_000;

  private final ClientCalls calls;
  private final SystemWorkload workload;
  private final Bytes lock;
  private final Runnable onEnd;

  /** Creates the test; {@code onEnd} runs once, when all calls have ended or one has failed. */
  TwinLeases(SystemWorkload workload, ClientCalls calls, String lock, Runnable onEnd) {
    this.workload = workload;
    this.calls = calls;
    this.lock = Bytes.utf8(lock);
    this.onEnd = onEnd;
  }

  void begin() {
    grant(first -> grant(second -> renew(first, second)));
  }

  private void grant(Consumer<LeaseId> then) {
    submit(
        new Command.LeaseGrant(TTL_MILLIS, workload.chance().nextLong()),
        result -> {
          if (result instanceof Result.LeaseGranted granted) {
            then.accept(granted.lease());
          } else {
            onEnd.run();
          }
        });
  }

  private void renew(LeaseId first, LeaseId second) {
    List<Renewal> both = List.of(new Renewal.OfLease(first), new Renewal.OfLease(second));
    submit(new Command.Renew(both), result -> acquire(first, 0, held -> waitFor(second)));
  }

  private void waitFor(LeaseId second) {
    acquire(second, 2 * TTL_MILLIS, result -> onEnd.run());
  }

  private void acquire(LeaseId lease, long waitMillis, Consumer<SubmissionResult> then) {
    Command.LockAcquire acquire =
        AcquireRequests.exclusive(
                lock,
                new LeaseSource.ExistingLease(lease),
                "twin",
                waitMillis,
                calls.server(),
                false,
                workload.chance().nextLong())
            .confirmable(waitMillis > 0);
    calls.acquire(null, acquire, then);
  }

  private void submit(Command command, Consumer<Result> then) {
    calls.submit(
        null,
        command,
        answer -> {
          if (answer instanceof SubmissionResult.Done done && !workload.isStopped()) {
            then.accept(done.applied().result());
          } else {
            onEnd.run();
          }
        });
  }
}
