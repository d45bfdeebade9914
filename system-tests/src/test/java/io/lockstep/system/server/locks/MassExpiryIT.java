package io.lockstep.system.server.locks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.system.harness.Figures;
import io.lockstep.system.harness.Http;
import io.lockstep.system.harness.Kv;
import io.lockstep.system.harness.LocalCluster;
import io.lockstep.system.harness.TestNodeProcess;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Many leases have one deadline, so they end in steps. The leader fails between two steps. */
@InGroup(Group.LIMITS)
class MassExpiryIT {
  private static final Duration PATIENCE = Duration.ofSeconds(90);

  /** Enough for 125 steps. The leader takes at least 20 ms for each, on any machine. */
  private static final int LEASES = 400;

  private static final int KEYS_PER_LEASE = 250;

  private final List<String> leases = new ArrayList<>();

  @Test
  void newLeaderEndsTheRemainingLeasesAndRevivesNone(@TempDir Path directory) throws Exception {
    try (LocalCluster cluster = LocalCluster.started(3, directory)) {
      TestNodeProcess first = cluster.leader();
      String living = grant(first, "1h");
      Kv.at(first).write("living?lease=" + living, "x");
      createLeasesWithOneDeadline(first);

      TestNodeProcess leader = cluster.leader();
      TestNodeProcess survivor = cluster.except(leader).getFirst();
      TestNodeProcess paused = cluster.except(leader).getLast();
      awaitLeasesAtMost(leader, LEASES);
      // Without a majority, no new leader continues before the test has counted the leases.
      paused.signal("STOP");
      leader.kill9();
      assertTrue(Figures.of(survivor, "lockstep_leases") > 3, "the expiry was not complete");
      paused.signal("CONT");

      assertEquals(410, send(cluster.leader(), "/v1/leases/" + leases.getLast() + ":renew", ""));
      assertEquals(410, Kv.at(survivor).put("late?lease=" + leases.get(LEASES - 2), "x").status());
      awaitLeasesAtMost(survivor, 1);
      assertEquals(1, Http.get(survivor.uri("/v1/cluster"), PATIENCE).number("keys"));
      assertEquals(200, Kv.at(survivor).get("living").status());

      leader.start().awaitReady(PATIENCE);
      cluster.awaitEqualHashes();
    }
  }

  /** Each renewal gives all leases the same deadline, however long their creation takes. */
  private void createLeasesWithOneDeadline(TestNodeProcess node) {
    for (int i = 0; i < LEASES; i++) {
      String lease = grant(node, "10s");
      leases.add(lease);
      String puts =
          IntStream.range(0, KEYS_PER_LEASE)
              .mapToObj(key ->
                  "{\"put\":\"%1$s/%2$d\",\"value\":\"\",\"lease\":\"%1$s\"}".formatted(lease, key))
              .collect(Collectors.joining(","));
      assertEquals(200, send(node, "/v1/txn", "{\"then\":[" + puts + "]}"));
      String ids = "{\"ids\":[\"" + String.join("\",\"", leases) + "\"]}";
      assertEquals(200, send(node, "/v1/leases:renew", ids));
    }
    Awaitility.await("all leases are alive")
        .atMost(PATIENCE)
        .until(() -> Figures.of(node, "lockstep_leases") == LEASES + 1);
  }

  private static void awaitLeasesAtMost(TestNodeProcess node, int count) {
    Awaitility.await("at most " + count + " leases")
        .atMost(PATIENCE)
        .pollInterval(Duration.ofMillis(20))
        .until(() -> Figures.of(node, "lockstep_leases") <= count);
  }

  private static String grant(TestNodeProcess node, String ttl) {
    Http.Answer answer =
        Http.comeAgain("POST", node.uri("/v1/leases"), "{\"ttl\":\"" + ttl + "\"}", PATIENCE);
    assertEquals(201, answer.status(), answer::toString);
    return answer.text("id");
  }

  private static int send(TestNodeProcess node, String path, String body) {
    return Http.comeAgain("POST", node.uri(path), body, PATIENCE, "Request-Timeout", "60s")
        .status();
  }
}
