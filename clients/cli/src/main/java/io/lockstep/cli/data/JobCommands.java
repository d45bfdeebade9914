package io.lockstep.cli.data;

import io.lockstep.cli.common.ClusterCommand;
import io.lockstep.cli.common.CommandException;
import io.lockstep.cli.common.ExitStatus;
import io.lockstep.cli.common.Failures;
import io.lockstep.cli.common.StaleOption;
import io.lockstep.cli.common.Table;
import io.lockstep.cli.common.Times;
import io.lockstep.client.ApiRequest;
import io.lockstep.client.HttpApi;
import io.lockstep.client.Json;
import io.lockstep.client.LockstepException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code lockstep jobs}. */
public final class JobCommands {
  private static final String TOO_OLD =
      "the cluster records jobs from level 7 on: upgrade all nodes, and run 'lockstep upgrade'";

  private JobCommands() {}

  /** {@code jobs}. */
  @Command(
      description = {
        "List the jobs with their state, last success, and present or last run.",
        "A job is each name of once, each lock of ShedLock, and each lock with --job."
      },
      footer = "Example: lockstep jobs --prefix billing/")
  public static final class ListAll extends ClusterCommand {
    @Option(
        names = "--prefix",
        paramLabel = "TEXT",
        description = "List only the names that start with this text.")
    @Nullable String prefix;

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
        page = read(api(), consistency.addTo(request));
        jobs.addAll(page.list("items"));
      } while (page.flag("more"));
      Times times = Times.of(invocation());
      Table table =
          new Table(
              "NAME", "STATE", "EVERY", "LAST SUCCESS", "DURATION", "OWNER", "REFUSED", "RESULT");
      for (Json job : jobs) {
        Json run = job.get("run");
        table.row(
            Fields.bytes(job, "name").toString(),
            state(job),
            Fields.duration(job, "every_ms"),
            lastSuccess(job, times),
            Fields.duration(run, "duration_ms"),
            Fields.text(run, "owner"),
            Fields.text(run, "refused"),
            Fields.result(run));
      }
      output().result(page.put("items", jobs), table);
      output().flush();
      if (!page.flag("recording")) {
        output().note(TOO_OLD);
      } else if (page.flag("full")) {
        output().note("the list is full, so it may lack new jobs: use 'lockstep jobs forget'");
      }
      return ExitStatus.OK;
    }
  }

  private abstract static class OfJob extends ClusterCommand {
    @Parameters(paramLabel = "NAME", description = "The name of the job.")
    String name = "";

    @Option(
        names = "--kind",
        paramLabel = "KIND",
        description = "once or lock, if both have a job of this name.")
    @Nullable String kind;

    final String path() {
      return "/v1/jobs/" + ApiRequest.escape(name);
    }
  }

  /** {@code jobs show}. */
  @Command(description = "List the last 50 runs of a job, the newest first.")
  public static final class Show extends OfJob {
    @Mixin final StaleOption consistency = new StaleOption();

    @Override
    protected int run() {
      Json job = read(api(), consistency.addTo(ApiRequest.get(path()).query("kind", kind)));
      Times times = Times.of(invocation());
      Table table = new Table("START", "DURATION", "OWNER", "PERIOD", "TOKEN", "REFUSED", "RESULT");
      for (Json run : job.list("runs")) {
        table.row(
            Fields.time(run, "start_time", times),
            Fields.duration(run, "duration_ms"),
            Fields.text(run, "owner"),
            Fields.text(run, "period"),
            run.number("token"),
            run.number("refused"),
            Fields.result(run));
      }
      if (!output().isJson()) {
        output().line("State: " + state(job) + ". Last success: " + lastSuccess(job, times) + ".");
      }
      output().result(job, table);
      return ExitStatus.OK;
    }
  }

  /** {@code jobs forget}. */
  @Command(description = "Remove a retired job from the list and the alerts, until its next start.")
  public static final class Forget extends OfJob {
    @Override
    protected int run() {
      String known = kind != null ? kind : read(api(), ApiRequest.get(path())).text("kind");
      Json result = read(api(), ApiRequest.delete(path()).query("kind", known));
      if (output().isJson()) {
        output().json(result);
      } else {
        output().line("Forgot the job '" + name + "'.");
      }
      return ExitStatus.OK;
    }
  }

  private static Json read(HttpApi api, ApiRequest request) {
    try {
      return api.call(request).json();
    } catch (LockstepException e) {
      if (e.code().equals("no-such-route")) {
        throw new CommandException(Failures.of(e).status(), TOO_OLD);
      }
      throw e;
    }
  }

  private static String state(Json job) {
    String state = job.text("state");
    return job.flag("late") && !state.equals("late") ? state + ", late" : state;
  }

  private static String lastSuccess(Json job, Times times) {
    return job.has("last_success")
        ? Fields.time(job.get("last_success"), "start_time", times)
        : "none";
  }
}
