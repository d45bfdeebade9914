package io.lockstep.frontend.server;

import io.lockstep.frontend.auth.AccessCheck;
import io.lockstep.frontend.auth.Caller;
import io.lockstep.frontend.request.Problem;
import io.lockstep.frontend.request.ProblemCode;
import io.lockstep.frontend.request.RecoveryProblem;
import io.lockstep.frontend.request.RequestOutcome;
import io.lockstep.frontend.tls.ClientIdentity;
import io.lockstep.kv.KvView;
import io.lockstep.kv.access.AccessTable;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Need;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Verb;
import io.lockstep.raft.Invariant;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Repeats the permission checks of a request that streams or waits, and ends the request when its
 * client loses a permission or its token. Owned by the loop of the exchange.
 */
public final class StreamAccess {
  private final Exchange exchange;
  private final RequestIdentity client;
  private final RequestAccess access;

  /** The checks of the watches that a client adds to a stream; null until there is one. */
  private @Nullable WatchChecks watches;

  private boolean revoked;

  /** The response, once it has begun as a stream. */
  private @Nullable ResponseStream stream;

  /** The users and roles with which {@link #recheck} last passed all checks; null for none. */
  private @Nullable AccessTable checkedWith;

  StreamAccess(Exchange exchange) {
    this.exchange = exchange;
    this.client = exchange.identity();
    this.access = exchange.access();
  }

  /** Records that the response has begun as a stream. */
  void streamsTo(ResponseStream begun) {
    stream = begun;
  }

  /**
   * Checks a watch that the client adds to its stream. Returns false if a client with valid
   * credentials lacks the permission, and throws for other refused clients.
   *
   * @param need must be the permission to read keys
   */
  public boolean admitsWatch(KvView view, Need need) {
    AccessCheck check = new AccessCheck.ForNeed(need);
    boolean admitted = access.admits(view, check);
    if (admitted) {
      watches = watches == null ? new WatchChecks(this::recheckLater) : watches;
      watches.add(check);
      if (view.access() != checkedWith) {
        watches.setReadable(null);
      }
    } else {
      exchange.auditRecord().watchRefused(need);
    }
    return admitted;
  }

  private void recheckLater(Runnable before) {
    exchange.later(() -> {
      before.run();
      recheck();
    });
  }

  /**
   * Declares that the next writes have the events of a watch that was admitted with {@code need}.
   */
  public void sendsWatch(Need need) {
    Invariant.present(watches, "a watch is admitted before it sends")
        .setSending(new AccessCheck.ForNeed(need));
  }

  /** Undoes one successful {@link #admitsWatch}, because that watch has ended. */
  public void watchEnded(Need need) {
    if (watches != null) {
      watches.remove(new AccessCheck.ForNeed(need));
    }
  }

  /** Undoes one successful check of {@code command}, because the stream has sent its result. */
  public void commandEnded(Command command) {
    access.checks().remove(new AccessCheck.ForCommand(command));
    exchange.record().forgetResult();
  }

  Set<AccessCheck> watchChecks() {
    return watches == null ? Set.of() : watches.all();
  }

  /** Keeps the token of an open request valid, and ends the request if it has lost a permission. */
  public static void recheckIfOpen(Exchange exchange) {
    if (!exchange.isOver() && exchange.mayStayOpen()) {
      exchange.streamAccess().tokenIsInUse();
      exchange.streamAccess().recheck();
    }
  }

  /** See {@link Authenticator#tokenIsInUse}. */
  private void tokenIsInUse() {
    AccessControl control = exchange.serverContext().access();
    if (control != null && (stream != null || exchange.isWaiting())) {
      control.authenticator().tokenIsInUse(exchange);
    }
  }

  /** See {@link Exchange#isStillAllowed}. */
  boolean recheck() {
    AccessControl control = exchange.serverContext().access();
    if (control == null || exchange.isOver() || stream == null && !exchange.isWaiting()) {
      return true;
    }
    boolean isConfirmed = control.isConfirmed();
    Problem found = revoked ? null : refusal(control.view());
    if (found != null) {
      // A node that catches up after its start passes through states that are long outdated.
      Problem refusal = isConfirmed ? found : RecoveryProblem.credentialsUnchecked();
      revoked = true;
      if (stream != null) {
        stream.deny(refusal);
      } else {
        // The wait may have succeeded at the same moment.
        Problem problem = exchange.isRead() ? refusal : refusal.withOutcome(RequestOutcome.UNKNOWN);
        exchange.cancel(() -> exchange.problem(problem));
      }
    }
    return !revoked;
  }

  /** The error if {@code view} refuses the client; null if it does not. */
  private @Nullable Problem refusal(KvView view) {
    if (!client.needsToken()
        && exchange.client() instanceof ClientIdentity.Refused(String reason)) {
      return Problem.of(ProblemCode.CERTIFICATE_REQUIRED, reason);
    }
    if (!client.isEnforced(view) && !client.needsToken() && !access.isGuardedAtPlainPort()) {
      return null;
    }
    if (view.access() == checkedWith && client.tokenRefusal(view) == null) {
      return watchRefusal(view);
    }
    Caller caller = client.identifiedCaller();
    if (caller != null && !caller.isAuthenticated()) {
      client.identifyAgain();
    }
    if (client.needsToken() && !client.isKnown(view)) {
      return client.unauthenticated(view);
    }
    boolean needsLease = false;
    for (AccessCheck check : access.checks()) {
      Problem refusal = access.refusal(view, check);
      if (refusal != null) {
        return refusal;
      }
      needsLease |= check instanceof AccessCheck.ForNeed(Need.OnLease _);
    }
    if (watches != null) {
      watches.setReadable(
          client.isEnforced(view)
              ? client.permissions(view).rights().allowedRanges(ObjectKind.KEY, Verb.READ)
              : null);
    }
    // The right to watch a lease also depends on the lease, so the next call must check it again.
    checkedWith = needsLease ? null : view.access();
    return watchRefusal(view);
  }

  private @Nullable Problem watchRefusal(KvView view) {
    return watches == null ? null : watches.refusal(check -> access.refusal(view, check));
  }
}
