package io.lockstep.client.internal;

import io.lockstep.client.Comparison;
import io.lockstep.client.Condition;
import io.lockstep.client.Grant;
import io.lockstep.client.Json;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The demand that a grant is still held when a write is applied.
 *
 * @param lease distinguishes holders that have the same token; null to accept any of them
 */
public record Guard(Grant.Kind kind, String name, long token, @Nullable String lease) {
  static final String HEADER = "If-Lock";

  /** Returns the guard of a grant. Several locks end together, so one name stands for all. */
  public static Guard of(Grant grant) {
    String lease = grant instanceof HeldGrant held ? held.guardLease() : null;
    return new Guard(grant.kind(), grant.name(), grant.token(), lease);
  }

  /**
   * Returns the guard as a header. A node of an older release would ignore If-Leader and write
   * without the guard, but it refuses an If-Lock with a kind.
   */
  public Condition condition() {
    String holder = lease == null ? "" : ";lease=" + lease;
    String ofKind = kind == Grant.Kind.LOCK ? "" : ";kind=" + kindName();
    return RequestOption.header(HEADER, Request.escape(name) + ";token=" + token + holder + ofKind);
  }

  /** Returns the guard as a condition of a transaction. */
  public Comparison comparison() {
    return new TransactionPart(
        Json.object().put(kindName(), name).put("token", token).put("lease", lease));
  }

  private String kindName() {
    return kind.name().toLowerCase(Locale.ROOT);
  }
}
