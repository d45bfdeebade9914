package io.lockstep.frontend.request;

import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.IdLayout;
import io.lockstep.raft.bytes.Bytes;
import java.time.Instant;

/** The problems of sequences, fences, worker ids, latches and once-per-period work. */
public final class IdProblems {
  private static final int CONFLICT = 409;

  private IdProblems() {}

  static Problem of(Failure.OfPrimitives failure) {
    return switch (failure) {
      case Failure.IdsExhausted none -> exhausted("the sequence");
      case Failure.SequenceWaiting(long backupNext, long max) ->
          Problem.of(
              ProblemCode.SEQUENCE_WAITING,
              ("after a restore, this sequence waits at %s, because it cannot leap within its"
                      + " maximum %s: run 'lockstep id set NAME --next ID --force' with the next"
                      + " unused id of your database")
                  .formatted(backupNext, max));
      case Failure.SequenceBound beyond ->
          Problem.of(ProblemCode.SEQUENCE_BOUND, adviceFor(beyond).formatted(beyond.bound()));
      case Failure.SizeDiffers(long given, long stored) ->
          Problem.of(
                  ProblemCode.LIMIT_DIFFERS,
                  "this latch or pool was created with another number of parties or bits: use "
                      + stored
                      + ", or use another name")
              .with("given", given)
              .with("current", stored);
      case Failure.LayoutDiffers(IdLayout stored) -> layoutDiffers(stored);
      case Failure.PoolExhausted(long limit, long retryAfter) ->
          Problem.of(
                  ProblemCode.POOL_EXHAUSTED,
                  "all " + limit + " numbers of the pool are leased or in quarantine: retry later")
              .with("limit", limit)
              .retryAfter(retryAfter == 0 ? Problems.jittered() : retryAfter);
      case Failure.LatchNotFound none ->
          Problem.of(
              ProblemCode.LATCH_NOT_FOUND, "no party has arrived at this latch: check the name");
      case Failure.PeriodRunning running -> withDue(periodRunning(running), running.dueMillis());
      case Failure.PeriodDone done -> withDue(periodDone(done), done.dueMillis());
      case Failure.NotDue(long present) -> notDue(present);
      case Failure.ClaimLost(long token) ->
          Problem.of(
                  ProblemCode.GRANT_LOST,
                  "this claim is no longer valid: stop the work, then claim again")
              .with("token", token);
      case Failure.TooManySchedules(long limit) ->
          Problems.limited(
              ProblemCode.TOO_MANY_ITEMS, "schedules of backups can exist: retire one", limit);
      case Failure.NameNotFound none ->
          Problem.of(ProblemCode.NAME_NOT_FOUND, "nothing has this name: check the spelling");
      case Failure.NameInUse(long count, long retryAfter) -> inUse(count, retryAfter);
      case Failure.StaleFence(long given, long _) ->
          Problem.of(
                  ProblemCode.STALE_TOKEN,
                  "the fence has accepted a newer fencing token: stop writing, and acquire the"
                      + " lock again")
              .withStatus(CONFLICT)
              .with("given", given);
    };
  }

  /** The state machine's failure lacks the name of the sequence, which only the request has. */
  public static Problem exhausted(Bytes name) {
    return exhausted("the sequence '" + Utf8.printable(name.utf8()) + "'");
  }

  private static Problem exhausted(String sequence) {
    return Problem.of(
        ProblemCode.IDS_EXHAUSTED,
        sequence
            + " has too few ids left: request fewer, or raise its maximum with 'lockstep id set'");
  }

  private static String adviceFor(Failure.SequenceBound beyond) {
    return switch (beyond.kind()) {
      case NEXT_ABOVE_MAX -> "the next id is above the maximum %s: give a greater maximum with it";
      case NEXT_BELOW_BACKUP ->
          "the backup has reserved greater ids: give a next id of at least %s";
      case MAX_BELOW_RESERVED ->
          "greater ids are already reserved: give a maximum of at least %s. If no such id is in"
              + " use, you can force a smaller next id in the same call";
    };
  }

  private static Problem layoutDiffers(IdLayout stored) {
    return Problem.of(
        ProblemCode.LIMIT_DIFFERS,
        ("the ids of this pool have the epoch %s and %s bits for the counter, and another"
                + " layout would repeat them: use that epoch and that layout. If they were a"
                + " mistake, and you keep none of these ids, delete the pool")
            .formatted(Instant.ofEpochMilli(stored.epochMillis()), stored.counterBits()));
  }

  private static Problem inUse(long count, long retryAfterMillis) {
    Problem problem =
        Problem.of(
                ProblemCode.NAME_IN_USE,
                retryAfterMillis > 0
                    ? count + " numbers are in quarantine after lost leases: retry later"
                    : "leases still use this name: finish their work or revoke them, then retry")
            .with("count", count);
    return retryAfterMillis > 0 ? problem.retryAfter(retryAfterMillis) : problem;
  }

  private static Problem periodRunning(Failure.PeriodRunning running) {
    return Problem.of(
            ProblemCode.PERIOD_RUNNING,
            "another client has claimed this period: retry later to take over if it fails")
        .with("since_revision", running.token())
        .with("expires_in_ms", running.expiresInMillis())
        .retryAfter(running.expiresInMillis() + 1);
  }

  private static Problem periodDone(Failure.PeriodDone done) {
    return Problem.of(ProblemCode.PERIOD_DONE, "the work of this period is already done")
        .with("since_revision", done.token());
  }

  private static Problem withDue(Problem problem, long dueMillis) {
    return dueMillis == 0
        ? problem
        : problem.with("due", Instant.ofEpochMilli(dueMillis).toString());
  }

  private static Problem notDue(long presentMillis) {
    return presentMillis == 0
        ? Problem.of(
                ProblemCode.NOT_ALLOWED,
                "the leader does not know this zone: update its Java, or name another zone")
            .with("field", "zone")
        : Problem.of(
                ProblemCode.NOT_ALLOWED,
                "due is in the future: the latest due time is "
                    + Instant.ofEpochMilli(presentMillis))
            .with("field", "due");
  }
}
