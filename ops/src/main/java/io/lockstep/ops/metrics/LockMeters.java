package io.lockstep.ops.metrics;

import io.lockstep.kv.KvStateMachine;
import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.GuardKind;
import io.lockstep.kv.command.LockKind;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.watch.Event;
import io.lockstep.kv.watch.EventLog;
import io.lockstep.kv.watch.LockTimes;
import io.lockstep.kv.watch.LockTimes.Outcome;
import io.lockstep.raft.bytes.Bytes;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongPredicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts waits, grants and refused writes. A node counts only the entries that it has appended and
 * applies as the leader. So the sum over all nodes has no entry twice, also after a replay.
 */
public final class LockMeters implements KvStateMachine.Listener {
  private static final Logger LOG = LoggerFactory.getLogger(LockMeters.class);
  private static final long LOG_PAUSE_NANOS = 1_000_000_000;
  private static final Duration[] TIMES =
      LongStream.of(
              1,
              10,
              100,
              500,
              1_000,
              5_000,
              15_000,
              60_000,
              300_000,
              900_000,
              3_600_000,
              14_400_000,
              86_400_000)
          .mapToObj(Duration::ofMillis)
          .toArray(Duration[]::new);

  private record Meters(Timer waits, Timer holds, Counter deadlocks, Map<Outcome, Counter> ends) {}

  private final LongPredicate leadsIn;
  private final LockSeries<Meters> meters;
  private final LockSeries<Counter> refusals;
  private final LockSeries<Counter> attempts;
  private long loggedAt = System.nanoTime() - LOG_PAUSE_NANOS;

  /** {@code leadsIn} tells whether this node is the leader of a term. */
  public LockMeters(NodeMetrics metrics, List<String> prefixes, LongPredicate leadsIn) {
    this.leadsIn = leadsIn;
    MeterRegistry registry = metrics.registry();
    meters =
        new LockSeries<>(
            Stream.of(LockKind.values()).map(ObjectKind::of).toList(),
            prefixes,
            tags -> meters(registry, tags));
    attempts =
        new LockSeries<>(
            LockProblemMeters.KINDS,
            prefixes,
            tags ->
                Counter.builder("lockstep.lock.attempts.refused")
                    .description("Attempts without a wait that found the name held")
                    .tags(tags)
                    .register(registry));
    refusals =
        new LockSeries<>(
            Stream.of(GuardKind.values()).map(GuardKind::object).toList(),
            prefixes,
            tags ->
                Counter.builder("lockstep.guard.refusals")
                    .description(
                        "Writes refused because the grant in their condition, such as If-Lock, had"
                            + " ended")
                    .tags(tags)
                    .register(registry));
  }

  private static Meters meters(MeterRegistry registry, Tags tags) {
    Map<Outcome, Counter> ends = new EnumMap<>(Outcome.class);
    for (Outcome end : Outcome.values()) {
      Counter.Builder counter =
          end.endsGrant()
              ? Counter.builder("lockstep.lock.grants.ended").description("Grants by their end")
              : Counter.builder("lockstep.lock.waits.ended").description("Waits by their end");
      ends.put(end, counter.tags(tags).tag("end", end.text()).register(registry));
    }
    return new Meters(
        timer("lockstep.lock.wait", "Time in the queue").tags(tags).register(registry),
        timer("lockstep.lock.hold", "Time from a grant to its end").tags(tags).register(registry),
        Counter.builder("lockstep.lock.deadlocks.ended")
            .description("Waits that ended in a deadlock")
            .tags(tags)
            .register(registry),
        ends);
  }

  private static Timer.Builder timer(String name, String description) {
    return Timer.builder(name).description(description).serviceLevelObjectives(TIMES);
  }

  @Override
  public void applied(long term, AppliedResult result, EventLog log, long revisionBefore) {
    if (!leadsIn.test(term)) {
      return;
    }
    if (result.result() instanceof Failure.StaleToken(GuardKind kind, Bytes name, _, _)
        && !result.replayed()) {
      refusals.of(kind.object(), name).increment();
    }
    for (long revision = log.latest().number();
        revision > Math.max(revisionBefore, log.compacted());
        revision--) {
      for (Event event : log.at(revision).events()) {
        if (event instanceof Event.OfGrant change) {
          count(change);
        }
      }
    }
  }

  @Override
  public void refused(long term, ObjectKind kind, Bytes name) {
    if (leadsIn.test(term)) {
      attempts.of(kind, name).increment();
    }
  }

  private void count(Event.OfGrant change) {
    LockTimes times = change.times();
    if (times == null) {
      return;
    }
    Meters series = meters.of(ObjectKind.of(change.kind()), change.name());
    Objects.requireNonNull(series.ends().get(times.outcome())).increment();
    if (times.endsDeadlock()) {
      series.deadlocks().increment();
      logDeadlock(change, times);
    }
    if (times.outcome().endsGrant()) {
      series.holds().record(Duration.ofMillis(times.heldMillis()));
    } else {
      series.waits().record(Duration.ofMillis(times.waitedMillis()));
    }
  }

  /** Logs at most one line a second, because clients decide how many deadlocks there are. */
  private void logDeadlock(Event.OfGrant change, LockTimes times) {
    if (System.nanoTime() - loggedAt >= LOG_PAUSE_NANOS) {
      loggedAt = System.nanoTime();
      String wait = "of '" + times.waiter() + "' for '" + change.name().utf8() + "'";
      LOG.warn(
          "the wait {} ended in a deadlock after {} ms: take locks in one order everywhere",
          wait.replaceAll("[\\p{C}\\p{Zl}\\p{Zp}]", "?"),
          times.waitedMillis());
    }
  }
}
