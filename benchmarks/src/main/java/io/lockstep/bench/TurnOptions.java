package io.lockstep.bench;

import static java.util.Objects.requireNonNullElse;

import io.lockstep.bench.compare.Effort;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that say how often and how long each product has each work. */
final class TurnOptions {
  @Option(names = "--turns", converter = Positive.class, description = "for each work (default: 4)")
  private @Nullable Integer turns;

  @Option(
      names = "--seconds",
      converter = Positive.class,
      description = "for each turn (default: 1)")
  private @Nullable Integer seconds;

  @Option(
      names = "--rounds",
      converter = Positive.class,
      description = "of each long operation, such as a restart (default: 2)")
  private @Nullable Integer rounds;

  /** The preset, with what the user has chosen instead. */
  Effort applyTo(Effort preset) {
    return new Effort(
        preset.warmup(),
        requireNonNullElse(turns, preset.turns()),
        requireNonNullElse(seconds, preset.seconds()),
        requireNonNullElse(rounds, preset.rounds()),
        preset.keys(),
        preset.leases());
  }
}
