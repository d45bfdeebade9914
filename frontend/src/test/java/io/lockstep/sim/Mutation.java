package io.lockstep.sim;

import io.lockstep.linearizability.Operation;
import io.lockstep.linearizability.VersionedModel.Call;
import io.lockstep.linearizability.VersionedModel.Response;
import io.lockstep.raft.sim.check.ExactlyOnce;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A write that a client requests, with all its attempts and responses. */
final class Mutation {
  final String client;
  final Call call;

  /** The unique value that this write puts; null if it puts none. */
  final @Nullable String value;

  /**
   * Whether this write is part of the key's checked history. A history can be checked only if no
   * lease can delete the key.
   */
  final boolean inHistory;

  final long invokedAt;
  int attempts;
  private int refusedAttempts;
  private @Nullable Response response;
  private long returnedAt;
  private boolean failed;
  private final List<String> results = new ArrayList<>();

  Mutation(String client, Call call, @Nullable String value, boolean inHistory, long invokedAt) {
    this.client = client;
    this.call = call;
    this.value = value;
    this.inHistory = inHistory;
    this.invokedAt = invokedAt;
  }

  /** An attempt was refused, and certainly not applied. */
  void refused() {
    refusedAttempts++;
  }

  /**
   * Records the result of an attempt. {@code received} is null if the state machine did not examine
   * the key.
   */
  void answered(@Nullable Response received, long at) {
    boolean applied = received instanceof Response.Written || received instanceof Response.Deleted;
    if (applied) {
      results.add(received.toString());
    } else {
      failed = true;
    }
    if (response == null && received != null) {
      response = received;
      returnedAt = at;
    }
  }

  private boolean hadNoEffect() {
    return failed && response == null || attempts == refusedAttempts;
  }

  /**
   * Returns the operation for the history; null if it had no effect and returned nothing about the
   * key.
   */
  @Nullable Operation<Call, Response> operation() {
    if (response != null) {
      return Operation.answered(client, call, response, invokedAt, returnedAt);
    }
    return hadNoEffect() ? null : Operation.unknown(client, call, invokedAt);
  }

  void addTo(ExactlyOnce checker) {
    if (value == null) {
      return;
    }
    results.forEach(answer -> checker.applied(value, answer));
    if (failed && !results.isEmpty()) {
      checker.applied(value, "also refused");
    } else if (failed || hadNoEffect()) {
      checker.refused(value);
    }
  }
}
