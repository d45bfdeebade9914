package io.lockstep.system.server.locks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.linearizability.Operation;
import io.lockstep.linearizability.VersionedModel.Call;
import io.lockstep.linearizability.VersionedModel.Condition;
import io.lockstep.linearizability.VersionedModel.Response;
import io.lockstep.raft.peer.LinkProxy;
import io.lockstep.raft.peer.LinkProxy.Way;
import io.lockstep.raft.sim.check.LockSafety;
import io.lockstep.system.faults.History;
import io.lockstep.system.faults.RecordedKv;
import io.lockstep.system.harness.FaultyCluster;
import io.lockstep.system.harness.Figures;
import io.lockstep.system.harness.Http;
import io.lockstep.system.harness.HttpLockHolder;
import io.lockstep.system.harness.Kv;
import io.lockstep.system.harness.SharedCluster;
import io.lockstep.system.harness.TestNodeProcess;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Contract (Fencing tokens): a lock holder is paused for longer than its lease during a write. The
 * token must reject the late write. {@code -Dstories.rounds} for more rounds.
 */
@ExtendWith(SharedCluster.class)
@SharedCluster.Nodes(3)
class PausedHolderIT {
  private static final int ROUNDS = Integer.getInteger("stories.rounds", 1);
  private static final Duration PATIENCE = Duration.ofSeconds(40);
  private static final String TTL = "1s";
  private static final String LAST_INDEX = "lockstep_raft_last_index";

  private final History history = new History();

  /** The unguarded write is the control: it shows what the paused holder would have done. */
  @Test
  void aPausedHolderWritesNothingAfterwards(FaultyCluster cluster) throws Exception {
    TestNodeProcess node = cluster.nodes.getFirst();
    try (FencedStore store = new FencedStore("zombie", cluster.nodes::getLast)) {
      for (int round = 0; round < ROUNDS; round++) {
        String lock = "zombie-" + round;
        String claim = "{\"ttl\":\"" + TTL + "\",\"wait\":\"30s\",\"owner\":\"one\"}";
        String acquire = node.uri("/v1/locks/" + lock + ":acquire").toString();
        try (HolderProcess one = new HolderProcess(acquire, claim)) {
          long token = acquired(lock, one);
          one.signal("STOP");
          HttpLockHolder two = HttpLockHolder.of(node, lock, "two", "60s");
          assertTrue(two.token > token, () -> two.token + " after " + token);
          two(two, cluster, store);
          assertEquals(201, Kv.at(node).put("zombie-x-unguarded-" + round, "3").status());
          one.tell("put " + node.uri("/v1/kv/" + lock) + " " + lock + ";token=TOKEN 2");
          one.tell("put http://127.0.0.1:" + store.port() + "/?token=TOKEN  2");
          one.tell("check");
          one.tell("put " + node.uri("/v1/kv/zombie-x-unguarded-" + round) + "  2");
          one.signal("CONT");
          assertEquals("412", one.hear(), "what is written under the old token");
          assertEquals("409", one.hear(), "the external store refuses the old token");
          assertEquals("lease lost", one.hear(), "before it does anything else");
          assertEquals("200", one.hear(), "what nobody guards, had it not listened");
        }
        assertEquals("3", Kv.at(node).get(lock).text("value"));
        assertEquals("3", store.value());
        assertEquals("2", Kv.at(node).get("zombie-x-unguarded-" + round).text("value"));
      }
    }
    history.check();
  }

  /** Waits until the holder is about to write. A slow one may have to acquire the lock again. */
  private long acquired(String lock, HolderProcess one) throws Exception {
    String[] said;
    int tries = 0;
    do {
      assertTrue(++tries < 20, "it holds the lock for a moment");
      said = one.ask("acquire").split(" ", -1);
      assertEquals("200", said[0], String.join(" ", said));
    } while (!one.ask("check").equals("safe"));
    long token = Long.parseLong(said[1]);
    long asked = Long.parseLong(said[2]);
    long safeUntil = asked + Long.parseLong(said[4]) * 1_000_000;
    history.add(
        new LockSafety.Grant(lock, token, "one", asked, Long.parseLong(said[3]), safeUntil));
    return token;
  }

  /** The next holder writes 3 to the key with the name of the lock, and to the store. */
  private void two(HttpLockHolder two, FaultyCluster cluster, FencedStore store) {
    history.add(two.grant());
    Http.Answer written = two.write(cluster.nodes.getLast(), two.lock, "3");
    assertTrue(written.status() == 200 || written.status() == 201, written::toString);
    history.add(new LockSafety.GuardedWrite(two.lock, two.token, written.number("mod_revision")));
    Http.Answer outside = Http.send("PUT", FencedStore.uri(store.port(), two.token), "3", PATIENCE);
    assertEquals(200, outside.status(), outside::toString);
  }

  /** Here the holder keeps running, but the network delays its requests. */
  @Test
  void aDelayedRequestWritesNothing(FaultyCluster cluster) throws Exception {
    TestNodeProcess node = cluster.leader();
    try (FencedStore store = new FencedStore("held", cluster.nodes::getLast);
        LinkProxy wayToNode = LinkProxy.to(node.clientPort);
        LinkProxy wayToStore = LinkProxy.to(store.port())) {
      HttpLockHolder one = HttpLockHolder.safe(node, "held", "one", TTL);
      history.add(one.grant());
      wayToNode.hold(Way.TO_TARGET);
      wayToStore.hold(Way.TO_TARGET);
      CompletableFuture<Http.Answer> write =
          Kv.through(wayToNode).putLater("held", "2", one.guard());
      CompletableFuture<Http.Answer> outside =
          CompletableFuture.supplyAsync(
              () -> Http.send("PUT", FencedStore.uri(wayToStore.port(), one.token), "2", PATIENCE),
              task -> Thread.ofVirtual().start(task));
      Awaitility.await("both requests are on their way")
          .atMost(PATIENCE)
          .until(() -> wayToNode.waiting() > 0 && wayToStore.waiting() > 0);
      HttpLockHolder two = HttpLockHolder.of(node, "held", "two", "60s");
      assertFalse(one.isSafe(), "the first knows before anybody else is let in");
      two(two, cluster, store);
      wayToNode.heal();
      wayToStore.heal();
      Http.Answer refused = write.get(30, TimeUnit.SECONDS);
      assertEquals(412, refused.status(), refused::toString);
      assertEquals("stale-token", refused.text("code"), refused::toString);
      assertEquals(409, outside.get(30, TimeUnit.SECONDS).status());
      assertEquals("3", Kv.at(node).get("held").text("value"));
      assertEquals("3", store.value());
    }
    history.check();
  }

  /**
   * The leader is paused with a write in its log, and continues after another leader was elected.
   */
  @Test
  void aPausedLeaderDoesNotApplyItsUncommittedWrites(FaultyCluster cluster) throws Exception {
    boolean had = false;
    for (int tries = 0; !had && tries < 5; tries++) {
      had = sleepsWithAWrite(cluster, "slept/" + tries + "/x");
    }
    assertTrue(had, "the write was in its log, else this shows nothing");
    cluster.local.awaitEqualHashes();
  }

  /**
   * Pauses the leader during a write that has no token. The condition of the write is true in the
   * state of that leader. Returns whether the write was in its log.
   */
  private boolean sleepsWithAWrite(FaultyCluster cluster, String key) throws Exception {
    TestNodeProcess old = cluster.leader();
    List<TestNodeProcess> others = cluster.local.except(old);
    RecordedKv next = RecordedKv.at(others.getFirst(), history);
    long first = next.write(key, "1");
    String[] keyed = {"If-Match", "\"" + first + "\"", "Idempotency-Key", key};
    long invoked = System.nanoTime();
    cluster.split(List.of(old), others);
    long had = Figures.of(old, LAST_INDEX);
    CompletableFuture<Http.Answer> write = Kv.at(old).putLater(key, "2", keyed);
    // An isolated leader steps down within a second, and appends no write that arrives later.
    boolean has = false;
    while (!has && !write.isDone()) {
      has = Figures.of(old, LAST_INDEX) > had;
    }
    old.signal("STOP");
    try {
      // Drop the messages that the old leader has already sent.
      others.forEach(other -> cluster.proxy(old, other).cut());
      cluster.healLinks();
      awaitOtherLeader(others, old);
      next.write(key, "3");
    } finally {
      old.signal("CONT");
    }
    Http.Answer late = write.get(40, TimeUnit.SECONDS);
    assertTrue(late.status() == 0 || late.status() == 412 || late.status() > 500, late::toString);
    cluster.awaitReady();
    Call call = new Call.Put(key, "2", new Condition.RevisionIs(first));
    for (TestNodeProcess node : cluster.nodes) {
      Http.Answer again = Kv.at(node).put(key, "2", keyed);
      assertEquals(412, again.status(), () -> again + " after " + late);
      Response refused = new Response.Refused(again.number("mod_revision"));
      history.add(Operation.answered("late", call, refused, invoked, System.nanoTime()));
      Http.Answer read = RecordedKv.at(node, history).get(key);
      assertEquals("3", read.text("value"), read::toString);
      assertEquals(2, read.number("version"), read::toString);
    }
    RecordedKv.check(history, old, key, first);
    return has;
  }

  private static void awaitOtherLeader(List<TestNodeProcess> nodes, TestNodeProcess old) {
    Awaitility.await("another leader")
        .atMost(PATIENCE)
        .pollInterval(Duration.ofMillis(50))
        .until(() -> {
          String leader =
              Http.get(nodes.getFirst().uri("/v1/cluster"), PATIENCE).textOr("leader", "");
          return !leader.isEmpty() && !leader.equals(old.id);
        });
  }
}
