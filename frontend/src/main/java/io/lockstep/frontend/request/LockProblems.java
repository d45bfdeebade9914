package io.lockstep.frontend.request;

import io.lockstep.kv.command.Cycle;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.HolderInfo;
import io.lockstep.kv.command.LockBusyReason;
import io.lockstep.kv.command.LockMode;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.TicketId;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The problems of locks, elections, semaphores and their queues. */
public final class LockProblems {
  private LockProblems() {}

  static Problem of(Failure.OfLock failure) {
    return switch (failure) {
      case Failure.LockHeld held -> ofHeld(held);
      case Failure.LastBusyLock one -> named(one.name(), ofHeld(one.held()));
      case Failure.LocksDiffer differ ->
          named(
              differ.name(),
              Problem.of(
                  ProblemCode.LOCKS_DIFFER,
                  "this lease already holds or waits for the lock as part of a different set of"
                      + " locks: release that set first, or use another lease"));
      case Failure.NotHolder not -> ofNotHolder(not.holder());
      case Failure.GrantLost lost ->
          Problem.of(
                  ProblemCode.GRANT_LOST,
                  "the grant expired, was revoked or was released by force: stop the protected"
                      + " work, then acquire again")
              .with("token", lost.token());
      case Failure.GrantForgotten(HolderInfo holder) -> forgotten(holder);
      case Failure.AmbiguousToken ambiguous -> ofAmbiguous(ambiguous);
      case Failure.CandidateNotFound none ->
          Problem.of(
                  ProblemCode.CANDIDATE_NOT_FOUND,
                  "no candidate has this owner: check the election's list of candidates")
              .withHttpAdvice("GET on the election lists the candidates")
              .with("to", none.owner());
      case Failure.ModeConflict conflict -> ofMode(conflict.mode());
      case Failure.SeparateLease _ -> separateLease();
      case Failure.Deadlock(Cycle cycle) -> deadlock(cycle, name -> false);
      case Failure.PermitsDiffer differ ->
          Problem.of(
                  ProblemCode.PERMITS_DIFFER,
                  "this lease already holds or waits for "
                      + differ.permits()
                      + " permits: release them first, or use another lease")
              .with("permits", differ.permits());
      case Failure.SemaphoreLimitDiffers differs ->
          Problem.of(
                  ProblemCode.SEMAPHORE_LIMIT_DIFFERS,
                  "the semaphore's limit is fixed at "
                      + differs.stored()
                      + " while anyone holds permits or waits for them: send that limit, or use"
                      + " another name")
              .with("given", differs.given())
              .with("current", differs.stored());
      case Failure.TicketEnded ended ->
          Problem.of(ProblemCode.TICKET_ENDED, "this ticket is no longer valid: acquire again");
      case Failure.TicketNotFound none ->
          Problem.of(
              ProblemCode.TICKET_NOT_FOUND,
              "no such ticket was issued for this name: check ticket and name, or acquire again");
    };
  }

  /**
   * The problem of a request whose wait ended without a grant.
   *
   * @param ticket the ticket of another request that has the same lease and is still waiting; null
   *     if there is none
   * @param lock the lock that was not free, if the client requested several locks; otherwise null
   * @param held why the lock was not free at the end of the wait; null if it was free
   */
  public static Problem waitPassed(
      @Nullable TicketId ticket, @Nullable LockName lock, Failure.@Nullable LockHeld held) {
    String detail =
        ticket == null
            ? "not granted within the time to wait, and no longer queued: retry"
            : "not granted within the time to wait; another request of this lease is still queued";
    Problem problem =
        held == null
            ? Problem.of(ProblemCode.LOCK_HELD, detail)
                .with("reason", "held")
                .with("queue_length", 0)
                .retryAfter(Problems.jittered())
            : ofHeld(held, detail);
    problem =
        ticket == null
            ? problem.withHttpAdvice("set \"keep\":true to stay queued")
            : problem.with("ticket", ticket.toString());
    return lock == null ? problem : named(lock, problem);
  }

  private static Problem ofHeld(Failure.LockHeld held) {
    return ofHeld(
            held,
            held.reason() == LockBusyReason.DELAY
                ? "the last holder lost its lease, and the lock delay has not passed yet: wait for"
                    + " the lock, or retry later"
                : "other clients hold or wait for the lock: wait for it, or retry later")
        .withHttpAdvice("set \"wait\" to queue");
  }

  private static Problem ofHeld(Failure.LockHeld held, String detail) {
    Problem problem =
        Problem.of(ProblemCode.LOCK_HELD, detail)
            .with(
                "reason",
                switch (held.reason()) {
                  case HELD -> "held";
                  case QUEUED -> "queued";
                  case RESERVED -> "reserved";
                  case DELAY -> "lock-delay";
                });
    HolderInfo holder = held.holder();
    return (holder == null ? problem : withHolder(problem, holder))
        .with("queue_length", held.queueLength())
        .retryAfter(Math.max(1, held.retryAfterMillis()));
  }

  /** Adds the name of the lock that the problem is about, when several were requested. */
  private static Problem named(LockName name, Problem problem) {
    return problem.with("name", name.text().utf8());
  }

  private static Problem forgotten(@Nullable HolderInfo holder) {

    Problem problem =
        Problem.of(
                ProblemCode.GRANT_FORGOTTEN,
                "this fencing token or lease does not hold the lock. The cluster remembers only"
                    + " the last 16 ended grants, so it cannot tell whether this grant was"
                    + " released or lost: treat it as lost")
            .withHttpAdvice(
                "send an Idempotency-Key with a release, so that a retry gets the original"
                    + " response");
    return holder == null ? problem : withHolder(problem, holder);
  }

  private static Problem ofAmbiguous(Failure.AmbiguousToken ambiguous) {
    return Problem.of(
            ProblemCode.AMBIGUOUS_TOKEN,
            "several holders share this fencing token: name the holder's lease instead")
        .withHttpAdvice("send \"lease\" in place of \"token\"")
        .with("token", ambiguous.token());
  }

  private static Problem ofMode(LockMode mode) {
    return switch (mode) {
      case SHARED ->
          Problem.of(
                  ProblemCode.MODE_CONFLICT,
                  "this lease already holds or waits for the lock in shared mode: release it, then"
                      + " acquire it in exclusive mode")
              .with("mode", "shared");
      case EXCLUSIVE ->
          Problem.of(
                  ProblemCode.MODE_CONFLICT,
                  "this lease already holds or waits for the lock in exclusive mode: release it,"
                      + " then acquire it in shared mode")
              .with("mode", "exclusive");
    };
  }

  private static Problem ofNotHolder(@Nullable HolderInfo holder) {
    return holder == null
        ? Problem.of(ProblemCode.NOT_HOLDER, "no client holds it: acquire it first")
        : withHolder(
            Problem.of(ProblemCode.NOT_HOLDER, "another client holds it: acquire it first"),
            holder);
  }

  /** Omits the fencing token, which a script that ignores the status would take for its own. */
  private static Problem withHolder(Problem problem, HolderInfo holder) {
    JsonWriter json =
        new JsonWriter(128)
            .begin()
            .field("owner", holder.owner())
            .field("since_revision", holder.sinceRevision())
            .field("expires_in_ms", holder.expiresInMillis())
            .end();
    return problem
        .with(new Problem.Member.Json("holder", json))
        .with("expires_in_ms", holder.expiresInMillis());
  }

  private static Problem separateLease() {
    return Problem.of(
            ProblemCode.SEPARATE_LEASE,
            "this grant uses a lease that was created separately, so it cannot have an end of its"
                + " own: acquire it with a TTL instead of a lease")
        .withHttpAdvice("send \"ttl\" in place of \"lease\"");
  }

  /** The problem for a waiter that has failed in a deadlock. It shows only the visible names. */
  public static Problem deadlock(Cycle cycle, Predicate<LockName> isVisible) {
    return Problem.of(
        ProblemCode.DEADLOCK,
        "deadlock: "
            + CycleText.of(cycle, isVisible)
            + ". Release your grants before you try again");
  }
}
