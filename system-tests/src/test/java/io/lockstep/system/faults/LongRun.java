package io.lockstep.system.faults;

import static io.lockstep.system.faults.FaultKind.BRIDGE;
import static io.lockstep.system.faults.FaultKind.KILL_MINORITY;
import static io.lockstep.system.faults.FaultKind.LEADER_IN_MINORITY;
import static io.lockstep.system.faults.FaultKind.ONE_WAY_OUT;
import static io.lockstep.system.faults.FaultKind.PAUSE_LEADER;
import static io.lockstep.system.faults.FaultKind.PAUSE_MINORITY;
import static io.lockstep.system.faults.FaultKind.SYMMETRIC_SPLIT;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.system.harness.FaultyCluster;
import io.lockstep.system.harness.Http;
import io.lockstep.system.harness.Report;
import io.lockstep.system.harness.ResourceTrends;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;
import org.awaitility.Awaitility;

/**
 * Rounds of faults on one cluster. Each round has its own clients and history, so the checkers need
 * no more memory in a longer run. The data is deleted after each round, so the nodes need no more
 * either.
 */
final class LongRun {
  /** A fault that looks for the leader comes first, because the others can leave none. */
  static final List<List<FaultKind>> USUAL_ROUNDS =
      List.of(
          List.of(LEADER_IN_MINORITY, PAUSE_MINORITY, KILL_MINORITY),
          List.of(PAUSE_LEADER, BRIDGE, KILL_MINORITY),
          List.of(ONE_WAY_OUT, PAUSE_MINORITY, KILL_MINORITY),
          List.of(PAUSE_LEADER, SYMMETRIC_SPLIT, KILL_MINORITY));

  private static final String SHORT_RETENTION =
      """
      {"history_age_max":"1m","stored_answer_age_max":"1m","idle_lock_age_max":"1m"}\
      """;
  private static final Duration BOUND = Duration.ofSeconds(60);

  private final FaultyCluster cluster;
  private final List<List<FaultKind>> rounds;
  private final Duration roundLength;
  private final long seed;
  private final List<FaultReport> reports = new ArrayList<>();
  private final ResourceTrends trends = new ResourceTrends();

  LongRun(FaultyCluster cluster, List<List<FaultKind>> rounds, Duration roundLength, long seed) {
    this.cluster = cluster;
    this.rounds = rounds;
    this.roundLength = roundLength;
    this.seed = seed;
  }

  /** Prints each round and the totals. Returns whether all rounds held, and nothing has grown. */
  boolean runFor(Duration total) throws Exception {
    try {
      repeat(total);
    } catch (Exception | AssertionError failed) {
      System.err.println(cluster.logs());
      throw failed;
    }
    long held = reports.stream().filter(FaultReport::held).count();
    System.out.printf(
        "%n%d of %d rounds held: strikes %d, operations %d, acknowledged %d, unknown %d,"
            + " transactions %d, longest gap %d ms%n",
        held,
        reports.size(),
        sum(FaultReport::strikes),
        sum(FaultReport::begun),
        sum(FaultReport::answered),
        sum(FaultReport::unknown),
        sum(FaultReport::transactions),
        reports.stream().mapToLong(report -> report.longestGap().toMillis()).max().orElseThrow());
    Report resources = trends.report();
    System.out.println(resources);
    return held == reports.size() && resources.held();
  }

  private void repeat(Duration total) throws Exception {
    long end = System.nanoTime() + total.toNanos();
    send("POST", "/v1/cluster/limits", SHORT_RETENTION);
    int roundsMin = Math.max(rounds.size(), ResourceTrends.SAMPLES_MIN);
    for (int i = 0; i < roundsMin || end - System.nanoTime() > 0; i++) {
      reports.add(
          new FaultRun(cluster, rounds.get(i % rounds.size()), roundLength, seed + i).run());
      System.out.println(reports.getLast());
      deleteData();
      trends.sample(cluster.asked());
    }
  }

  private void deleteData() {
    send("DELETE", "/v1/kv/?prefix&all=true", "");
    for (List<String> nodes = ownZnodes(); !nodes.isEmpty(); nodes = ownZnodes()) {
      for (String name : nodes) {
        send("DELETE", "/v1/tree/nodes/" + URLEncoder.encode(name, StandardCharsets.UTF_8), "");
      }
    }
  }

  /** A page of the nodes of {@link TreeLists}, which are children of the root. */
  private List<String> ownZnodes() {
    List<String> names = new ArrayList<>();
    for (JsonNode child : send("GET", "/v1/tree/nodes/", "").json().required("children")) {
      names.add(child.required("name").asText());
    }
    names.remove("zookeeper");
    return names;
  }

  /** Repeats the request until a node answers it. A repeated delete finds nothing. */
  private Http.Answer send(String method, String target, String body) {
    return Awaitility.await(method + " " + target)
        .atMost(BOUND)
        .pollDelay(Duration.ZERO)
        .pollInSameThread()
        .until(
            () -> Http.send(method, cluster.nodes.getFirst().uri(target), body, BOUND),
            answer ->
                answer.status() == 200 || (method.equals("DELETE") && answer.status() == 404));
  }

  private long sum(ToLongFunction<FaultReport> figure) {
    return reports.stream().mapToLong(figure).sum();
  }
}
