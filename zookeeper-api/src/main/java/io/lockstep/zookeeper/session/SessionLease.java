package io.lockstep.zookeeper.session;

import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Renewal;
import io.lockstep.kv.command.RenewalResult;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.TreeLimits;
import io.lockstep.kv.command.TreeResult;
import io.lockstep.service.RequestRefusal;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Renews the session of a connection, and knows how long it lives at least. The rules are those of
 * ADR 42. Owned by the loop.
 */
final class SessionLease implements Submitter.Listener {
  final long timeoutNanos;
  final long marginNanos;
  private final long ttlNanos;
  private final LoopSessions shared;
  private final SessionRules rules;
  private final ClientConnection connection;
  private final TreeResult.Connected session;

  /** The time from which the last committed renewal counts. */
  private long renewedNanos;

  private long lastFrameNanos;
  private long openedNanos;
  private Submitter.@Nullable Call open;

  SessionLease(
      LoopSessions shared,
      ClientConnection connection,
      TreeResult.Connected session,
      long submittedNanos) {
    this.shared = shared;
    this.rules = shared.parts.rules();
    this.connection = connection;
    this.session = session;
    timeoutNanos = TimeUnit.MILLISECONDS.toNanos(session.timeoutMillis());
    marginNanos = TimeUnit.MILLISECONDS.toNanos(TreeLimits.marginMillis(session.timeoutMillis()));
    ttlNanos = TimeUnit.MILLISECONDS.toNanos(TreeLimits.ttlMillis(session.timeoutMillis()));
    renewedNanos = rules.renewalCountsFrom(submittedNanos, shared.nanoTime());
    lastFrameNanos = submittedNanos;
  }

  /** Rule 1. */
  void frameArrived(long nowNanos) {
    lastFrameNanos = nowNanos;
    renewIfDue();
  }

  long lastFrameNanos() {
    return lastFrameNanos;
  }

  /** Rule 3: the time from which no byte may reach the socket. */
  long silentFromNanos() {
    return renewedNanos + ttlNanos - rules.nanosLeftToWrite(timeoutNanos, marginNanos);
  }

  /** Rule 4. */
  boolean mayAnswerPing(long arrivedNanos) {
    return rules.mayAnswerPing(covers(arrivedNanos));
  }

  /**
   * Rule 5, and the end of a silent client's connection. A renewal after a long silence gets one
   * margin to be committed.
   */
  long closeAtNanos() {
    long latest = ttlNanos - marginNanos;
    long byRule =
        Math.max(
            ttlNanos - rules.nanosLeftToClose(timeoutNanos),
            openedNanos - renewedNanos + marginNanos);
    return renewedNanos + (open == null ? latest : Math.min(latest, byRule));
  }

  /** Why the connection ends at {@link #closeAtNanos}. */
  String closeReason() {
    return open == null
        ? "it has sent nothing for its timeout of " + session.timeoutMillis() + " ms"
        : "no majority has renewed its session in time";
  }

  void cancel() {
    if (open != null) {
      open.cancel();
    }
  }

  private boolean covers(long frameNanos) {
    return frameNanos - renewedNanos <= marginNanos;
  }

  private void renewIfDue() {
    if (open == null && !covers(lastFrameNanos)) {
      openedNanos = shared.nanoTime();
      Renewal renewal = new Renewal.OfSession(session.session(), session.connection());
      open =
          shared.submitter.submit(
              connection, new Command.Renew(List.of(renewal)), session.timeoutMillis(), this);
    }
  }

  @Override
  public void applied(AppliedResult applied, long submittedNanos) {
    if (!(applied.result() instanceof Result.Renewed renewed)) {
      connection.lost(Refusals.of(applied.result()));
    } else if (renewed.results().getFirst() instanceof RenewalResult.Refused(Failure failure)) {
      connection.lost(Refusals.of(failure));
    } else {
      open = null;
      renewedNanos = rules.renewalCountsFrom(submittedNanos, shared.nanoTime());
      renewIfDue();
    }
  }

  @Override
  public void refused(RequestRefusal refusal) {
    connection.lost(Refusals.of(refusal));
  }
}
