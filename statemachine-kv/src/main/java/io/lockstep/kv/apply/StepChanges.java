package io.lockstep.kv.apply;

import io.lockstep.kv.shard.GivenBack;
import io.lockstep.kv.shard.ShardGrant;
import io.lockstep.kv.shard.ShardGroup;
import io.lockstep.kv.shard.ShardSet;
import io.lockstep.kv.shard.ShardWorker;
import io.lockstep.kv.watch.Event.ShardChange;

/** A group during one step of a {@link Rebalance}. Makes the changes, and bounds their number. */
final class StepChanges {
  final Draft draft;
  ShardGroup group;

  private int shardsLeft;
  private long nextStepMillis = ShardGroup.NEVER;

  StepChanges(Draft draft, ShardGroup group) {
    this.draft = draft;
    this.group = group;
    shardsLeft = draft.rules.shardStep();
  }

  ShardGroup result() {
    return group.withNextStep(nextStepMillis);
  }

  /** The number of shards that the step has granted or begun to move. */
  int takenCount() {
    return draft.rules.shardStep() - shardsLeft;
  }

  /** Asks for another step at this cluster time. */
  void stepAgainAt(long millis) {
    nextStepMillis = Math.min(nextStepMillis, millis);
  }

  /** Returns the shards for which this step has room, and leaves the others to the next one. */
  ShardSet take(ShardSet wanted) {
    return wanted.first(take(wanted.size()));
  }

  /** Returns how many of the wanted shards fit into this step. */
  int take(int wanted) {
    int taken = Math.min(wanted, shardsLeft);
    shardsLeft -= taken;
    if (taken < wanted) {
      stepAgainAt(draft.now);
    }
    return taken;
  }

  void grant(ShardWorker worker, ShardSet shards) {
    if (!shards.isEmpty()) {
      group =
          group.withGrants(
              shards,
              new ShardGrant(
                  worker.name(), worker.requireLease(), draft.nextRevision(), draft.now, 0));
      draft.shardsChanged(ShardChange.ACQUIRED, group, worker, shards);
    }
  }

  /** Asks a worker to release shards. */
  void move(ShardWorker worker, ShardSet shards) {
    if (shards.isEmpty()) {
      return;
    }
    long ttlMillis = draft.leases.require(worker.requireLease()).ttlMillis();
    group = group.withMoves(worker.name(), shards, draft.now + ttlMillis);
    draft.shardsChanged(ShardChange.MOVING, group, worker, shards);
    if (!draft.rules.awaitsRelease()) {
      group = group.withoutGrants(worker.name(), shards);
      stepAgainAt(draft.now);
    }
  }

  void update(int shard, GivenBack given) {
    draft.meter.change(1);
    group = group.with(group.givenBack().with(shard, given));
  }

  /** Removes the records of given-back shards. Each then counts for the worker that owns it. */
  void clear(ShardSet shards) {
    if (!shards.isEmpty()) {
      group = group.with(group.givenBack().without(shards));
      draft.shardsChanged(ShardChange.CLEARED, group, null, shards);
    }
  }
}
