package io.lockstep.http.reports;

import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.frontend.request.Times;
import io.lockstep.raft.bytes.Bytes;
import java.util.BitSet;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Divides a period into cells, and marks those in which each owner has waited or held, or in which
 * each name was wanted or held. Its size does not depend on the number of grants.
 */
final class Timeline implements SpanScan.Report {
  static final int CELLS = 600;

  private static final class Lane {
    final BitSet waits = new BitSet();
    final BitSet holds = new BitSet();
    final BitSet expired = new BitSet();
    final BitSet forced = new BitSet();
    final BitSet deadlocks = new BitSet();
    long grants;
  }

  private final SortedMap<Bytes, Lane> lanes = new TreeMap<>();
  private final Lane others = new Lane();
  private final long sinceMillis;
  private final long untilMillis;
  private final int lanesMax;
  private final boolean byName;

  Timeline(long sinceMillis, long untilMillis, int lanesMax, boolean byName) {
    this.byName = byName;
    this.sinceMillis = sinceMillis;
    this.untilMillis = Math.max(sinceMillis + 1, untilMillis);
    this.lanesMax = lanesMax;
  }

  @Override
  public void add(SpanScan.Span span) {
    long end = span.endMillis();
    if (span.startMillis() > untilMillis || end < sinceMillis) {
      return;
    }
    Bytes label = byName ? span.name() : Bytes.utf8(span.owner());
    Lane lane =
        lanes.size() < lanesMax
            ? lanes.computeIfAbsent(label, _ -> new Lane())
            : lanes.getOrDefault(label, others);
    if (span.waitedMillis() > 0) {
      mark(lane.waits, span.startMillis(), span.waitEndMillis());
    }
    if (span.hasGrant() && span.waitEndMillis() <= untilMillis) {
      lane.grants++;
      mark(lane.holds, span.waitEndMillis(), end);
    }
    switch (span.outcome()) {
      case EXPIRED -> mark(lane.expired, end, end);
      case FORCED -> mark(lane.forced, end, end);
      case DEADLOCK -> mark(lane.deadlocks, end, end);
      case null, default -> {}
    }
  }

  private void mark(BitSet cells, long from, long to) {
    if (from <= untilMillis && to >= sinceMillis) {
      cells.set(cell(from), cell(to) + 1);
    }
  }

  private int cell(long millis) {
    return Math.clamp((millis - sinceMillis) * CELLS / (untilMillis - sinceMillis), 0, CELLS - 1);
  }

  @Override
  public void write(JsonWriter json) {
    json.field("since_time", Times.text(sinceMillis)).field("until_time", Times.text(untilMillis));
    json.field("cells", CELLS).name("lanes").beginArray();
    lanes.forEach((label, lane) ->
        writeLane(
            byName ? json.begin().key("name", label) : json.begin().field("owner", label.utf8()),
            lane));
    if (!others.waits.isEmpty() || !others.holds.isEmpty()) {
      writeLane(json.begin(), others);
    }
    json.endArray();
  }

  private static void writeLane(JsonWriter json, Lane lane) {
    json.field("grants", lane.grants);
    writeRuns(json.name("waits"), lane.waits);
    writeRuns(json.name("holds"), lane.holds);
    writeRuns(json.name("expired"), lane.expired);
    writeRuns(json.name("forced"), lane.forced);
    writeRuns(json.name("deadlocks"), lane.deadlocks);
    json.end();
  }

  private static void writeRuns(JsonWriter json, BitSet cells) {
    json.beginArray();
    int from = cells.nextSetBit(0);
    while (from >= 0) {
      int end = cells.nextClearBit(from);
      json.beginArray().value(from).value(end).endArray();
      from = cells.nextSetBit(end);
    }
    json.endArray();
  }
}
