package io.lockstep.system.server.locks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.raft.sim.check.WatchCompleteness.Frame;
import io.lockstep.system.faults.ClockFaults;
import io.lockstep.system.harness.Change;
import io.lockstep.system.harness.FaultyCluster;
import io.lockstep.system.harness.Figures;
import io.lockstep.system.harness.Http;
import io.lockstep.system.harness.HttpLockHolder;
import io.lockstep.system.harness.HttpWatchReader;
import io.lockstep.system.harness.Kv;
import io.lockstep.system.harness.Recurring;
import io.lockstep.system.harness.TestNodeProcess;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Contract (Leases): a lease survives the failure of every node, but not of its client. The wall
 * clocks of the nodes differ by hours.
 */
@InGroup(Group.FAULTS)
class LeaseFailoverIT {
  private static final String TTL = "5s";
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final int SILENCE_MILLIS = 60_000;

  /** The remaining time of the lease when the leader fails. The time without a leader is longer. */
  private static final long LITTLE_MILLIS = 1_000;

  private static final long LEADERLESS_MILLIS = 2_500;

  /**
   * The time within which the lease of a dead client ends: 250 ms with a healthy leader, two
   * election timeouts without one.
   */
  private static final Duration LATE = Duration.ofSeconds(2);

  /** The most that a leader change may extend a lease, in addition to the time without a leader. */
  private static final long LENGTHENED_MILLIS_MAX = 1_000;

  @Test
  void keysAndLockRemainWhileTheirClientRenews(@TempDir Path directory) throws Exception {
    try (FaultyCluster cluster = FaultyCluster.of(3, directory, 1)) {
      boolean clocksJump = ClockFaults.tryPrepare(cluster);
      cluster.start();
      Owner owner = new Owner(cluster.nodes.getFirst(), "own");
      if (clocksJump) {
        ClockFaults.set(cluster.nodes.getFirst(), "+1h");
        ClockFaults.set(cluster.nodes.getLast(), "-1h");
      }
      aServerFallsAndItsClientGoesToAnother(cluster, owner);
      theLeaderFallsNearTheEnd(cluster, owner);
      allFallForLongerThanWhatIsLeft(cluster, owner);
      if (clocksJump) {
        ClockFaults.demandJump(cluster.nodes.getFirst());
      }
      theClientFalls(cluster, owner);
      if (clocksJump) {
        aDayLaterTheLogSaysTheSame(cluster);
      } else {
        System.err.println("NOT TESTED here: clocks that jump (Debian package libfaketime)");
      }
    }
  }

  /** A client with a lock and three keys on one lease. */
  private static final class Owner {
    final HttpLockHolder holder;
    final long from;
    final List<String> keys;

    Owner(TestNodeProcess node, String name) {
      holder = HttpLockHolder.of(node, name + "-lock", "owner", TTL);
      from = holder.token;
      keys = List.of(name + "/a", name + "/b", name + "/c");
      for (String key : keys) {
        Http.Answer put = Kv.at(node).put(key + "?lease=" + holder.lease, "mine");
        assertEquals(201, put.status(), put::toString);
      }
    }

    /** Renews through any node until one succeeds. No node may report that the lease has ended. */
    void renew(List<TestNodeProcess> nodes) {
      Awaitility.await("a renewal is answered")
          .atMost(PATIENCE)
          .pollDelay(Duration.ZERO)
          .pollInterval(Duration.ofMillis(20))
          .until(() -> renewedOnce(nodes));
    }

    private boolean renewedOnce(List<TestNodeProcess> nodes) {
      for (TestNodeProcess node : nodes) {
        int status = node.alive() ? holder.renew(node) : 0;
        assertTrue(status != 410 && status != 404, () -> "lost at " + node.id);
        if (status == 200) {
          return true;
        }
      }
      return false;
    }

    /** Renews periodically. */
    Recurring live(List<TestNodeProcess> nodes) {
      return Recurring.start(
          "heartbeat",
          round -> {
            boolean renewed = renewedOnce(nodes);
            round.pause(renewed ? holder.ttlMillis / 6 : 20);
          });
    }

    /** Waits without renewals until the lease has only {@code millis} left. */
    void waitUntilLeft(long millis) {
      Awaitility.await("little is left")
          .atMost(PATIENCE)
          .pollInterval(Duration.ofMillis(10))
          .until(() -> holder.left().toMillis() <= millis);
    }

    /** Checks that the lock and the keys still exist. */
    void assertHolds(TestNodeProcess node) {
      for (String key : keys) {
        assertEquals(1, Kv.at(node).get(key).number("version"), key);
      }
      Http.Answer lock = Http.get(node.uri("/v1/locks/" + holder.lock), PATIENCE);
      assertEquals(holder.token, lock.number("token"), lock::toString);
    }
  }

  private static void aServerFallsAndItsClientGoesToAnother(FaultyCluster cluster, Owner owner)
      throws Exception {
    TestNodeProcess used = cluster.local.except(cluster.leader()).getFirst();
    Owner faithful = new Owner(used, "faithful");
    Recurring stays = faithful.live(List.of(used));
    Recurring life = owner.live(cluster.nodes);
    used.kill9();
    long fell = System.nanoTime();
    Awaitility.await("its lease has been renewed for longer than it would have lasted")
        .atMost(PATIENCE)
        .until(() ->
            owner.holder.renewalSentAt() - fell
                > TimeUnit.MILLISECONDS.toNanos(owner.holder.ttlMillis));
    owner.assertHolds(cluster.leader());
    stays.end();
    whoStaysWithOneServerLosesAll(cluster.leader(), faithful);
    used.start().awaitReady(PATIENCE);
    life.end();
  }

  /** Negative control: a client that uses only one node loses its lease when that node fails. */
  private static void whoStaysWithOneServerLosesAll(TestNodeProcess node, Owner faithful) {
    Awaitility.await("what was not renewed has ended")
        .atMost(PATIENCE)
        .until(() -> faithful.keys.stream().allMatch(key -> Kv.at(node).get(key).status() == 404));
    AssertionError lost =
        assertThrows(AssertionError.class, () -> faithful.assertHolds(node), "the test can fail");
    assertTrue(String.valueOf(lost.getMessage()).contains(faithful.keys.getFirst()));
    assertEquals(
        410, faithful.holder.renew(node), "the renewal reports that the lease has expired");
  }

  /** The cluster has no leader for longer than the lease has left. That time must not count. */
  private static void theLeaderFallsNearTheEnd(FaultyCluster cluster, Owner owner)
      throws Exception {
    TestNodeProcess leader = cluster.leader();
    List<TestNodeProcess> rest = cluster.local.except(leader);
    cluster.cut(rest.getFirst(), rest.getLast());
    do {
      owner.renew(cluster.nodes);
      owner.waitUntilLeft(LITTLE_MILLIS);
      // Repeat if the test itself was delayed, because it would kill the leader too late.
    } while (owner.holder.left().toMillis() < LITTLE_MILLIS / 2);
    leader.kill9();
    long fell = System.nanoTime();
    Awaitility.await("nobody leads for longer than what was left")
        .atMost(PATIENCE)
        .until(() -> System.nanoTime() - fell > LEADERLESS_MILLIS * 1_000_000);
    cluster.healLinks();
    owner.renew(cluster.nodes);
    Recurring life = owner.live(cluster.nodes);
    owner.assertHolds(cluster.leader());
    leader.start().awaitReady(PATIENCE);
    life.end();
  }

  /** After all nodes have restarted, the lease continues with the time that it had left. */
  private static void allFallForLongerThanWhatIsLeft(FaultyCluster cluster, Owner owner)
      throws Exception {
    owner.renew(cluster.nodes);
    long little = owner.holder.ttlMillis * 45 / 100;
    owner.waitUntilLeft(little);
    long leftAtMost = little + LENGTHENED_MILLIS_MAX;
    for (TestNodeProcess node : cluster.nodes) {
      node.kill9();
    }
    Awaitility.await("by the client's clock the lease has ended")
        .atMost(PATIENCE)
        .until(() -> !owner.holder.isSafe());
    for (TestNodeProcess node : cluster.nodes) {
      node.start();
    }
    long left = awaitTimeLeft(cluster, owner);
    owner.renew(cluster.nodes);
    assertTrue(left > 0 && left <= leftAtMost, () -> left + " ms are left of " + leftAtMost);
    Recurring life = owner.live(cluster.nodes);
    owner.assertHolds(cluster.leader());
    cluster.awaitReady();
    life.end();
    owner.renew(cluster.nodes);
  }

  /** The remaining time, from the first node that knows it. */
  private static long awaitTimeLeft(FaultyCluster cluster, Owner owner) {
    List<Http.Answer> answers = new ArrayList<>();
    Awaitility.await("somebody serves")
        .atMost(PATIENCE)
        .pollInterval(Duration.ofMillis(10))
        .until(() -> {
          for (TestNodeProcess node : cluster.nodes) {
            answers.add(
                Http.get(node.uri("/v1/leases/" + owner.holder.lease), Duration.ofSeconds(1)));
            if (answers.getLast().status() == 200) {
              return true;
            }
          }
          return false;
        });
    return answers.getLast().number("expires_in_ms");
  }

  /** All keys end at one revision on every node, and not early. */
  private static void theClientFalls(FaultyCluster cluster, Owner owner) throws Exception {
    TestNodeProcess leader = cluster.leader();
    long revision = 0;
    for (TestNodeProcess node : cluster.nodes) {
      try (HttpWatchReader keys = new HttpWatchReader(node, "own/", owner.from, SILENCE_MILLIS);
          HttpWatchReader lock =
              HttpWatchReader.ofLock(node, owner.holder.lock, owner.from + 1, SILENCE_MILLIS)) {
        Stream.of(1, 2, 3).forEach(put -> assertEquals(1, changes(keys).changes().size()));
        Frame end = changes(keys);
        long lasted = System.nanoTime() - owner.holder.renewalSentAt();
        assertTrue(
            lasted >= TimeUnit.MILLISECONDS.toNanos(owner.holder.ttlMillis),
            () -> "ended after " + Duration.ofNanos(lasted));
        // Only the first watch measures the time of the expiry; the others start after it.
        assertTrue(
            revision > 0 || lasted < LATE.plusMillis(owner.holder.ttlMillis).toNanos(),
            () -> "ended only after " + Duration.ofNanos(lasted));
        assertFalse(owner.holder.isSafe(), "its holder knows before anybody else");
        assertEquals(owner.keys.stream().map(Change::expire).toList(), end.changes());
        assertEquals(end.revision(), changes(lock).revision(), "the lock ends with the keys");
        assertTrue(revision == 0 || revision == end.revision(), "the same everywhere");
        revision = end.revision();
      }
    }
    for (String key : owner.keys) {
      assertEquals(200, Kv.at(leader).get(key + "?at_revision=" + (revision - 1)).status());
      assertEquals(404, Kv.at(leader).get(key + "?at_revision=" + revision).status());
    }
    assertTrue(HttpLockHolder.of(leader, "own-lock", "next", TTL).token > revision);
    cluster.local.awaitEqualHashes();
  }

  private static Frame changes(HttpWatchReader stream) {
    try {
      return stream.nextChanges();
    } catch (java.io.IOException ended) {
      throw new AssertionError(ended);
    }
  }

  /** A node that applies the log later with another clock reaches the same state. */
  private static void aDayLaterTheLogSaysTheSame(FaultyCluster cluster) throws Exception {
    TestNodeProcess later = cluster.local.except(cluster.leader()).getFirst();
    later.kill9();
    ClockFaults.set(later, "+24h");
    later.start().awaitReady(PATIENCE);
    ClockFaults.demandJump(later);
    long index = Http.get(later.uri("/v1/cluster"), PATIENCE).number("applied_index");
    long replayed = Figures.of(later, "lockstep_apply_entries_total");
    assertTrue(replayed + 1 >= index, () -> replayed + " of " + index + " were replayed");
    cluster.local.awaitEqualHashes();
  }
}
