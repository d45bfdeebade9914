package io.lockstep.client.internal;

import io.lockstep.client.ApiResponse;
import io.lockstep.client.Json;
import io.lockstep.client.LockstepException;
import io.lockstep.client.Outcome;
import io.lockstep.client.UnavailableException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.ProtocolException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.security.cert.CertificateException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.StringJoiner;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.Nullable;

/** Collects the failed attempts of one call, and makes the call's exception from them. */
final class Failures {
  static final String RATE_LIMITED = "rate-limited";
  private static final String UNTRUSTED = "the client does not trust its certificate";
  private static final String HANDSHAKE_FAILED = "the TLS handshake failed";
  private static final String TLS_FAILED = "TLS failed";

  private final Map<Route, String> reasons = new LinkedHashMap<>();
  private @Nullable LockstepException lastProblem;
  private @Nullable IOException lastFailure;
  private @Nullable Response lastForeign;
  private boolean onlyExhausted = true;
  private boolean tlsFailed;

  /** Returns whether the same request can succeed when the cluster has recovered. */
  static boolean isTemporary(LockstepException error) {
    return error instanceof UnavailableException;
  }

  /** Returns the same error with another outcome. */
  static LockstepException withOutcome(LockstepException error, Outcome outcome) {
    if (error.outcome() == outcome) {
      return error;
    } else if (error.response().isPresent()) {
      ApiResponse response = error.response().get();
      return LockstepException.of(response, error.problem(), outcome, error.getMessage());
    }
    return LockstepException.of(
        error.code(), outcome, error.status(), error.getMessage(), error.getCause());
  }

  void add(Route route, IOException failure) {
    lastFailure = failure;
    onlyExhausted &= failure instanceof Sockets.Exhausted;
    if (failure instanceof ForeignResponse foreign) {
      lastForeign = foreign.response;
    }
    String reason = describe(failure);
    tlsFailed |= reason.equals(TLS_FAILED) || reason.equals(HANDSHAKE_FAILED);
    // The last attempt of a call often ends only because the call has no time left.
    if (!(failure instanceof SocketTimeoutException
        && ClusterGuard.REPLACED.equals(reasons.get(route)))) {
      reasons.put(route, reason);
    }
  }

  void add(Route route, LockstepException problem) {
    lastProblem = problem;
    reasons.put(route, problem.code());
  }

  String reason(Route route) {
    return reasons.getOrDefault(route, "timed out");
  }

  /** Returns whether each node has a certificate that the client does not trust. */
  boolean allUntrusted() {
    return !reasons.isEmpty() && reasons.values().stream().allMatch(UNTRUSTED::equals);
  }

  LockstepException toException(Outcome outcome, Route next) {
    if (lastProblem != null) {
      return withOutcome(lastProblem, outcome);
    } else if (reasons.isEmpty()) {
      String message =
          "The call timed out before the client could send it to "
              + next
              + ". Make fewer calls at once, or give a longer timeout.";
      return new UnavailableException("unreachable", outcome, 0, message, null);
    }
    if (onlyExhausted && outcome == Outcome.NOT_APPLIED) {
      return Threads.noResources("open a connection");
    }
    StringJoiner tried = new StringJoiner(", ");
    reasons.forEach((route, reason) -> tried.add(route + " (" + reason + ")"));
    if (reasons.containsValue(ClusterGuard.REPLACED)) {
      String message =
          "Only a cluster that a restore or a recovery has replaced responded: "
              + tried
              + ". Start the nodes of the new cluster. If the recovery was a mistake, restart this"
              + " program: it then accepts the old cluster.";
      return new UnavailableException("unreachable", outcome, 0, message, null);
    }
    if (lastForeign != null) {
      String message =
          "No node responded: %s. Check that each endpoint is a Lockstep node, or a proxy that"
                  .formatted(tried)
              + " reaches one and passes the headers Lockstep-*.";
      return LockstepException.of(lastForeign, Json.object(), outcome, message);
    }
    String message = "No node responded: " + tried + ". " + remedy();
    return new UnavailableException("unreachable", outcome, 0, message, lastFailure);
  }

  private String remedy() {
    if (reasons.containsValue(UNTRUSTED)) {
      return "Give the cluster's ca.crt, and use a host name that the node's certificate has.";
    }
    return tlsFailed
        ? "If the port has no TLS, write the endpoint with http://, which encrypts nothing."
        : "Check the endpoints, and that the nodes run.";
  }

  private static String describe(IOException failure) {
    if (failure instanceof UnknownHostException
        || failure instanceof ProtocolException
        || failure instanceof Sockets.Exhausted) {
      return String.valueOf(failure.getMessage());
    } else if (failure instanceof SocketTimeoutException) {
      return "timed out";
    } else if (failure instanceof ConnectException || failure instanceof NoRouteToHostException) {
      return "cannot connect";
    } else if (causedBy(failure, CertificateException.class)) {
      return UNTRUSTED;
    } else if (failure instanceof SSLHandshakeException) {
      return HANDSHAKE_FAILED;
    } else if (causedBy(failure, SSLException.class)) {
      return TLS_FAILED;
    }
    return "the connection closed without a complete response";
  }

  static boolean causedBy(Throwable failure, Class<? extends Exception> type) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (type.isInstance(cause)) {
        return true;
      }
    }
    return false;
  }
}
