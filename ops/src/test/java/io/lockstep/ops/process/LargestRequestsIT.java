package io.lockstep.ops.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.ops.process.SocketClient.Response;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Sends the largest requests of every operation, and some past the limits, to the leader and a
 * follower of a full cluster with a small heap: first alone, then many at once. No node may end or
 * report a bug, the leader must stay, and no request may hold a shared thread for long.
 *
 * <p>{@code -Dlargest.only=REGEX} selects lines of {@code base-requests.txt}.
 */
@LongRun
@Isolated("it fills both processors and measures CPU time")
class LargestRequestsIT {
  /** The CPU time that a request may take on one shared thread. */
  private static final long MILLIS_MAX = 400;

  /** The same for a single renewal, which every holder sends all the time. */
  private static final long RENEWAL_MILLIS_MAX = 25;

  /** The same for the start of a stream, which is written in many steps. */
  private static final long STREAM_MILLIS_MAX = 800;

  /** The same for the removal of a full object, and for a stream of 1,000 separate renewals. */
  private static final long LONG_MILLIS_MAX = 2_500;

  private static final int FLOODED_BYTES_MIN = 200 << 10;
  private static final int ANSWER_MILLIS = 90_000;
  private static final int WAITING_MILLIS = 300;
  private static final int CLIENTS_MAX = 400;

  /** More than a node with this heap admits, or leaves unread, at one time. */
  private static final long FLOOD_BYTES = 64 << 20;

  private final Set<String> faults = new LinkedHashSet<>();
  @AutoClose private final GrpcStreams grpc = new GrpcStreams();
  private LocalCluster cluster;
  private List<TestNodeProcess> targets;
  private FullState state;
  private SharedThreads times;

  /** A request that a node has accepted. */
  private record Accepted(BaseRequest base, Variant request, long responseBytes) {
    long bytes() {
      return Math.max(request.body().length, responseBytes);
    }
  }

  @Test
  void noRequestStopsOrStallsANode(@TempDir Path directory) throws Exception {
    try (LocalCluster started = LocalCluster.of(3, directory)) {
      start(started);
      long term = term();
      String only = System.getProperty("largest.only", "");
      List<BaseRequest> bases =
          BaseRequest.all().stream()
              .filter(base -> (base.operation() + " " + base).matches(".*(" + only + ").*"))
              .toList();
      List<Accepted> largest = new ArrayList<>();
      for (BaseRequest base : bases.stream().filter(base -> !base.once()).toList()) {
        largest.addAll(sendAlone(base.with(state.values)));
      }
      state.fillQuota();
      for (Accepted accepted : largest) {
        sendManyAtOnce(accepted);
      }
      state.removeFiller();
      for (BaseRequest base : bases.stream().filter(BaseRequest::once).toList()) {
        state.updateRevision();
        var _ = sendAlone(base.with(state.values));
      }
      assertEquals(term, term(), "there was no election");
      checkLogs();
    }
    assertEquals("", String.join("\n", faults));
  }

  /** The long election timeout keeps a slow machine from causing an election. */
  private void start(LocalCluster started) throws Exception {
    cluster = started;
    for (TestNodeProcess node : cluster.nodes) {
      node.argument("--timing", "wan");
    }
    cluster.startAll();
    TestNodeProcess leader = cluster.leader();
    targets = List.of(leader, cluster.except(leader).getFirst());
    state = new FullState(leader);
    times = new SharedThreads(targets);
  }

  /** Returns the accepted variants that are worth a flood: at most one for each protocol. */
  private List<Accepted> sendAlone(BaseRequest base) throws IOException {
    ApiSchemas.Operation operation =
        base.isEtcd() ? ApiSchemas.UNDESCRIBED : ApiSchemas.operations().get(base.operation());
    Variant plain =
        Variant.of(base.method(), base.target(), TargetVariants.encodeBase64(base.body()));
    Response first = measure(base, plain, targets.getFirst());
    if (first.status() != base.status()) {
      fault(base, plain, "expected status " + base.status() + ": " + first);
    }
    List<Variant> variants = new ArrayList<>(List.of(plain));
    variants.addAll(BodyVariants.of(plain, base, operation.body()));
    variants.addAll(TargetVariants.of(plain, operation));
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
    for (Variant variant : variants) {
      for (TestNodeProcess node : targets) {
        Response response = measure(base, variant, node);
        if (response.status() / 100 == 2
            && !variant.change().matches(".*longest body|.* unknown objects")) {
          accepted.add(new Accepted(base, variant, response.bytes()));
        }
      }
    }
    return accepted.stream()
        .max(Comparator.comparingLong(Accepted::bytes))
        .filter(one -> one.bytes() > FLOODED_BYTES_MIN);
  }

  /**
   * Sends a request and checks its response. Its cost is the least of up to three measurements,
   * because class loading and other work of the node add to a single one.
   */
  private Response measure(BaseRequest base, Variant request, TestNodeProcess node)
      throws IOException {
    Response first = null;
    for (int attempt = 1; ; attempt++) {
      long[] before = times.nanos();
      Response response = send(base, request, node);
      SharedThreads.Busiest cost = times.since(before);
      first = first == null ? response : first;
      check(base, request, response);
      long max = millisMax(base, request, response);
      if (cost.millis() <= max) {
        return first;
      }
      if (attempt == 3 || base.once()) {
        fault(base, request, cost + " exceeds " + max + " ms, response of " + response.bytes());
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

  private Response send(BaseRequest base, Variant request, TestNodeProcess node) {
    int timeoutMillis =
        mayWait(base) && !isExpectedToEnd(base, request) ? WAITING_MILLIS : ANSWER_MILLIS;
    if (request.method().equals(GrpcVariants.METHOD)) {
      return grpc.send(node, state.token, request, 1, timeoutMillis).getFirst();
    }
    try (SocketClient client = new SocketClient(node, state.token)) {
      client.send(request);
      return client.receive(timeoutMillis);
    } catch (IOException e) {
      throw new AssertionError(base + ", " + request.change() + "\n" + cluster.logs(), e);
    }
  }

  private static boolean isExpectedToEnd(BaseRequest base, Variant request) {
    return base.status() != SocketClient.WAITING && request.change().equals(Variant.UNCHANGED);
  }

  private static boolean mayWait(BaseRequest base) {
    return base.target().matches("/v3/(lock/lock|election/campaign)");
  }

  private void check(BaseRequest base, Variant request, Response response) {
    int status = response.status();
    if (status == SocketClient.WAITING && !mayWait(base)) {
      fault(base, request, "no answer");
    } else if (isBug(response) || status == 503 || status == 504) {
      fault(base, request, response.toString());
    } else if (request.pastLimit() && status / 100 == 2) {
      fault(base, request, "accepted although it is past a limit");
    }
  }

  /** etcd itself answers 500 with code 2 to some ordinary requests, such as a late proclaim. */
  private static boolean isBug(Response response) {
    return response.status() == 500 && !response.start().endsWith("\"code\":2}");
  }

  /** The node may refuse or disconnect clients of a flood, but must serve others afterwards. */
  private void sendManyAtOnce(Accepted accepted) throws Exception {
    int clients = (int) Math.min(CLIENTS_MAX, FLOOD_BYTES / accepted.bytes() + 1);
    System.out.println(clients + " at once: " + accepted.base());
    for (TestNodeProcess node : targets) {
      int timeoutMillis = mayWait(accepted.base()) ? WAITING_MILLIS : ANSWER_MILLIS;
      List<Response> responses =
          accepted.request().method().equals(GrpcVariants.METHOD)
              ? grpc.send(node, state.token, accepted.request(), clients, timeoutMillis)
              : Flood.send(node, state.token, accepted.request(), clients, timeoutMillis);
      for (Response response : responses) {
        if (isBug(response)) {
          fault(accepted.base(), accepted.request(), "many at once: " + response);
        }
      }
      for (TestNodeProcess each : cluster.nodes) {
        if (!each.alive()) {
          throw new AssertionError(
              accepted.base() + ", " + accepted.request().change() + "\n" + cluster.logs());
        }
      }
    }
  }

  private long term() throws IOException {
    try (SocketClient client = new SocketClient(targets.getFirst(), state.token)) {
      client.send(Variant.of("GET", "/v1/cluster", ""));
      Response response = client.receive(ANSWER_MILLIS);
      String leader = response.fields().text("leader");
      assertEquals(targets.getFirst().id, leader, () -> response + "\n" + cluster.logs());
      return response.fields().number("term");
    }
  }

  private void checkLogs() throws IOException {
    for (TestNodeProcess node : cluster.nodes) {
      node.logText()
          .lines()
          .filter(line -> line.contains(" ERROR ") || line.contains("MemoryError"))
          .limit(5)
          .forEach(line -> faults.add(node.id + " logged: " + line));
    }
  }

  private void fault(BaseRequest base, Variant request, String fault) {
    String line = base + ", " + request.change() + ": " + fault;
    System.out.println("Fault: " + line);
    faults.add(line);
  }
}
