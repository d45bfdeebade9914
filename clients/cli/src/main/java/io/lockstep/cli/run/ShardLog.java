package io.lockstep.cli.run;

import io.lockstep.cli.common.Durations;
import io.lockstep.cli.common.Output;
import io.lockstep.cli.common.Text;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * Writes a worker's lines about its shards. Changes that come close together share a line. Only the
 * thread of the {@link ShardSupervisor} uses it.
 */
final class ShardLog {
  /** A line waits this long for further changes of its kind. */
  private static final long COLLECT_NANOS = Duration.ofMillis(500).toNanos();

  private final Output output;
  private final String group;
  private final boolean quiet;
  private final Duration ttl;
  private final LongSupplier nanoClock;
  private final BitSet gained = new BitSet();
  private final BitSet lost = new BitSet();
  private final BitSet overdue = new BitSet();
  private String worker = "";
  private int owned;
  private long firstPendingAt;

  /** A quiet log writes only warnings. */
  ShardLog(Output output, String group, boolean quiet, Duration ttl, LongSupplier nanoClock) {
    this.output = output;
    this.group = group;
    this.quiet = quiet;
    this.ttl = ttl;
    this.nanoClock = nanoClock;
  }

  void joined(String name, int count) {
    flush();
    worker = name;
    note("joined '" + group + "', which has " + Text.count(count, "shard") + ", as '" + name + "'");
  }

  void gained(List<Integer> shards) {
    if (!lost.isEmpty()) {
      flush();
    }
    collect(gained, shards);
    owned += shards.size();
  }

  void lost(List<Integer> shards) {
    if (!gained.isEmpty()) {
      flush();
    }
    collect(lost, shards);
    owned -= shards.size();
  }

  /** The shard's command still runs one ttl after it was asked to end. */
  void overdue(int shard) {
    collect(overdue, List.of(shard));
  }

  void removed() {
    flush();
    output.warn(
        "an operator has removed this worker from '%s': its commands get SIGTERM now, and SIGKILL"
                .formatted(group)
            + " if they still run when its lease ends");
  }

  /** Writes the lines that have waited long enough. */
  void tick() {
    if (nanoClock.getAsLong() - firstPendingAt >= COLLECT_NANOS) {
      flush();
    }
  }

  void flush() {
    if (!gained.isEmpty()) {
      note("gained " + named(gained) + ", and owns " + owned);
    }
    if (!lost.isEmpty()) {
      note("no longer owns " + named(lost) + ", and keeps " + owned);
    }
    if (!overdue.isEmpty()) {
      output.warn(
          "the move of %s is overdue: %s %s after SIGTERM. Make the command exit on SIGTERM. To"
                  .formatted(
                      named(overdue),
                      overdue.cardinality() == 1
                          ? "its command still runs"
                          : "their commands still run",
                      Durations.format(ttl))
              + " force the move, kill the command, or end this worker with 'lockstep shards"
              + " remove %s %s'".formatted(group, worker));
    }
    gained.clear();
    lost.clear();
    overdue.clear();
  }

  private void collect(BitSet pending, List<Integer> shards) {
    if (gained.isEmpty() && lost.isEmpty() && overdue.isEmpty()) {
      firstPendingAt = nanoClock.getAsLong();
    }
    shards.forEach(pending::set);
  }

  private String named(BitSet shards) {
    String noun = shards.cardinality() == 1 ? "shard " : "shards ";
    return noun + Text.ranges(shards) + " of '" + group + "'";
  }

  private void note(String line) {
    if (!quiet) {
      output.note(line);
    }
  }
}
