package io.lockstep.etcd;

import io.lockstep.frontend.request.Problem;
import io.lockstep.frontend.request.ProblemCause;
import io.lockstep.frontend.request.ProblemCode;
import io.lockstep.frontend.request.Problems;
import io.lockstep.frontend.request.QuotaProblems;
import io.lockstep.kv.command.Failure;
import io.lockstep.service.RequestRefusal;

/**
 * An error in etcd's format. Clients recognize an error by its message or its code.
 *
 * @param code the gRPC status code
 * @param status the HTTP status
 */
public record EtcdError(int code, String message, int status) {
  public static final int UNKNOWN = 2;
  public static final int INVALID_ARGUMENT = 3;
  public static final int NOT_FOUND = 5;
  public static final int PERMISSION_DENIED = 7;
  public static final int RESOURCE_EXHAUSTED = 8;
  public static final int FAILED_PRECONDITION = 9;
  public static final int OUT_OF_RANGE = 11;
  public static final int UNIMPLEMENTED = 12;
  public static final int INTERNAL = 13;
  public static final int UNAVAILABLE = 14;
  public static final int UNAUTHENTICATED = 16;

  public static final EtcdError KEY_NOT_PROVIDED = argument("etcdserver: key is not provided");
  public static final EtcdError KEY_NOT_FOUND = argument("etcdserver: key not found");
  public static final EtcdError VALUE_PROVIDED = argument("etcdserver: value is provided");
  public static final EtcdError LEASE_PROVIDED = argument("etcdserver: lease is provided");
  public static final EtcdError DUPLICATE_KEY =
      argument("etcdserver: duplicate key given in txn request");
  public static final EtcdError TOO_MANY_OPS =
      argument("etcdserver: too many operations in txn request");
  public static final EtcdError TOO_LARGE = argument("etcdserver: request is too large");
  public static final EtcdError COMPACTED =
      new EtcdError(OUT_OF_RANGE, "etcdserver: mvcc: required revision has been compacted");
  public static final EtcdError FUTURE =
      new EtcdError(OUT_OF_RANGE, "etcdserver: mvcc: required revision is a future revision");
  public static final EtcdError LEASE_NOT_FOUND =
      new EtcdError(NOT_FOUND, "etcdserver: requested lease not found");
  public static final EtcdError LEASE_EXISTS =
      new EtcdError(FAILED_PRECONDITION, "etcdserver: lease already exists");
  public static final EtcdError TTL_TOO_LARGE =
      new EtcdError(OUT_OF_RANGE, "etcdserver: too large lease TTL");
  public static final EtcdError NO_SPACE =
      new EtcdError(RESOURCE_EXHAUSTED, "etcdserver: mvcc: database space exceeded");
  public static final EtcdError TOO_MANY_REQUESTS =
      new EtcdError(RESOURCE_EXHAUSTED, "etcdserver: too many requests");
  public static final EtcdError FORBIDDEN =
      new EtcdError(PERMISSION_DENIED, "etcdserver: permission denied");
  public static final EtcdError TIMED_OUT =
      new EtcdError(UNAVAILABLE, "etcdserver: request timed out");

  /** Users or roles changed after a call read them. The call then tries again. */
  public static final EtcdError ACCESS_CHANGED =
      argument("etcdserver: revision of auth store is old");

  private static final int SERVER_ERROR = 500;

  /** Creates an error with the HTTP status that etcd returns for {@code code}. */
  public EtcdError(int code, String message) {
    this(code, message, statusOf(code));
  }

  public static EtcdError argument(String message) {
    return new EtcdError(INVALID_ARGUMENT, message);
  }

  /** The HTTP status that etcd 3.4 returns for this code. */
  private static int statusOf(int code) {
    return switch (code) {
      case 3, 11 -> 400;
      case 4 -> 504;
      case 5 -> 404;
      case 7 -> 403;
      case 8 -> 429;
      case 9 -> 412;
      case 12 -> 501;
      case 14 -> 503;
      case 16 -> 401;
      default -> SERVER_ERROR;
    };
  }

  /** The error for a command that was refused. */
  static EtcdError of(Failure failure) {
    return switch (failure) {
      case Failure.OperationRefused refused -> of(refused.cause());
      case Failure.OfAccess access -> ofAccess(access);
      case Failure.KeyNotFound none -> KEY_NOT_FOUND;
      case Failure.NoLeaseToKeep none -> KEY_NOT_FOUND;
      case Failure.LeaseNotFound none -> LEASE_NOT_FOUND;
      case Failure.LeaseEnded ended -> LEASE_NOT_FOUND;
      case Failure.LeaseExists exists -> LEASE_EXISTS;
      case Failure.RevisionUnreadable revision ->
          revision.revision() > revision.present() ? FUTURE : COMPACTED;
      case Failure.DuplicateKey twice -> DUPLICATE_KEY;
      case Failure.TtlOutOfRange range -> TTL_TOO_LARGE;
      case Failure.QuotaExceeded quota -> NO_SPACE;
      case Failure.OfQuota quota -> of(QuotaProblems.of(quota));
      case Failure.TooMuchWork work -> argument("etcdserver: " + Problems.of(work, null).detail());
      case Failure.TooManyKeysOnLease many -> TOO_MANY_REQUESTS;
      case Failure.TxnTooLarge large ->
          switch (large.bound()) {
            case KEYS_COMPARED, KEYS_DELETED -> TOO_MANY_OPS;
            case ANSWER_BYTES, KEYS_READ -> TOO_LARGE;
          };
      case Failure.ValueTooLarge large -> TOO_LARGE;
      case Failure.KeyLengthInvalid length -> TOO_LARGE;
      case Failure.TooManyKeysInRange many -> TOO_MANY_OPS;
      case Failure other -> new EtcdError(INTERNAL, "etcdserver: " + other);
    };
  }

  private static EtcdError ofAccess(Failure.OfAccess failure) {
    return switch (failure) {
      case Failure.Forbidden _ -> FORBIDDEN;
      case Failure.AccessHasChanged _ -> ACCESS_CHANGED;
      case Failure.LevelTooLow _, Failure.AccessNameNotFound _, Failure.TooManyAccessNames _ ->
          new EtcdError(FAILED_PRECONDITION, "etcdserver: " + Problems.of(failure, null).detail());
      case Failure.ReservedName _ -> argument("etcdserver: " + Problems.of(failure, null).detail());
    };
  }

  /** The error for a request that the node refused without executing it. */
  public static EtcdError of(RequestRefusal refusal) {
    return switch (refusal) {
      case NO_LEADER -> new EtcdError(UNAVAILABLE, "etcdserver: no leader");
      case OVERLOADED -> TOO_MANY_REQUESTS;
      case NO_SPACE -> NO_SPACE;
      case TOO_LARGE -> new EtcdError(INVALID_ARGUMENT, TOO_LARGE.message(), 413);
      case SHUTTING_DOWN -> new EtcdError(UNAVAILABLE, "etcdserver: server stopped");
      case DIVERGED -> new EtcdError(UNAVAILABLE, "etcdserver: unhealthy cluster");
      case AUDIT_LOG_FULL ->
          new EtcdError(UNAVAILABLE, "etcdserver: " + Problems.of(refusal).detail());
      case BEHIND -> of(Problems.of(refusal));
      case NOT_CONFIRMED, NOT_REACHED -> TIMED_OUT;
    };
  }

  /**
   * As {@link #of(Problem)}. A client without a token must not get "invalid auth token", or it
   * would log in and retry.
   */
  public static EtcdError of(Problem problem, boolean hasToken) {
    boolean lacksUser =
        problem.code() == ProblemCode.UNAUTHENTICATED
            && !hasToken
            && problem.cause() != ProblemCause.NO_USERS;
    return lacksUser
        ? new EtcdError(INVALID_ARGUMENT, "etcdserver: user name is empty", 401)
        : of(problem);
  }

  /** The error for a problem that the HTTP server found. */
  public static EtcdError of(Problem problem) {
    if (problem.cause() == ProblemCause.NO_USERS) {
      int code = problem.code() == ProblemCode.FORBIDDEN ? FORBIDDEN.code() : UNAUTHENTICATED;
      return new EtcdError(code, "etcdserver: " + problem.detail());
    }
    return switch (problem.code()) {
      case NO_LEADER -> unlessRecovering(problem, RequestRefusal.NO_LEADER);
      case OVERLOADED -> unlessRecovering(problem, RequestRefusal.OVERLOADED);
      case SHUTTING_DOWN -> of(RequestRefusal.SHUTTING_DOWN);
      case DIVERGED -> of(RequestRefusal.DIVERGED);
      case NOT_CONFIRMED -> of(RequestRefusal.NOT_CONFIRMED);
      case BODY_TOO_LARGE -> TOO_LARGE;
      case KEY_LENGTH -> argument(TOO_LARGE.message() + ": " + problem.detail());
      case FORBIDDEN -> FORBIDDEN;
      // Clients authenticate again when they get this error.
      case UNAUTHENTICATED -> new EtcdError(UNAUTHENTICATED, "etcdserver: invalid auth token");
      case CERTIFICATE_REQUIRED ->
          new EtcdError(UNAUTHENTICATED, "etcdserver: " + problem.detail());
      case PREFIX_QUOTA_EXCEEDED, USER_QUOTA_EXCEEDED, RATE_LIMITED ->
          new EtcdError(RESOURCE_EXHAUSTED, "etcdserver: " + problem.detail());
      case INTERNAL -> new EtcdError(INTERNAL, "etcdserver: " + problem.detail());
      default ->
          problem.code().status() < SERVER_ERROR
              ? argument(problem.detail())
              : new EtcdError(UNAVAILABLE, "etcdserver: " + problem.detail());
    };
  }

  private static EtcdError unlessRecovering(Problem problem, RequestRefusal usual) {
    return problem.cause() == ProblemCause.NODE_NOT_READY
        ? new EtcdError(UNAVAILABLE, "etcdserver: " + problem.detail())
        : of(usual);
  }
}
