package io.lockstep.kv.model;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.kv.KvView;
import io.lockstep.kv.model.ModelGroup.Assignment;
import io.lockstep.kv.model.ModelGroup.Status;
import io.lockstep.kv.model.ModelGroup.Worker;
import io.lockstep.kv.shard.GivenBack;
import io.lockstep.kv.shard.ShardGrant;
import io.lockstep.kv.shard.ShardGroup;
import io.lockstep.kv.shard.ShardTable;
import io.lockstep.kv.shard.ShardWorker;
import java.util.List;

/** Checks that a view shows the groups of the model. */
final class ShardComparison {
  private ShardComparison() {}

  static void compare(KvModel model, KvView view) {
    ShardTable table = view.shards();
    assertEquals(model.shards.groups.size(), table.groups().size(), "groups");
    assertEquals(
        model.leases.running.keySet().stream().filter(model.shards::isWorker).count(),
        table.leases().size(),
        "leases of workers");
    model.shards.groups.forEach(
        (name, group) -> compare(group, table.groups().require(name), model.now));
  }

  private static void compare(ModelGroup expected, ShardGroup actual, long now) {
    assertEquals(expected.count, actual.count(), "count");
    assertEquals(expected.announced, actual.announcedCount(), "announced count");
    assertEquals(expected.nextStep, actual.nextStepMillis(), "next step");
    assertEquals(expected.unowned(), actual.unowned().list(), "unowned shards");
    assertEquals(expected.workers.size(), actual.workers().size(), "workers");
    expected.workers.forEach(
        (name, worker) -> compare(expected, worker, actual.workers().require(name), now));
    compareGivenBack(expected, actual, now);
    assertEquals(expected.delayEnd, actual.initialDelay().endMillis(), "initial delay");
    int moving = 0;
    int overdue = 0;
    int reserved = 0;
    for (int number : expected.shards.keySet()) {
      Assignment shard = expected.shards.get(number);
      Worker worker = shard.worker();
      ShardGrant grant =
          shard.status() == Status.RESERVED
              ? null
              : new ShardGrant(
                  worker.name, worker.lease, shard.token(), shard.since(), shard.releaseBy());
      assertEquals(grant, actual.grants().get(number), "grant");
      moving += shard.status() == Status.MOVING ? 1 : 0;
      overdue += shard.status() == Status.MOVING && now > shard.releaseBy() ? 1 : 0;
      reserved += grant == null && number < expected.count ? 1 : 0;
    }
    assertEquals(moving, actual.moves().size(), "moving shards");
    assertEquals(overdue, actual.overdueCount(now), "overdue shards");
    assertEquals(reserved, actual.reservedCount(), "reserved shards");
  }

  private static void compareGivenBack(ModelGroup expected, ShardGroup actual, long now) {
    assertEquals(List.copyOf(expected.givenBack.keySet()), actual.givenBack().shards().list());
    expected.givenBack.forEach((shard, given) -> {
      GivenBack stored = actual.givenBack().require(shard);
      assertEquals(given.home.name, stored.home(), "home");
      assertEquals(given.reason, stored.report().reason());
      assertEquals(given.pauseEnd, stored.pauseEndMillis(), "end of the pause");
    });
    assertEquals(
        expected.givenBack.values().stream().filter(given -> given.isFailing(now)).count(),
        actual.failingCount(now),
        "failing shards");
  }

  private static void compare(ModelGroup group, Worker expected, ShardWorker actual, long now) {
    assertEquals(expected.draining, actual.draining(), "draining");
    assertEquals(expected.isInCrashLoop(now), actual.isInCrashLoop(now), "crash loop");
    assertEquals(expected.options, actual.options());
    assertEquals(expected.lease, actual.lease());
    assertEquals(expected.removed, actual.removed(), "removed");
    assertEquals(expected.graceEnd, actual.graceEndMillis(), "end of the grace time");
    assertEquals(group.shardsOf(expected, Status.KEPT), actual.kept().list(), "kept");
    assertEquals(group.shardsOf(expected, Status.MOVING), actual.moving().list(), "moving");
    assertEquals(group.shardsOf(expected, Status.RESERVED), actual.reserved().list(), "reserved");
  }
}
