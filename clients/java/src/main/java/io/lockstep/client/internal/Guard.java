package io.lockstep.client.internal;

import io.lockstep.client.Comparison;
import io.lockstep.client.Condition;
import io.lockstep.client.Grant;
import io.lockstep.client.Json;
import io.lockstep.client.LockstepException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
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

  /** Returns the condition of a grant, whose refusal marks the grant as lost. */
  public static Condition conditionOf(Grant grant) {
    // A shard has the timer of its worker, which outlives it.
    return RequestOption.guard(of(grant), grant instanceof HeldGrant held ? held.timer : null);
  }

  /** Returns the guard as a condition of a write. */
  public Condition condition() {
    return RequestOption.guard(this, null);
  }

  /** Returns the value for If-Lock, which names each kind of grant. */
  String headerValue() {
    String holder = lease == null ? "" : ";lease=" + lease;
    String ofKind = kind == Grant.Kind.LOCK ? "" : ";kind=" + kindName();
    return Request.escape(name) + ";token=" + token + holder + ofKind;
  }

  /** Marks the grant that a refusal names as lost. */
  static void reportRefusal(Map<Guard, LeaseTimer> guards, LockstepException refusal) {
    if (!refusal.code().equals("stale-token")) {
      return;
    }
    List<LeaseTimer> named =
        guards.entrySet().stream()
            .filter(entry -> entry.getKey().isNamedIn(refusal.problem()))
            .map(Map.Entry::getValue)
            .toList();
    // The refusal does not distinguish shared holders with one token. Their renewals do.
    if (named.size() == 1) {
      named.get(0).lose("the cluster has refused a write with its fencing token (stale-token).");
    }
  }

  private boolean isNamedIn(Json problem) {
    return name.equals(problem.text(kindName(), "")) && token == problem.number("given", 0);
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
