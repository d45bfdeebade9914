package io.lockstep.kv.command;

import io.lockstep.kv.command.Command.ClaimBackup;
import io.lockstep.kv.command.Command.OfBackups;
import io.lockstep.kv.command.Command.ReportBackup;
import io.lockstep.kv.command.Command.RetireBackups;
import io.lockstep.kv.command.Result.BackupPeriod;
import io.lockstep.raft.bytes.ByteReader;
import io.lockstep.raft.bytes.ByteReader.Malformed;
import io.lockstep.raft.bytes.ByteWriter;
import java.util.List;

/** Encodes the commands for schedules of backups, and their result. */
public final class BackupCodec {
  static final int CLAIM = 110;
  static final int WORKING = 111;
  static final int FAILED = 112;
  static final int SAVED = 113;
  static final int RETIRE = 114;

  /** The flag of {@link ClaimBackup#afterRevocation}. */
  private static final int AFTER_REVOCATION = 1;

  private static final List<BackupPeriod.Status> STATUSES =
      List.of(BackupPeriod.Status.CLAIMED, BackupPeriod.Status.RUNNING, BackupPeriod.Status.DONE);

  private BackupCodec() {}

  static void write(ByteWriter out, OfBackups command) {
    switch (command) {
      case ClaimBackup(String schedule, long every, long ttl, boolean afterRevocation) ->
          CommandFlags.writeTag(out, CLAIM, afterRevocation ? AFTER_REVOCATION : 0)
              .text(schedule)
              .varint(every)
              .varint(ttl);
      case ReportBackup(String schedule, long token, BackupReport.Working()) ->
          out.u8(WORKING).text(schedule).varint(token);
      case ReportBackup(String schedule, long token, BackupReport.Failed failed) ->
          out.u8(FAILED).text(schedule).varint(token).text(failed.reason()).bool(failed.retries());
      case ReportBackup(String schedule, long token, BackupReport.Saved saved) -> {
        out.u8(SAVED).text(schedule).varint(token);
        out.varint(saved.revision()).varint(saved.timeMillis()).text(saved.place());
      }
      case RetireBackups(String schedule) -> out.u8(RETIRE).text(schedule);
    }
  }

  static OfBackups read(int tag, CommandFlags flags, ByteReader in) {
    String schedule = name(in);
    return switch (tag) {
      case CLAIM ->
          new ClaimBackup(
              schedule,
              every(in),
              millis(in, BackupLimits.TTL_MILLIS_MAX),
              flags.take(AFTER_REVOCATION));
      case RETIRE -> new RetireBackups(schedule);
      default -> new ReportBackup(schedule, Fields.number(in), readReport(tag, in));
    };
  }

  private static BackupReport readReport(int tag, ByteReader in) {
    return switch (tag) {
      case WORKING -> new BackupReport.Working();
      case FAILED -> new BackupReport.Failed(FieldCodec.text(in), in.bool());
      case SAVED ->
          new BackupReport.Saved(Fields.number(in), Fields.number(in), FieldCodec.text(in));
      default -> throw new Malformed("unknown command " + tag);
    };
  }

  static void write(ByteWriter out, BackupPeriod period) {
    out.text(period.schedule()).u8(Fields.code(STATUSES, period.status()));
    out.varint(period.token()).varint(period.timeMillis()).varint(period.waitMillis());
  }

  static BackupPeriod readPeriod(ByteReader in) {
    return new BackupPeriod(
        name(in), Fields.constant(STATUSES, in), in.varint(), in.varint(), in.varint());
  }

  /** Reads the name of a schedule. */
  public static String name(ByteReader in) {
    String name = FieldCodec.text(in);
    if (!BackupLimits.isName(name)) {
      throw new Malformed("the name of a schedule is not valid");
    }
    return name;
  }

  /** Reads the length of a period. */
  public static long every(ByteReader in) {
    return millis(in, BackupLimits.EVERY_MILLIS_MAX);
  }

  private static long millis(ByteReader in, long max) {
    long millis = FieldCodec.number(in, max);
    if (millis < BackupLimits.MILLIS_MIN) {
      throw new Malformed("a duration of a schedule is too short");
    }
    return millis;
  }
}
