package io.lockstep.client.internal;

import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The cluster that a client uses, and the clusters that a restore or a recovery has replaced. */
final class KnownCluster {
  private static final Pattern ID = Pattern.compile("[0-9a-f]{32}");
  private static final Pattern EPOCH = Pattern.compile("\\d{1,18}");
  private static final int HALF_ID_LENGTH = 16;
  private static final int REPLACED_MAX = 16;
  private static final long UNKNOWN_EPOCH = -1;

  enum Verdict {
    CURRENT,
    REPLACED,
    /** The epoch is lower: the cluster was recreated, or its successor does not name it. */
    OLDER
  }

  private record State(String id, long epoch, List<String> replaced) {
    boolean hasReplaced(String other) {
      return !other.equals(id) && (replaced.contains(other) || succeeds(id, other));
    }
  }

  private final AtomicReference<State> state =
      new AtomicReference<>(new State("", UNKNOWN_EPOCH, List.of()));

  private static long epochOf(ResponseStream response) {
    String epoch = response.header("Lockstep-Epoch").orElse("");
    return EPOCH.matcher(epoch).matches() ? Long.parseLong(epoch) : UNKNOWN_EPOCH;
  }

  /** The id of a cluster from a restore or a recovery ends as that of its predecessor begins. */
  private static boolean succeeds(String later, String earlier) {
    return later.regionMatches(HALF_ID_LENGTH, earlier, 0, HALF_ID_LENGTH);
  }

  /** Returns the empty string until a response has named a cluster. */
  String id() {
    return state.get().id;
  }

  /** Returns the id that a write must demand, or null if the cluster has no predecessor. */
  @Nullable String idForWrites() {
    State known = state.get();
    return known.epoch > 0 ? known.id : null;
  }

  boolean hasReplaced(String id) {
    return state.get().hasReplaced(id);
  }

  /**
   * Classifies the cluster of a response, and adopts it if it is a successor or was recreated.
   *
   * @param gone a cluster for which no endpoint responds, so that an older one may follow it
   */
  Verdict observe(ResponseStream response, @Nullable String gone) {
    String id = response.clusterId;
    while (true) {
      State known = state.get();
      if ((id.equals(known.id) && known.epoch != UNKNOWN_EPOCH) || !ID.matcher(id).matches()) {
        return Verdict.CURRENT;
      } else if (known.hasReplaced(id)) {
        return Verdict.REPLACED;
      }
      long epoch = epochOf(response);
      List<String> replaced = known.replaced;
      if (succeeds(id, known.id) || (known.epoch != UNKNOWN_EPOCH && epoch > known.epoch)) {
        replaced =
            Stream.concat(Stream.of(known.id), replaced.stream()).limit(REPLACED_MAX).toList();
        // A starting node omits the epoch.
        epoch = epoch == UNKNOWN_EPOCH ? Math.max(0, known.epoch) + 1 : epoch;
      } else if (known.epoch > Math.max(0, epoch) && !known.id.equals(gone)) {
        return Verdict.OLDER;
      }
      if (state.compareAndSet(known, new State(id, epoch, replaced))) {
        return Verdict.CURRENT;
      }
    }
  }
}
