package io.lockstep.http.reports;

import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.raft.bytes.Bytes;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Finds the names with the greatest total time of waits in a period. The standby of an election
 * waits for hours without any harm, so there the waits that begin and end within the period decide
 * first.
 */
final class WaitRanking implements SpanScan.Report {
  /** Of more names, the ranking forgets the cheaper half. */
  static final int NAMES_MAX = 4_096;

  private static final class Total {
    final Bytes name;
    long waits;
    long failed;
    long waiting;
    long millis;
    long withinMillis;
    long longestMillis;

    Total(Bytes name) {
      this.name = name;
    }
  }

  private final Map<Bytes, Total> totals = new HashMap<>();
  private final long sinceMillis;
  private final long untilMillis;
  private final int limit;
  private final boolean hasStandbys;
  private boolean isExact = true;

  WaitRanking(long sinceMillis, long untilMillis, int limit, boolean hasStandbys) {
    this.hasStandbys = hasStandbys;
    this.untilMillis = untilMillis;
    this.sinceMillis = sinceMillis;
    this.limit = limit;
  }

  @Override
  public void add(SpanScan.Span span) {
    long millis =
        Math.min(span.waitEndMillis(), untilMillis) - Math.max(span.startMillis(), sinceMillis);
    if (millis <= 0) {
      return;
    }
    Total total = totals.computeIfAbsent(span.name(), Total::new);
    total.waits++;
    total.millis += millis;
    total.withinMillis += span.outcome() != null && millis == span.waitedMillis() ? millis : 0;
    total.longestMillis = Math.max(total.longestMillis, span.waitedMillis());
    if (span.outcome() == null) {
      total.waiting++;
    } else if (!span.hasGrant()) {
      total.failed++;
    }
    if (totals.size() > NAMES_MAX) {
      isExact = false;
      ranked().skip(NAMES_MAX / 2).toList().forEach(cheap -> totals.remove(cheap.name));
    }
  }

  private Stream<Total> ranked() {
    return totals.values().stream()
        .sorted(
            Comparator.<Total>comparingLong(total -> hasStandbys ? -total.withinMillis : 0)
                .thenComparingLong(total -> -total.millis));
  }

  @Override
  public void write(JsonWriter json) {
    json.name("items").beginArray();
    for (Total total : ranked().limit(limit).toList()) {
      json.begin()
          .key("name", total.name)
          .field("waited_ms", total.millis)
          .field("longest_wait_ms", total.longestMillis)
          .field("waits", total.waits)
          .field("failed", total.failed)
          .field("waiting", total.waiting)
          .end();
    }
    json.endArray().field("exact", isExact);
  }
}
