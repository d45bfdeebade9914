package io.lockstep.sim;

import io.lockstep.kv.TestMachine;
import io.lockstep.kv.command.Bounds;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.GrantReference;
import io.lockstep.kv.command.KeyCondition;
import io.lockstep.kv.command.Result;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.sim.Chance;
import io.lockstep.service.SubmissionResult;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * A client that acquires a lock for a fixed time, extends it, changes a counter within bounds, and
 * releases the lock after a delay. The {@link Witness} checks when the lock ends.
 */
final class BookingClient {
  /** Its values repeat, unlike those of other keys. */
  static final Bytes COUNTER = Bytes.utf8("seats");

  private static final long PAUSE_NANOS = 200_000_000;
  private static final Bounds SEATS = new Bounds(0, 2);

  private final SystemWorkload workload;
  private final Chance chance;
  private final ClientCalls calls;
  private final Set<String> seen;

  /** Creates a client that adds the types of its commands and their results to {@code seen}. */
  BookingClient(SystemWorkload workload, int index, Set<String> seen) {
    this.workload = workload;
    this.seen = seen;
    chance = Chance.of(workload.cluster().settings().seed(), "bookings of client " + index);
    calls = new ClientCalls(workload, index, chance);
  }

  void start() {
    Command.LockAcquire plain = TestMachine.acquireOwn("booking", 1_000, 0);
    Command.LockAcquire acquire =
        new Command.LockAcquire(
            plain.names(),
            plain.leaseSource(),
            plain.request(),
            0,
            calls.server(),
            false,
            chance.nextLong(),
            false);
    workload.witness().holders().requested(acquire);
    submit(
        acquire,
        result -> {
          if (result instanceof Result.LockGranted grant) {
            book(grant);
          } else {
            start();
          }
        });
  }

  private void book(Result.LockGranted grant) {
    GrantReference lease = new GrantReference.ByLease(grant.lease());
    Command extend = new Command.RenewWithTtl(grant.name(), lease, chance.between(1_000, 3_000));
    Command release = new Command.ReleaseAfter(grant.name(), lease, chance.between(1, 1_500));
    long delta = chance.between(-2, 3);
    Command add =
        new Command.Add(COUNTER, delta, new KeyCondition.Always(), List.of(), false, SEATS);
    // The last renewal comes too late, and must not postpone the release.
    submit(extend, _ -> submit(add, _ -> submit(release, _ -> submit(extend, _ -> start()))));
  }

  /** Sends a command after a pause. Starts again if it has no result. */
  private void submit(Command command, Consumer<Result> then) {
    workload
        .simulation()
        .after(
            chance.delay(PAUSE_NANOS),
            () -> {
              if (!workload.isStopped()) {
                calls.chooseNode();
                calls.submit(null, command, answer -> answered(command, answer, then));
              }
            });
  }

  private void answered(Command command, SubmissionResult answer, Consumer<Result> then) {
    if (!(answer instanceof SubmissionResult.Done done)) {
      start();
      return;
    }
    Result result = done.applied().result();
    seen.add(command.getClass().getSimpleName() + " " + result.getClass().getSimpleName());
    if (result instanceof Result.Added added && !isWithinBounds(added.value())
        || result instanceof Failure.OutOfBounds refused && isWithinBounds(refused.sum())) {
      workload
          .cluster()
          .fail("a counter refuses exactly the sums outside its bounds", result.toString());
    }
    then.accept(result);
  }

  private static boolean isWithinBounds(long value) {
    return value >= SEATS.min() && value <= SEATS.max();
  }
}
