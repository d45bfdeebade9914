package io.lockstep.system.server.locks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.system.harness.Http;
import io.lockstep.system.harness.LocalCluster;
import io.lockstep.system.harness.TestNodeProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A client that waits for a lock through a failed node does not get the lock. */
class WaiterOnFailedNodeIT {
  private static final Duration PATIENCE = Duration.ofSeconds(20);

  /** The waiters of a node are removed after the node has been silent for this long. */
  private static final Duration SILENCE = Duration.ofSeconds(3);

  @Test
  void theWaiterIsRemovedSoonAfterItsNodeFails(@TempDir Path directory) throws Exception {
    try (LocalCluster cluster = LocalCluster.started(3, directory)) {
      TestNodeProcess leader = cluster.leader();
      TestNodeProcess failing = cluster.except(leader).getFirst();
      Http.Answer held = acquire(leader, "{\"ttl\":\"10m\"}");
      assertEquals(200, held.status(), held::toString);
      CompletableFuture<Http.Answer> waits =
          CompletableFuture.supplyAsync(
              () -> acquire(failing, "{\"ttl\":\"10m\",\"wait\":\"60s\",\"owner\":\"ghost\"}"));
      awaitQueue(leader, 1);
      long killed = System.nanoTime();
      failing.kill9();
      awaitQueue(leader, 0);
      Duration took = Duration.ofNanos(System.nanoTime() - killed);
      System.out.println("the place of a killed node's client ended after " + took.toMillis());
      assertTrue(took.compareTo(SILENCE) < 0, () -> "after " + took);
      assertEquals(0, waits.get().status(), "its client has no answer");
      String token = "{\"token\":" + held.number("token") + "}";
      Http.send("POST", leader.uri("/v1/locks/l:release"), token, PATIENCE);
      assertEquals("free", look(leader).text("state"));
    }
  }

  /** The node of the first waiter is paused: neither its process nor its connections end. */
  @Test
  void theNextHasTheLockSoonWhenTheNodeOfTheFirstIsPaused(@TempDir Path directory)
      throws Exception {
    try (LocalCluster cluster = LocalCluster.started(3, directory)) {
      TestNodeProcess leader = cluster.leader();
      TestNodeProcess failing = cluster.except(leader).getFirst();
      String token = "{\"token\":" + acquire(leader, "{\"ttl\":\"10m\"}").number("token") + "}";
      CompletableFuture<Http.Answer> ghost =
          CompletableFuture.supplyAsync(
              () -> acquire(failing, "{\"ttl\":\"10m\",\"wait\":\"60s\",\"owner\":\"ghost\"}"));
      awaitQueue(leader, 1);
      CompletableFuture<Http.Answer> next =
          CompletableFuture.supplyAsync(
              () -> acquire(leader, "{\"ttl\":\"10m\",\"wait\":\"60s\",\"owner\":\"next\"}"));
      awaitQueue(leader, 2);
      failing.signal("STOP");
      long released = System.nanoTime();
      Http.send("POST", leader.uri("/v1/locks/l:release"), token, PATIENCE);
      Http.Answer granted = next.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
      Duration took = Duration.ofNanos(System.nanoTime() - released);
      assertEquals(200, granted.status(), granted::toString);
      System.out.println("the next had the lock of a paused node's client after " + took);
      failing.signal("CONT");
      assertEquals(granted.number("token"), look(leader).number("token"));
      Http.send(
          "POST",
          leader.uri("/v1/locks/l:release"),
          "{\"token\":" + granted.number("token") + "}",
          PATIENCE);
      Http.Answer late = ghost.get(70, TimeUnit.SECONDS);
      assertTrue(
          late.status() == 423 || late.number("token") > granted.number("token"), late::toString);
    }
  }

  private static Http.Answer acquire(TestNodeProcess node, String body) {
    return Http.send("POST", node.uri("/v1/locks/l:acquire"), body, Duration.ofSeconds(70));
  }

  private static Http.Answer look(TestNodeProcess node) {
    return Http.get(node.uri("/v1/locks/l"), PATIENCE);
  }

  private static void awaitQueue(TestNodeProcess node, int length) {
    Awaitility.await("a queue of " + length)
        .atMost(PATIENCE)
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(10))
        .until(() -> look(node).numberOr("queue_length", -1) == length);
  }
}
