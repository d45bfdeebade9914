package io.lockstep.http.server;

import io.lockstep.http.connection.RequestChannel;
import io.lockstep.http.request.HeaderNames;
import io.lockstep.http.request.Problem;
import io.lockstep.http.request.ProblemCode;
import io.lockstep.http.request.ProblemException;
import io.lockstep.http.request.Problems;
import io.lockstep.http.request.Query;
import java.util.regex.Pattern;

/**
 * Names the cluster and its epoch in responses, and compares them with those that a client demands.
 * A revision is valid only in the cluster that issued it. Without this check, a watch that resumes
 * on a recreated cluster waits for its old revision and misses all changes before it.
 */
public final class ClusterCheck {
  private static final Pattern CLUSTER_ID = Pattern.compile("[0-9a-fA-F]{32}");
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

  /** Reads the parameters {@code cluster} and {@code epoch}, and throws if one does not match. */
  public static void require(Exchange exchange) {
    NodeInfo node = exchange.serverContext().nodeInfo();
    String cluster = exchange.query().text("cluster");
    long epoch = exchange.query().number("epoch", 0, Integer.MAX_VALUE, ANY_EPOCH);
    if (cluster != null && !cluster.strip().equalsIgnoreCase(node.cluster())) {
      throw CLUSTER_ID.matcher(cluster.strip()).matches()
          ? mismatch("this node belongs to cluster " + node.cluster() + ", not " + cluster.strip())
          : Query.bad("cluster", "must be the 32 hexadecimal digits of Lockstep-Cluster");
    }
    if (epoch != ANY_EPOCH) {
      requireEpoch(epoch, node.epoch());
    }
  }

  private static void requireEpoch(long demanded, long actual) {
    if (actual == NodeInfo.UNKNOWN_EPOCH) {
      throw new ProblemException(
          Problem.of(
                  ProblemCode.NO_LEADER,
                  "this node has no state yet, so it cannot compare the epoch: retry later, or use"
                      + " another node")
              .retryAfter(Problems.jittered()));
    }
    if (demanded != actual) {
      throw mismatch("the cluster is in epoch " + actual + ", not " + demanded);
    }
  }

  private static ProblemException mismatch(String difference) {
    return new ProblemException(
        ProblemCode.CLUSTER_MISMATCH,
        difference
            + ": check the address. If the cluster was recreated or restored, discard your"
            + " revision and read the state again");
  }
}
