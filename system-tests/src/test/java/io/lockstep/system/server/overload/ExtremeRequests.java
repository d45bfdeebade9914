package io.lockstep.system.server.overload;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.raft.RaftOptions;
import io.lockstep.system.harness.Elections;
import io.lockstep.system.harness.SharedThreads;
import io.lockstep.system.harness.TestNodeProcess;
import io.lockstep.system.server.overload.SocketClient.Response;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Sends the largest requests of every operation, and some past the limits, to the leader and a
 * follower of a full cluster with a small heap: first alone, then many at once. The leader must
 * stay, and all turns of a request together may not take long.
 */
final class ExtremeRequests {
  /** The CPU time that a request may take on one shared thread. */
  private static final long MILLIS_MAX = 400;

  /** The same for a single renewal, which every holder sends all the time. */
  private static final long RENEWAL_MILLIS_MAX = 25;

  /** The same for the start of a stream, which is written in many steps. */
  private static final long STREAM_MILLIS_MAX = 800;

  /** The same for the removal of a full object, and for a stream of 1,000 separate renewals. */
  private static final long LONG_MILLIS_MAX = 2_500;

  private static final int FLOODED_BYTES_MIN = 200 << 10;
  private static final int CLIENTS_MAX = 400;

  /** More than a node with this heap admits, or leaves unread, at one time. */
  private static final long FLOOD_BYTES = 64 << 20;

  private final CheckedCluster cluster;
  private final TestNodeProcess leader;
  private final TestNodeProcess follower;
  private final FullState state;
  private final SharedThreads times;

  /** A request that a node has accepted. */
  private record Accepted(BaseRequest base, Variant request, long responseBytes) {
    long bytes() {
      return Math.max(request.body().length, responseBytes);
    }
  }

  ExtremeRequests(CheckedCluster cluster, FullState state) throws IOException {
    this.cluster = cluster;
    this.state = state;
    cluster.growToThree(state.token);
    leader = cluster.founder;
    follower = cluster.local.except(leader).getFirst();
    times = new SharedThreads(List.of(leader, follower));
  }

  void sendAll(List<BaseRequest> bases) throws Exception {
    try (Elections elections = Elections.watch(cluster.local.nodes, RaftOptions.WAN)) {
      sendInOrder(bases);
      elections.assertNone(cluster.local.nodes, "the leader stays " + reasonsToStepDown());
    }
    cluster.assertNoFaults();
  }

  private void sendInOrder(List<BaseRequest> bases) throws Exception {
    List<Accepted> largest = new ArrayList<>();
    for (BaseRequest base : bases) {
      if (base.use() == BaseRequest.Use.REPEATED) {
        largest.addAll(sendAlone(base.with(state.values)));
      }
    }
    cluster.begin("filling the quota");
    state.fillQuota();
    for (Accepted accepted : largest) {
      sendManyAtOnce(accepted, follower);
      sendManyAtOnce(accepted, leader);
    }
    state.removeFiller();
    for (BaseRequest base : bases.stream().filter(BaseRequest::once).toList()) {
      state.updateRevision();
      var _ = sendAlone(base.with(state.values));
    }
  }

  /** Returns the accepted variants that are worth a flood: at most one for each protocol. */
  private List<Accepted> sendAlone(BaseRequest base) throws IOException {
    Variant plain = base.plain();
    cluster.expectStatus(base, measure(base, plain, leader));
    List<Variant> variants = new ArrayList<>(List.of(plain));
    variants.addAll(BodyVariants.of(plain, base, base.schema().body()));
    variants.addAll(TargetVariants.of(plain, base.schema()));
    List<Accepted> largest = new ArrayList<>();
    sendEach(base, variants).ifPresent(largest::add);
    if (base.target().startsWith("/v3/")) {
      sendEach(base, GrpcVariants.of(plain)).ifPresent(largest::add);
    }
    return largest;
  }

  /** Returns the accepted variant with the largest body or response, if that is large. */
  private Optional<Accepted> sendEach(BaseRequest base, List<Variant> variants) throws IOException {
    List<Accepted> accepted = new ArrayList<>();
    Set<String> unknownFields = new HashSet<>();
    for (Variant variant : variants) {
      String field = variant.change().split(" ", 2)[0];
      if (unknownFields.contains(field)) {
        continue; // The schema has the fields of all kinds of steps, and this step lacks that one.
      }
      boolean isPadded = variant.change().matches(".*longest body|.* unknown objects");
      for (TestNodeProcess node : List.of(follower, leader)) {
        Response response = measure(base, variant, node);
        if (response.status() / 100 == 2 && !isPadded) {
          accepted.add(new Accepted(base, variant, response.bytes()));
        }
        if (field.startsWith("/") && response.start().contains("there is no field")) {
          unknownFields.add(field);
        }
      }
    }
    return accepted.stream()
        .max(Comparator.comparingLong(Accepted::bytes))
        .filter(one -> one.bytes() > FLOODED_BYTES_MIN);
  }

  /**
   * Sends a request and returns its first response. Its cost is the least of up to three
   * measurements, because class loading and other work of the node add to a single one.
   */
  private Response measure(BaseRequest base, Variant request, TestNodeProcess node)
      throws IOException {
    Response first = null;
    for (int attempt = 1; ; attempt++) {
      long[] before = times.nanos();
      Response response = cluster.send(base, request, node, state.token);
      SharedThreads.Busiest cost = times.since(before);
      first = first == null ? response : first;
      long max = millisMax(base, request, response);
      if (cost.millis() <= max) {
        return first;
      }
      if (attempt == 3 || base.once()) {
        cluster.faultOfRequest(cost + " exceeds " + max + " ms, response of " + response.bytes());
        return first;
      }
    }
  }

  private static long millisMax(BaseRequest base, Variant request, Response response) {
    if (base.once() || base.target().endsWith("/keepalive")) {
      return LONG_MILLIS_MAX;
    }
    if (response.status() == 200 && !response.reusable()) {
      return STREAM_MILLIS_MAX;
    }
    boolean isRenewal =
        base.operation().startsWith("renew") && request.change().equals(Variant.UNCHANGED);
    return isRenewal ? RENEWAL_MILLIS_MAX : MILLIS_MAX;
  }

  /** The node may refuse or disconnect clients of a flood, but must serve others afterwards. */
  private void sendManyAtOnce(Accepted accepted, TestNodeProcess node) throws Exception {
    Variant request = accepted.request();
    int clients = (int) Math.min(CLIENTS_MAX, FLOOD_BYTES / accepted.bytes() + 1);
    String activity = clients + " at once: " + accepted.base() + ", " + request.change();
    cluster.begin(activity);
    int millis = CheckedCluster.timeoutMillis(accepted.base(), request);
    List<Response> responses =
        request.method().equals(GrpcVariants.METHOD)
            ? cluster.grpc.send(node, state.token, Collections.nCopies(clients, request), millis)
            : Flood.send(node, state.token, request, clients, millis);
    responses.stream()
        .filter(CheckedCluster::isBug)
        .forEach(response -> cluster.faultOfRequest(response.toString()));
    assertTrue(
        cluster.local.nodes.stream().allMatch(TestNodeProcess::alive),
        () -> activity + "\n" + cluster.local.logs());
  }

  private List<String> reasonsToStepDown() throws IOException {
    return leader.logText().lines().filter(line -> line.contains("stepped down")).toList();
  }
}
