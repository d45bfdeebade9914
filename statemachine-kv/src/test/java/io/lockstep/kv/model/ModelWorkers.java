package io.lockstep.kv.model;

import io.lockstep.kv.command.Command.LeaseWorkerId;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Failure.KeyLengthInvalid;
import io.lockstep.kv.command.Failure.NameInUse;
import io.lockstep.kv.command.Failure.NameNotFound;
import io.lockstep.kv.command.Failure.PoolExhausted;
import io.lockstep.kv.command.Failure.SizeDiffers;
import io.lockstep.kv.command.IdLayout;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Result.Done;
import io.lockstep.kv.command.Result.WorkerLeased;
import io.lockstep.kv.watch.Event.LeaseEnd;
import io.lockstep.raft.bytes.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * Contract (Sequences and worker ids): worker ids. After its lease has expired, a worker id stays
 * unused for the lease's TTL.
 */
public final class ModelWorkers {
  /** A worker id, with readings of the clocks that its holders used. */
  public static final class Worker {
    public LeaseId lease;
    long unusedUntil = -1;
    final List<ClockReading> clockReadings = new ArrayList<>();

    /** The latest time that a holder was allowed to use. */
    long allowedUntil;

    /**
     * The latest time that any of these clocks shows at cluster time {@code at}, assuming that none
     * was adjusted after its reading.
     */
    long latestClock(long at) {
      return clockReadings.stream().mapToLong(one -> one.wallMillis + at - one.at).max().orElse(0);
    }
  }

  /**
   * The wall clock of a leader at a request of the holder.
   *
   * @param at the cluster time of the reading
   * @param term 0 if it is not known
   */
  record ClockReading(long wallMillis, long at, long term) {}

  /** A pool, with every worker id that was ever leased, starting at 0. */
  public static final class Pool {
    public int bits;
    IdLayout layout;
    public final List<Worker> workers = new ArrayList<>();
  }

  public final TreeMap<Bytes, Pool> pools = new TreeMap<>();
  private final KvModel model;

  ModelWorkers(KvModel model) {
    this.model = model;
  }

  Result lease(LeaseWorkerId command) {
    if (command.name().isEmpty() || command.name().length() > 1024) {
      return new KeyLengthInvalid(1024);
    }
    if (!model.leases.ttlAllowed(command.ttlMillis())) {
      return model.leases.ttlFailure();
    }
    Pool pool = pools.get(command.name());
    if (pool != null && pool.bits != command.bits()) {
      return new SizeDiffers(command.bits(), pool.bits);
    }
    boolean compares = pool != null && pool.layout != null && command.layout() != null;
    if (compares && !pool.layout.equals(command.layout())) {
      return new Failure.LayoutDiffers(pool.layout);
    }
    int count = pool == null ? 0 : pool.workers.size();
    int number = 0;
    long firstUnusedUntil = Long.MAX_VALUE;
    while (number < count) {
      Worker worker = pool.workers.get(number);
      if (worker.lease == null && model.now > worker.unusedUntil) {
        break;
      }
      firstUnusedUntil =
          Math.min(firstUnusedUntil, worker.lease == null ? worker.unusedUntil : Long.MAX_VALUE);
      number++;
    }
    if (number == 1 << command.bits()) {
      long wait = firstUnusedUntil == Long.MAX_VALUE ? 0 : firstUnusedUntil - model.now + 1;
      return new PoolExhausted(1L << command.bits(), wait);
    }
    if (model.level >= 10 && pool != null) {
      number = soonestUsable(pool, Math.max(command.wallMillis(), model.wallMillis));
    }
    long growth = number < count ? 400 : 600 + command.name().length();
    Failure refusal = model.quotaRefusal(growth);
    return refusal == null ? grant(command, number) : refusal;
  }

  /** The free number whose holder must wait least; of several, the smallest. */
  private int soonestUsable(Pool pool, long wallMillis) {
    TreeMap<Long, Integer> byWait = new TreeMap<>();
    for (int number = 0; number < pool.workers.size(); number++) {
      Worker worker = pool.workers.get(number);
      if (worker.lease == null && model.now > worker.unusedUntil) {
        long time = Math.max(wallMillis, worker.latestClock(model.now));
        byWait.putIfAbsent(Math.max(0, worker.allowedUntil - time), number);
      }
    }
    if (pool.workers.size() < 1 << pool.bits) {
      byWait.putIfAbsent(0L, pool.workers.size());
    }
    return byWait.firstEntry().getValue();
  }

  /** The limit of the lease's worker id just after a request of its holder; 0 for none. */
  long limit(LeaseId lease, long ttl) {
    return pools.values().stream()
        .flatMap(pool -> pool.workers.stream())
        .filter(worker -> model.level >= 10 && lease.equals(worker.lease))
        .mapToLong(worker -> worker.latestClock(model.now) + reach(ttl))
        .findAny()
        .orElse(0);
  }

  private long reach(long ttl) {
    return model.level >= 11 ? Math.min(ttl, 30_000) : ttl;
  }

  private Result grant(LeaseWorkerId command, int number) {
    Pool pool = pools.computeIfAbsent(command.name(), name -> new Pool());
    pool.bits = command.bits();
    pool.layout = pool.layout == null ? command.layout() : pool.layout;
    boolean isNew = number == pool.workers.size();
    if (isNew) {
      pool.workers.add(new Worker());
    }
    Worker worker = pool.workers.get(number);
    worker.lease = new LeaseId(model.index, command.nonce());
    long wallMillis = Math.max(command.wallMillis(), model.wallMillis);
    worker.clockReadings.add(
        new ClockReading(wallMillis, model.now, model.wallMillis > 0 ? model.term : 0));
    model.leases.start(worker.lease, command.ttlMillis());
    long used = Math.max(worker.latestClock(model.now), worker.allowedUntil);
    long limit = limit(worker.lease, command.ttlMillis());
    worker.allowedUntil = Math.max(worker.allowedUntil, limit);
    return new WorkerLeased(
        worker.lease, number, used, limit, command.ttlMillis(), command.ttlMillis());
  }

  /**
   * Records the leader's clock when the holder renews its lease. While there was no leader, the
   * holder may have kept using its worker id for the whole TTL.
   */
  void recordClock(LeaseId lease, long ttl) {
    for (Pool pool : pools.values()) {
      for (Worker worker : pool.workers) {
        if ((model.level >= 10 || model.wallMillis > 0) && lease.equals(worker.lease)) {
          ClockReading reading = worker.clockReadings.getLast();
          if (reading.term != model.term) {
            worker.allowedUntil =
                Math.max(worker.allowedUntil, worker.latestClock(reading.at) + reach(ttl));
          }
          worker.clockReadings.add(new ClockReading(model.wallMillis, model.now, model.term));
          worker.allowedUntil = Math.max(worker.allowedUntil, limit(lease, ttl));
        }
      }
    }
  }

  /**
   * Contract (Sequences and worker ids): a pool cannot be removed while one of its worker ids is
   * leased or in quarantine.
   */
  Result remove(Bytes name) {
    Pool pool = pools.get(name);
    if (pool == null) {
      return new NameNotFound();
    }
    long leased = pool.workers.stream().filter(worker -> worker.lease != null).count();
    long unused =
        pool.workers.stream()
            .filter(worker -> worker.lease == null && model.now <= worker.unusedUntil)
            .count();
    if (leased + unused == 0) {
      pools.remove(name);
      return new Done();
    }
    long last = pool.workers.stream().mapToLong(worker -> worker.unusedUntil).max().orElseThrow();
    return new NameInUse(leased + unused, leased > 0 ? 0 : last - model.now + 1);
  }

  void leaseEnded(LeaseId lease, long ttl, LeaseEnd cause) {
    if (cause != LeaseEnd.EXPIRED) {
      recordClock(lease, ttl);
    }
    for (Pool pool : pools.values()) {
      for (Worker worker : pool.workers) {
        if (lease.equals(worker.lease)) {
          worker.lease = null;
          worker.unusedUntil = cause == LeaseEnd.EXPIRED ? model.now + ttl : -1;
        }
      }
    }
  }

  long weight() {
    long sum = 0;
    for (Bytes name : pools.keySet()) {
      sum += pools.get(name).workers.size() * (200L + name.length());
    }
    return sum;
  }
}
