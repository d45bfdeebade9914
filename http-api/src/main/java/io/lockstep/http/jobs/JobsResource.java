package io.lockstep.http.jobs;

import io.lockstep.frontend.request.Consistency;
import io.lockstep.frontend.request.FieldProblems;
import io.lockstep.frontend.request.JsonBody;
import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.frontend.request.PageCursor;
import io.lockstep.frontend.request.Problem;
import io.lockstep.frontend.request.ProblemCode;
import io.lockstep.frontend.request.Query;
import io.lockstep.frontend.request.Times;
import io.lockstep.frontend.resource.Keys;
import io.lockstep.frontend.resource.Mutations;
import io.lockstep.frontend.resource.Reads;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.http.locks.ListPage;
import io.lockstep.http.locks.ScheduleFields;
import io.lockstep.http.resource.BodyFields;
import io.lockstep.http.resource.NameRemoval;
import io.lockstep.http.resource.VisibleNames;
import io.lockstep.kv.KvView;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.JobName;
import io.lockstep.kv.command.Limits;
import io.lockstep.kv.job.Job;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.service.Coordinator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.ToLongFunction;

/** {@code /v1/jobs}: the jobs whose lock or name of {@code once} the client may read. */
public final class JobsResource {
  private static final int LIMIT_MAX = 1_000;
  private static final int PAGE_BYTES_MAX = 256 << 10;

  /** Bounds the time of a page on its event loop. */
  private static final int PAGE_DUE_TIMES_MAX = 1_000;

  private final Coordinator coordinator;
  private final Mutations mutations;
  private final Reads reads;

  public JobsResource(Coordinator coordinator, Mutations mutations, Reads reads) {
    this.coordinator = coordinator;
    this.mutations = mutations;
    this.reads = reads;
  }

  public void list(Exchange exchange) {
    exchange.refuseBody();
    Query query = exchange.query();
    Bytes after = query.bytes("after");
    ListPage.Range range =
        new ListPage.Range(
            Objects.requireNonNullElse(query.bytes("prefix"), Bytes.EMPTY),
            after == null ? null : PageCursor.keyOf(after),
            (int) query.number("limit", 1, LIMIT_MAX, LIMIT_MAX));
    int runs = (int) query.number("runs", 0, Job.RUNS_MAX, 0);
    Consistency consistency = Consistency.of(query);
    query.finish();
    reads.readOwn(exchange, consistency, (x, view) -> answerPage(x, view, range, runs));
  }

  /** A page ends only after a name that it shows, and has both kinds of that name. */
  private void answerPage(Exchange exchange, KvView view, ListPage.Range range, int runs) {
    VisibleNames names = VisibleNames.of(exchange, view);
    JsonWriter json = exchange.json().begin().name("items").beginArray();

    Bytes last = Bytes.EMPTY;
    int count = 0;
    long now = coordinator.wallMillis();
    int dueTimes = 0;
    boolean more = false;
    for (Job job : view.jobs().jobs().startingAt(new JobName(range.from(), false)).values()) {
      if (more || !job.name().text().startsWith(range.prefix())) {
        break;
      }
      if (names.mayRead(job.name().kind(), job.name().text())) {
        more =
            (count >= range.limit()
                    || json.size() > PAGE_BYTES_MAX
                    || dueTimes > PAGE_DUE_TIMES_MAX)
                && !job.name().text().equals(last);
        if (!more) {
          new JobJson(job, view, now).write(json.begin(), runs).end();
          dueTimes += job.calendar() == null ? 0 : JobJson.dueTimesChecked(runs);
          last = job.name().text();
          count++;
        }
      }
    }
    json.endArray().field("more", more);
    if (more) {
      json.field("next", PageCursor.of(last));
    }
    json.field("recording", true);
    json.field("full", view.jobs().hasOmitted(now) || isFull(view, exchange.identity().user()));
    json.field("now", Times.text(now));
    exchange.answer(200, view.revision(), json.field("revision", view.revision()).end());
  }

  private static boolean isFull(KvView view, String user) {
    long quotaBytes = view.limits().quotaBytes();
    return !view.jobs().hasRoom(quotaBytes, user, false)
        && view.jobs().replaceable(quotaBytes, user, false) == null;
  }

  public void show(Exchange exchange) {
    exchange.refuseBody();
    Bytes text = Keys.nameOf(exchange);
    List<Boolean> kinds = kinds(exchange.query());
    Consistency consistency = Consistency.of(exchange.query());
    exchange.query().finish();
    reads.readOwn(
        exchange,
        consistency,
        (x, view) -> {
          long now = coordinator.wallMillis();
          for (boolean isLock : kinds) {
            Job job = view.jobs().get(new JobName(text, isLock));
            if (job != null && VisibleNames.of(x, view).mayRead(job.name().kind(), text)) {
              x.answer(
                  200,
                  view.revision(),
                  new JobJson(job, view, now)
                      .write(x.json().begin(), Job.RUNS_MAX)
                      .field("now", Times.text(now))
                      .field("revision", view.revision())
                      .end());
              return;
            }
          }
          x.problem(
              Problem.of(
                  ProblemCode.NAME_NOT_FOUND,
                  "no job that you may read has this name: list the jobs"));
        });
  }

  public void forget(Exchange exchange) {
    boolean isLock = kinds(exchange.query()).getFirst();
    NameRemoval.serve(
        exchange, mutations, text -> new Command.ForgetJob(new JobName(text, isLock)));
  }

  /** Records a run that could not begin. */
  public void failStart(Exchange exchange) {
    JobName name = new JobName(Keys.nameOf(exchange), kinds(exchange.query()).getFirst());
    exchange.query().finish();
    exchange.body(body -> {
      JsonBody json = JsonBody.parse(body);
      ScheduleFields schedule = ScheduleFields.read(json);
      Bytes period =
          json.text("period") == null
              ? Bytes.EMPTY
              : BodyFields.requiredText(json, "period", Limits.PERIOD_BYTES_MAX);
      json.finish();
      mutations.submit(
          exchange,
          new Command.FailStart(name, period),
          json,
          schedule == null ? null : schedule.due(),
          (x, applied, _) ->
              x.answer(200, applied.revision(), x.json().begin().field("state", "failed").end()));
    });
  }

  public void pause(Exchange exchange) {
    setPause(exchange, this::pauseEnd);
  }

  public void resume(Exchange exchange) {
    setPause(exchange, _ -> 0);
  }

  private void setPause(Exchange exchange, ToLongFunction<JsonBody> end) {
    JobName name = new JobName(Keys.nameOf(exchange), kinds(exchange.query()).getFirst());
    exchange.query().finish();
    exchange.body(body -> {
      JsonBody json = JsonBody.parse(body);
      long until = end.applyAsLong(json);
      json.finish();
      mutations.submit(
          exchange,
          new Command.PauseJob(name, until),
          json,
          (x, applied, _) ->
              x.answer(200, applied.revision(), x.json().begin().field("paused", until > 0).end()));
    });
  }

  private long pauseEnd(JsonBody json) {
    long now = coordinator.wallMillis();
    long length = json.duration("for", -1);
    String time = json.text("until");
    if (time == null) {
      if (length == 0) {
        throw FieldProblems.bad("for", "must be above zero: to end a pause, resume the job");
      }
      return length < 0
          ? Command.PauseJob.NO_END
          : now + Math.min(length, Command.PauseJob.NO_END - now);
    } else if (length >= 0) {
      throw FieldProblems.bad("until", "cannot be combined with field 'for'");
    }
    long until = ScheduleFields.millisOf("until", time, null);
    if (until <= now) {
      throw FieldProblems.bad("until", "must be in the future");
    }
    return until;
  }

  /** The values of {@link JobName#isLock} that the request allows. */
  private static List<Boolean> kinds(Query query) {
    return switch (Objects.requireNonNullElse(query.text("kind"), "").toLowerCase(Locale.ROOT)) {
      case "" -> List.of(false, true);
      case "once" -> List.of(false);
      case "lock" -> List.of(true);
      default -> throw Query.bad("kind", "must be once or lock");
    };
  }
}
