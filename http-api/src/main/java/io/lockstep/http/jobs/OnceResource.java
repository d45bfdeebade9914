package io.lockstep.http.jobs;

import io.lockstep.frontend.request.Consistency;
import io.lockstep.frontend.request.Durations;
import io.lockstep.frontend.request.FieldProblems;
import io.lockstep.frontend.request.JsonBody;
import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.frontend.request.Query;
import io.lockstep.frontend.resource.Keys;
import io.lockstep.frontend.resource.LeaseFields;
import io.lockstep.frontend.resource.Mutations;
import io.lockstep.frontend.resource.Reads;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.http.locks.IntentHeaders;
import io.lockstep.http.locks.ListPage;
import io.lockstep.http.locks.ScheduleFields;
import io.lockstep.http.resource.BodyFields;
import io.lockstep.http.resource.NameRemoval;
import io.lockstep.http.resource.TimeToLive;
import io.lockstep.kv.KvView;
import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.JobName;
import io.lockstep.kv.command.Limits;
import io.lockstep.kv.command.Need;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Verb;
import io.lockstep.kv.job.Job;
import io.lockstep.kv.job.Run;
import io.lockstep.kv.primitive.OncePeriods;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.service.Coordinator;
import io.lockstep.service.job.DueTimes;
import org.jspecify.annotations.Nullable;

/** {@code /v1/once/{name}}: claims and finishes work that is done once in each period. */
public final class OnceResource {
  private static final String PERIOD_LENGTH = "Lockstep-Period-Length";
  private static final long LENGTH_MILLIS_MAX = 366 * 86_400_000L;

  private final Coordinator coordinator;
  private final Mutations mutations;
  private final Reads reads;

  public OnceResource(Coordinator coordinator, Mutations mutations, Reads reads) {
    this.coordinator = coordinator;
    this.mutations = mutations;
    this.reads = reads;
  }

  /** Writes a page of {@code GET /v1/once}. */
  public static void list(ListPage page) {
    page.write(page.listings::onces, once -> writeItem(page, once));
  }

  private static void writeItem(ListPage page, OncePeriods once) {
    JsonWriter json = page.json.name("holders").beginArray();
    int shown = 0;
    for (Bytes period : once.runningTokens().values()) {
      if (shown++ == ListPage.HOLDERS_MAX) {
        break;
      }
      OncePeriods.Claimed claim = once.running().require(period);
      json.begin().key("period", period).field("token", claim.token());
      page.endHolder(claim.lease());
    }
    json.endArray()
        .field("holder_count", once.running().size())
        .field("done_count", once.done().size());
    Long lastDone = once.doneTokens().lastKey();
    if (lastDone != null) {
      json.name("last_done").begin().key("period", once.doneTokens().require(lastDone));
      json.field("token", lastDone).end();
    }
  }

  public void remove(Exchange exchange) {
    NameRemoval.serve(exchange, mutations, Command.RemoveOnce::new);
  }

  /** Responds with the state of one period. */
  public void show(Exchange exchange) {
    exchange.refuseBody();
    Bytes name = Keys.nameOf(exchange);
    Query query = exchange.query();
    Bytes period = query.bytes("period");
    if (period == null || period.isEmpty() || period.length() > Limits.PERIOD_BYTES_MAX) {
      throw Query.bad(
          "period",
          "must be the period of a claim, 1 to " + Limits.PERIOD_BYTES_MAX + " bytes long");
    }
    Consistency consistency = Consistency.of(query);
    query.finish();
    reads.read(
        exchange,
        consistency,
        new Need.OnName(ObjectKind.ONCE, Verb.READ, name),
        (x, view) -> {
          JsonWriter json = x.json().begin().key("name", name).key("period", period);
          writeOwner(json, view, name, period);
          x.answer(200, view.revision(), writeState(json, view.once(name), period).end());
        });
  }

  private static void writeOwner(JsonWriter json, KvView view, Bytes name, Bytes period) {
    OncePeriods.Claimed claim = view.once(name).running().get(period);
    Job job = view.jobs().get(new JobName(name, false));
    Run run = claim == null || job == null ? null : job.runOf(claim.lease());
    if (run != null && !run.owner().isEmpty()) {
      json.field("owner", run.owner().utf8());
    }
  }

  private static JsonWriter writeState(JsonWriter json, OncePeriods once, Bytes period) {
    OncePeriods.Claimed running = once.running().get(period);
    if (running != null) {
      return json.field("state", "running")
          .field("token", running.token())
          .field("lease", running.lease().toString());
    }
    Long done = once.done().get(period);
    return done == null
        ? json.field("state", "free")
        : json.field("state", "done").field("token", done);
  }

  public void claim(Exchange exchange) {
    Bytes name = Keys.nameOf(exchange);
    exchange.query().finish();
    exchange.body(body -> {
      JsonBody json = JsonBody.parse(body);
      ScheduleFields schedule = ScheduleFields.read(json);
      Bytes period = period(json, schedule != null);
      long ttl = TimeToLive.of(json, TimeToLive.TTL_MILLIS_DEFAULT);
      long maxHold = IntentHeaders.read(exchange).maxHoldMillis();
      long length = schedule == null ? periodLength(exchange) : 0;
      json.finish();
      mutations.submit(
          exchange,
          new Command.ClaimOnce(name, period, ttl, coordinator.nonce(), maxHold, length),
          json,
          schedule == null ? null : schedule.due(),
          (x, applied, result) -> claimed(x, applied, result, schedule));
    });
  }

  private static long periodLength(Exchange exchange) {
    String text = exchange.single(PERIOD_LENGTH);
    return text == null ? 0 : Durations.millis(PERIOD_LENGTH, text, 1_000, LENGTH_MILLIS_MAX);
  }

  /** The leader sets the period of a claim with a schedule. */
  private static Bytes period(JsonBody json, boolean hasSchedule) {
    if (hasSchedule && json.text("period") != null) {
      throw FieldProblems.bad(
          "period", "cannot be combined with field 'cron': name a time in 'due'");
    }
    return hasSchedule
        ? Bytes.EMPTY
        : BodyFields.requiredText(json, "period", Limits.PERIOD_BYTES_MAX);
  }

  /** Makes a finished period runnable again. */
  public void reopen(Exchange exchange) {
    Bytes name = Keys.nameOf(exchange);
    exchange.query().finish();
    exchange.body(body -> {
      JsonBody json = JsonBody.parse(body);
      String due = json.text("due");
      if (due != null && json.text("period") != null) {
        throw FieldProblems.bad("period", "cannot be combined with field 'due'");
      }
      Bytes period =
          due == null
              ? BodyFields.requiredText(json, "period", Limits.PERIOD_BYTES_MAX)
              : DueTimes.periodOf(ScheduleFields.millisOf("due", due, null));
      json.finish();
      mutations.submit(
          exchange, new Command.ReopenPeriod(name, period), json, OnceResource::reopened);
    });
  }

  private static void reopened(Exchange exchange, AppliedResult applied, Result.Success result) {
    exchange.answer(200, applied.revision(), exchange.json().begin().field("state", "free").end());
  }

  private static void claimed(
      Exchange exchange,
      AppliedResult applied,
      Result.Success result,
      @Nullable ScheduleFields schedule) {
    Result.PeriodClaimed claimed = Mutations.expect(Result.PeriodClaimed.class, result);
    JsonWriter json =
        exchange
            .json()
            .begin()
            .field("token", claimed.token())
            .field("lease", claimed.lease().toString());
    if (claimed.dueMillis() > 0) {
      json.key("period", DueTimes.periodOf(claimed.dueMillis()));
    }
    if (schedule != null) {
      json.field("due", schedule.times().text(claimed.dueMillis()));
    }
    LeaseFields.write(exchange, json, claimed.ttlMillis(), claimed.expiresInMillis());
    exchange.answer(200, applied.revision(), json.end());
  }

  public void finish(Exchange exchange) {
    Bytes name = Keys.nameOf(exchange);
    exchange.query().finish();
    exchange.body(body -> {
      JsonBody json = JsonBody.parse(body);
      long token = json.number("token", 1);
      json.finish();
      mutations.submit(exchange, new Command.FinishOnce(name, token), json, OnceResource::finished);
    });
  }

  private static void finished(Exchange exchange, AppliedResult applied, Result.Success result) {
    Result.PeriodFinished finished = Mutations.expect(Result.PeriodFinished.class, result);
    exchange.answer(
        200,
        applied.revision(),
        exchange.json().begin().field("state", "done").field("token", finished.token()).end());
  }
}
