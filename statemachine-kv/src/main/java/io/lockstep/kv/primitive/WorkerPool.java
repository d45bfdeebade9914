package io.lockstep.kv.primitive;

import io.lockstep.kv.command.IdLayout;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.map.Digest;
import io.lockstep.kv.map.OrderedMap;
import org.jspecify.annotations.Nullable;

/**
 * The worker ids of one pool. Each worker id is leased, free, or in quarantine. A worker id goes
 * into quarantine when its lease expires. No client can lease it until the quarantine ends.
 * Immutable; a change takes O(log n).
 *
 * <p>The pool never forgets a worker id that was once leased. For each one it stores an upper bound
 * on the timestamps that its holders may have put into the ids they generated.
 *
 * @param bits the pool has 2^{@code bits} worker ids, numbered from 0
 * @param layout that of the holders' ids; null until a holder names it
 * @param slots the worker ids that were ever leased; their numbers are consecutive, starting at 0
 * @param reserved the worker ids in quarantine, sorted by the time at which the quarantine ends
 * @param free the worker ids that were leased before and can be leased again
 */
public record WorkerPool(
    int bits,
    @Nullable IdLayout layout,
    OrderedMap<Integer, Slot> slots,
    OrderedMap<Reservation, Integer> reserved,
    OrderedMap<Integer, Boolean> free) {
  /** How many bytes a worker id counts against the quota once it has been leased. */
  public static final long WEIGHT_BYTES = 200;

  /** How far a limit lies ahead at most, from {@link io.lockstep.kv.command.Level#ELEVENTH} on. */
  public static final long LIMIT_AHEAD_MILLIS_MAX = 30_000;

  /**
   * How far after the time of a restore the limits may lie that the backup lacks, if the clocks
   * differ by up to 30 s.
   */
  public static final long LOST_LIMITS_MILLIS = LIMIT_AHEAD_MILLIS_MAX + 30_000;

  /**
   * The state of a worker id that has been leased at least once.
   *
   * @param lease the lease of the holder; null if the worker id is not leased
   * @param wallMillisMax the latest wall-clock time that was known at {@code sinceMillis}. The
   *     leader stamps each request of a holder with its wall-clock time. Between requests, {@link
   *     #wallMillisMax(long)} adds the cluster time that has elapsed
   * @param sinceMillis the cluster time at which the lease was last granted, renewed or released
   * @param reservedUntilMillis the cluster time at which the quarantine ends; 0 if the worker id is
   *     not in quarantine
   * @param limitMillis the latest timestamp that a holder was allowed to use. Below {@link
   *     io.lockstep.kv.command.Level#TENTH}, it covers only times without a leader
   * @param term the term of the last request of the holder; 0 if the term is not known or the
   *     worker id is not leased
   */
  public record Slot(
      @Nullable LeaseId lease,
      long wallMillisMax,
      long sinceMillis,
      long reservedUntilMillis,
      long limitMillis,
      long term) {
    /** The latest known wall-clock time, advanced to {@code clusterTimeMillis}. */
    public long wallMillisMax(long clusterTimeMillis) {
      return wallMillisMax + clusterTimeMillis - sinceMillis;
    }

    /**
     * Returns this slot as it is after its lease has ended.
     *
     * @param reservedUntil the cluster time at which the quarantine ends; 0 if the worker id is
     *     free at once
     */
    public Slot free(long reservedUntil) {
      return new Slot(null, wallMillisMax, sinceMillis, reservedUntil, limitMillis, 0);
    }

    /**
     * A hash of all fields. {@code limitMillis} and {@code term} are hashed only if one of them is
     * set. This keeps the hash equal to that of earlier releases, which lack these fields.
     */
    private long digest(int number) {
      Digest digest =
          new Digest(number)
              .addNullable(lease)
              .add(wallMillisMax)
              .add(sinceMillis)
              .add(reservedUntilMillis);
      if (limitMillis > 0 || term > 0) {
        digest.add(limitMillis).add(term);
      }
      return digest.value();
    }
  }

  /** A worker id in quarantine, and the cluster time at which the quarantine ends. */
  public record Reservation(long untilMillis, int number) implements Comparable<Reservation> {
    @Override
    public int compareTo(Reservation other) {
      int byTime = Long.compare(untilMillis, other.untilMillis);
      return byTime != 0 ? byTime : Integer.compare(number, other.number);
    }
  }

  /** A pool without any leased worker id. */
  static WorkerPool unused(int bits) {
    return new WorkerPool(
        bits,
        /* layout= */ null,
        OrderedMap.natural((number, slot) -> slot.digest(number)),
        OrderedMap.natural((reservation, number) -> 0),
        OrderedMap.natural((number, isFree) -> 0));
  }

  /** The total number of worker ids in the pool. */
  public long size() {
    return 1L << bits;
  }

  /** The smallest worker id that can be leased; -1 if there is none. */
  public int leastFree() {
    Integer first = free.firstKey();
    if (first != null) {
      return first;
    }
    return slots.size() < size() ? slots.size() : -1;
  }

  /** The slot of a worker id; null if it was never leased. */
  public @Nullable Slot slot(int number) {
    return slots.get(number);
  }

  /** The worker id whose quarantine ends first; null if none is in quarantine. */
  public @Nullable Reservation firstReserved() {
    return reserved.firstKey();
  }

  /** Frees a worker id whose quarantine has ended. */
  public WorkerPool withoutReservation(Reservation ended) {
    int number = ended.number();
    Slot after = slots.require(number).free(0);
    return new WorkerPool(
        bits, layout, slots.put(number, after), reserved.remove(ended), free.put(number, true));
  }

  public WorkerPool with(@Nullable IdLayout newLayout) {
    return new WorkerPool(bits, newLayout, slots, reserved, free);
  }

  /** Replaces the slot of a worker id. */
  WorkerPool with(int number, Slot slot) {
    boolean inQuarantine = slot.lease == null && slot.reservedUntilMillis > 0;
    boolean isFree = slot.lease == null && !inQuarantine;
    return new WorkerPool(
        bits,
        layout,
        slots.put(number, slot),
        inQuarantine
            ? reserved.put(new Reservation(slot.reservedUntilMillis, number), number)
            : reserved,
        isFree ? free.put(number, true) : free.remove(number));
  }

  long digest() {
    Digest digest = new Digest(bits).add(slots.digest());
    return (layout == null ? digest : digest.add(layout.epochMillis()).add(layout.counterBits()))
        .value();
  }
}
