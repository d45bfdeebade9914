package io.lockstep.client.internal;

import io.lockstep.client.internal.KnownCluster.Verdict;
import java.io.IOException;
import java.net.ProtocolException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/** Keeps the attempts of one call away from a cluster that was replaced. */
final class ClusterGuard {
  static final String REPLACED = "it belongs to a replaced cluster";
  private static final long PROBE_TIMEOUT = Duration.ofSeconds(1).toNanos();

  /** The client has discarded the response of a replaced cluster. */
  static final class Replaced extends ProtocolException {
    private static final long serialVersionUID = 1;

    Replaced() {
      super(REPLACED);
    }
  }

  private final Api api;
  private final LongSupplier timeLeft;
  private final String firstCluster;
  private boolean discardedResult;

  ClusterGuard(Api api, LongSupplier timeLeft) {
    this.api = api;
    this.timeLeft = timeLeft;
    this.firstCluster = api.cluster.id();
  }

  /** Returns whether an attempt may have taken effect in a cluster other than the current one. */
  boolean spansClusters() {
    return discardedResult || (!firstCluster.isEmpty() && !firstCluster.equals(api.cluster.id()));
  }

  /** Returns a response of the current cluster, or throws {@link Replaced}. */
  ResponseStream send(
      Attempt attempt, Request request, Map<String, String> headers, Credentials.Used credentials)
      throws IOException, InterruptedException {
    while (true) {
      String demanded = api.cluster.idForWrites();
      if (demanded == null || !request.mayDemandCluster()) {
        return requireCurrent(attempt, attempt.send(request, headers, credentials), credentials);
      }
      ResponseStream response = attempt.sendTo(demanded, request, headers, credentials);
      if (!response.isProblem(410, "cluster-mismatch")) {
        return requireCurrent(attempt, response, credentials);
      }
      attempt.markRefused();
      requireCurrent(attempt, response, credentials).close();
      if (demanded.equals(api.cluster.id())) {
        throw new Replaced(); // The refusal does not name the cluster of this node.
      }
    }
  }

  private ResponseStream requireCurrent(
      Attempt attempt, ResponseStream response, Credentials.Used credentials)
      throws IOException, InterruptedException {
    Verdict verdict = api.cluster.observe(response, null);
    try {
      if (verdict == Verdict.OLDER) {
        String current = api.cluster.id();
        if (!respondsAnywhere(current, response.route, credentials)) {
          verdict = api.cluster.observe(response, current);
        }
      }
    } finally {
      if (verdict != Verdict.CURRENT) {
        discardedResult |= attempt.wasSent();
        response.close();
      }
    }
    if (verdict != Verdict.CURRENT) {
      throw new Replaced();
    }
    return response;
  }

  private boolean respondsAnywhere(String cluster, Route first, Credentials.Used credentials)
      throws IOException, InterruptedException {
    Route route = first;
    for (int left = api.routes.count(); left > 0; left--) {
      route = api.routes.after(route).updated();
      Attempt probe = new Attempt(api, route, PROBE_TIMEOUT, timeLeft);
      try (ResponseStream response =
          probe.send(Request.get("/livez"), new LinkedHashMap<>(), credentials)) {
        if (response.clusterId.equals(cluster)) {
          return true;
        }
      } catch (Sockets.Exhausted e) {
        throw e;
      } catch (IOException e) {
        if (timeLeft.getAsLong() <= 0) {
          throw new SocketTimeoutException("timed out");
        }
      }
    }
    return false;
  }
}
