package io.lockstep.client.internal;

import io.lockstep.client.ApiRequest;
import io.lockstep.client.LockstepException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether a failed call has created a lease or grant, and ends that. It reads the outcome
 * first, because a plain retry could take a lock that the failed call never got.
 */
final class UnknownCreation implements Cleanups.Work {
  /** A request that the cluster has not seen for this long no longer arrives. */
  private static final Duration ARRIVAL_MAX = Duration.ofMinutes(2);

  private final Request creation;
  private final String key;
  private final Request.Undo undo;
  private @Nullable Long missingSince;
  private @Nullable Request ending;

  UnknownCreation(Request creation, String key, Request.Undo undo) {
    this.creation = creation;
    this.key = key;
    this.undo = undo;
    creation.header("Idempotency-Key", key).retry(ApiRequest.Retry.REPEATABLE);
    creation.outlastsOutage(Duration.ZERO);
  }

  @Override
  public boolean attempt(Cleanups.Sender sender) {
    if (ending == null) {
      String outcome = readOutcome(sender);
      if (outcome == null) {
        long now = System.nanoTime();
        missingSince = missingSince == null ? now : missingSince;
        return now - missingSince >= ARRIVAL_MAX.toNanos();
      } else if (outcome.equals("not_applied")) {
        return true;
      }
      // The retry gets the stored answer, which names the lease.
      ending = undo.request().apply(sender.send(creation));
    }
    sender.send(ending);
    return true;
  }

  /** Returns null if the cluster has not seen the request. */
  private @Nullable String readOutcome(Cleanups.Sender sender) {
    try {
      return sender.send(Request.get("/v1/requests/" + Request.escape(key))).json().text("outcome");
    } catch (LockstepException e) {
      if (e.code().equals("request-not-found")) {
        return null;
      }
      throw e;
    }
  }
}
