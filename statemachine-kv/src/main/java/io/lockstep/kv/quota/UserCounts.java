package io.lockstep.kv.quota;

import io.lockstep.kv.map.OrderedMap;

/** A number for each user. Immutable. It is computed from other state, so it has no digest. */
public final class UserCounts {
  /** 0 for all users. */
  public static final UserCounts ZERO = new UserCounts(OrderedMap.natural((user, count) -> 0));

  private final OrderedMap<String, Long> counts;

  private UserCounts(OrderedMap<String, Long> counts) {
    this.counts = counts;
  }

  public long of(String user) {
    Long count = counts.get(user);
    return count == null ? 0 : count;
  }

  /** The number of users whose number is not 0. */
  public int users() {
    return counts.size();
  }

  public UserCounts plus(String user, long delta) {
    long sum = of(user) + delta;
    return new UserCounts(sum == 0 ? counts.remove(user) : counts.put(user, sum));
  }
}
