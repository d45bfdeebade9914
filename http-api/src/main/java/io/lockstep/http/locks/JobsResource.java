package io.lockstep.http.locks;

import io.lockstep.http.request.Consistency;
import io.lockstep.http.request.JsonWriter;
import io.lockstep.http.request.PageCursor;
import io.lockstep.http.request.Problem;
import io.lockstep.http.request.ProblemCode;
import io.lockstep.http.request.Query;
import io.lockstep.http.request.Times;
import io.lockstep.http.resource.Keys;
import io.lockstep.http.resource.Mutations;
import io.lockstep.http.resource.Reads;
import io.lockstep.http.resource.RunHeaders;
import io.lockstep.http.server.Exchange;
import io.lockstep.kv.KvView;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.JobName;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.job.Job;
import io.lockstep.kv.job.Run;
import io.lockstep.kv.map.MapCursor;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.service.Coordinator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;

/** {@code /v1/jobs}: the jobs whose lock or name of {@code once} the client may read. */
public final class JobsResource {
  private static final int LIMIT_MAX = 1_000;
  private static final int PAGE_BYTES_MAX = 256 << 10;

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
    MapCursor<JobName, Job> cursor = view.jobs().jobs().cursor(new JobName(range.from(), false));
    Bytes last = Bytes.EMPTY;
    int count = 0;
    boolean more = false;
    for (Job job = cursor.nextValue();
        job != null && job.name().text().startsWith(range.prefix()) && !more;
        job = cursor.nextValue()) {
      if (names.mayRead(job.name().kind(), job.name().text())) {
        more =
            (count >= range.limit() || json.size() > PAGE_BYTES_MAX)
                && !job.name().text().equals(last);
        if (!more) {
          write(json.begin(), job, runs).end();
          last = job.name().text();
          count++;
        }
      }
    }
    json.endArray().field("more", more);
    if (more) {
      json.field("next", PageCursor.of(last));
    }
    json.field("recording", view.level() >= Level.SEVENTH);
    json.field(
        "full",
        !view.jobs().hasRoom(view.limits().quotaBytes(), exchange.identity().user(), false));
    exchange.answer(200, view.revision(), json.field("revision", view.revision()).end());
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
          for (boolean isLock : kinds) {
            Job job = view.jobs().get(new JobName(text, isLock));
            if (job != null && VisibleNames.of(x, view).mayRead(job.name().kind(), text)) {
              x.answer(
                  200,
                  view.revision(),
                  write(x.json().begin(), job, Job.RUNS_MAX)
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

  /** The values of {@link JobName#isLock} that the request allows. */
  private static List<Boolean> kinds(Query query) {
    return switch (Objects.requireNonNullElse(query.text("kind"), "").toLowerCase(Locale.ROOT)) {
      case "" -> List.of(false, true);
      case "once" -> List.of(false);
      case "lock" -> List.of(true);
      default -> throw Query.bad("kind", "must be once or lock");
    };
  }

  private JsonWriter write(JsonWriter json, Job job, int runs) {
    long now = coordinator.wallMillis();
    json.key("name", job.name().text())
        .field("kind", job.name().kind().text())
        .field("state", state(job, now));
    json.field("late", job.isLate(now)).field("failing", job.failure() != null);
    if (job.everyMillis() > 0) {
      json.field("every_ms", job.everyMillis());
    }
    Run success = job.lastSuccess();
    if (success != null) {
      write(json.name("last_success"), success, now);
    }
    Run current = job.current();
    if (current != null) {
      write(json.name("run"), current, now);
    }
    json.name("runs").beginArray();
    job.runs().reversed().stream().limit(runs).forEach(run -> write(json, run, now));
    return json.endArray();
  }

  private static void write(JsonWriter json, Run run, long now) {
    json.begin().field("owner", run.owner().utf8()).field("token", run.token());
    if (!run.period().isEmpty()) {
      json.key("period", run.period());
    }
    json.field("start_time", Times.text(run.startMillis()))
        .field("duration_ms", run.durationMillis(now));
    RunHeaders.write(json, run.result());
    json.field("refused", run.refused()).end();
  }

  private static String state(Job job, long now) {
    Run run = job.current();
    if (run != null && run.isRunning()) {
      return job.everyMillis() > 0 && run.durationMillis(now) > job.everyMillis()
          ? "overrunning"
          : "running";
    } else if (job.failure() != null) {
      return "failing";
    } else if (job.isLate(now)) {
      return "late";
    }
    return run != null && run.result().isKnown() ? "ok" : "unknown";
  }
}
