package io.lockstep.client.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.client.DrainStatus;
import io.lockstep.client.Json;
import io.lockstep.client.LockstepException;
import io.lockstep.client.ShardGroup;
import io.lockstep.client.ShardGroupHealth;
import io.lockstep.client.UnavailableException;
import io.lockstep.client.internal.ScriptedNode.Reply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Draining and the health of groups, also during an outage. */
@Timeout(120)
class ShardGroupTest {
  private static final Duration LONG = Duration.ofDays(1);
  private static final Reply DRAINING = Reply.ok("{'owned':2}");
  private static final Reply NO_LEADER = Reply.problem(503, "no-leader", "not_applied");
  private static final String GROUP =
      "'name':'%s','count':4,'worker_count':%s,'owned':0,'moving':0,'overdue':0,'reserved':0,"
          + "'unowned':%s,'balanced':true";

  private final ScriptedNode node = new ScriptedNode();
  private final AtomicLong now = new AtomicLong();
  private final Client client = new Client(node.settings().clock(now::get).build(Map.of()));
  private final ShardGroup group = client.shards("g");

  @AfterEach
  void close() {
    client.close();
    node.close();
  }

  @Test
  void drainAndItsCancellationNameEachWorkerOnce() {
    script(DRAINING);

    assertEquals(2, group.drain("a", "b", "a"));
    group.cancelDrain("a");

    assertEquals("{\"workers\":[\"a\",\"b\"]}", node.seen.get(0).body());
    assertEquals("{\"workers\":[\"a\"],\"cancel\":true}", node.seen.get(1).body());
    assertThrows(IllegalArgumentException.class, group::drain);
    assertThrows(IllegalArgumentException.class, () -> group.drainAndWait(LONG.negated(), "a"));
  }

  @Test
  void waitOutlastsOutagesAndDrainsOnlyOnce() throws Exception {
    script(
        NO_LEADER, DRAINING, worker(2, 0, true), NO_LEADER, worker(1, 1, true), worker(0, 0, true));
    List<DrainStatus> seen = new ArrayList<>();

    assertTrue(group.drainAndWait(LONG, seen::add, "a").isDone());

    assertEquals(List.of(2, 1), seen.stream().map(DrainStatus::owned).toList());
    assertEquals(List.of(0, 1), seen.stream().map(DrainStatus::moving).toList());
    assertEquals(2, node.lines().stream().filter(line -> line.endsWith(":drain")).count());
  }

  @Test
  void waitEndsWhenTheWorkerOrTheGroupIsGone() throws Exception {
    script(DRAINING, worker(2, 2, true));
    assertTrue(group.drainAndWait(LONG, "gone", "also gone"));

    script(DRAINING, Reply.problem(404, "group-not-found", "not_applied"));
    assertTrue(group.drainAndWait(LONG, "a"));
  }

  @Test
  void waitFailsAfterItsTimeAndAfterACancellation() throws Exception {
    script(DRAINING, worker(2, 0, true));
    DrainStatus last = group.drainAndWait(LONG, _ -> now.addAndGet(LONG.toNanos()), "a");
    assertEquals(new DrainStatus(2, 0, 0, false, Optional.empty()), last);

    script(DRAINING, worker(2, 0, false));
    assertFalse(group.drainAndWait(LONG, "a"));

    script(DRAINING, NO_LEADER);
    assertThrows(UnavailableException.class, () -> group.drainAndWait(Duration.ofHours(3), "a"));
  }

  @Test
  void interruptEndsTheWait() {
    script(DRAINING, worker(2, 0, true));

    assertThrows(
        InterruptedException.class,
        () -> group.drainAndWait(LONG, _ -> Thread.currentThread().interrupt(), "a"));
  }

  @Test
  void joinHasTheDelaysThatWereSetLast() {
    script(Reply.problem(403, "forbidden", "not_applied"));
    ShardGroup delayed =
        group.initialDelay(Duration.ofSeconds(3)).rebalanceDelay(Duration.ofSeconds(4));

    refusedJoin(delayed);
    refusedJoin(delayed.initialDelay(Duration.ZERO).rebalanceDelay(Duration.ZERO));

    Json join = Json.parse(node.seen.getFirst().body());
    assertEquals("3000ms", join.text("initial_delay"));
    assertEquals("4000ms", join.text("rebalance_delay"));
    Json reset = Json.parse(node.seen.getLast().body());
    assertEquals("0ms", reset.text("initial_delay"));
    assertEquals("0ms", reset.text("rebalance_delay"));
  }

  @Test
  void healthHasTheFailuresDrainsAndDelays() {
    script(
        Reply.ok(
            """
            {%s,'failing':1,'given_back':2,'long_reserved':3,'draining':4,'starts_in_ms':5,
             'workers':[{'worker':'a','state':'active','weight':1,'grace_ms':0,'expires_in_ms':1,
               'target':0,'owned':0,'moving':0,'overdue':0,'reserved':0,'draining':true,
               'given_back':6,'last_error':'no disk','crash_loop':true,'waits_ms':7}],
             'shards':[{'shard':0,'state':'unowned'},{'shard':1,'state':'unowned','failing':true,
               'last_error':'bad row','failed_worker':'b','failed_ms':8}]}
            """
                .formatted(GROUP.formatted("g", 1, 2))));

    ShardGroupHealth health = group.health();

    assertEquals(
        new ShardGroupHealth.Summary(group.status().summary(), 1, 2, 3, 4, millis(5)),
        health.summary());
    assertEquals(
        List.of(new ShardGroupHealth.Worker("a", true, 6, Optional.of("no disk"), true, millis(7))),
        health.workers());
    assertEquals(
        List.of(new ShardGroupHealth.Failure(1, true, "b", "bad row", Duration.ofMillis(8))),
        health.failures());
  }

  @Test
  void nodeSelectsTheGroupsWithProblems() {
    String counts = ",'failing':1,'given_back':0,'long_reserved':0,'draining':0";
    script(Reply.ok("{'items':[{" + GROUP.formatted("g", 1, 0) + counts + "}]}"));

    List<ShardGroupHealth.Summary> groups = client.admin().shardGroupsWithProblems("").toList();

    assertEquals(List.of(1), groups.stream().map(ShardGroupHealth.Summary::failing).toList());
    assertTrue(
        node.lines().getFirst().startsWith("GET /v1/shards?problems"), node.lines()::toString);
  }

  private static LockstepException refusedJoin(ShardGroup worker) {
    return assertThrows(LockstepException.class, () -> worker.run(_ -> {}));
  }

  private static Optional<Duration> millis(long millis) {
    return Optional.of(Duration.ofMillis(millis));
  }

  private static Reply worker(int owned, int moving, boolean draining) {
    return Reply.ok(
        "{'workers':[{'worker':'a','state':'active','owned':%s,'moving':%s,'overdue':0,"
                .formatted(owned, moving)
            + "'draining':%s}]}".formatted(draining));
  }

  /** The last reply repeats. Each outage takes longer than the client's timeout. */
  private void script(Reply... replies) {
    Queue<Reply> queue = new ConcurrentLinkedQueue<>(List.of(replies));
    node.script =
        _ -> {
          Reply reply = queue.size() > 1 ? queue.remove() : queue.element();
          now.addAndGet(reply.equals(NO_LEADER) ? Duration.ofHours(1).toNanos() : 0);
          return reply;
        };
  }
}
