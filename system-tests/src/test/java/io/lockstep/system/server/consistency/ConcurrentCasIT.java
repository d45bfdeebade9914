package io.lockstep.system.server.consistency;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.raft.peer.LinkProxy;
import io.lockstep.raft.peer.LinkProxy.Way;
import io.lockstep.system.faults.History;
import io.lockstep.system.faults.RecordedKv;
import io.lockstep.system.harness.FaultyCluster;
import io.lockstep.system.harness.Http;
import io.lockstep.system.harness.Kv;
import io.lockstep.system.harness.Pause;
import io.lockstep.system.harness.SharedCluster;
import io.lockstep.system.harness.TestNodeProcess;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Contract (Writes and transactions): four clients use compare-and-set on one register while
 * responses are delayed.
 */
@ExtendWith(SharedCluster.class)
@SharedCluster.Nodes(3)
class ConcurrentCasIT {
  private static final long REPLICATION_MILLIS = 200;

  /** The delay of replication. {@code -Dstories.late=3000} for the full length. */
  private static final long LONG_REPLICATION_MILLIS = Long.getLong("stories.late", 1_000);

  /** Delays grow in steps below the election timeout, so that the leader does not change. */
  private static final long STEP_MILLIS = 200;

  private static final int ROUNDS = Integer.getInteger("stories.rounds", 2);

  /** The result of a round depends on timing, so rounds repeat until each result occurred. */
  private static final int TRIES = 30 + ROUNDS;

  private final History history = new History();

  /** How often two replicas still had the old value after a reader had seen the new one. */
  private int naive;

  @Test
  void onlyTheValueOfTheDiagramIsRead(FaultyCluster cluster) throws Exception {
    RecordedKv b = RecordedKv.at(cluster.nodes.get(1), history);
    try (LinkProxy towardsA = LinkProxy.to(cluster.nodes.get(0).clientPort);
        LinkProxy towardsC = LinkProxy.to(cluster.nodes.get(2).clientPort)) {
      RecordedKv a = RecordedKv.at(cluster.nodes.get(0), history);
      RecordedKv c = RecordedKv.at(cluster.nodes.get(2), history);
      long zero = c.write("diagram", "0");
      towardsA.hold(Way.FROM_TARGET);
      RecordedKv heldA = new RecordedKv(Kv.through(towardsA), "A", history);
      CompletableFuture<Http.Answer> one = RecordedKv.later(() -> heldA.put("diagram", "1"));
      awaitValue(b, "1");
      assertFalse(one.isDone(), "A has not heard of its write");
      Http.Answer cReads = c.get("diagram");
      assertEquals("1", cReads.text("value"), "C reads after B has read 1");
      Http.Answer two = b.compareAndSet("diagram", cReads.number("mod_revision"), "2");
      assertEquals(200, two.status(), two::toString);
      assertEquals("2", c.get("diagram").text("value"));
      Http.Answer outdated = b.compareAndSet("diagram", zero, "3");
      assertEquals(412, outdated.status(), "D compares with 0");
      assertTrue(outdated.notApplied(), outdated::toString);
      towardsC.hold(Way.FROM_TARGET);
      RecordedKv heldC = new RecordedKv(Kv.through(towardsC), "C", history);
      CompletableFuture<Http.Answer> four =
          RecordedKv.later(() -> heldC.compareAndSet("diagram", two.number("mod_revision"), "4"));
      awaitValue(a, "4");
      assertFalse(four.isDone(), "C has not heard of its write");
      assertEquals("4", b.get("diagram").text("value"), "A has read 4: 2 would be the past");
      towardsA.heal();
      towardsC.heal();
      assertEquals(200, one.get(20, TimeUnit.SECONDS).status());
      assertEquals(200, four.get(20, TimeUnit.SECONDS).status());
      RecordedKv.check(history, cluster.nodes.get(1), "diagram", zero);
    }
  }

  /**
   * A write reaches the disks at different times. After one reader has seen the new value, no later
   * reader may see the old one. Reading from two replicas could return the old one.
   */
  @Test
  void noReaderIsToldTheOldValueAfterAnotherWasToldTheNew(FaultyCluster cluster) throws Exception {
    int shown = 0;
    long from = Kv.at(cluster.leader()).write("quorum/begin", "x");
    for (int round = 0; round < ROUNDS || (shown == 0 || naive == 0) && round < TRIES; round++) {
      long late = round == 0 ? LONG_REPLICATION_MILLIS : REPLICATION_MILLIS;
      shown += oldAndNewWereTold(cluster, "quorum/" + round, late) ? 1 : 0;
    }
    RecordedKv.check(history, cluster.leader(), "quorum/", from);
    assertTrue(shown > 0, "some heard 0 before and 1 after, else this shows nothing");
    assertTrue(naive > 0, "no pair of stale reads returned 0 after 1, so this run shows nothing");
  }

  private boolean oldAndNewWereTold(FaultyCluster cluster, String key, long late) throws Exception {
    TestNodeProcess leader = cluster.leader();
    RecordedKv.at(leader, history).write(key, "0");
    for (long millis = STEP_MILLIS; millis <= late; millis += STEP_MILLIS) {
      for (TestNodeProcess follower : cluster.local.except(leader)) {
        cluster.delayInto(follower, millis);
      }
      pass(2 * STEP_MILLIS);
    }
    // The reads overlap the write, so they may return the old or the new value.
    CompletableFuture<Http.Answer> write =
        CompletableFuture.supplyAsync(
            () -> writeAfterAWhile(cluster, leader, key), task -> Thread.ofVirtual().start(task));
    List<CompletableFuture<List<Told>>> readers = new ArrayList<>();
    for (TestNodeProcess node : cluster.nodes) {
      readers.add(
          CompletableFuture.supplyAsync(
              () -> readWhile(write, RecordedKv.at(node, history), key),
              task -> Thread.ofVirtual().start(task)));
    }
    List<Told> told = new ArrayList<>();
    for (CompletableFuture<List<Told>> reader : readers) {
      told.addAll(reader.get(60, TimeUnit.SECONDS));
    }
    Http.Answer written = write.get(60, TimeUnit.SECONDS);
    cluster.healLinks();
    cluster.awaitReady();
    assertEquals(200, written.status(), written::toString);
    List<Told> fresh = told.stream().filter(Told::isNew).toList();
    long firstFresh = fresh.stream().mapToLong(Told::heardAt).min().orElse(Long.MAX_VALUE);
    assertEquals(
        List.of(),
        told.stream().filter(one -> !one.isNew() && one.askedAt() > firstFresh).toList(),
        "who asks after somebody heard 1 hears 1");
    return !fresh.isEmpty() && fresh.size() < told.size();
  }

  /**
   * A leader refuses writes while an earlier entry waits for slow links. The response says that
   * nothing was done, so the client retries.
   */
  private Http.Answer writeAfterAWhile(FaultyCluster cluster, TestNodeProcess leader, String key) {
    Http.Answer answer;
    do {
      pass(STEP_MILLIS / 2);
      answer = RecordedKv.at(leader, history).put(key, "1");
    } while (answer.notApplied());
    // Negative control: the followers have the entry, but do not know yet that it is committed.
    boolean old =
        cluster.local.except(leader).stream()
            .map(node -> Kv.at(node).get(key + "?consistency=stale").textOr("value", ""))
            .allMatch("0"::equals);
    naive += old ? 1 : 0;
    return answer;
  }

  private void pass(long millis) {
    try {
      Pause.ofMillis(millis);
    } catch (InterruptedException interrupted) {
      throw new IllegalStateException(interrupted);
    }
  }

  /** Reads until the write is acknowledged, and once more. */
  private static List<Told> readWhile(
      CompletableFuture<Http.Answer> write, RecordedKv node, String key) {
    List<Told> told = new ArrayList<>();
    boolean over;
    do {
      over = write.isDone();
      long asked = System.nanoTime();
      Http.Answer answer = node.get(key);
      if (answer.status() == 200) {
        told.add(new Told(asked, System.nanoTime(), answer.text("value")));
      }
    } while (!over);
    return told;
  }

  /** A value that a reader received, and the times of its request and response. */
  private record Told(long askedAt, long heardAt, String value) {
    boolean isNew() {
      return value.equals("1");
    }
  }

  private static void awaitValue(RecordedKv at, String value) {
    Awaitility.await("somebody reads " + value)
        .atMost(20, TimeUnit.SECONDS)
        .until(() -> at.get("diagram").textOr("value", "").equals(value));
  }
}
