package io.lockstep.system.server.consistency;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.raft.peer.LinkProxy.Way;
import io.lockstep.system.faults.History;
import io.lockstep.system.faults.RecordedKv;
import io.lockstep.system.harness.AbandonedRequest;
import io.lockstep.system.harness.FaultyCluster;
import io.lockstep.system.harness.Http;
import io.lockstep.system.harness.Kv;
import io.lockstep.system.harness.SharedCluster;
import io.lockstep.system.harness.TestNodeProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Contract (Reads): a baseball game in which each role reads with another consistency level while
 * one node is behind. {@code -Dstories.rounds} for more games.
 */
@ExtendWith(SharedCluster.class)
@SharedCluster.Nodes(3)
class ConsistencyLevelsIT {
  private static final int GAMES = Integer.getInteger("stories.rounds", 1);
  private static final long LATE_MILLIS = 300;
  private static final int LOOKS = 7;
  private static final Duration PATIENCE = Duration.ofSeconds(20);
  private static final Pattern HOME =
      Pattern.compile("\"key\":\"[^\"]*/home\",\"value\":\"([0-9])\"");
  private static final Pattern VISITORS =
      Pattern.compile("\"key\":\"[^\"]*/visitors\",\"value\":\"([0-9])\"");

  /** The teams that score, in order. */
  private static final List<String> PLAY =
      List.of("home", "visitors", "home", "home", "visitors", "home", "home");

  /** The scores of the visitors and the home team, in order. */
  private static final List<String> BOARD =
      List.of("0-0", "0-1", "1-1", "1-2", "1-3", "2-3", "2-4", "2-5");

  private final History history = new History();

  @Test
  void eachRoleSeesWhatItsLevelPromises(FaultyCluster cluster) throws Exception {
    TestNodeProcess late = cluster.some(1, cluster.local.except(cluster.leader())).getFirst();
    for (int number = 0; number < GAMES; number++) {
      String game = "game-" + number;
      long opened = RecordedKv.at(cluster.leader(), history).write(game + "/home", "0");
      long begun = RecordedKv.at(cluster.leader(), history).write(game + "/visitors", "0");
      Kv.at(late).get(game + "/home");
      for (TestNodeProcess from : cluster.local.except(late)) {
        cluster.proxy(from, late).delay(Way.TO_TARGET, 0, LATE_MILLIS);
      }
      CountDownLatch over = new CountDownLatch(1);
      CompletableFuture<Integer> radio = later(() -> listen(cluster, game, begun, over));
      CompletableFuture<Integer> watcher = later(() -> glance(late, game, over));
      CompletableFuture<Integer> umpire = later(() -> look(cluster, game, over));
      long end = play(cluster, game, begun);
      for (TestNodeProcess node : cluster.nodes) {
        assertEquals("2-5", board(get(node, game, "")), "the umpire ends the game at " + node.id);
      }
      over.countDown();
      assertTrue(radio.get(60, TimeUnit.SECONDS) > 0, "the radio told the score");
      assertTrue(watcher.get(60, TimeUnit.SECONDS) > 0, "somebody glanced at the board");
      assertTrue(umpire.get(60, TimeUnit.SECONDS) > 0, "the umpire looked at it");
      RecordedKv.check(history, cluster.leader(), game + "/", opened);
      statistician(cluster, game, end);
      assertPrice(late, game);
      goingBackWithoutASession(cluster, late);
      Awaitility.await("the late node's board shows the end")
          .atMost(PATIENCE)
          .until(() -> board(get(late, game, "&consistency=stale")).equals("2-5"));
      cluster.healLinks();
    }
  }

  /** The scorekeeper reads its own writes, and never an old score. */
  private long play(FaultyCluster cluster, String game, long begun) {
    long revision = begun;
    for (String team : PLAY) {
      String key = game + "/" + team;
      Http.Answer last =
          Kv.at(cluster.some(1, cluster.nodes).getFirst()).get(key + "?min_revision=" + revision);
      assertEquals(200, last.status(), last::toString);
      long score = Long.parseLong(last.text("value")) + 1;
      Http.Answer put =
          RecordedKv.at(cluster.some(1, cluster.nodes).getFirst(), history)
              .compareAndSet(key, last.number("mod_revision"), Long.toString(score));
      assertEquals(200, put.status(), () -> "nobody else keeps the score: " + put);
      revision = put.number("mod_revision");
    }
    return revision;
  }

  /**
   * The radio reporter reads from any node, but the score never goes back. Returns how often it
   * read a score.
   */
  private int listen(FaultyCluster cluster, String game, long begun, CountDownLatch over) {
    long revision = begun;
    int told = 0;
    int shown = 0;
    Random nodes = new Random(game.hashCode());
    while (over.getCount() > 0) {
      TestNodeProcess node = cluster.nodes.get(nodes.nextInt(cluster.nodes.size()));
      Http.Answer answer = get(node, game, "&min_revision=" + revision);
      if (answer.status() == 200) {
        int now = BOARD.indexOf(board(answer));
        int before = shown;
        assertTrue(now >= before, () -> "after " + BOARD.get(before) + ": " + answer);
        assertTrue(answer.header("Lockstep-Revision") >= revision, answer::toString);
        revision = answer.header("Lockstep-Revision");
        shown = now;
        told++;
      } else {
        assertTrue(answer.status() == 503 || answer.status() == 504, answer::toString);
      }
    }
    return told;
  }

  /** The umpire needs the current score from any node. The checker verifies the result. */
  private int look(FaultyCluster cluster, String game, CountDownLatch over) {
    int looks = 0;
    while (over.getCount() > 0) {
      TestNodeProcess node = cluster.nodes.get(looks++ % cluster.nodes.size());
      RecordedKv.at(node, history).get(game + (looks % 2 == 0 ? "/home" : "/visitors"));
    }
    return looks;
  }

  /** Makes stale reads. Each may return any earlier score, and must report its staleness. */
  private static int glance(TestNodeProcess late, String game, CountDownLatch over) {
    int glances = 0;
    while (over.getCount() > 0) {
      Http.Answer answer = get(late, game, "&consistency=stale");
      assertTrue(BOARD.contains(board(answer)), answer::toString);
      assertTrue(answer.header("Lockstep-Staleness-Ms") >= 0, answer::toString);
      glances++;
    }
    return glances;
  }

  /** Negative control: without a session, reads from two nodes can go back. */
  private static void goingBackWithoutASession(FaultyCluster cluster, TestNodeProcess late) {
    Kv leader = Kv.at(cluster.leader());
    leader.write("replay/visitors", "0");
    int back = 0;
    for (int look = 0; look < 3 * LOOKS && back == 0; look++) {
      long revision = leader.write("replay/home", Integer.toString(look % 10));
      Http.Answer first = leader.get("replay/home");
      assertEquals(revision, first.number("mod_revision"), first::toString);
      Http.Answer then = Kv.at(late).get("replay/home?consistency=stale");
      back += then.numberOr("mod_revision", -1) < revision ? 1 : 0;
    }
    assertTrue(back > 0, "else the radio could not fail");
  }

  /**
   * The statistician adds the five runs to the season, although the response to the first request
   * is lost.
   */
  private void statistician(FaultyCluster cluster, String game, long end) {
    TestNodeProcess node = cluster.some(1, cluster.nodes).getFirst();
    Http.Answer home = Kv.at(node).get(game + "/home");
    assertEquals("5", home.text("value"), home::toString);
    assertTrue(home.header("Lockstep-Revision") >= end, home::toString);
    Http.Answer before = Kv.at(node).get("season-runs");
    long runs = before.status() == 200 ? Long.parseLong(before.text("value")) : 0;
    String add = "/v1/counters/season-runs:add";
    String delta = "{\"delta\":5}";
    AbandonedRequest.send(node, "POST", add, delta, "Idempotency-Key", game + "-runs");
    LostAnswer again = LostAnswer.post(game + "-runs", add, delta);
    Http.Answer added = again.again(cluster.some(1, cluster.nodes).getFirst());
    assertEquals(200, added.status(), added::toString);
    String sum = Long.toString(runs + 5);
    assertEquals(sum, added.text("value"), added::toString);
    for (TestNodeProcess each : cluster.nodes) {
      String read = "season-runs?min_revision=" + added.number("mod_revision");
      assertEquals(sum, Kv.at(each).get(read).text("value"), each.id);
    }
  }

  /**
   * On the lagging node, a stale read is faster than a linearizable one. So is a read in a session
   * that has seen nothing newer than that node's state.
   */
  private static void assertPrice(TestNodeProcess late, String game) {
    long seen = get(late, game, "&consistency=stale").header("Lockstep-Revision");
    long stale = median(late, game, "&consistency=stale");
    long session = median(late, game, "&min_revision=" + seen);
    long linearizable = median(late, game, "");
    System.out.printf(
        "medians at the late node: stale %d us, session %d us, linearizable %d us%n",
        stale / 1_000, session / 1_000, linearizable / 1_000);
    assertTrue(stale < linearizable, () -> stale + " ns, and " + linearizable);
    assertTrue(session < linearizable, () -> session + " ns, and " + linearizable);
  }

  private static long median(TestNodeProcess node, String game, String level) {
    List<Long> times = new ArrayList<>();
    for (int look = 0; look < LOOKS; look++) {
      long begin = System.nanoTime();
      Http.Answer answer = get(node, game, level);
      times.add(System.nanoTime() - begin);
      assertEquals(200, answer.status(), answer::toString);
    }
    return times.stream().sorted().toList().get(LOOKS / 2);
  }

  /** Reads both scores at one revision. */
  private static Http.Answer get(TestNodeProcess node, String game, String level) {
    return Kv.at(node).get(game + "/?prefix" + level);
  }

  private static String board(Http.Answer answer) {
    Matcher home = HOME.matcher(answer.body());
    Matcher visitors = VISITORS.matcher(answer.body());
    return home.find() && visitors.find() ? visitors.group(1) + "-" + home.group(1) : "";
  }

  private static <T> CompletableFuture<T> later(Supplier<T> task) {
    return CompletableFuture.supplyAsync(task, run -> Thread.ofVirtual().start(run));
  }
}
