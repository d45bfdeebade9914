package io.lockstep.kv.command;

import io.lockstep.kv.map.Digest;
import io.lockstep.raft.bytes.ByteReader;
import io.lockstep.raft.bytes.ByteWriter;
import java.util.Locale;

/**
 * The calendar of a job. The state machine only stores and compares these texts, because members
 * can have different rules for a zone.
 *
 * @param graceMillis how long after a due time the job may begin without being late
 */
public record JobSchedule(String cron, String zone, long graceMillis) {
  public static final int CRON_CHARS_MAX = 256;

  /** Identifies the due times, so it ignores the grace. Never 0. */
  public long id() {
    return new Digest(0).add(cron.toLowerCase(Locale.ROOT)).add(zone).value() | 1;
  }

  public void write(ByteWriter out) {
    out.text(cron).text(zone).varint(graceMillis);
  }

  public static JobSchedule read(ByteReader in) {
    return new JobSchedule(FieldCodec.text(in), FieldCodec.text(in), FieldCodec.millis(in));
  }

  public Digest addTo(Digest digest) {
    return digest.add(cron).add(zone).add(graceMillis);
  }
}
