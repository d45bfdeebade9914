package io.lockstep.kv.lock;

import io.lockstep.kv.map.Surcharge;
import java.util.AbstractList;
import java.util.Arrays;
import java.util.List;
import java.util.RandomAccess;

/**
 * The ended grants that a lock remembers, oldest first. It keeps their weight, because each change
 * of the lock needs that. Immutable.
 */
final class PastGrants extends AbstractList<PastGrant> implements RandomAccess {
  private static final long GRANT_BYTES = 64;
  private static final PastGrants NONE = new PastGrants(new PastGrant[0], 0, 0);

  private final PastGrant[] grants;
  private final long weightBytes;
  private final long surchargeBytes;

  private PastGrants(PastGrant[] grants, long weightBytes, long surchargeBytes) {
    this.grants = grants;
    this.weightBytes = weightBytes;
    this.surchargeBytes = surchargeBytes;
  }

  static PastGrants of(List<PastGrant> grants) {
    if (grants instanceof PastGrants past) {
      return past;
    }
    return grants.isEmpty()
        ? NONE
        : new PastGrants(
            grants.toArray(PastGrant[]::new),
            grants.stream().mapToLong(PastGrants::weightOf).sum(),
            grants.stream().mapToLong(PastGrants::surchargeOf).sum());
  }

  /** Adds a grant, and drops the oldest if there is no room. */
  PastGrants with(PastGrant latest) {
    boolean full = grants.length == Lock.PAST_MAX;
    PastGrant[] kept = Arrays.copyOfRange(grants, full ? 1 : 0, grants.length + 1);
    kept[kept.length - 1] = latest;
    return new PastGrants(
        kept,
        weightBytes + weightOf(latest) - (full ? weightOf(grants[0]) : 0),
        surchargeBytes + surchargeOf(latest) - (full ? surchargeOf(grants[0]) : 0));
  }

  long weightBytes() {
    return weightBytes;
  }

  @Override
  public PastGrant get(int index) {
    return grants[index];
  }

  @Override
  public int size() {
    return grants.length;
  }

  private static long weightOf(PastGrant grant) {
    return GRANT_BYTES + grant.owner().length() + grant.reason().length();
  }

  /** See {@link Surcharge}. */
  long surchargeBytes() {
    return surchargeBytes;
  }

  private static long surchargeOf(PastGrant grant) {
    return Surcharge.of(grant.owner()) + Surcharge.of(grant.reason());
  }
}
