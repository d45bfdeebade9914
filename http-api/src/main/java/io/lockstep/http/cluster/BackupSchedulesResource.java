package io.lockstep.http.cluster;

import io.lockstep.frontend.request.Consistency;
import io.lockstep.frontend.request.Durations;
import io.lockstep.frontend.request.FieldProblems;
import io.lockstep.frontend.request.JsonBody;
import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.frontend.request.Problem;
import io.lockstep.frontend.request.ProblemCode;
import io.lockstep.frontend.request.ProblemException;
import io.lockstep.frontend.resource.Mutations;
import io.lockstep.frontend.resource.Reads;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.http.resource.BodyFields;
import io.lockstep.http.resource.TimeToLive;
import io.lockstep.kv.KvView;
import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.BackupLimits;
import io.lockstep.kv.command.BackupReport;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.FieldCodec;
import io.lockstep.kv.command.Need;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Result.BackupPeriod;
import io.lockstep.kv.command.Verb;
import io.lockstep.kv.primitive.BackupSchedule;
import io.lockstep.kv.primitive.BackupSchedule.Moment;
import io.lockstep.raft.bytes.Bytes;
import java.util.Locale;
import java.util.function.Function;
import java.util.function.LongSupplier;

/** {@code /v1/backup-schedules/{name}}: the calls of {@code lockstep backup run}. */
public final class BackupSchedulesResource {
  /** JSON numbers are exact up to here. */
  private static final long NUMBER_MAX = 1L << 53;

  private final Mutations mutations;
  private final Reads reads;
  private final LongSupplier wallMillis;

  public BackupSchedulesResource(Mutations mutations, Reads reads, LongSupplier wallMillis) {
    this.mutations = mutations;
    this.reads = reads;
    this.wallMillis = wallMillis;
  }

  public void get(Exchange exchange) {
    String name = checked(exchange.parameter().bytes());
    exchange.refuseBody();
    Consistency consistency = Consistency.of(exchange.query());
    exchange.query().finish();
    reads.read(
        exchange,
        consistency,
        Need.on(ObjectKind.BACKUP, Verb.READ),
        (x, view) -> describe(x, view, name));
  }

  private void describe(Exchange exchange, KvView view, String name) {
    BackupSchedule schedule = view.backups().get(name);
    if (schedule == null) {
      throw new ProblemException(
          Problem.of(ProblemCode.NAME_NOT_FOUND, "there is no such schedule: check the name"));
    }
    Moment now = new Moment(wallMillis.getAsLong(), view.clusterTimeMillis());
    JsonWriter json = exchange.json().begin().field("revision", view.revision());
    json.field("every_ms", schedule.everyMillis()).field("idle_ms", schedule.idleMillis(now));
    BackupSchedule.Backup last = schedule.last();
    if (last != null) {
      json.field("place", last.place());
    }
    if (schedule.revocations() != null) {
      json.field("lacks_revocation", true);
    }
    exchange.answer(200, view.revision(), json.end());
  }

  public void retire(Exchange exchange) {
    String name = checked(exchange.parameter().bytes());
    exchange.refuseBody();
    exchange.query().finish();
    mutations.submit(
        exchange,
        new Command.RetireBackups(name),
        Bytes.EMPTY,
        (x, applied, _) ->
            x.answer(200, applied.revision(), x.json().begin().field("deleted", 1).end()));
  }

  public void claim(Exchange exchange) {
    String name = checked(exchange.parameter().bytes());
    submit(exchange, json -> claimOf(name, json), BackupSchedulesResource::claimed);
  }

  public void report(Exchange exchange) {
    String name = checked(exchange.parameter().bytes());
    submit(
        exchange,
        json -> new Command.ReportBackup(name, number(json, "token"), reportOf(json)),
        (x, applied, _) ->
            x.answer(200, applied.revision(), x.json().begin().field("recorded", true).end()));
  }

  private void submit(
      Exchange exchange, Function<JsonBody, Command> reader, Mutations.Rendering rendering) {
    exchange.query().finish();
    exchange.body(body -> {
      JsonBody json = JsonBody.parse(body);
      Command command = reader.apply(json);
      json.finish();
      mutations.submit(exchange, command, json, rendering);
    });
  }

  private static String checked(Bytes name) {
    if (!BackupLimits.isName(name.utf8())) {
      throw new ProblemException(
          Problem.of(
              ProblemCode.NOT_ALLOWED,
              "the name of a schedule has 1 to 63 of a-z, 0-9, _ and -, and begins with a letter"
                  + " or a digit"));
    }
    return name.utf8();
  }

  private static Command claimOf(String name, JsonBody json) {
    if (!json.has("every")) {
      throw FieldProblems.missing("every");
    }
    return new Command.ClaimBackup(
        name,
        duration(json, "every", 0, BackupLimits.EVERY_MILLIS_MAX),
        duration(json, "ttl", TimeToLive.TTL_MILLIS_DEFAULT, BackupLimits.TTL_MILLIS_MAX),
        json.bool("after_revocation", false));
  }

  private static BackupReport reportOf(JsonBody json) {
    return switch (text(json, "state")) {
      case "working" -> new BackupReport.Working();
      case "retrying" -> new BackupReport.Failed(text(json, "reason"), true);
      case "failed" -> new BackupReport.Failed(text(json, "reason"), false);
      case "saved" ->
          new BackupReport.Saved(
              number(json, "revision"), number(json, "time_ms"), text(json, "place"));
      default -> throw json.refuse("state", "must be working, retrying, failed or saved");
    };
  }

  private static long duration(JsonBody json, String name, long absent, long max) {
    long millis = json.duration(name, absent);
    if (millis < BackupLimits.MILLIS_MIN || millis > max) {
      throw Durations.outOfRange(name, BackupLimits.MILLIS_MIN, max);
    }
    return millis;
  }

  private static long number(JsonBody json, String name) {
    long number = json.number(name, 0);
    if (number > NUMBER_MAX) {
      throw json.refuse(name, "must be at most " + NUMBER_MAX);
    }
    return number;
  }

  private static String text(JsonBody json, String name) {
    return BodyFields.requiredText(json, name, FieldCodec.TEXT_BYTES_MAX).utf8();
  }

  private static void claimed(Exchange exchange, AppliedResult applied, Result.Success result) {
    BackupPeriod period = Mutations.expect(BackupPeriod.class, result);
    JsonWriter json = exchange.json().begin();
    json.field("state", period.status().name().toLowerCase(Locale.ROOT))
        .field("time_ms", period.timeMillis());
    if (period.status() == BackupPeriod.Status.CLAIMED) {
      json.field("token", period.token());
    } else {
      json.field("wait_ms", period.waitMillis());
    }
    exchange.answer(200, applied.revision(), json.end());
  }
}
