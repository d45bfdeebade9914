package io.lockstep.frontend.server;

import io.lockstep.frontend.connection.RequestChannel;
import io.lockstep.frontend.request.HeaderNames;
import io.lockstep.frontend.request.Problem;
import io.lockstep.frontend.request.ProblemCode;
import io.lockstep.frontend.request.ProblemException;
import io.lockstep.frontend.request.Problems;
import io.lockstep.frontend.request.Query;
import io.lockstep.frontend.request.Target;
import java.util.regex.Pattern;

/**
 * Names the cluster and its epoch in responses, and compares them with those that a client demands.
 * A revision is valid only in the cluster that issued it. Without this check, a watch that resumes
 * on a recreated cluster waits for its old revision and misses all changes before it.
 */
public final class ClusterCheck {
  private static final Pattern CLUSTER_ID = Pattern.compile("[0-9a-fA-F]{32}");
  private static final String CLUSTER = "cluster";
  private static final long ANY_EPOCH = -1;

  private ClusterCheck() {}

  static void addHeaders(RequestChannel response, NodeInfo node) {
    String cluster = node.cluster();
    if (cluster != null) {
      response.putHeader(HeaderNames.CLUSTER, cluster);
    }
    long epoch = node.epoch();
    if (epoch != NodeInfo.UNKNOWN_EPOCH) {
      response.putHeader(HeaderNames.EPOCH, Long.toString(epoch));
    }
  }

  /**
   * Refuses a request of the HTTP API whose parameter {@code cluster} names another cluster. Then
   * removes the parameter, so that a retry without it counts as the same request.
   */
  public static void requireCluster(Exchange exchange) {
    Target target = exchange.target();
    String query = target.rawQuery();
    if (query != null
        && query.contains(CLUSTER)
        && target.path().startsWith("/v1/")
        && exchange.query().has(CLUSTER)) {
      compareCluster(exchange);
      exchange.retarget(target.without(CLUSTER));
    }
  }

  /** Reads the parameters {@code cluster} and {@code epoch}, and throws if one does not match. */
  public static void require(Exchange exchange) {
    compareCluster(exchange);
    long epoch = exchange.query().number("epoch", 0, Long.MAX_VALUE, ANY_EPOCH);
    if (epoch != ANY_EPOCH) {
      requireEpoch(epoch, exchange.serverContext().nodeInfo().epoch());
    }
  }

  private static void compareCluster(Exchange exchange) {
    String own = exchange.serverContext().nodeInfo().cluster();
    String cluster = exchange.query().text(CLUSTER);
    if (cluster == null || cluster.strip().equalsIgnoreCase(own)) {
      return;
    }
    if (!CLUSTER_ID.matcher(cluster.strip()).matches()) {
      throw Query.bad(CLUSTER, "must be the 32 hexadecimal digits of Lockstep-Cluster");
    }
    throw own == null
        ? notKnownYet(CLUSTER)
        : mismatch("this node belongs to cluster " + own + ", not " + cluster.strip());
  }

  private static void requireEpoch(long demanded, long actual) {
    if (actual == NodeInfo.UNKNOWN_EPOCH) {
      throw notKnownYet("epoch");
    }
    if (demanded != actual) {
      throw mismatch("the cluster is in epoch " + actual + ", not " + demanded);
    }
  }

  private static ProblemException notKnownYet(String parameter) {
    String detail =
        "this node has no state yet, so it cannot compare the %s: retry later, or use another node"
            .formatted(parameter);
    return new ProblemException(
        Problem.of(ProblemCode.NO_LEADER, detail + Problems.IF_NO_MAJORITY)
            .retryAfter(Problems.jittered()));
  }

  private static ProblemException mismatch(String difference) {
    return new ProblemException(
        ProblemCode.CLUSTER_MISMATCH,
        difference
            + ": check the address. If the cluster was recreated or restored, discard your"
            + " revision and read the state again");
  }
}
