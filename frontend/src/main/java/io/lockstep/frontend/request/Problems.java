package io.lockstep.frontend.request;

import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.KeyCondition;
import io.lockstep.kv.command.KeyMeta;
import io.lockstep.kv.command.TreeError;
import io.lockstep.raft.Entry;
import io.lockstep.service.RequestRefusal;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/** Creates the error response for each refusal and failure. */
public final class Problems {
  private static final long RETRY_MILLIS_MIN = 200;
  private static final long RETRY_MILLIS_SPREAD = 800;

  /** Ends the detail of a problem that the loss of a majority can cause. */
  public static final String IF_NO_MAJORITY =
      ". If this lasts, start the voters that are down. Only if a majority is lost for good, see"
          + " 'lockstep recover --help'";

  private Problems() {}

  public static Problem targetTooLong(int bytesMax) {
    return Problem.of(
            ProblemCode.TARGET_TOO_LONG, "the request line is over " + bytesMax + " bytes")
        .with("limit", bytesMax);
  }

  public static Problem headersTooLarge(int bytesMax) {
    return Problem.of(ProblemCode.HEADERS_TOO_LARGE, "the headers are over " + bytesMax + " bytes")
        .with("limit", bytesMax);
  }

  /** The error for a call that can pass only as a request of its own. */
  public static Problem notBatchable(String reason) {
    return Problem.of(
        ProblemCode.NOT_BATCHABLE, reason + ": send the call as a request of its own");
  }

  /** The problem of a request that was refused without being executed. */
  public static Problem of(RequestRefusal refusal) {
    Problem problem =
        switch (refusal) {
          case NO_LEADER ->
              Problem.of(
                  ProblemCode.NO_LEADER,
                  "no leader accepted the request in time; nothing was done: retry"
                      + IF_NO_MAJORITY);
          case OVERLOADED ->
              Problem.of(
                  ProblemCode.OVERLOADED,
                  "too many requests are pending, the leader cannot commit, or the leader is short"
                      + " of memory: retry later");
          case NO_SPACE ->
              Problem.of(
                  ProblemCode.NO_SPACE,
                  "the disk of the leader is nearly full: free space on it, then retry");
          case TOO_LARGE ->
              Problem.of(
                      ProblemCode.BODY_TOO_LARGE,
                      "the request does not fit into one log entry, in which a key or prefix may"
                          + " count twice: split it into smaller requests")
                  .with("limit", Entry.PAYLOAD_BYTES_MAX);
          case SHUTTING_DOWN ->
              Problem.of(ProblemCode.SHUTTING_DOWN, "this node is stopping: use another one");
          case DIVERGED ->
              Problem.of(
                  ProblemCode.DIVERGED,
                  "this node's state differs from the other replicas': use another node");
          case AUDIT_LOG_FULL ->
              Problem.of(
                  ProblemCode.OVERLOADED,
                  "this node cannot write its audit log: use another node, and check the disk of"
                      + " --audit");
          case BEHIND -> RecoveryProblem.behind();
          case NOT_CONFIRMED ->
              Problem.of(
                  ProblemCode.NOT_CONFIRMED,
                  "no majority confirmed in time that the state is current: retry"
                      + IF_NO_MAJORITY);
          case NOT_REACHED ->
              Problem.of(
                  ProblemCode.REVISION_NOT_REACHED,
                  "this node did not reach that revision in time: retry, or use another node");
        };
    return refusal == RequestRefusal.TOO_LARGE ? problem : problem.retryAfter(jittered());
  }

  /** The problem for a request that has no idempotency key and whose outcome is unknown. */
  public static Problem unknown() {
    return notConfirmed("check the state before repeating it");
  }

  /**
   * The problem for a request that has an idempotency key and whose outcome is unknown. The client
   * can safely repeat it.
   */
  public static Problem unknownUnderKey() {
    return notConfirmed("repeat it with the same idempotency key, and it is applied only once")
        .retryAfter(jittered());
  }

  private static Problem notConfirmed(String remedy) {
    return Problem.of(
            ProblemCode.OUTCOME_UNKNOWN,
            "the request was not confirmed in time and may still take effect: " + remedy)
        .withOutcome(RequestOutcome.UNKNOWN);
  }

  /**
   * Adds advice to a refusal that is stored under the idempotency key of the request. Every retry
   * with this key gets the same refusal. The libraries choose their keys themselves.
   *
   * @param replayed whether this is the stored answer to an earlier request
   */
  public static Problem keptUnderKey(Problem problem, boolean replayed) {
    if (replayed) {
      return problem
          .withoutRetry()
          .withHttpAdvice(
              "this is the stored answer to the first attempt: a new attempt needs a new"
                  + " Idempotency-Key");
    }
    return problem.retryable()
        ? problem.withHttpAdvice("a new attempt needs a new Idempotency-Key")
        : problem;
  }

  /**
   * The problem for a retry of a refused request, if the original error response was too long to
   * store.
   */
  public static Problem refusedBefore(@Nullable KeyCondition condition) {
    return Problem.of(
        codeOf(condition),
        "the condition failed at the first attempt; its full answer was too long to store");
  }

  /** The outcome is unknown, because the cluster no longer has the answer to a first attempt. */
  private static Problem superseded() {
    return Problem.of(
            ProblemCode.REQUEST_SUPERSEDED,
            "the client session in this idempotency key has already sent a higher number: send only"
                + " one request at a time in each client session")
        .withOutcome(RequestOutcome.UNKNOWN);
  }

  /** The problem of a failure; {@code condition} is the condition of the request, or null. */
  public static Problem of(Failure failure, @Nullable KeyCondition condition) {
    return switch (failure) {
      case Failure.KeyNotFound none ->
          Problem.of(ProblemCode.KEY_NOT_FOUND, "the key does not exist");
      case Failure.NoLeaseToKeep none -> noLeaseToKeep();
      case Failure.ConditionFailed failed -> ofCondition(failed, condition);
      case Failure.EditRefused(TreeError error) -> TreeProblems.of(error);
      case Failure.ImportRefused refused -> ImportProblems.of(refused);
      case Failure.SessionRefused _ -> sessionNotFound();
      case Failure.KeyWithoutLease none ->
          Problem.of(ProblemCode.KEY_WITHOUT_LEASE, "the key has no lease, and never expires");
      case Failure.LeaseNotFound none ->
          Problem.of(
              ProblemCode.LEASE_NOT_FOUND, "no lease with this id was ever granted: check the id");
      case Failure.LeaseEnded ended -> ofLease(ended);
      case Failure.TtlOutOfRange range -> ofTtl(range);
      case Failure.OfLock refused -> LockProblems.of(refused);
      case Failure.StaleToken stale -> ofStale(stale);
      case Failure.QuotaExceeded quota -> ofQuota(quota);
      case Failure.OfQuota quota -> QuotaProblems.of(quota);
      case Failure.TooManyKeysOnLease many ->
          limited(ProblemCode.TOO_MANY_KEYS_ON_LEASE, "keys can share one lease", many.limit());
      case Failure.TooMuchWork _ -> tooMuchWork();
      case Failure.ExpiryBacklog _ -> of(RequestRefusal.OVERLOADED);
      case Failure.TooManyKeysInRange many -> ofRange(many);
      case Failure.QueueFull full ->
          limited(
                  ProblemCode.QUEUE_FULL,
                  "requests can wait for one lock: retry later",
                  full.limit())
              .retryAfter(jittered());
      case Failure.AnswersFull full -> ofAnswers(full);
      case Failure.RequestMismatch mismatch ->
          Problem.of(
              ProblemCode.REQUEST_MISMATCH,
              "this idempotency key was used for another request: use a new one");
      case Failure.RequestSuperseded superseded -> superseded();
      case Failure.ValueTooLarge large ->
          limited(ProblemCode.VALUE_TOO_LARGE, "bytes are allowed in a value", large.limit());
      case Failure.KeyLengthInvalid length ->
          Problem.of(
                  ProblemCode.KEY_LENGTH, "a key or name is 1 to " + length.limit() + " bytes long")
              .with("limit", length.limit());
      case Failure.OfPrimitives refused -> IdProblems.of(refused);
      case Failure.OfShards refused -> ShardProblems.of(refused);
      case Failure.OfTransaction refused -> TxnProblems.of(refused);
      case Failure.OfRevert refused -> RevertProblems.of(refused);
      case Failure.OfGateway other ->
          Problem.of(
              ProblemCode.INTERNAL,
              "unexpected failure of the etcd gateway: please report this bug");
      case Failure.OfAccess refused -> AccessProblems.of(refused);
      case Failure.LimitsContradict wrong -> ofLimits(wrong.lower().text());
      case Failure.MalformedCommand malformed ->
          Problem.of(
              ProblemCode.INTERNAL,
              "this node sent a command that the replicas cannot read: please report this bug");
    };
  }

  /** A random delay in milliseconds, so that clients do not retry all at once. */
  public static long jittered() {
    return RETRY_MILLIS_MIN + ThreadLocalRandom.current().nextLong(RETRY_MILLIS_SPREAD);
  }

  static Problem limited(ProblemCode code, String items, long limit) {
    return Problem.of(code, "at most " + limit + " " + items).with("limit", limit);
  }

  private static ProblemCode codeOf(@Nullable KeyCondition condition) {
    return condition instanceof KeyCondition.Absent
        ? ProblemCode.KEY_EXISTS
        : condition instanceof KeyCondition.Present
            ? ProblemCode.KEY_MISSING
            : ProblemCode.REVISION_MISMATCH;
  }

  private static Problem ofCondition(
      Failure.ConditionFailed failed, @Nullable KeyCondition condition) {
    KeyMeta current = failed.current();
    Problem problem = Problem.of(codeOf(condition), describeFailed(condition, current));
    if (current == null) {
      return problem.with(new Problem.Member.Json("current", jsonNull()));
    }
    JsonWriter json = new JsonWriter(128).begin().field("mod_revision", current.modRevision());
    json.field("create_revision", current.createRevision()).field("version", current.version());
    if (current.lease() != null) {
      json.field("lease", current.lease().toString());
    }
    if (failed.value() != null) {
      json.content(failed.value());
    }
    return problem.with(new Problem.Member.Json("current", json.end()));
  }

  private static String describeFailed(
      @Nullable KeyCondition condition, @Nullable KeyMeta current) {
    if (condition instanceof KeyCondition.RevisionIs(long required)) {
      return revisionMismatch(required, current);
    }
    if (condition instanceof KeyCondition.Absent) {
      return "the condition requires that the key does not exist";
    }
    return condition instanceof KeyCondition.Present
        ? "the condition requires that the key exists"
        : "the key is not at the revision in the condition";
  }

  private static String revisionMismatch(long required, @Nullable KeyMeta current) {
    if (required == 0) {
      return "If-Match has no tag that a key can match: send its mod_revision, without W/";
    }
    return "the condition requires mod_revision "
        + required
        + ", but the key "
        + (current == null ? "does not exist" : "has " + current.modRevision())
        + ": read the key again";
  }

  private static JsonWriter jsonNull() {
    return new JsonWriter(8).plain("null");
  }

  private static Problem ofLease(Failure.LeaseEnded ended) {
    Problem problem =
        Problem.of(ProblemCode.LEASE_EXPIRED, "the lease has expired or was revoked: get a new one")
            .with("lease", ended.lease().toString());
    return ended.endedAtRevision() == 0
        ? problem
        : problem.with("expired_at_revision", ended.endedAtRevision());
  }

  private static Problem ofQuota(Failure.QuotaExceeded quota) {
    return Problem.of(
            ProblemCode.QUOTA_EXCEEDED,
            "the state has reached its quota: delete keys, or raise quota_bytes with 'lockstep"
                + " limits set'")
        .withHttpAdvice("POST /v1/cluster/limits raises quota_bytes")
        .with("used", quota.usedBytes())
        .with("limit", quota.quotaBytes());
  }

  private static Problem ofAnswers(Failure.AnswersFull full) {
    return Problem.of(
            ProblemCode.ANSWERS_FULL,
            "all " + full.limit() + " slots for stored answers are in use: retry later")
        .with("limit", full.limit())
        .retryAfter(jittered());
  }

  private static Problem sessionNotFound() {
    return Problem.of(
        ProblemCode.SESSION_NOT_FOUND, "the ZooKeeper session has ended, or has never existed");
  }

  private static Problem noLeaseToKeep() {
    return Problem.of(
        ProblemCode.KEY_NOT_FOUND,
        "the key does not exist or has expired, so there is no lease to keep: put it with"
            + " ttl, with lease, or without a lease");
  }

  private static Problem tooMuchWork() {
    return Problem.of(
        ProblemCode.TOO_MANY_ITEMS,
        "the request takes too much work for one log entry, and nothing was changed: split it into"
            + " requests with fewer items or smaller ranges, sort outside of a transaction, and"
            + " revoke the leases of a lock's holders one by one");
  }

  private static Problem ofRange(Failure.TooManyKeysInRange many) {
    return limited(
            ProblemCode.TOO_MANY_KEYS,
            "keys can be deleted by one request: delete them in several steps",
            many.limit())
        .withHttpAdvice("set the parameter limit, and repeat the request until \"more\" is false")
        .with("count", many.count());
  }

  private static Problem ofLimits(String lower) {
    return Problem.of(
            ProblemCode.NOT_ALLOWED,
            lower + " would be above " + lower.replace("_min", "_max") + "; nothing is changed")
        .with("field", lower);
  }

  private static Problem ofTtl(Failure.TtlOutOfRange range) {
    return Problem.of(
            ProblemCode.TTL_OUT_OF_RANGE,
            "ttl must be from " + range.ttlMillisMin() + " ms to " + range.ttlMillisMax() + " ms")
        .with("field", "ttl")
        .with("min_ms", range.ttlMillisMin())
        .with("max_ms", range.ttlMillisMax());
  }

  private static Problem stale(String header, String detail) {
    return Problem.of(ProblemCode.STALE_TOKEN, detail)
        .withHttpAdvice("the header " + header + " has the refused fencing token");
  }

  private static Problem ofStale(Failure.StaleToken stale) {
    Problem problem =
        switch (stale.kind()) {
          case LOCK ->
              stale(
                  "If-Lock",
                  "the lock is not held with this fencing token: stop writing, and acquire it"
                      + " again");
          case ELECTION ->
              stale(
                  "If-Leader",
                  "the election has no leader with this fencing token: stop writing, and campaign"
                      + " again");
          case SEMAPHORE ->
              stale(
                  "If-Permit",
                  "the permits are not held with this fencing token: stop writing, and acquire them"
                      + " again");
          case ONCE ->
              stale(
                  "If-Claim",
                  "the claim is not held with this fencing token: stop writing, and claim the"
                      + " period again");
          case SHARD ->
              stale(
                  "If-Shard", "the shard is not held with this fencing token: stop the work on it");
        };
    if (Utf8.valid(stale.name())) {
      problem = problem.with(stale.kind().object().text(), stale.name().utf8());
    }
    problem = problem.with("given", stale.given());
    JsonWriter current = new JsonWriter(32).begin().field("state", "held").end();
    return stale.current() == 0
        ? problem.with(new Problem.Member.Json("current", jsonNull()))
        : problem.with(new Problem.Member.Json("current", current));
  }
}
