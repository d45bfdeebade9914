package io.lockstep.client.internal;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The grants that cannot end while the present thread waits: those of the tasks that it runs in,
 * and its re-entrant locks. Other grants belong to no thread. All clients of a process share this.
 */
final class EnclosingGrants {
  private static final ThreadLocal<@Nullable List<HeldGrant>> GRANTS = new ThreadLocal<>();

  private EnclosingGrants() {}

  /** Returns LEASE:TOKEN for each grant, the outermost first. */
  static List<String> names() {
    List<HeldGrant> grants = GRANTS.get();
    return grants == null
        ? List.of()
        : grants.stream().map(grant -> grant.id.lease() + ":" + grant.token()).toList();
  }

  static void add(HeldGrant grant) {
    List<HeldGrant> grants = GRANTS.get();
    if (grants == null) {
      grants = new ArrayList<>();
      GRANTS.set(grants);
    }
    grants.add(grant);
  }

  static void remove(HeldGrant grant) {
    List<HeldGrant> grants = GRANTS.get();
    if (grants != null && grants.remove(grant) && grants.isEmpty()) {
      GRANTS.remove();
    }
  }

  /** Returns the work under a grant for a new thread, whose end the present thread awaits. */
  static Runnable inside(HeldGrant grant, Runnable work) {
    List<HeldGrant> grants = new ArrayList<>(Objects.requireNonNullElse(GRANTS.get(), List.of()));
    grants.add(grant);
    return () -> {
      GRANTS.set(grants);
      work.run();
    };
  }
}
