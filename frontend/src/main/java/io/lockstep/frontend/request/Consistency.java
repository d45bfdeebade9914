package io.lockstep.frontend.request;

/**
 * The consistency that a client requires of a read, from the parameters {@code consistency}, {@code
 * min_revision} and {@code max_staleness}.
 */
public sealed interface Consistency {
  /** The read sees every write acknowledged before it began. This is the default. */
  record Linearizable() implements Consistency {}

  /** The read sees the serving node's own state, however old it is. */
  record Stale() implements Consistency {}

  /**
   * The read sees the serving node's own state, if that state is recent enough. At least one of the
   * two limits is set.
   *
   * @param minRevision the node waits until its state has reached this revision; 0 for no wait
   * @param maxStalenessMillis the longest allowed time since the state was last confirmed to be
   *     current; 0 for no limit
   */
  record Bounded(long minRevision, long maxStalenessMillis) implements Consistency {}

  /** The longest {@code max_staleness}. */
  long STALENESS_MILLIS_MAX = 86_400_000;

  /** Reads the parameters. Throws if they contradict each other. */
  static Consistency of(Query query) {
    String level = query.text("consistency");
    long minRevision = query.revision("min_revision");
    String text = query.text("max_staleness");
    long maxStaleness =
        text == null ? 0 : Durations.millis("max_staleness", text, 1, STALENESS_MILLIS_MAX);
    boolean bounded = minRevision != 0 || text != null;
    return switch (level) {
      case null -> bounded ? new Bounded(minRevision, maxStaleness) : new Linearizable();
      case "linearizable" -> {
        if (bounded) {
          throw Query.bad(
              "consistency",
              "cannot be linearizable together with min_revision or max_staleness: omit consistency"
                  + " to read within those bounds");
        }
        yield new Linearizable();
      }
      case "stale" -> {
        if (bounded) {
          throw Query.bad(
              "consistency",
              "cannot be stale together with min_revision or max_staleness: omit consistency to"
                  + " read within those bounds");
        }
        yield new Stale();
      }
      default ->
          throw Query.bad(
              "consistency",
              "must be linearizable or stale; for something in between send min_revision=41 or"
                  + " max_staleness=2s instead");
    };
  }

  /**
   * Throws if {@code min_revision} is greater than {@code at_revision}: no read can satisfy both.
   *
   * @param atRevision the past revision that the client requested; 0 for the current one
   */
  default void requireReaches(long atRevision) {
    if (atRevision != 0 && this instanceof Bounded bounded && bounded.minRevision() > atRevision) {
      throw Query.bad("min_revision", "must not be greater than at_revision: omit one of them");
    }
  }

  /**
   * The value of the {@code Lockstep-Consistency} response header; null for a linearizable read,
   * which does not get that header.
   */
  default @org.jspecify.annotations.Nullable String label() {
    return switch (this) {
      case Linearizable linearizable -> null;
      case Stale stale -> "stale";
      case Bounded(long minRevision, long maxStaleness) ->
          minRevision == 0
              ? "max_staleness"
              : maxStaleness == 0 ? "min_revision" : "min_revision, max_staleness";
    };
  }
}
