package io.lockstep.system.clients.java;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.client.Bytes;
import io.lockstep.client.Comparison;
import io.lockstep.client.Condition;
import io.lockstep.client.Grant;
import io.lockstep.client.GrantLostException;
import io.lockstep.client.Json;
import io.lockstep.client.KeyValue;
import io.lockstep.client.Lockstep;
import io.lockstep.client.LockstepException;
import io.lockstep.client.Shard;
import io.lockstep.client.ShardGroup;
import io.lockstep.client.ShardGroupInfo;
import io.lockstep.client.ShardGroupStatus;
import io.lockstep.client.ShardGroupStatus.ShardState;
import io.lockstep.client.ShardGroupStatus.WorkerState;
import io.lockstep.client.ShardHistory;
import io.lockstep.client.Transaction;
import io.lockstep.junit.LockstepExtension;
import io.lockstep.junit.LockstepNode;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** Groups of shards on a real node. The conformance suite adds the faults. */
@ExtendWith(LockstepExtension.class)
@Timeout(180)
@InGroup(Group.VERIFY)
class ShardsIT {
  private static final Duration LONG = Duration.ofMinutes(10);

  private final Lockstep ls;
  private final Lockstep other;
  private final BlockingQueue<Shard> started = new LinkedBlockingQueue<>();

  private record Worker(Thread thread, CompletableFuture<Throwable> end) {
    static Worker start(ShardGroup group, ShardGroup.Task task) {
      CompletableFuture<Throwable> end = new CompletableFuture<>();
      Runnable run =
          () -> end.complete(assertThrows(Throwable.class, () -> group.ttl(LONG).run(task)));
      return new Worker(Thread.ofPlatform().daemon().start(run), end);
    }

    void stop() throws Exception {
      thread.interrupt();
      assertInstanceOf(InterruptedException.class, end.get());
    }

    String code() throws Exception {
      return assertInstanceOf(LockstepException.class, end.get()).code();
    }
  }

  ShardsIT(LockstepNode node) {
    Lockstep.Builder builder =
        Lockstep.builder().endpoints(node.endpoint()).timeout(Duration.ofMinutes(1));
    ls = builder.build();
    other = builder.owner("o".repeat(256)).build();
  }

  @AfterEach
  void close() {
    ls.close();
    other.close();
  }

  @Test
  void shardGuardsWritesUntilItsWorkerLeaves() throws Exception {
    Worker worker = Worker.start(ls.shards("shards/a b:ü", 1), this::idle);
    Shard shard = started.take();
    Condition byToken = Condition.ifShard(shard.group(), 0, shard.token());
    Transaction held = Transaction.when(Comparison.held(shard));

    ls.kv().put("shards/guarded", "1", Condition.ifHeld(shard), byToken);
    assertTrue(ls.kv().txn(held).succeeded());
    String claims = shard.signedGrant().orElseThrow().split("\\.", 3)[1];
    assertEquals(shard.token(), Json.parse(Base64.getUrlDecoder().decode(claims)).number("token"));
    assertThrows(UnsupportedOperationException.class, shard::close);
    worker.stop();

    assertEquals(Grant.State.RELEASED, shard.state());
    assertThrows(GrantLostException.class, shard::check);
    assertThrows(GrantLostException.class, () -> ls.kv().put("shards/guarded", "2", byToken));
    assertFalse(ls.kv().txn(held).succeeded());
  }

  @Test
  void taskWritesCheckpointAfterMoveAndDuringClose() throws Exception {
    Worker worker =
        Worker.start(
            ls.shards("shards/checkpoint", 2),
            shard -> {
              try {
                idle(shard);
              } finally {
                String reason = shard.stopReason().orElseThrow().name();
                ls.kv().put("shards/last/" + shard.number(), reason, Condition.ifHeld(shard));
              }
            });
    until(() -> started.size() == 2);
    BlockingQueue<String> read = new LinkedBlockingQueue<>();

    Worker.start(
        other.shards("shards/checkpoint"),
        shard -> {
          read.add(
              other.kv().get("shards/last/" + shard.number()).map(KeyValue::text).orElse("none"));
          idle(shard);
        });
    assertEquals("MOVING", read.take());
    ls.close();

    assertEquals("LEAVING", read.take());
    assertEquals("closed", worker.code());
  }

  @Test
  void resizeGivesTheNewCountOnlyToTheTasksAfterIt() throws Exception {
    CountDownLatch finish = new CountDownLatch(1);
    ShardGroup group = ls.shards("shards/resized", 1);
    Worker.start(
        group,
        shard -> {
          try {
            idle(shard);
          } finally {
            finish.await();
          }
        });
    Shard old = started.take();

    group.resize(2);

    try {
      until(() -> old.stopReason().isPresent());
      assertEquals(1, old.count());
      assertEquals(List.of(ShardState.MOVING, ShardState.UNOWNED), states(group));
    } finally {
      finish.countDown();
    }
    assertEquals(List.of(2, 2), List.of(started.take().count(), started.take().count()));
  }

  @Test
  void slowTaskDelaysNoOtherShard() throws Exception {
    CountDownLatch finish = new CountDownLatch(1);
    ShardGroup group = ls.shards("shards/slow", 3);
    Worker.start(
        group,
        shard -> {
          try {
            idle(shard);
          } finally {
            if (shard.number() == 1) {
              finish.await();
            }
          }
        });
    until(() -> started.size() == 3);

    group.resizeKeepingTasks(1);

    until(() -> states(group).equals(List.of(ShardState.OWNED, ShardState.MOVING)));
    assertEquals(1, started.take().count());
    finish.countDown();
    until(() -> states(group).equals(List.of(ShardState.OWNED)));
  }

  @Test
  void errorOfTaskOrRefusedThreadEndsTheWorker() throws Exception {
    ShardGroup group = ls.shards("shards/error", 3);
    Error error = new StackOverflowError();
    ShardGroup.Task failing =
        shard -> {
          if (shard.number() == 2) {
            throw error;
          }
          idle(shard);
        };

    assertSame(error, Worker.start(group, failing).end.get());
    assertInstanceOf(
        RejectedExecutionException.class,
        Worker.start(group.threadFactory(task -> null), this::idle).end.get());

    until(() -> group.status().workers().isEmpty());
  }

  @Test
  void operatorSeesRemovesAndDeletesWorkerInGrace() throws Exception {
    ShardGroup group = ls.shards("shards/operator", 3);
    assertThrows(IllegalArgumentException.class, () -> group.grace(LONG).run(this::idle));
    Worker worker = Worker.start(group.worker("w").weight(7).max(2).grace(LONG), this::idle);
    Shard shard = started.take();

    ShardGroupStatus status = group.status();
    ShardGroupStatus.Worker shown = status.workers().getFirst();
    assertEquals(
        List.of("w", 7, OptionalInt.of(2), LONG, Optional.of(shard.leaseId())),
        List.of(shown.name(), shown.weight(), shown.max(), shown.grace(), shown.leaseId()));
    assertEquals(shard.token(), status.shards().get(shard.number()).token());
    assertEquals(
        List.of(
            new ShardGroupInfo(
                Bytes.of(shard.group()),
                /* count= */ 3,
                /* workerCount= */ 1,
                /* owned= */ 2,
                /* moving= */ 0,
                /* overdue= */ 0,
                /* reserved= */ 0,
                /* unowned= */ 1,
                /* balanced= */ true)),
        ls.admin().shardGroups("shards/op").toList());
    assertEquals("name-in-use", assertThrows(LockstepException.class, group::delete).code());
    worker.stop();
    until(() -> group.status().workers().getFirst().state() == WorkerState.AWAY);
    assertEquals(Duration.ZERO, group.removeWorker("w"));
    group.delete();

    assertEquals("group-not-found", assertThrows(LockstepException.class, group::status).code());
    assertEquals("group-not-found", Worker.start(ls.shards(shard.group()), this::idle).code());
    ShardHistory.Result first = group.history().read(3);
    assertEquals(
        List.of("resized", "joined", "acquired"),
        first.entries().stream().map(ShardHistory.Entry::type).toList());
    assertEquals(shard.token(), first.entries().getLast().token());
    assertTrue(first.more());
    assertEquals("deleted", group.history().newestFirst().read(1).entries().getFirst().type());
  }

  @Test
  void halfOfTenThousandShardsMoveAndTheOthersContinue() {
    ShardGroup group = ls.shards("shards/many", 10_000).threadFactory(Thread.ofVirtual().factory());
    Worker.start(group, this::idle);
    until(() -> started.size() == 10_000);

    Worker.start(group, this::idle);

    until(() -> started.size() == 15_000);
    assertEquals(5_000, started.stream().filter(shard -> shard.stopReason().isPresent()).count());
    assertEquals(
        10_000, started.stream().filter(Shard::isHeld).map(Shard::number).distinct().count());
  }

  private void idle(Shard shard) throws InterruptedException {
    started.add(shard);
    new CountDownLatch(1).await();
  }

  private static List<ShardState> states(ShardGroup group) {
    return group.status().shards().stream().map(ShardGroupStatus.Assignment::state).toList();
  }

  private static void until(Callable<Boolean> condition) {
    await().pollInterval(Duration.ofMillis(10)).atMost(Duration.ofMinutes(2)).until(condition);
  }
}
