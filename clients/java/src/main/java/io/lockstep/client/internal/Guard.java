package io.lockstep.client.internal;

import io.lockstep.client.Comparison;
import io.lockstep.client.Condition;
import io.lockstep.client.Grant;
import org.jspecify.annotations.Nullable;

/**
 * The demand that a grant is still held when a write is applied.
 *
 * @param lease distinguishes holders that have the same token; null to accept any of them
 */
public record Guard(Grant.Kind kind, String name, long token, @Nullable String lease) {
  /** Returns the guard of a grant. Several locks end together, so one name stands for all. */
  public static Guard of(Grant grant) {
    String lease = grant instanceof HeldGrant held ? held.guardLease() : null;
    return new Guard(grant.kind(), grant.name(), grant.token(), lease);
  }

  /** Returns the guard as a header. */
  public Condition condition() {
    String header =
        switch (kind) {
          case LOCK -> "If-Lock";
          case ELECTION -> "If-Leader";
          case SEMAPHORE -> "If-Permit";
          case ONCE -> "If-Claim";
        };
    String holder = lease == null ? "" : ";lease=" + lease;
    return RequestOption.header(header, Request.escape(name) + ";token=" + token + holder);
  }

  /** Returns the guard as a condition of a transaction. */
  public Comparison comparison() {
    String field =
        switch (kind) {
          case LOCK -> "lock";
          case ELECTION -> "election";
          case SEMAPHORE -> "semaphore";
          case ONCE -> "once";
        };
    return new TransactionPart(
        Json.object().put(field, name).put("token", token).put("lease", lease));
  }
}
