package io.lockstep.bench.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.bench.client.ClusterClient;
import io.lockstep.bench.client.EtcdClient;
import io.lockstep.bench.client.HttpCalls;

/** Checks that a work was done, through the API of etcd, which Lockstep also serves. */
public final class Checks {
  /** The prefix of the keys of a fill. */
  public static final String FILLED = "bench/";

  private static final String AFTER_FILLED = "bench0";

  /** The key of {@link ClusterClient#publish}. */
  public static final String PUBLISHED = "bench/watched";

  private Checks() {}

  public static void require(String subject, long actual, long expected) {
    if (actual != expected) {
      throw new IllegalStateException(subject + ": " + actual + " instead of " + expected);
    }
  }

  /** Throws unless the node has this many keys with the prefix and then a number. */
  public static void requireKeys(RunningCluster running, int node, String prefix, long expected) {
    long keys = count(running, node, prefix + "0", prefix + ":").path("count").asLong();
    require("keys below " + prefix, keys, expected);
  }

  /** The number of keys below {@link #FILLED}, with those that other rows have left there. */
  public static long allKeys(RunningCluster running) {
    return count(running, 0, FILLED, AFTER_FILLED).path("count").asLong();
  }

  public static long revision(RunningCluster running) {
    return count(running, 0, FILLED, AFTER_FILLED).at("/header/revision").asLong();
  }

  private static JsonNode count(RunningCluster running, int node, String from, String end) {
    String range =
        "{\"key\":\"%s\",\"range_end\":\"%s\",\"count_only\":true}"
            .formatted(EtcdClient.base64(from), EtcdClient.base64(end));
    return running
        .await(() ->
            HttpCalls.connect(running.vertx, running.cluster.clientPort(node), null)
                .compose(calls ->
                    calls.send("POST", "/v3/kv/range", range).onComplete(ignored -> calls.close())))
        .json();
  }
}
