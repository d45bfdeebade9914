package io.lockstep.system.server.locks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.ops.node.Curl;
import io.lockstep.raft.RaftOptions;
import io.lockstep.system.harness.Elections;
import io.lockstep.system.harness.Http;
import io.lockstep.system.harness.LocalCluster;
import io.lockstep.system.harness.SharedThreads;
import io.lockstep.system.harness.TestNodeProcess;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * Three node processes enforce permissions. A lease with many keys or shared locks must cost their
 * shared threads about as much CPU time as a lease with one lock.
 */
@Execution(ExecutionMode.SAME_THREAD)
class LargeLeaseIT {
  private static final Duration PATIENCE = Duration.ofSeconds(90);
  private static final int KEYS = 10_000;
  private static final int KEYS_PER_TRANSACTION = 250;
  private static final int SHARED_LOCKS = 5_000;
  private static final int RENEWALS = 200;
  private static final String ROLE =
      """
      {"permissions":[{"on":"key","prefix":"app/","may":["write"]},
       {"on":"lock","prefix":"app/","may":["write"]},{"on":"cluster","may":["read"]}]}\
      """;

  private static LocalCluster cluster;
  private static TestNodeProcess follower;
  private static String token;

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    cluster = LocalCluster.of(3, directory);
    // The long election timeout keeps a slow machine from causing an election.
    cluster.nodes.forEach(node -> node.argument("--timing", "wan"));
    cluster.startAll();
    follower = cluster.except(cluster.leader()).getFirst();
    administrate("PUT", "/v1/roles/app", ROLE);
    administrate("PUT", "/v1/users/app", "{\"roles\":[\"app\"]}");
    token = administrate("POST", "/v1/users/app:issue", "{}").text("token");
    administrate("POST", "/v1/auth", "{\"mode\":\"enforce\"}");
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static Http.Answer administrate(String method, String path, String body)
      throws IOException, InterruptedException {
    String answer = Curl.administrate(follower.data, method, path, body);
    assertTrue(answer.matches("(?s).* 20[01]"), answer);
    return new Http.Answer(200, answer, null, null);
  }

  private static Http.Answer send(String method, String path, String body) {
    Http.Answer answer =
        Http.comeAgain(
            method,
            follower.uri(path),
            body,
            PATIENCE,
            "Authorization",
            "Bearer " + token,
            "Request-Timeout",
            "60s");
    assertEquals(200, answer.status(), answer::body);
    return answer;
  }

  private static String leaseOfLock(String name) {
    return send("POST", "/v1/locks/app/" + name + ":acquire", "{\"ttl\":\"1h\"}").text("lease");
  }

  private static void renewInBulk(String lease) {
    String ids = String.join(",", Collections.nCopies(10_000, '"' + lease + '"'));
    Http.Answer answer = send("POST", "/v1/leases:renew", "{\"ids\":[" + ids + "]}");
    assertEquals("", answer.textOr("code", ""), "no renewal is refused");
  }

  private static void renewOneByOne(String lease) {
    for (int i = 0; i < RENEWALS; i++) {
      send("POST", "/v1/leases/" + lease + ":renew", "");
    }
  }

  /** Compares the CPU times of the busiest threads, and checks that no election takes place. */
  private static void assertSimilarCost(Runnable withSmallLease, Runnable withLargeLease)
      throws Exception {
    SharedThreads times = new SharedThreads(cluster.nodes);
    try (Elections elections = Elections.watch(cluster.nodes, RaftOptions.WAN)) {
      withSmallLease.run();
      long[] before = times.nanos();
      withSmallLease.run();
      SharedThreads.Busiest small = times.since(before);
      before = times.nanos();
      withLargeLease.run();
      SharedThreads.Busiest large = times.since(before);
      assertTrue(large.millis() < 4 * small.millis() + 100, large + " instead of " + small);
      elections.assertNone(cluster.nodes, "renewals cause no election");
    }
  }

  @Test
  void bulkRenewalThatRepeatsALeaseWithManyKeysIsCheap() throws Exception {
    String small = leaseOfLock("without-keys");
    String large = leaseOfLock("with-keys");
    for (int from = 0; from < KEYS; from += KEYS_PER_TRANSACTION) {
      String puts =
          IntStream.range(from, from + KEYS_PER_TRANSACTION)
              .mapToObj(
                  i -> "{\"put\":\"app/" + i + "\",\"value\":\"\",\"lease\":\"" + large + "\"}")
              .collect(Collectors.joining(","));
      send("POST", "/v1/txn", "{\"then\":[" + puts + "]}");
    }
    assertEquals(KEYS, send("GET", "/v1/leases/" + large, "").number("key_count"));
    assertSimilarCost(() -> renewInBulk(small), () -> renewInBulk(large));
  }

  @InGroup(Group.LIMITS)
  @Test
  void renewalsOfALeaseWithManySharedLocksAreCheap() throws Exception {
    String small = leaseOfLock("alone");
    String large = leaseOfLock("with-shared");
    String body = "{\"mode\":\"shared\",\"lease\":\"" + large + "\"}";
    List<Callable<Http.Answer>> acquires =
        IntStream.range(0, SHARED_LOCKS)
            .<Callable<Http.Answer>>mapToObj(
                i -> () -> send("POST", "/v1/locks/app/shared-" + i + ":acquire", body))
            .toList();
    try (ExecutorService clients = Executors.newFixedThreadPool(16)) {
      for (Future<Http.Answer> acquire : clients.invokeAll(acquires)) {
        assertEquals(large, acquire.get().text("lease"));
      }
    }
    assertSimilarCost(() -> renewOneByOne(small), () -> renewOneByOne(large));
    assertSimilarCost(() -> renewInBulk(small), () -> renewInBulk(large));
  }
}
