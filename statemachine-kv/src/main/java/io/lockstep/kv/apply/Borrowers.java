package io.lockstep.kv.apply;

import io.lockstep.kv.shard.GivenBack;
import io.lockstep.kv.shard.Round;
import io.lockstep.kv.shard.ShardGroup;
import io.lockstep.kv.shard.ShardPlan;
import io.lockstep.kv.shard.ShardSet;
import io.lockstep.kv.shard.ShardWorker;
import io.lockstep.raft.Invariant;
import java.util.Collection;
import java.util.Comparator;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The workers that have room for given-back shards during one step. Each search takes O(log n) for
 * n workers, because it skips at most three.
 */
final class Borrowers {
  private static final Comparator<Borrower> LEAST_LOADED =
      Comparator.<Borrower, Boolean>comparing(one -> one.lastResort)
          .thenComparing(one -> one.hasGivenBack)
          .thenComparing((a, b) -> Integer.compare(a.load * b.weight(), b.load * a.weight()))
          .thenComparingLong(Borrower::index);

  private static final class Borrower {
    final ShardWorker worker;
    final boolean lastResort;
    final boolean hasGivenBack;

    /** The shards of its own share that it does not own yet. */
    final int awaited;

    /** The shards that it owns or will get, including {@link #awaited}. */
    int load;

    /** Whether it owns or will get a shard that it has given back. */
    boolean retries;

    Borrower(ShardGroup group, ShardWorker worker, int target, long now) {
      this.worker = worker;
      lastResort = worker.isLastResort(now);
      ShardSet givenBack = group.givenBack().ofHome(worker.name());
      hasGivenBack = !givenBack.isEmpty();
      retries = !givenBack.common(worker.owned()).isEmpty();
      awaited = worker.reserved().size() + Math.max(0, target - group.assignedCount(worker));
      load = worker.ownedCount() + awaited;
    }

    int weight() {
      return worker.options().weight();
    }

    long index() {
      return worker.requireLease().index();
    }

    boolean hasRoom() {
      return load < worker.capacity();
    }
  }

  private final TreeMap<String, Borrower> byName = new TreeMap<>();
  private final TreeSet<Borrower> byLoad = new TreeSet<>(LEAST_LOADED);
  private final TreeMap<Long, Borrower> regular = new TreeMap<>();
  private final TreeMap<Long, Borrower> lastResort = new TreeMap<>();

  /** The workers whose only room is meant for shards that they await. */
  private final TreeSet<Borrower> belowMax = new TreeSet<>(LEAST_LOADED);

  Borrowers(ShardGroup group, ShardPlan plan, long now) {
    int position = 0;
    for (ShardWorker worker : group.workerList()) {
      int target = plan.target(position++);
      if (!worker.isAway()) {
        Borrower borrower = new Borrower(group, worker, target, now);
        byName.put(worker.name(), borrower);
        add(borrower);
      }
    }
  }

  /** The home of a shard; null unless it is present and has room. */
  @Nullable ShardWorker home(GivenBack given) {
    Borrower home = byName.get(given.home());
    return home != null && home.hasRoom() ? home.worker : null;
  }

  /** Whether the home of a shard tries one of its given-back shards, and so may have room soon. */
  boolean isHomeRetrying(GivenBack given) {
    Borrower home = byName.get(given.home());
    return home != null && home.retries;
  }

  /** The next worker in the round of a shard; null if all have had their turn. */
  @Nullable ShardWorker next(GivenBack given) {
    Round round = given.round();
    Borrower next =
        untried(
            round.first() == 0 ? byLoad : regular.tailMap(round.regular(), false).values(), given);
    if (next == null || next.lastResort) {
      next = untried(lastResort.tailMap(round.lastResort(), false).values(), given);
    }
    return next == null ? null : next.worker;
  }

  /** The least loaded worker that is below its maximum. */
  @Nullable ShardWorker any() {
    TreeSet<Borrower> candidates = byLoad.isEmpty() ? belowMax : byLoad;
    return candidates.isEmpty() ? null : candidates.first().worker;
  }

  /** Counts one more shard for a worker. */
  void book(ShardWorker worker, GivenBack given) {
    Borrower borrower = Invariant.present(byName.get(worker.name()), "the worker is present");
    byLoad.remove(borrower);
    belowMax.remove(borrower);
    (borrower.lastResort ? lastResort : regular).remove(borrower.index());
    borrower.load++;
    borrower.retries |= worker.name().equals(given.home());
    add(borrower);
  }

  private void add(Borrower borrower) {
    if (borrower.hasRoom()) {
      byLoad.add(borrower);
      (borrower.lastResort ? lastResort : regular).put(borrower.index(), borrower);
    } else if (borrower.load - borrower.awaited < borrower.worker.capacity()) {
      belowMax.add(borrower);
    }
  }

  private static @Nullable Borrower untried(Collection<Borrower> order, GivenBack given) {
    for (Borrower one : order) {
      String name = one.worker.name();
      if (!name.equals(given.home())
          && !name.equals(given.report().worker())
          && one.index() != given.round().first()) {
        return one;
      }
    }
    return null;
  }
}
