package io.lockstep.system.server.consistency;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.system.faults.FaultKind.Fault;
import io.lockstep.system.faults.LinkFaults;
import io.lockstep.system.harness.FaultyCluster;
import io.lockstep.system.harness.Http;
import io.lockstep.system.harness.HttpWatchReader;
import io.lockstep.system.harness.Kv;
import io.lockstep.system.harness.Pause;
import io.lockstep.system.harness.SharedCluster;
import io.lockstep.system.harness.TestNodeProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Contract (Reads): in a session, a comment that was visible stays visible on every node, and an
 * answer never appears before its question. One node is behind by five seconds, and one is an
 * observer. {@code -Dstories.rounds} for more.
 */
@ExtendWith(SharedCluster.class)
@SharedCluster.Nodes(3)
class MonotonicReadsIT {
  private static final int ROUNDS = Math.min(40, Integer.getInteger("stories.rounds", 3));
  private static final int REFRESHES = 20;
  private static final long PAUSE_MILLIS = 50;
  private static final long SHORT_MILLIS = 100;
  private static final long LONG_MILLIS = 250;
  private static final long LAG_MILLIS = 5_000;
  private static final Pattern TALK = Pattern.compile("\"key\":\"talk/([qa][0-9]+)\"");
  private static final Duration READY = Duration.ofSeconds(60);
  private static final int SILENCE_MILLIS = 30_000;

  @Test
  void aCommentThatWasSeenNeverDisappears(FaultyCluster cluster) throws Exception {
    TestNodeProcess leader = cluster.leader();
    List<TestNodeProcess> followers = cluster.some(2, cluster.local.except(leader));
    cluster.delayInto(followers.getFirst(), SHORT_MILLIS);
    cluster.delayInto(followers.getLast(), LONG_MILLIS);
    CompletableFuture<Http.Answer> post = Kv.at(leader).putLater("comments/42", "first!");
    Session session = new Session("comments/42");
    TestNodeProcess sticky = followers.getFirst();
    for (int refresh = 0; !session.seen; refresh++) {
      session.refresh(sticky);
      assertTrue(refresh < 50 * REFRESHES, "the node of this user shows it in the end");
      Pause.ofMillis(PAUSE_MILLIS);
    }
    sticky.kill9();
    List<TestNodeProcess> there = cluster.asked().stream().filter(TestNodeProcess::alive).toList();
    for (int refresh = 0; refresh < REFRESHES; refresh++) {
      session.refresh(cluster.some(1, there).getFirst());
      Pause.ofMillis(PAUSE_MILLIS);
    }
    assertTrue(session.refused < REFRESHES / 2, "refused " + session.refused + " times");
    assertEquals(201, post.get(20, TimeUnit.SECONDS).status());
    cluster.healLinks();
    sticky.start().awaitReady(READY);
    session.refresh(sticky);
    assertEquals("first!", Kv.at(sticky).get("comments/42").text("value"));
  }

  /** The session reads from all nodes, which lag by different amounts. */
  @Test
  void aSessionNeverGoesBack(FaultyCluster cluster) throws Exception {
    TestNodeProcess observer = observer(cluster);
    TestNodeProcess leader = cluster.leader();
    List<TestNodeProcess> followers = cluster.some(2, cluster.local.except(leader));
    cluster.delayInto(followers.getFirst(), SHORT_MILLIS);
    Fault lag = LinkFaults.lag(cluster, followers.getLast(), LAG_MILLIS);
    Kv.at(leader).write("comments/43", "second!");
    Session session = new Session("comments/43");
    int refreshes = 0;
    int back = 0;
    while (session.refused == 0 || !session.seen || refreshes < REFRESHES) {
      Kv.at(leader).write("comments/44", "no. " + refreshes);
      session.refresh(cluster.some(1, cluster.asked()).getFirst());
      back += goesBackWithoutASession(leader, followers.getLast()) ? 1 : 0;
      assertTrue(++refreshes < 50 * REFRESHES, "seen, and refused while a node is behind");
      Pause.ofMillis(PAUSE_MILLIS);
    }
    session.refresh(observer);
    assertTrue(back > 0, "who does not say what was seen goes back, else this shows nothing");
    lag.heal();
  }

  /**
   * Negative control: without a session, a user reads first from one node and then from another.
   */
  private static boolean goesBackWithoutASession(TestNodeProcess first, TestNodeProcess then) {
    String any = "comments/44?consistency=stale";
    long seen = Kv.at(first).get(any).header("Lockstep-Revision");
    return Kv.at(then).get(any).header("Lockstep-Revision") < seen;
  }

  /** A user who sends each node the last revision that it has seen. */
  private static final class Session {
    private final String key;
    private long revision = 1;
    private boolean seen;
    private int refused;

    Session(String key) {
      this.key = key;
    }

    void refresh(TestNodeProcess node) {
      Http.Answer answer =
          Kv.at(node).get(key + "?min_revision=" + revision, "Request-Timeout", "300ms");
      if (answer.status() == 504) {
        assertEquals("revision-not-reached", answer.text("code"), answer::toString);
        refused++;
        return;
      }
      long shown = answer.header("Lockstep-Revision");
      assertTrue(shown >= revision, () -> shown + " after " + revision + ": " + answer);
      revision = shown;
      assertTrue(answer.status() == 200 || answer.status() == 404 && !seen, answer::toString);
      seen |= answer.status() == 200;
    }
  }

  private static TestNodeProcess observer(FaultyCluster cluster) throws Exception {
    return cluster.others.isEmpty() ? cluster.observer("o1") : cluster.others.getFirst();
  }

  @Test
  void noAnswerIsVisibleBeforeItsQuestion(FaultyCluster cluster) throws Exception {
    observer(cluster);
    TestNodeProcess late = cluster.some(1, cluster.local.except(cluster.leader())).getFirst();
    List<TestNodeProcess> talking = cluster.local.except(late);
    long from = Kv.at(late).write("talk/begin", "x");
    List<CompletableFuture<List<String>>> watchers = new ArrayList<>();
    List<CompletableFuture<Integer>> readers = new ArrayList<>();
    CountDownLatch talked = new CountDownLatch(1);
    AtomicInteger said = new AtomicInteger();
    for (TestNodeProcess node : cluster.asked()) {
      watchers.add(
          CompletableFuture.supplyAsync(
              () -> observe(node, from), task -> Thread.ofVirtual().start(task)));
      readers.add(
          CompletableFuture.supplyAsync(
              () -> read(node, talked, said), task -> Thread.ofVirtual().start(task)));
    }
    Fault lag = LinkFaults.lag(cluster, late, LAG_MILLIS);
    List<String> expected = new ArrayList<>(List.of("begin"));
    for (int round = 0; round < ROUNDS; round++) {
      List<TestNodeProcess> order = cluster.some(2, talking);
      Kv.at(order.getFirst()).write("talk/q" + round, "how far into the future?");
      said.incrementAndGet();
      Http.Answer question = Kv.at(order.getLast()).get("talk/q" + round);
      assertEquals(200, question.status(), question::toString);
      Kv.at(order.getLast()).write("talk/a" + round, "about ten seconds");
      said.incrementAndGet();
      expected.addAll(List.of("q" + round, "a" + round));
      Pause.ofMillis(SHORT_MILLIS);
    }
    talked.countDown();
    int old = 0;
    for (CompletableFuture<Integer> reader : readers) {
      old += reader.get(60, TimeUnit.SECONDS);
    }
    assertTrue(old > 0, "some node showed less than was said, else this shows nothing");
    lag.heal();
    Kv.at(late).write("talk/end", "x");
    expected.add("end");
    for (CompletableFuture<List<String>> watcher : watchers) {
      assertEquals(expected, watcher.get(60, TimeUnit.SECONDS), "each node tells one order");
    }
  }

  /**
   * Reads the state of a node during the conversation. It must be a prefix of the conversation.
   * Returns how often it was incomplete.
   */
  private static int read(TestNodeProcess node, CountDownLatch talked, AtomicInteger acknowledged) {
    int part = 0;
    while (talked.getCount() > 0) {
      int before = acknowledged.get();
      Http.Answer answer = Kv.at(node).get("talk/?prefix&consistency=stale");
      List<String> said =
          TALK.matcher(answer.body()).results().map(each -> each.group(1)).sorted().toList();
      List<String> beginning = new ArrayList<>();
      for (int round = 0; beginning.size() < said.size(); round++) {
        beginning.add("q" + round);
        if (beginning.size() < said.size()) {
          beginning.add("a" + round);
        }
      }
      assertEquals(beginning.stream().sorted().toList(), said, answer::toString);
      part += answer.status() == 200 && said.size() < before ? 1 : 0;
    }
    return part;
  }

  /** The changed keys, in the order in which one node reports them. */
  private static List<String> observe(TestNodeProcess node, long from) {
    List<String> seen = new ArrayList<>();
    try (HttpWatchReader stream = new HttpWatchReader(node, "talk/", from, SILENCE_MILLIS)) {
      while (seen.isEmpty() || !seen.getLast().equals("end")) {
        HttpWatchReader.Line line = stream.next();
        if (line == null) {
          return seen;
        }
        if (line instanceof HttpWatchReader.Line.Changes changes) {
          for (String change : changes.frame().changes()) {
            seen.add(change.substring("put talk/".length(), change.indexOf('=')));
          }
        }
      }
    } catch (IOException broken) {
      seen.add(broken.toString());
    }
    return seen;
  }
}
