package io.lockstep.system.server.consistency;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.system.faults.FaultKind.Fault;
import io.lockstep.system.faults.ProcessFaults;
import io.lockstep.system.harness.FaultyCluster;
import io.lockstep.system.harness.Http;
import io.lockstep.system.harness.Kv;
import io.lockstep.system.harness.SharedCluster;
import io.lockstep.system.harness.TestNodeProcess;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CountDownLatch;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Contract (Sequences and worker ids): clients draw numbers in batches while leaders fail, and
 * while a follower that is three seconds behind could become leader. {@code -Dstories.rounds=20}
 * for the full length.
 */
@ExtendWith(SharedCluster.class)
@SharedCluster.Nodes(5)
@InGroup(Group.FAULTS)
class SequenceFailoverIT {
  private static final int ROUNDS = Integer.getInteger("stories.rounds", 1);
  private static final int BATCH = 1_000;
  private static final int BATCHING = 5;

  /** The size of the block that a leader reserves. */
  private static final long BLOCK = 1_000;

  private static final long LAG_MILLIS = 3_000;

  /** After this time, a follower without a leader has started an election. */
  private static final Duration TWO_TIMEOUTS = Duration.ofSeconds(2);

  private static final Duration PATIENCE = Duration.ofSeconds(60);

  private final NumberBook book = new NumberBook();
  private final NumberBook naive = new NumberBook();
  private final CountDownLatch stop = new CountDownLatch(1);

  @Test
  void numbersAreUniqueAndIncrease(FaultyCluster cluster) throws Exception {
    long term = term(cluster.leader());
    List<NumberClient> drawing = new ArrayList<>();
    for (int i = 0; i < BATCHING; i++) {
      // 5,000 numbers a second in all.
      drawing.add(client(cluster, "batches-" + i, BATCH, 1_000));
    }
    for (int i = 0; i < 2; i++) {
      drawing.add(client(cluster, "single-" + i, 1, 20));
    }
    List<Thread> clients = drawing.stream().map(SequenceFailoverIT::start).toList();
    int tempted = 0;
    for (int round = 0; round < ROUNDS; round++) {
      tempted += leaderFalls(cluster, round % 2 == 0) ? 1 : 0;
    }
    stop.countDown();
    for (Thread client : clients) {
      client.join(PATIENCE);
      assertTrue(!client.isAlive(), "each client gets an outcome for its request");
    }
    assertTrue(tempted > 0, "a follower that was behind would have led, else this shows nothing");
    assertEquals(List.of(), book.violations());
    long skipped = book.highest() - book.usedCount();
    long lost = drawing.stream().mapToLong(NumberClient::lost).sum();
    long leaders = term(cluster.leader()) - term;
    System.out.printf(
        "%d numbers, %d skipped by %d new leaders, %d in answers that were lost%n",
        book.usedCount(), skipped, leaders, lost);
    long inOneBlock = BLOCK + BATCHING * BATCH + 2;
    assertTrue(skipped <= leaders * inOneBlock + lost, () -> "more than a block: " + skipped);
    whoCountsOnFromWhatANodeHasGivesANumberTwice();
    for (TestNodeProcess node : cluster.nodes) {
      node.kill9();
    }
    cluster.local.startAll();
    NumberClient after = client(cluster, "after", BATCH, 0);
    // The first draw is not retried, and returns 0 without a response. The second retries until it
    // succeeds.
    long once = after.draw();
    long next = after.draw();
    long given = book.highest();
    assertTrue(once == 0 || once > given, () -> once + ": all were dead, and know " + given);
    assertTrue(next > given, () -> next + ": all were dead, and know " + given);
    assertTrue(once == 0 || next >= once + BATCH, () -> next + " after a batch from " + once);
    cluster.local.awaitEqualHashes();
  }

  private NumberClient client(FaultyCluster cluster, String name, int size, long pauseMillis) {
    return new NumberClient(List.copyOf(cluster.nodes), book, name, size, pauseMillis, stop);
  }

  private static Thread start(NumberClient client) {
    return Thread.ofVirtual().start(client);
  }

  /**
   * Kills or isolates the leader while one follower lacks the last seconds of the log. Returns
   * whether that follower was the only possible candidate.
   */
  private boolean leaderFalls(FaultyCluster cluster, boolean killed) throws Exception {
    TestNodeProcess leader = cluster.leader();
    TestNodeProcess late = cluster.some(1, cluster.local.except(leader)).getFirst();
    List<TestNodeProcess> rest =
        cluster.nodes.stream().filter(node -> node != leader && node != late).toList();
    cluster.delayInto(late, LAG_MILLIS);
    awaitDraws(30);
    long given = countOn(leader);
    // Drop the messages in flight from the leader to the late follower.
    cluster.proxy(leader, late).cut();
    boolean lacking = countOn(late) < given;
    Fault fault = fall(cluster, leader, killed);
    boolean led = lateOneAloneStands(cluster, late, rest);
    led |= awaitLeader(rest, leader).equals(late.id);
    assertFalse(lacking && led, late.id + " leads and lacks what was given");
    if (!killed) {
      isolatedNodeGivesNothing(leader);
    }
    awaitDraws(30);
    fault.heal();
    cluster.healLinks();
    cluster.awaitReady();
    return lacking;
  }

  /**
   * Allows only the late follower to reach a majority, for long enough that it must start
   * elections. The others must not vote for it. Returns whether it became leader.
   */
  private static boolean lateOneAloneStands(
      FaultyCluster cluster, TestNodeProcess late, List<TestNodeProcess> rest) {
    for (TestNodeProcess one : rest) {
      cluster.proxy(one, late).heal();
      rest.stream().filter(other -> other != one).forEach(other -> cluster.silence(one, other));
    }
    long begin = System.nanoTime();
    Set<String> roles = new TreeSet<>();
    Awaitility.await("the late one has stood for election")
        .atMost(PATIENCE)
        .pollInterval(Duration.ofMillis(10))
        .until(() -> {
          roles.add(Http.get(late.uri("/v1/cluster"), PATIENCE).textOr("role", ""));
          return roles.stream().anyMatch(role -> role.endsWith("candidate"))
              && System.nanoTime() - begin > TWO_TIMEOUTS.toNanos();
        });
    for (TestNodeProcess one : rest) {
      rest.stream()
          .filter(other -> other != one)
          .forEach(other -> cluster.proxy(one, other).heal());
    }
    return roles.contains("leader");
  }

  private static Fault fall(FaultyCluster cluster, TestNodeProcess leader, boolean killed)
      throws Exception {
    if (killed) {
      return ProcessFaults.kill(List.of(leader));
    }
    cluster.split(List.of(leader), cluster.local.except(leader));
    return cluster::healLinks;
  }

  /** The isolated leader has numbers left in its block, and must not return them. */
  private static void isolatedNodeGivesNothing(TestNodeProcess alone) {
    for (String count : List.of("1", "10")) {
      Http.Answer answer =
          Http.send(
              "POST",
              alone.uri(NumberClient.SEQUENCE + "?count=" + count),
              "",
              PATIENCE,
              "Request-Timeout",
              "500ms");
      assertTrue(answer.status() == 503 || answer.status() == 504, answer::toString);
    }
  }

  /** Uses the node's applied revision as the next number, instead of asking the sequence. */
  private long countOn(TestNodeProcess node) {
    long invoked = System.nanoTime();
    long number = Kv.at(node).appliedRevision();
    naive.drawn(new NumberBook.Draw(invoked, System.nanoTime(), number, number));
    return number;
  }

  /** Negative control: numbers derived from the state of one node can repeat. */
  private void whoCountsOnFromWhatANodeHasGivesANumberTwice() {
    assertFalse(naive.violations().isEmpty(), "numbers of nodes that are behind go back");
  }

  private static long term(TestNodeProcess node) {
    return Http.get(node.uri("/v1/cluster"), PATIENCE).number("term");
  }

  private static String awaitLeader(List<TestNodeProcess> nodes, TestNodeProcess before) {
    String[] leader = {""};
    Awaitility.await("another leader")
        .atMost(PATIENCE)
        .pollInterval(Duration.ofMillis(20))
        .until(() -> {
          for (TestNodeProcess node : nodes) {
            leader[0] =
                Http.get(node.uri("/v1/cluster"), Duration.ofSeconds(2)).textOr("leader", "");
            if (!leader[0].isEmpty() && !leader[0].equals(before.id)) {
              return true;
            }
          }
          return false;
        });
    return leader[0];
  }

  /** Waits for {@code more} draws. */
  private void awaitDraws(long more) {
    long goal = book.drawCount() + more;
    Awaitility.await("numbers are drawn")
        .atMost(PATIENCE)
        .pollInterval(Duration.ofMillis(10))
        .until(() -> book.drawCount() >= goal);
  }
}
