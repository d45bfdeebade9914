package io.lockstep.kv.apply;

import io.lockstep.kv.shard.FailureReport;
import io.lockstep.kv.shard.GivenBack;
import io.lockstep.kv.shard.Round;
import io.lockstep.kv.shard.ShardGrant;
import io.lockstep.kv.shard.ShardGroup;
import io.lockstep.kv.shard.ShardPlan;
import io.lockstep.kv.shard.ShardSet;
import io.lockstep.kv.shard.ShardWorker;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** The part of a step that passes given-back shards from worker to worker, and home again. */
final class GivenBackRounds {
  /** Timers are rounded up to this, so that many shards share one step. */
  private static final long TIMER_MILLIS = 1_000;

  /** The next owner of a shard, and the round after its turn. */
  private record Turn(ShardWorker worker, Round round) {}

  private final StepChanges step;
  private final long now;
  private final Borrowers borrowers;
  private final SortedMap<String, List<Integer>> grants = new TreeMap<>();
  private final SortedMap<String, List<Integer>> moves = new TreeMap<>();

  private GivenBackRounds(StepChanges step, ShardPlan plan) {
    this.step = step;
    now = step.draft.now;
    borrowers = new Borrowers(step.group, plan, now);
  }

  static void advance(StepChanges step, ShardPlan plan) {
    if (step.group.givenBack().size() > 0) {
      new GivenBackRounds(step, plan).run();
    }
  }

  private void run() {
    ShardGroup group = step.group;
    boolean waits = group.initialDelay().isRunning(now);
    List<Integer> moving = new ArrayList<>();
    List<Integer> kept = new ArrayList<>();
    for (int shard : group.givenBack().shards().list()) {
      ShardGrant grant = group.grants().get(shard);
      if (grant != null) {
        (grant.isMoving() ? moving : kept).add(shard);
      } else if (!waits) {
        place(shard, group.givenBack().require(shard));
      }
    }
    // Moves that have begun need their room first.
    for (int shard : moving) {
      GivenBack given = group.givenBack().require(shard);
      Turn turn = nextTurn(given);
      if (turn != null) {
        borrowers.book(turn.worker(), given);
      }
    }
    for (int shard : kept) {
      ShardGrant grant = group.grants().require(shard);
      ShardWorker owner = group.workers().require(grant.worker());
      GivenBack given = group.givenBack().require(shard);
      if (owner.removed()) {
        move(shard, owner, given.offered(), null);
      } else if (!waits) {
        review(shard, owner, given);
        setTimer(GivenBackEnds.recoveryMillis(given, grant));
      }
    }
    forEachWorker(grants, step::grant);
    forEachWorker(moves, step::move);
  }

  /** Grants an unowned shard. After the end of its round, any worker with room gets it. */
  private void place(int shard, GivenBack given) {
    Turn turn = nextTurn(given);
    ShardWorker worker = turn == null ? fallback(given) : turn.worker();
    if (worker == null || step.take(1) == 0) {
      return;
    }
    GivenBack granted = given.granted(turn == null ? given.round() : turn.round(), now);
    borrowers.book(worker, given);
    grants.computeIfAbsent(worker.name(), _ -> new ArrayList<>()).add(shard);
    step.update(shard, granted);
    boolean isHome = worker.name().equals(given.home());
    setTimer(isHome ? now + FailureReport.VALID_MILLIS : granted.pauseEndMillis());
  }

  private @Nullable Turn nextTurn(GivenBack given) {
    ShardWorker home = given.phase() == GivenBack.Phase.RETURNING ? borrowers.home(given) : null;
    if (home != null) {
      return new Turn(home, given.round());
    }
    ShardWorker next = borrowers.next(given);
    return next == null ? null : new Turn(next, given.round().after(next, now));
  }

  private @Nullable ShardWorker fallback(GivenBack given) {
    ShardWorker home = borrowers.home(given);
    return home == null || home.isLastResort(now) ? borrowers.any() : home;
  }

  /** Decides whether a shard stays with its owner. */
  private void review(int shard, ShardWorker owner, GivenBack given) {
    boolean fails = given.ownerFails(now) && step.draft.rules.offersFailedShards();
    boolean isHome = owner.name().equals(given.home());
    ShardWorker next = fails || !isHome && owner.isLastResort(now) ? borrowers.next(given) : null;
    if (next != null && (fails || !next.isLastResort(now))) {
      move(shard, owner, fails ? given.offered() : given.handedOverBy(owner), next);
      return;
    }
    if (now < given.pauseEndMillis()) {
      setTimer(given.pauseEndMillis());
      return;
    }
    ShardWorker home = isHome ? null : borrowers.home(given);
    if (home != null && (fails || !home.isLastResort(now))) {
      move(shard, owner, given.returning(), home);
    } else if (fails && given.round().hasBegun() && (isHome || !borrowers.isHomeRetrying(given))) {
      // The shard waits for a retrying home, or the same shards would always win the room there.
      step.update(shard, given.inNextRound());
      step.stepAgainAt(now);
    }
  }

  private void move(int shard, ShardWorker owner, GivenBack moving, @Nullable ShardWorker next) {
    if (step.take(1) == 0) {
      return;
    }
    if (next != null) {
      borrowers.book(next, moving);
    }
    moves.computeIfAbsent(owner.name(), _ -> new ArrayList<>()).add(shard);
    step.update(shard, moving);
  }

  private void setTimer(long millis) {
    if (millis != ShardGroup.NEVER) {
      step.stepAgainAt(Math.ceilDiv(millis, TIMER_MILLIS) * TIMER_MILLIS);
    }
  }

  private void forEachWorker(
      SortedMap<String, List<Integer>> shards, BiConsumer<ShardWorker, ShardSet> change) {
    shards.forEach(
        (name, list) -> change.accept(step.group.workers().require(name), ShardSet.of(list)));
  }
}
