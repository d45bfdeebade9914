package io.lockstep.cli.admin;

import io.lockstep.cli.common.Table;
import io.lockstep.client.ApiRequest;
import io.lockstep.client.ApiResponse;
import io.lockstep.client.ClientSettings;
import io.lockstep.client.Json;
import io.lockstep.client.Lockstep;
import io.lockstep.client.LockstepException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** The clusters to which the endpoints of the command line belong. */
final class EndpointClusters {
  /** A dead endpoint delays the command by at most this time. */
  private static final Duration TIMEOUT_MAX = Duration.ofSeconds(3);

  private static final int HALF_ID_LENGTH = 16;
  private static final long UNKNOWN_EPOCH = -1;

  private final List<Endpoint> endpoints;

  /** An endpoint that has answered. */
  record Endpoint(String url, String node, String cluster, long epoch) {
    /** The id of a cluster from a restore or a recovery ends as that of its predecessor begins. */
    boolean namesAsPredecessor(Endpoint other) {
      return cluster.endsWith(other.cluster.substring(0, HALF_ID_LENGTH));
    }

    boolean replaces(Endpoint other) {
      boolean laterEpoch = other.epoch != UNKNOWN_EPOCH && epoch > other.epoch;
      return namesAsPredecessor(other) || laterEpoch && !other.namesAsPredecessor(this);
    }
  }

  EndpointClusters(List<Endpoint> endpoints) {
    this.endpoints = endpoints;
  }

  /** Asks all endpoints at once, unless there is only one. It needs no permission. */
  static EndpointClusters ask(ClientSettings settings) {
    List<String> urls = settings.endpoints().size() > 1 ? settings.endpoints() : List.of();
    List<CompletableFuture<Optional<Endpoint>>> answers = new ArrayList<>();
    for (String url : urls) {
      answers.add(
          CompletableFuture.supplyAsync(
              () -> ask(settings, url), task -> new Thread(task).start()));
    }
    return new EndpointClusters(
        answers.stream().flatMap(answer -> answer.join().stream()).toList());
  }

  private static Optional<Endpoint> ask(ClientSettings settings, String url) {
    Duration timeout = Collections.min(List.of(settings.timeout(), TIMEOUT_MAX));
    ApiRequest request =
        ApiRequest.get("/livez").retry(ApiRequest.Retry.NEVER).attemptTimeout(timeout);
    try (Lockstep client = settings.withEndpoint(url).connect()) {
      ApiResponse response = client.http().call(request);
      String node = response.header("Lockstep-Node").orElse("");
      String cluster = response.header("Lockstep-Cluster").orElse("");
      String epoch = response.header("Lockstep-Epoch").orElse("");
      // The name of the node becomes a part of a command that the user may paste.
      if (!node.matches("[\\w.-]{1,32}") || !cluster.matches("[0-9a-f]{32}")) {
        return Optional.empty();
      }
      long number = epoch.matches("\\d{1,18}") ? Long.parseLong(epoch) : UNKNOWN_EPOCH;
      return Optional.of(new Endpoint(url, node, cluster, number));
    } catch (LockstepException | IllegalArgumentException noAnswer) {
      return Optional.empty();
    }
  }

  boolean areSeveral() {
    return count() > 1;
  }

  private long count() {
    return endpoints.stream().map(Endpoint::cluster).distinct().count();
  }

  private List<Endpoint> outside(Endpoint one) {
    return endpoints.stream().filter(other -> !other.cluster().equals(one.cluster())).toList();
  }

  /** An endpoint of the cluster that has replaced all others. */
  private Optional<Endpoint> successor() {
    return endpoints.stream()
        .filter(one -> outside(one).stream().allMatch(one::replaces))
        .findFirst();
  }

  /** Says which of several clusters is the successor, and what to do. */
  String problem() {
    String problem =
        "the endpoints belong to " + count() + " clusters, so a lock can have two holders. ";
    Endpoint successor = successor().orElse(null);
    if (successor == null) {
      return problem
          + "None is known to be the successor of the others. Give only the endpoints of one"
          + " cluster. If you have restored or recovered twice, stop one of the results";
    }
    List<Endpoint> replaced = outside(successor);
    return problem
        + "Cluster "
        + successor.cluster()
        + " is the successor: a restore or a recovery has created it. Unless that was a mistake,"
        + " stop the other nodes, each on its host: "
        + replaced.stream()
            .map(old -> "'sudo systemctl disable --now lockstep@" + old.node() + "'")
            .distinct()
            .collect(Collectors.joining(", "))
        + (replaced.stream().allMatch(successor::namesAsPredecessor)
            ? ""
            : ". If the clusters are unrelated, correct the endpoints instead");
  }

  private String role(Endpoint endpoint) {
    return successor()
        .map(newest -> newest.cluster().equals(endpoint.cluster()) ? "successor" : "replaced")
        .orElse("unknown");
  }

  Table table() {
    Table table = new Table("ENDPOINT", "NODE", "CLUSTER", "ROLE");
    endpoints.forEach(each -> table.row(each.url(), each.node(), each.cluster(), role(each)));
    return table;
  }

  Json json() {
    Json all = Json.array();
    for (Endpoint each : endpoints) {
      all.add(
          Json.object()
              .put("endpoint", each.url())
              .put("node", each.node())
              .put("cluster_id", each.cluster())
              .put("role", role(each)));
    }
    return all;
  }
}
