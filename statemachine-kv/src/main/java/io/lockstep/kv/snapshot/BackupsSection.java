package io.lockstep.kv.snapshot;

import io.lockstep.kv.apply.State;
import io.lockstep.kv.command.BackupCodec;
import io.lockstep.kv.command.FieldCodec;
import io.lockstep.kv.command.Fields;
import io.lockstep.kv.primitive.BackupSchedule;
import io.lockstep.kv.primitive.BackupSchedule.Backup;
import io.lockstep.kv.primitive.BackupSchedule.Claim;
import io.lockstep.kv.primitive.BackupSchedule.FailedAttempt;
import io.lockstep.kv.primitive.BackupSchedule.Moment;
import io.lockstep.kv.primitive.BackupSchedule.Revocations;
import io.lockstep.raft.bytes.ByteReader;
import io.lockstep.raft.bytes.ByteWriter;
import io.lockstep.raft.spi.ItemReader;
import io.lockstep.raft.spi.ItemWriter;
import java.io.IOException;

/** Encodes the schedules of backups: one item for each, in the order of the names. */
final class BackupsSection {
  private BackupsSection() {}

  static void write(State state, ItemWriter out) throws IOException {
    Fields.writeCount(out, state.backups().size());
    for (var entry : state.backups()) {
      writeSchedule(out.begin().text(entry.key()), entry.value());
      out.end();
    }
  }

  private static void writeSchedule(ByteWriter out, BackupSchedule schedule) {
    writeMoment(out.varint(schedule.everyMillis()), schedule.since());
    Claim claim = schedule.claim();
    out.bool(claim != null);
    if (claim != null) {
      writeMoment(out.varint(claim.token()), claim.start());
      out.varint(claim.ttlMillis()).varint(claim.deadlineMillis());
    }
    Backup last = schedule.last();
    out.bool(last != null);
    if (last != null) {
      out.varint(last.token()).varint(last.revision()).text(last.place());
    }
    FailedAttempt failure = schedule.failure();
    out.bool(failure != null);
    if (failure != null) {
      out.varint(failure.token()).varint(failure.wallMillis()).text(failure.reason());
    }
    Revocations revocations = schedule.revocations(); // Always null below level 11.
    if (revocations != null) {
      out.varint(revocations.firstMillis()).varint(revocations.lastMillis());
      out.varint(revocations.lastIndex());
    }
  }

  private static void writeMoment(ByteWriter out, Moment moment) {
    out.varint(moment.wallMillis()).varint(moment.clusterMillis());
  }

  static void read(ItemReader in, StateBuilder state) throws IOException {
    String name = null;
    for (long left = Fields.readCount(in); left > 0; left--) {
      ByteReader item = in.next();
      name = Fields.ascending(name, BackupCodec.name(item));
      state.backups = state.backups.put(name, readSchedule(item));
      item.end();
    }
  }

  private static BackupSchedule readSchedule(ByteReader in) {
    return new BackupSchedule(
        BackupCodec.every(in),
        readMoment(in),
        in.bool()
            ? new Claim(Fields.number(in), readMoment(in), FieldCodec.millis(in), Fields.number(in))
            : null,
        in.bool() ? new Backup(Fields.number(in), Fields.number(in), FieldCodec.text(in)) : null,
        in.bool()
            ? new FailedAttempt(Fields.number(in), Fields.number(in), FieldCodec.text(in))
            : null,
        in.remaining() > 0
            ? new Revocations(Fields.number(in), Fields.number(in), Fields.number(in))
            : null);
  }

  private static Moment readMoment(ByteReader in) {
    return new Moment(Fields.number(in), Fields.number(in));
  }
}
