package io.lockstep.kv.primitive;

import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.map.Digest;
import io.lockstep.kv.map.MapEntries;
import io.lockstep.kv.map.OrderedMap;
import io.lockstep.kv.primitive.OncePeriods.Claimed;
import io.lockstep.raft.Invariant;
import io.lockstep.raft.bytes.Bytes;
import org.jspecify.annotations.Nullable;

/** All latches and all once-per-period work, by name. Immutable; a change takes O(log n). */
public final class LatchOnceTable {
  /** No latches and no work. */
  public static final LatchOnceTable EMPTY =
      new LatchOnceTable(
          OrderedMap.natural((name, latch) -> new Digest(latch.digest()).add(name).value()),
          OrderedMap.natural((name, once) -> new Digest(once.digest()).add(name).value()),
          OrderedMap.natural((lease, work) -> 0),
          0);

  /** One period of the work with this name. */
  public record Work(Bytes name, Bytes period) {}

  private final OrderedMap<Bytes, Latch> latches;
  private final OrderedMap<Bytes, OncePeriods> onces;
  private final OrderedMap<LeaseId, Work> claims;
  private final long weightBytes;

  private LatchOnceTable(
      OrderedMap<Bytes, Latch> latches,
      OrderedMap<Bytes, OncePeriods> onces,
      OrderedMap<LeaseId, Work> claims,
      long weightBytes) {
    this.latches = latches;
    this.onces = onces;
    this.claims = claims;
    this.weightBytes = weightBytes;
  }

  /** The latch with this name; null if no party has arrived. */
  public @Nullable Latch latch(Bytes name) {
    return latches.get(name);
  }

  /**
   * Adds the arrival of a party.
   *
   * @param latch the latch before the arrival
   */
  public LatchOnceTable arrived(Bytes name, Latch latch, Bytes id) {
    return new LatchOnceTable(
        latches.put(name, latch.with(id)),
        onces,
        claims,
        weightBytes + growth(name, latches.get(name), id));
  }

  /**
   * How much an arrival adds to {@link #weightBytes}.
   *
   * @param latch the latch before the arrival; null if no party has arrived
   */
  public static long growth(Bytes name, @Nullable Latch latch, Bytes id) {
    long newLatch = latch == null ? Latch.WEIGHT_BYTES + name.length() : 0;
    return newLatch + Latch.ARRIVAL_WEIGHT_BYTES + id.length();
  }

  /** Removes a latch. */
  public LatchOnceTable without(Bytes name) {
    Latch latch = latches.require(name);
    long weight = Latch.WEIGHT_BYTES + name.length();
    for (Bytes id : latch.arrived().keys()) {
      weight += Latch.ARRIVAL_WEIGHT_BYTES + id.length();
    }
    return new LatchOnceTable(latches.remove(name), onces, claims, weightBytes - weight);
  }

  /** Removes all finished periods of the work {@code name}. The work must have no current claim. */
  public LatchOnceTable withoutOnce(Bytes name) {
    Invariant.check(once(name).running().isEmpty(), "the work to remove has no current claim");
    return with(name, OncePeriods.EMPTY, claims);
  }

  /** The claimed and finished periods of the work {@code name}. */
  public OncePeriods once(Bytes name) {
    OncePeriods once = onces.get(name);
    return once == null ? OncePeriods.EMPTY : once;
  }

  /** The work that a lease claims; null if it claims none. */
  public @Nullable Work workOf(LeaseId lease) {
    return claims.get(lease);
  }

  /** The leases that hold a claim. */
  public MapEntries<LeaseId, ?> leases() {
    return claims;
  }

  /** Adds a claim. The caller removes it with {@link #freed} when its lease ends. */
  public LatchOnceTable claimed(Bytes name, Bytes period, Claimed claim) {
    return with(
        name, once(name).claimed(period, claim), claims.put(claim.lease(), new Work(name, period)));
  }

  /** Removes the claim of a lease, so that its period can be claimed again. */
  public LatchOnceTable freed(LeaseId lease, Work work) {
    return with(work.name(), once(work.name()).freed(work.period()), claims.remove(lease));
  }

  /** Marks a period as finished. The caller must have removed its claim. */
  public LatchOnceTable finished(Bytes name, Bytes period, long token) {
    return with(name, once(name).finished(period, token), claims);
  }

  /** Removes a finished period, so that it can be claimed again. */
  public LatchOnceTable reopened(Bytes name, Bytes period) {
    return with(name, once(name).reopened(period), claims);
  }

  private LatchOnceTable with(Bytes name, OncePeriods once, OrderedMap<LeaseId, Work> newClaims) {
    long before =
        (long) once(name).periodCount() * (OncePeriods.PERIOD_WEIGHT_BYTES + name.length());
    long after = (long) once.periodCount() * (OncePeriods.PERIOD_WEIGHT_BYTES + name.length());
    OrderedMap<Bytes, OncePeriods> newOnces =
        once.periodCount() == 0 ? onces.remove(name) : onces.put(name, once);
    return new LatchOnceTable(latches, newOnces, newClaims, weightBytes - before + after);
  }

  /** The number of latches. */
  public int latchCount() {
    return latches.size();
  }

  /** All latches, by name. */
  public MapEntries<Bytes, Latch> latches() {
    return latches;
  }

  /** The latches in name order, starting at {@code name}. */
  public MapEntries<Bytes, Latch> latches(Bytes name) {
    return latches.startingAt(name);
  }

  /** The number of names with once-per-period work. */
  public int onceCount() {
    return onces.size();
  }

  /** All once-per-period work, by name. */
  public MapEntries<Bytes, OncePeriods> onces() {
    return onces;
  }

  /** The once-per-period work in name order, starting at {@code name}. */
  public MapEntries<Bytes, OncePeriods> onces(Bytes name) {
    return onces.startingAt(name);
  }

  public long weightBytes() {
    return weightBytes;
  }

  public long digest() {
    return new Digest(latches.digest()).add(onces.digest()).value();
  }
}
