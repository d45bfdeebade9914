package io.lockstep.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.apply.EntryApplier;
import io.lockstep.kv.apply.SafetyRules;
import io.lockstep.kv.apply.State;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Principal;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.RequestCodec;
import io.lockstep.kv.command.ShardToken;
import io.lockstep.kv.shard.ShardGroup;
import io.lockstep.kv.shard.ShardWorker;
import io.lockstep.kv.watch.Event;
import io.lockstep.kv.watch.Event.ShardChange;
import io.lockstep.raft.Entry;
import io.lockstep.raft.EntryKind;
import io.lockstep.raft.bytes.Bytes;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Checks that any state becomes balanced if the workers release what they are asked to, and nothing
 * else happens. No time passes, so absent workers keep their grace, and delays continue. {@link
 * ShardLivenessRandomTest} lets time pass.
 */
final class ShardConvergence {
  private static final int ROUNDS_MAX = 200;

  private final EntryApplier applier;
  private final State first;
  private State state;

  private ShardConvergence(State state, SafetyRules rules) {
    this.state = state;
    first = state;
    applier = new EntryApplier(rules);
  }

  static void check(State state, SafetyRules rules) {
    ShardConvergence run = new ShardConvergence(state, rules);
    for (int round = 0; run.advance(); round++) {
      assertTrue(round < ROUNDS_MAX, "a rebalance ends");
    }
    run.groups().forEach(run::checkShares);
  }

  /** Returns false if there is no step and no release left. */
  private boolean advance() {
    long before = state.appliedIndex();
    if (state.shards().nextStepMillis() <= state.clusterTimeMillis()) {
      apply(EntryKind.EMPTY, Bytes.EMPTY);
    }
    groups().forEach(group -> group.workerList().forEach(worker -> release(group, worker)));
    return state.appliedIndex() > before;
  }

  private void release(ShardGroup group, ShardWorker worker) {
    List<ShardToken> moving =
        worker.moving().list().stream()
            .map(shard -> new ShardToken(shard, group.grants().require(shard).token()))
            .toList();
    if (!moving.isEmpty()) {
      Command release = new Command.ReleaseShards(group.name(), worker.requireLease(), moving);
      apply(EntryKind.COMMAND, RequestCodec.encode(new Request(Principal.NODES, null, release)));
    }
  }

  private void apply(EntryKind kind, Bytes payload) {
    Entry entry = new Entry(state.appliedIndex() + 1, 1, state.clusterTimeMillis(), kind, payload);
    long before = state.revision();
    state = applier.apply(state, entry).state();
    for (long revision = before + 1; revision <= state.revision(); revision++) {
      if (state.log().contains(revision)) {
        state.log().at(revision).events().forEach(this::checkMove);
      }
    }
  }

  /** A shard that this rebalance has granted must stay with its new owner. */
  private void checkMove(Event event) {
    if (event instanceof Event.OfShard change && change.change() == ShardChange.MOVING) {
      ShardGroup group = state.shards().groups().require(change.group());
      if (first.shards().groups().require(group.name()).givenBack().size() > 0) {
        return; // These shards move on, and change the shares when their records end.
      }
      for (int shard : group.workers().require(change.worker()).owned().list()) {
        assertTrue(
            change.shards().getFirst() >= group.count()
                || group.grants().require(shard).token() <= first.revision(),
            () -> "a rebalance takes no shard from a worker to which it has granted one: " + event);
      }
    }
  }

  private List<ShardGroup> groups() {
    return Stream.generate(state.shards().groups().cursor()::nextValue)
        .takeWhile(Objects::nonNull)
        .toList();
  }

  private void checkShares(ShardGroup group) {
    long now = state.clusterTimeMillis();
    List<ShardWorker> present =
        group.workerList().stream().filter(worker -> !worker.isAway()).toList();
    assertEquals(
        group.grants().size(), group.grants().rank(group.count()), "shards below the count");
    boolean starts = group.initialDelay().isRunning(now);
    for (ShardWorker worker : present) {
      assertTrue(worker.ownedCount() <= worker.capacity(), "a worker keeps its maximum");
      assertTrue(worker.reserved().isEmpty(), "a worker gets its reserved shards back");
      assertTrue(
          starts || worker.ownedCount() == worker.capacity() || group.unowned().isEmpty(),
          "no shard is unowned while a worker has room");
    }
    if (starts || present.stream().anyMatch(worker -> worker.waitMillis(now) > 0)) {
      return;
    }
    assertEquals(
        present.size() == group.workers().size()
            && present.stream().anyMatch(worker -> !worker.removed())
            && group.givenBack().size() == 0,
        group.isBalanced(),
        "balanced");
    for (ShardWorker worker : present) {
      if (worker.isActive()
          && !group.isBroken(worker)
          && group.assignedCount(worker) < worker.capacity()) {
        present.forEach(other -> checkShare(group, worker, other));
      }
    }
  }

  /** Compares another worker with one that is active and has room. */
  private static void checkShare(ShardGroup group, ShardWorker worker, ShardWorker other) {
    assertTrue(
        !other.draining() || group.assignedCount(other) == 0,
        "a draining worker hands over what another can take");
    assertTrue(
        (group.assignedCount(other) - 1) * worker.options().weight()
            < (group.assignedCount(worker) + 1) * other.options().weight(),
        "shares follow the weights, except for rounding");
  }
}
