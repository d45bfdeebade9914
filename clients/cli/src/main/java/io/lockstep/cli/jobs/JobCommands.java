package io.lockstep.cli.jobs;

import io.lockstep.cli.common.ClusterCommand;
import io.lockstep.cli.common.CommandException;
import io.lockstep.cli.common.Durations;
import io.lockstep.cli.common.ExitStatus;
import io.lockstep.cli.common.Failures;
import io.lockstep.cli.common.Output;
import io.lockstep.cli.common.StaleOption;
import io.lockstep.cli.common.Times;
import io.lockstep.client.ApiRequest;
import io.lockstep.client.Json;
import io.lockstep.client.LockstepException;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code lockstep jobs}. */
public final class JobCommands {
  private JobCommands() {}

  /** {@code jobs}. */
  @Command(
      description = {
        "List the jobs with their state, last success, and present or last job run.",
        "Each name that 'lockstep once' uses is a job. So is each lock of ShedLock, and each"
            + " lock that was taken with --job, --every or --cron.",
        "If a job has a schedule, further columns show the next due time and the newest missed"
            + " one, with the number of other recent misses.",
        "A terminal gets the jobs with problems first, and only the columns that fit. A pipe gets"
            + " all columns, in the order of the names."
      },
      footer = "Example: lockstep jobs --prefix billing/")
  public static final class ListAll extends ClusterCommand {
    @Option(
        names = "--prefix",
        paramLabel = "TEXT",
        description = "List only the names that start with this text.")
    @Nullable String prefix;

    @Option(
        names = "--problems",
        description = "List only the jobs that are failing, late, overrunning or conflicting.")
    boolean onlyProblems;

    @Mixin final StaleOption consistency = new StaleOption();

    @Override
    protected int run() {
      List<Json> jobs = new ArrayList<>();
      Json page = Json.object();
      do {
        ApiRequest request =
            ApiRequest.get("/v1/jobs")
                .query("prefix", prefix)
                .query("after", page.has("next") ? page.text("next") : null);
        page = api().call(consistency.addTo(request)).json();
        jobs.addAll(page.list("items"));
      } while (page.flag("more"));
      jobs.removeIf(job -> onlyProblems && !JobOutput.hasProblem(job));
      Times times = Times.of(invocation());
      output()
          .result(
              page.put("items", jobs),
              output().isTerminal()
                  ? JobOutput.fitted(jobs, times, invocation().columns())
                  : JobOutput.list(jobs, times));
      output().flush();
      jobs.forEach(job -> JobOutput.warning(job).ifPresent(output()::warn));
      if (page.flag("full")) {
        output().note("the list is full, so it may lack new jobs: use 'lockstep jobs forget'");
      }
      return ExitStatus.OK;
    }
  }

  abstract static class OfJob extends ClusterCommand {
    @Parameters(paramLabel = "NAME", description = "The name of the job.")
    String name = "";

    @Option(
        names = "--kind",
        paramLabel = "KIND",
        description =
            "once or lock. Give it if 'lockstep once' and a lock each have a job of this name.")
    @Nullable String kind;

    final String path() {
      return jobPath(name);
    }

    final String knownKind() {
      return kind != null ? kind : api().call(ApiRequest.get(path())).json().text("kind");
    }

    final ApiRequest post(String verb) {
      return ApiRequest.post(path() + ":" + verb).query("kind", knownKind());
    }
  }

  /** {@code jobs show}. */
  @Command(
      description = {
        "List the last 50 runs of a job, the newest first, and its missed due times.",
        "A job run is one execution of the job. It counts as manual if it held the job's lock"
            + " without --job, --every or --cron."
      })
  public static final class Show extends OfJob {
    @Mixin final StaleOption consistency = new StaleOption();

    @Override
    protected int run() {
      Json job = api().call(consistency.addTo(ApiRequest.get(path()).query("kind", kind))).json();
      Times times = Times.of(invocation());
      if (!output().isJson()) {
        JobOutput.summary(job, times).forEach(output()::line);
      }
      output().result(job, JobOutput.runs(job.list("runs"), times));
      output().flush();
      JobOutput.warning(job).ifPresent(output()::warn);
      return ExitStatus.OK;
    }
  }

  /** {@code jobs forget}. */
  @Command(
      description = "Remove a retired job from the list and the alerts, until it starts again.")
  public static final class Forget extends OfJob {
    @Override
    protected int run() {
      Json result = api().call(ApiRequest.delete(path()).query("kind", knownKind())).json();
      return report(output(), result, "Forgot the job '" + name + "'.");
    }
  }

  /** {@code jobs pause}. */
  @Command(
      description = "Silence the reports and alerts of a job. The job itself still runs.",
      footer = "Example: lockstep jobs pause report --for 3d")
  public static final class Pause extends OfJob {
    @Option(
        names = "--for",
        paramLabel = "DURATION",
        description = "End the pause after this time (default: at 'lockstep jobs resume').")
    @Nullable Duration length;

    @Option(
        names = "--until",
        paramLabel = "TIME",
        description =
            "End the pause at this time, such as 18:00 or 2027-03-01T08:00. Without an offset, the"
                + " time is in the zone of this host.")
    @Nullable String until;

    @Override
    protected int run() {
      Json body = Json.object();
      String end = "until 'lockstep jobs resume'";
      if (length != null && until != null) {
        throw CommandException.usage("give either --for or --until, not both");
      } else if (length != null) {
        body.put("for", length);
        end = "for " + Durations.format(length);
      } else if (until != null) {
        Times times = Times.of(invocation());
        // The parser takes a time of day for its last occurrence, and a pause needs the next one.
        Instant tomorrow = ZonedDateTime.now(times.zone()).plusDays(1).toInstant();
        Instant time = parseTime("--until", until, times, tomorrow);
        body.put("until", time.toString());
        end = "until " + times.format(time);
      }
      Json result = api().call(post("pause").body(body)).json();
      return report(output(), result, "Paused the job '" + name + "' " + end + ".");
    }
  }

  /** {@code jobs resume}. */
  @Command(description = "End the pause of a job.")
  public static final class Resume extends OfJob {
    @Override
    protected int run() {
      Json result = api().call(post("resume").body(Json.object())).json();
      return report(output(), result, "Resumed the job '" + name + "'.");
    }
  }

  /** {@code jobs reopen}. */
  @Command(
      customSynopsis = "lockstep jobs reopen NAME (--period TEXT | --due TIME) [OPTIONS]",
      description =
          "Let the job of 'lockstep once' run again in a finished period, at its next start.",
      footer = "Example: lockstep jobs reopen report --due 2027-03-01T03:00")
  public static final class Reopen extends ClusterCommand {
    @Parameters(paramLabel = "NAME", description = "The name of the job.")
    String name = "";

    @Option(
        names = "--period",
        paramLabel = "TEXT",
        description = "The period, as 'lockstep jobs show' prints it.")
    @Nullable String period;

    @Option(
        names = "--due",
        paramLabel = "TIME",
        description = "The due time. Without an offset, it is in the zone of the job's schedule.")
    @Nullable String due;

    @Override
    protected int run() {
      if ((period == null) == (due == null)) {
        throw CommandException.usage(
            "give either --period or --due: 'lockstep jobs show' lists the periods");
      }
      String field = due == null ? "period" : "due";
      String value = due == null ? Objects.requireNonNull(period) : withOffset(due);
      ApiRequest request = ApiRequest.post("/v1/once/" + ApiRequest.escape(name) + ":reopen");
      Json result;
      try {
        result = api().call(request.body(Json.object().put(field, value))).json();
      } catch (LockstepException e) {
        if (!e.code().equals("name-not-found")) {
          throw e;
        }
        throw new CommandException(
            Failures.of(e).status(),
            "'%s' has no finished period %s: 'lockstep jobs show' lists its runs (%s)"
                .formatted(name, value, e.code()));
      }
      return report(output(), result, "The job '" + name + "' can run again for " + value + ".");
    }

    private String withOffset(String text) {
      try {
        return DateTimeFormatter.ISO_OFFSET_DATE_TIME.format(OffsetDateTime.parse(text));
      } catch (DateTimeParseException withoutOffset) {
        Times times = new Times(zone());
        return times.format(parseTime("--due", text, times, Instant.now()));
      }
    }

    private ZoneId zone() {
      Json job = api().call(ApiRequest.get(jobPath(name)).query("kind", "once")).json();
      try {
        return ZoneId.of(job.get("schedule").text("zone", ""));
      } catch (DateTimeException e) {
        throw CommandException.usage(
            "the job has no schedule with a known zone: give --period, or --due with an offset");
      }
    }
  }

  private static String jobPath(String name) {
    return "/v1/jobs/" + ApiRequest.escape(name);
  }

  private static Instant parseTime(String option, String text, Times times, Instant now) {
    Instant time = times.parse(text, now);
    if (time == null) {
      throw CommandException.usage(
          option + " '" + text + "' is not a time: give one such as 2027-03-01T03:00");
    }
    return time;
  }

  private static int report(Output output, Json result, String line) {
    if (output.isJson()) {
      output.json(result);
    } else {
      output.line(line);
    }
    return ExitStatus.OK;
  }
}
