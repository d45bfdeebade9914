package io.lockstep.client.internal;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The re-entrant locks that each thread holds through one client. */
final class ThreadHolds {
  /** One grant and its entries. Only its thread uses it. */
  static final class Hold {
    final HeldGrant grant;
    final boolean shared;
    private long reads;
    private long writes;

    private Hold(HeldGrant grant, boolean shared) {
      this.grant = grant;
      this.shared = shared;
    }

    long count(boolean read) {
      return read ? reads : writes;
    }

    void add(boolean read, int entries) {
      reads += read ? entries : 0;
      writes += read ? 0 : entries;
    }

    boolean isUnlocked() {
      return reads + writes == 0;
    }

    boolean isFor(List<String> names) {
      return Set.copyOf(names).equals(Set.copyOf(grant.names()));
    }
  }

  @SuppressWarnings("ThreadLocalUsage") // A thread has an entry only while it holds a lock.
  private final ThreadLocal<@Nullable Map<String, Hold>> holds = new ThreadLocal<>();

  /** Returns this thread's hold of any of these names, or null. */
  @Nullable Hold find(List<String> names) {
    Map<String, Hold> own = holds.get();
    for (int i = 0; own != null && i < names.size(); i++) {
      Hold hold = own.get(names.get(i));
      if (hold != null) {
        return hold;
      }
    }
    return null;
  }

  void add(HeldGrant grant, boolean shared) {
    Map<String, Hold> own = holds.get();
    if (own == null) {
      own = new HashMap<>();
      holds.set(own);
    }
    Hold hold = new Hold(grant, shared);
    hold.add(shared, 1);
    EnclosingGrants.add(grant);
    for (String name : grant.names()) {
      own.put(name, hold);
    }
  }

  void remove(Hold hold) {
    EnclosingGrants.remove(hold.grant);
    Map<String, Hold> own = holds.get();
    if (own != null) {
      hold.grant.names().forEach(own::remove);
      if (own.isEmpty()) {
        holds.remove();
      }
    }
  }
}
