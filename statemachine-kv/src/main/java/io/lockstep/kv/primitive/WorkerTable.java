package io.lockstep.kv.primitive;

import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.map.Digest;
import io.lockstep.kv.map.MapEntries;
import io.lockstep.kv.map.OrderedMap;
import io.lockstep.kv.primitive.WorkerPool.Slot;
import io.lockstep.raft.bytes.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * All pools of worker ids by name, and the worker id of each lease. Immutable; a change takes O(log
 * n).
 */
public final class WorkerTable {
  /** No pools. */
  public static final WorkerTable EMPTY =
      new WorkerTable(
          OrderedMap.natural((name, pool) -> new Digest(pool.digest()).add(name).value()),
          OrderedMap.natural((lease, held) -> 0),
          0);

  /** A worker id that a lease holds. */
  public record Held(Bytes pool, int number) {}

  private final OrderedMap<Bytes, WorkerPool> pools;
  private final OrderedMap<LeaseId, Held> held;
  private final long weightBytes;

  private WorkerTable(
      OrderedMap<Bytes, WorkerPool> pools, OrderedMap<LeaseId, Held> held, long weightBytes) {
    this.pools = pools;
    this.held = held;
    this.weightBytes = weightBytes;
  }

  /** The pool with this name; if there is none, a new pool of 2^{@code bits} worker ids. */
  public WorkerPool pool(Bytes name, int bits) {
    WorkerPool pool = pools.get(name);
    return pool == null ? WorkerPool.unused(bits) : pool;
  }

  /** The worker id that a lease holds; null for none. */
  public @Nullable Held heldBy(LeaseId lease) {
    return held.get(lease);
  }

  /** The leases that hold a worker id. */
  public MapEntries<LeaseId, ?> leases() {
    return held;
  }

  /** The number of leased worker ids in all pools. */
  public int leased() {
    return held.size();
  }

  /** Replaces a pool. The new pool must have the same leases and the same number of slots. */
  public WorkerTable with(Bytes name, WorkerPool pool) {
    return new WorkerTable(pools.put(name, pool), held, weightBytes);
  }

  /** How much {@link #put} adds to {@link #weightBytes}. */
  public static long growth(Bytes name, WorkerPool pool, int number) {
    return pool.slot(number) == null ? WorkerPool.WEIGHT_BYTES + name.length() : 0;
  }

  /**
   * Replaces the slot of a worker id.
   *
   * @param pool the current pool with this name
   */
  public WorkerTable put(Bytes name, WorkerPool pool, int number, Slot slot) {
    Slot before = pool.slot(number);
    LeaseId oldLease = before == null ? null : before.lease();
    OrderedMap<LeaseId, Held> newHeld = oldLease == null ? held : held.remove(oldLease);
    LeaseId lease = slot.lease();
    return new WorkerTable(
        pools.put(name, pool.with(number, slot)),
        lease == null ? newHeld : newHeld.put(lease, new Held(name, number)),
        weightBytes + growth(name, pool, number));
  }

  /** Removes a pool. None of its worker ids may be leased. */
  public WorkerTable without(Bytes name) {
    long weight = (WorkerPool.WEIGHT_BYTES + name.length()) * pools.require(name).slots().size();
    return new WorkerTable(pools.remove(name), held, weightBytes - weight);
  }

  /** The number of pools. */
  public int size() {
    return pools.size();
  }

  /** All pools, by name. */
  public MapEntries<Bytes, WorkerPool> pools() {
    return pools;
  }

  /** The pools in name order, starting at {@code name}. */
  public MapEntries<Bytes, WorkerPool> pools(Bytes name) {
    return pools.startingAt(name);
  }

  public long weightBytes() {
    return weightBytes;
  }

  public long digest() {
    return pools.digest();
  }
}
