package io.lockstep.kv.lease;

import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.work.WorkMeter;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Finds holders of shared locks in {@link SharedGrantExpiries}, and charges a meter for it. Owned
 * by one thread.
 *
 * <p>The index sorts the large holders of a lock on demand, and caches the result. Readers fill
 * that cache too, so it differs between members. This class charges as if it were the cache's only
 * user.
 */
public final class HolderSearch {
  private final WorkMeter meter;
  private final SortedMap<LockName, SharedGrantExpiries.SortInput> sorted = new TreeMap<>();

  public HolderSearch(WorkMeter meter) {
    this.meter = meter;
  }

  /** See {@link SharedGrantExpiries#of}. */
  public SharedGrantExpiries.Holders byExpiry(LeaseTable leases, LockName lock) {
    SharedGrantExpiries.Holders holders = index(leases, lock).of(lock);
    return () -> {
      meter.search(1);
      return holders.next();
    };
  }

  /** See {@link SharedGrantExpiries#last}. */
  public @Nullable LeaseId last(LeaseTable leases, LockName lock) {
    return index(leases, lock).last(lock);
  }

  /** See {@link SharedGrantExpiries#lastDelayMillis}. */
  public long lastDelayMillis(LeaseTable leases, LockName lock) {
    return index(leases, lock).lastDelayMillis(lock);
  }

  private SharedGrantExpiries index(LeaseTable leases, LockName lock) {
    SharedGrantExpiries index = leases.sharedGrantExpiries();
    SharedGrantExpiries.SortInput input = index.sortInput(lock);
    if (input.size() > 0 && !input.equals(sorted.put(lock, input))) {
      meter.search(input.size());
    }
    return index;
  }
}
