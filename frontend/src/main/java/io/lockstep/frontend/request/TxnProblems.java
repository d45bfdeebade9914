package io.lockstep.frontend.request;

import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.TxnBound;
import io.lockstep.raft.bytes.Bytes;

/** The problems of transactions and counters. */
final class TxnProblems {
  private TxnProblems() {}

  static Problem of(Failure.OfTransaction failure) {
    return switch (failure) {
      case Failure.NotANumber not ->
          Problem.of(
              ProblemCode.NOT_A_NUMBER, "the key's value is not a decimal integer of 64 bits");
      case Failure.CounterOverflow over ->
          Problem.of(
                  ProblemCode.COUNTER_OVERFLOW,
                  "the sum does not fit into 64 bits; the counter is unchanged")
              .with("value", Long.toString(over.value()));
      case Failure.OutOfBounds refused -> ofBounds(refused);
      case Failure.DuplicateKey twice -> ofDuplicate(twice.key());
      case Failure.ConditionsFalse not ->
          Problem.of(
                  ProblemCode.CONDITIONS_FALSE,
                  "condition " + not.condition() + " of \"if\", counted from 0, does not hold")
              .with("condition", not.condition());
      case Failure.OperationRefused refused ->
          Problems.of(refused.cause(), null)
              .with("branch", refused.then() ? "then" : "else")
              .with("operation", refused.operation());
      case Failure.TxnTooLarge large ->
          Problems.limited(
              ProblemCode.TRANSACTION_TOO_LARGE, describe(large.bound()), large.limit());
    };
  }

  /** Describes the quantity that {@code bound} limits, for the error message. */
  private static String describe(TxnBound bound) {
    return switch (bound) {
      case KEYS_COMPARED -> "keys can be compared by the prefix conditions of one transaction";
      case KEYS_DELETED -> "keys can be deleted by one transaction";
      case ANSWER_BYTES -> "bytes can be read by one transaction";
      case KEYS_READ -> "keys can be scanned by the reads of one transaction";
    };
  }

  private static Problem ofDuplicate(Bytes key) {
    Problem problem =
        Problem.of(
            ProblemCode.DUPLICATE_KEY,
            "one branch writes the same key twice: keep only the last write");
    return Utf8.valid(key) ? problem.with("key", key.utf8()) : problem;
  }

  private static Problem ofBounds(Failure.OutOfBounds refused) {
    String side = refused.sum() < refused.bound() ? "below the minimum" : "above the maximum";
    String detail =
        "the sum %s is %s %s; the counter stays at %s"
            .formatted(refused.sum(), side, refused.bound(), refused.value());
    Problem problem =
        Problem.of(ProblemCode.OUT_OF_BOUNDS, detail).with("value", Long.toString(refused.value()));
    long millis = refused.expiresInMillis();
    return millis == 0 ? problem : problem.with("expires_in_ms", millis);
  }
}
