package io.lockstep.client.internal;

import io.lockstep.client.Quotas.Limit;
import java.util.AbstractMap;
import java.util.Collections;
import java.util.EnumMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The usage of a prefix or a user. A program for 0.3.0 fails if it meets a later constant of {@link
 * Limit}, and one for 0.4.0 may ask for {@link Limit#HISTORY_BYTES} of any quota. So the entries
 * omit the later limits that are not set, but {@link #get} finds them.
 */
final class UsedLimits extends AbstractMap<Limit, Long> {
  private final Map<Limit, Long> all;
  private final Map<Limit, Long> listed = new EnumMap<>(Limit.class);

  UsedLimits(Map<Limit, Long> all, Map<Limit, Long> quota) {
    this.all = all;
    all.forEach(
        (limit, used) -> {
          if (limit.compareTo(Limit.HISTORY_BYTES) < 0 || quota.containsKey(limit)) {
            listed.put(limit, used);
          }
        });
  }

  @Override
  public @Nullable Long get(@Nullable Object limit) {
    return all.get(limit);
  }

  @Override
  public Set<Map.Entry<Limit, Long>> entrySet() {
    return Collections.unmodifiableMap(listed).entrySet();
  }
}
