package io.lockstep.system.server.consistency;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.system.harness.Figures;
import io.lockstep.system.harness.Http;
import io.lockstep.system.harness.LocalCluster;
import io.lockstep.system.harness.TestNodeProcess;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A leader that was paused and replaced does not answer linearizable reads with its old state. */
class PausedLeaderIT {
  private static final int ROUNDS = 2;
  private static final int WAITING_READS = 20;
  private static final Duration PATIENCE = Duration.ofSeconds(5);
  private static final String LEASE_READS = "lockstep_raft_lease_reads_total";
  private static LocalCluster cluster;

  @BeforeAll
  static void start(@TempDir Path directory) throws IOException {
    cluster = LocalCluster.started(3, directory);
  }

  @AfterAll
  static void stop() {
    if (cluster != null) {
      cluster.close();
    }
  }

  @Test
  void aPausedLeaderServesNoOldState() throws Exception {
    for (int round = 0; round < ROUNDS; round++) {
      pauseReplaceWake("/v1/kv/asks/" + round);
    }
    cluster.awaitEqualHashes();
  }

  /** Checks the same for lease reads. The old leader's lease has expired when it resumes. */
  @Test
  void aPausedLeaderServesNoOldStateByItsLease() throws Exception {
    leaseReads(true);
    for (int round = 0; round < ROUNDS; round++) {
      awaitReadsByLease(cluster.leader());
      pauseReplaceWake("/v1/kv/leased/" + round);
    }
    leaseReads(false);
    long before = Figures.sum(cluster.nodes, LEASE_READS);
    String last = "/v1/kv/leased/" + (ROUNDS - 1) + "?raw";
    assertEquals("new", Http.get(cluster.leader().uri(last), PATIENCE).body());
    assertEquals(before, Figures.sum(cluster.nodes, LEASE_READS), "it is off");
    cluster.awaitEqualHashes();
  }

  private static void leaseReads(boolean on) {
    String body = "{\"lease_reads\":" + on + "}";
    URI configure = cluster.leader().uri("/v1/cluster:configure");
    Http.Answer answer = Http.send("POST", configure, body, PATIENCE);
    assertEquals(200, answer.status(), answer::toString);
    Awaitility.await("all nodes know")
        .atMost(Duration.ofSeconds(20))
        .until(() ->
            cluster.nodes.stream()
                .map(node -> Http.get(node.uri("/v1/cluster"), PATIENCE).body())
                .allMatch(page -> page.contains("\"lease_reads\":" + on)));
  }

  /** Waits until the leader serves lease reads. */
  private static void awaitReadsByLease(TestNodeProcess leader) {
    long before = Figures.of(leader, LEASE_READS);
    Awaitility.await("reads by the lease")
        .atMost(Duration.ofSeconds(20))
        .until(() -> {
          Http.get(leader.uri("/v1/kv/leased/0"), PATIENCE);
          return Figures.of(leader, LEASE_READS) > before;
        });
  }

  private static void pauseReplaceWake(String key) throws Exception {
    TestNodeProcess old = cluster.leader();
    assertEquals(201, Http.send("PUT", old.uri(key), "old", Duration.ofSeconds(5)).status());
    old.signal("STOP");
    // These reads wait in the sockets of the paused leader, so it sees them first when it resumes.
    List<CompletableFuture<Http.Answer>> reads = new ArrayList<>();
    try {
      URI other = awaitNewLeader(old).uri(key);
      Awaitility.await("the others go on")
          .atMost(Duration.ofSeconds(20))
          .until(() -> Http.send("PUT", other, "new", Duration.ofSeconds(5)).status() == 200);
      for (int i = 0; i < WAITING_READS; i++) {
        URI read = old.uri(key + "?raw");
        reads.add(
            CompletableFuture.supplyAsync(
                () -> Http.get(read, Duration.ofSeconds(20)),
                task -> Thread.ofVirtual().start(task)));
      }
      assertTrue(reads.stream().noneMatch(CompletableFuture::isDone), "a stopped node is silent");
    } finally {
      old.signal("CONT");
    }
    for (CompletableFuture<Http.Answer> read : reads) {
      Http.Answer answer = read.get(30, TimeUnit.SECONDS);
      assertNotEquals("old", answer.body(), "an old value was served as current");
      assertTrue(answer.status() == 200 || answer.status() >= 500, () -> "" + answer);
    }
    old.awaitReady(Duration.ofSeconds(20));
    assertEquals("new", Http.get(old.uri(key + "?raw"), Duration.ofSeconds(5)).body());
  }

  private static TestNodeProcess awaitNewLeader(TestNodeProcess old) {
    List<TestNodeProcess> found = new ArrayList<>();
    Awaitility.await("a new leader")
        .atMost(Duration.ofSeconds(20))
        .pollInterval(Duration.ofMillis(50))
        .until(() -> {
          for (TestNodeProcess node : cluster.except(old)) {
            String leader =
                Http.get(node.uri("/v1/cluster"), Duration.ofSeconds(1)).textOr("leader", "");
            cluster.except(old).stream().filter(n -> n.id.equals(leader)).forEach(found::add);
          }
          return !found.isEmpty();
        });
    return found.getFirst();
  }
}
