package io.lockstep.kv.watch;

import io.lockstep.kv.command.Fields;
import io.lockstep.kv.map.Digest;
import io.lockstep.raft.bytes.ByteReader;
import io.lockstep.raft.bytes.ByteReader.Malformed;
import io.lockstep.raft.bytes.ByteWriter;
import java.util.ArrayList;
import java.util.List;

/**
 * The latest times in which cluster time has stood still, the oldest first. A client holds its lock
 * during such a stop too, so the durations that operators see include them. No rule of the state
 * machine depends on them. Empty below level 11.
 */
public record Stops(List<Stop> latest) {
  public static final Stops NONE = new Stops(List.of());

  /** A shorter lag can come from the wait of a command between its two readings of clocks. */
  public static final long MILLIS_MIN = 1_000;

  /** Part of the format. */
  static final int COUNT_MAX = 64;

  /**
   * One stop.
   *
   * @param noticedMillis the cluster time of the first reading of the wall time after the stop
   */
  public record Stop(long noticedMillis, long millis) {}

  Stops plus(long noticedMillis, long millis) {
    if (millis < MILLIS_MIN) {
      return this;
    }
    List<Stop> all =
        new ArrayList<>(latest.subList(latest.size() == COUNT_MAX ? 1 : 0, latest.size()));
    all.add(new Stop(noticedMillis, millis));
    return new Stops(List.copyOf(all));
  }

  /** The real time between two cluster times. */
  public long elapsedMillis(long from, long to) {
    long elapsed = to - from;
    for (int i = latest.size() - 1; i >= 0 && latest.get(i).noticedMillis > from; i--) {
      elapsed += latest.get(i).noticedMillis <= to ? latest.get(i).millis : 0;
    }
    return elapsed;
  }

  Digest addTo(Digest digest) {
    latest.forEach(stop -> digest.add(stop.noticedMillis).add(stop.millis));
    return digest;
  }

  public void write(ByteWriter out) {
    out.varint(latest.size());
    latest.forEach(stop -> out.varint(stop.noticedMillis).varint(stop.millis));
  }

  public static Stops read(ByteReader in) {
    int count = in.count();
    if (count > COUNT_MAX) {
      throw new Malformed("too many stops of cluster time: " + count);
    }
    List<Stop> all = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      all.add(new Stop(Fields.number(in), Fields.number(in)));
    }
    return new Stops(List.copyOf(all));
  }
}
