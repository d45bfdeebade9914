package io.lockstep.bench.compare;

import java.util.Locale;

/**
 * The durations and sizes of a comparison.
 *
 * @param warmup the seconds of puts before the first turn
 * @param turns of each work
 * @param seconds of each turn
 * @param rounds of each work that starts or kills nodes, and of the mass expiry
 * @param keys at a restart
 * @param leases that expire at once
 */
public record Effort(int warmup, int turns, int seconds, int rounds, int keys, int leases) {
  public static final Effort FULL =
      new Effort(
          /* warmup= */ 30,
          /* turns= */ 4,
          /* seconds= */ 1,
          /* rounds= */ 2,
          /* keys= */ 1_000_000,
          /* leases= */ 100_000);
  public static final Effort QUICK =
      new Effort(
          /* warmup= */ 15,
          /* turns= */ 2,
          /* seconds= */ 1,
          /* rounds= */ 1,
          /* keys= */ 200_000,
          /* leases= */ 100_000);

  /** For works that need only turns of one second. */
  public static Effort ofTurns(int warmup, int turns) {
    return new Effort(warmup, turns, 1, FULL.rounds, FULL.keys, FULL.leases);
  }

  /** The text of a row. */
  String describe(Work work) {
    return work.text
        .replace("{keys}", String.format(Locale.ROOT, "%,d", keys))
        .replace("{leases}", String.format(Locale.ROOT, "%,d", leases));
  }
}
