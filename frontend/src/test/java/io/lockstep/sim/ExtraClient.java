package io.lockstep.sim;

import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.RequestKey;
import io.lockstep.kv.command.Result;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.sim.Chance;
import io.lockstep.raft.sim.check.Violation;
import io.lockstep.service.SubmissionResult;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An extra client that only some runs have. It uses its own random stream, so that the other
 * clients make the same random choices with or without it. It performs one action at a time,
 * through different nodes. It retries a request that has an idempotency key if the outcome is
 * unknown.
 */
abstract class ExtraClient {
  static final long MILLI = 1_000_000;
  private static final long PAUSE_NANOS_MIN = 15 * MILLI;
  private static final int ATTEMPTS_MAX = 4;

  final SystemWorkload workload;
  final Chance chance;
  final ClientCalls calls;
  final String name;
  private long number;

  ExtraClient(SystemWorkload workload, int index) {
    this.workload = workload;
    chance = Chance.of(workload.cluster().settings().seed(), "guest " + index);
    calls = new ClientCalls(workload, index, chance);
    name = "g" + index;
  }

  /** Begins an action. It must call {@link #pause} once, at its end. */
  abstract void next();

  final void pause() {
    long gap = Math.max(PAUSE_NANOS_MIN, workload.cluster().settings().clientPauseNanos());
    workload.simulation().after(chance.delay(gap), this::nextStep);
  }

  private void nextStep() {
    if (!workload.isStopped()) {
      calls.chooseNode();
      next();
    }
  }

  final long now() {
    return workload.simulation().now();
  }

  /** Returns a text that no other call uses. */
  final String uniqueText(String prefix) {
    return name + "-" + prefix + ++number;
  }

  final @Nullable RequestKey requestKeyOneIn(int n) {
    String text = uniqueText("r");
    return chance.oneIn(n) ? new RequestKey(name, Bytes.utf8(text), Bytes.utf8("f" + text)) : null;
  }

  /** Handles the result of a request. */
  interface ResultHandler {
    /**
     * Handles the result.
     *
     * @param began the time of the first attempt
     * @param sentAt the time of the attempt that has this result
     * @param result the result; null if there is none
     */
    void handle(long began, long sentAt, @Nullable Result result);
  }

  /**
   * Submits a command, sometimes with an idempotency key that allows retries. As with HTTP, the
   * node creates a new command for each attempt, and only the key stays the same.
   */
  final void submit(Supplier<Command> command, ResultHandler then) {
    attempt(requestKeyOneIn(4), command, now(), 1, then);
  }

  /** Submits a command without a key, so it is never repeated. */
  final void submitOnce(Command command, ResultHandler then) {
    attempt(null, () -> command, now(), 1, then);
  }

  private void attempt(
      @Nullable RequestKey key,
      Supplier<Command> command,
      long began,
      int attempt,
      ResultHandler then) {
    long sentAt = now();
    calls.submit(
        key,
        command.get(),
        answer -> {
          if (answer instanceof SubmissionResult.Done done) {
            reportViolations(() -> then.handle(began, sentAt, done.applied().result()));
          } else if (key != null && attempt < ATTEMPTS_MAX && !workload.isStopped()) {
            calls.otherNode();
            workload
                .simulation()
                .after(
                    chance.delay(4 * MILLI), () -> attempt(key, command, began, attempt + 1, then));
          } else {
            then.handle(began, sentAt, null);
          }
        });
  }

  /** Runs a check. A violation ends the run. */
  final void reportViolations(Runnable task) {
    try {
      task.run();
    } catch (Violation violation) {
      workload.cluster().invariants().report(violation);
    }
  }
}
