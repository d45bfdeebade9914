package io.lockstep.ops.rehearsal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.lockstep.ops.metrics.Scrape;
import io.lockstep.ops.stall.FailOnStall;
import java.io.IOException;
import java.io.InputStream;
import java.lang.management.ManagementFactory;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import javax.net.SocketFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Counts the disk syncs, the messages between members and the allocated bytes per operation, summed
 * over three nodes. One client sends the requests one after the other, so that nothing is batched.
 * The counts do not depend on the speed of the machine, except for the periodic work of the nodes.
 * The test subtracts a fixed allowance per second for that work. A faster machine gets less of the
 * allowance, so each limit must hold without it: take a limit of bytes from the printed total.
 */
@Isolated("counts the allocations of all threads")
@ExtendWith(FailOnStall.class)
class OperationCostTest {
  private static final int OPERATIONS = 300;
  private static final String VALUE = "x".repeat(256);
  private static final Cost IDLE_SECOND = new Cost(6, 200, 1_500_000);
  private static final ThreadMXBean THREADS =
      ManagementFactory.getPlatformMXBean(ThreadMXBean.class);

  private static RehearsalCluster cluster;

  private record Cost(double forces, double messages, double bytes) {}

  private interface Operation {
    void run(RehearsalClient client) throws IOException;
  }

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    cluster = RehearsalCluster.start(directory, 3, null);
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  /** Each follower gets the entry, acknowledges it, and gets the commit index. */
  @Test
  void putAtTheLeaderCostsOneForceOnEachNodeAndSixMessages() throws IOException {
    assertAtMost(new Cost(3, 6, 43_000), port(true), OperationCostTest::put);
  }

  @Test
  void putAtAFollowerCostsTwoMoreMessages() throws IOException {
    assertAtMost(new Cost(3, 8, 44_000), port(false), OperationCostTest::put);
  }

  @Test
  void linearizableGetCostsOneRoundOfHeartbeatsAndNoForce() throws IOException {
    try (RehearsalClient client = connect(port(true))) {
      put(client);
    }
    assertAtMost(
        new Cost(0, 4, 11_000),
        port(true),
        client -> expect("\"value\"", client.send("GET", "/v1/kv/cost", "")));
  }

  @Test
  void acquireAndReleaseOfAFreeLockCostAsManyForcesAndMessagesAsTwoPuts() throws IOException {
    assertAtMost(
        new Cost(6, 12, 100_000),
        port(true),
        client -> {
          String grant = client.send("POST", "/v1/locks/cost:acquire", "{\"ttl\":\"60s\"}");
          String release = "{\"token\":" + RehearsalLoad.token(grant) + "}";
          expect("released", client.send("POST", "/v1/locks/cost:release", release));
        });
  }

  /** A read would add four messages, and a third entry three forces. */
  @Test
  void etcdLockCycleCostsTwoEntriesAndNoRead() throws IOException {
    long lease = 1_000;
    try (RehearsalClient client = connect(port(true))) {
      client.send("POST", "/v3/lease/grant", "{\"TTL\":600,\"ID\":" + lease + "}");
    }
    assertAtMost(
        new Cost(6, 12, 106_000),
        port(true),
        client -> expect("\"key\"", RehearsalGatewayCalls.lock(client, lease, "cost")));
  }

  @Test
  void loadOfTheRehearsalSucceedsWithEachKindOfRequest() throws Exception {
    RehearsalLoad.run(cluster.ports(), Duration.ofSeconds(1));
    for (String route :
        List.of(
            "PUT /v1/kv",
            "GET /v1/kv",
            "POST /v1/leases/{id}:renew",
            "POST /v1/locks/{name}:acquire",
            "POST /v1/locks/{name}:release",
            "etcd v3",
            "etcd gRPC",
            "etcd gRPC stream")) {
      String series =
          "lockstep_http_requests_seconds_count{route=\"" + route + "\",status=\"200\"}";
      assertTrue(sum(series) > 0, series);
    }
  }

  @Test
  void batchOfTheRehearsalReleasesEachOfItsLocks() throws IOException {
    try (RehearsalClient client = connect(port(true))) {
      String results = RehearsalBatches.lock(client, "batched-", 1);

      long released = results.lines().filter(line -> line.contains("released")).count();
      assertEquals(RehearsalBatches.CALLS, released, results);
    }
  }

  private static void put(RehearsalClient client) throws IOException {
    expect("\"version\"", client.send("PUT", "/v1/kv/cost", VALUE));
  }

  private static void expect(String part, String response) {
    assertTrue(response.contains(part), response);
  }

  private static void assertAtMost(Cost limit, int port, Operation operation) throws IOException {
    Cost cost = measure(port, operation);
    System.out.println("one operation costs " + cost);
    assertTrue(
        cost.forces() <= limit.forces()
            && cost.messages() <= limit.messages()
            && cost.bytes() <= limit.bytes(),
        () -> cost + " exceeds " + limit);
  }

  private static Cost measure(int port, Operation operation) throws IOException {
    try (RehearsalClient client = connect(port)) {
      // The first runs load classes.
      for (int i = 0; i < OPERATIONS / 3; i++) {
        operation.run(client);
      }
      long begin = System.nanoTime();
      double forces = -sum("lockstep_log_force_seconds_count");
      double messages = -sum("lockstep_peer_frames_out_total");
      double bytes = -allocatedByNodes();
      for (int i = 0; i < OPERATIONS; i++) {
        operation.run(client);
      }
      bytes += allocatedByNodes();
      messages += sum("lockstep_peer_frames_out_total");
      forces += sum("lockstep_log_force_seconds_count");
      double seconds = (System.nanoTime() - begin) / 1e9;
      System.out.printf("one operation allocates %.0f bytes in total%n", bytes / OPERATIONS);
      // The exact limits need some slack: periodic tasks are not aligned with the measurement.
      double withSlack = seconds + 0.5;
      return new Cost(
          (forces - withSlack * IDLE_SECOND.forces()) / OPERATIONS,
          (messages - withSlack * IDLE_SECOND.messages()) / OPERATIONS,
          (bytes - seconds * IDLE_SECOND.bytes()) / OPERATIONS);
    }
  }

  private static long allocatedByNodes() {
    return THREADS.getTotalThreadAllocatedBytes() - THREADS.getCurrentThreadAllocatedBytes();
  }

  /** The sum of a series over all nodes. */
  private static double sum(String series) throws IOException {
    double sum = 0;
    for (int port : cluster.ports()) {
      sum += value(port, series);
    }
    return sum;
  }

  private static double value(int port, String series) throws IOException {
    URL url = URI.create("http://127.0.0.1:" + port + "/metrics").toURL();
    HttpURLConnection request = (HttpURLConnection) url.openConnection(Proxy.NO_PROXY);
    request.setReadTimeout(60_000);
    try (InputStream page = request.getInputStream()) {
      String body = new String(page.readAllBytes(), StandardCharsets.UTF_8);
      return Scrape.of(url.getAuthority(), request.getResponseCode(), body).value(series);
    } finally {
      request.disconnect();
    }
  }

  private static int port(boolean ofLeader) throws IOException {
    for (int port : cluster.ports()) {
      if ((value(port, "lockstep_raft_role") == 3) == ofLeader) {
        return port;
      }
    }
    throw new AssertionError("the cluster has no leader");
  }

  private static RehearsalClient connect(int port) throws IOException {
    return new RehearsalClient(SocketFactory.getDefault(), port);
  }
}
