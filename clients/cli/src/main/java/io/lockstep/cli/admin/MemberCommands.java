package io.lockstep.cli.admin;

import io.lockstep.cli.common.AdminCommand;
import io.lockstep.cli.common.CommandException;
import io.lockstep.cli.common.ExitStatus;
import io.lockstep.client.ApiRequest.Retry;
import io.lockstep.client.Json;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands that change the members, the leader and the level of the cluster. */
public final class MemberCommands {
  private static final String MEMBERS = "/v1/cluster/members";

  private MemberCommands() {}

  /** {@code member remove}. */
  @Command(
      description = {
        "Remove a member for good.",
        "The cluster refuses if too few of the remaining voters are connected."
      })
  public static final class Remove extends AdminCommand {
    @Parameters(paramLabel = "ID", description = "The id of the member.")
    String id = "";

    @Override
    protected int run() {
      Json removed = delete(path(MEMBERS, id));
      output()
          .result(
              removed, "Removed " + id + ". Stop its node: its data directory cannot join again.");
      return ExitStatus.OK;
    }
  }

  /** {@code member promote}. */
  @Command(description = "Make an observer or a learner a voter.")
  public static final class Promote extends AdminCommand {
    @Parameters(paramLabel = "ID", description = "The id of the member.")
    String id = "";

    @Override
    protected int run() {
      Json promoted = post(path(MEMBERS, id) + ":promote", null, Retry.AT_MOST_ONCE);
      output().result(promoted, id + " is a voter.");
      return ExitStatus.OK;
    }
  }

  /** {@code transfer}. */
  @Command(description = "Make another voter the leader of the cluster.")
  public static final class Transfer extends AdminCommand {
    @Parameters(
        paramLabel = "ID",
        arity = "0..1",
        description = "The new leader. Default: the voter that has most of the log.")
    @Nullable String id;

    @Override
    protected int run() {
      Retry retry = id == null ? Retry.AT_MOST_ONCE : Retry.REPEATABLE;
      Json result = post("/v1/cluster:transfer-leadership", Json.object().put("to", id), retry);
      output().result(result, result.text("leader") + " is the leader.");
      return ExitStatus.OK;
    }
  }

  /** {@code leader-zone}. */
  @Command(
      description = {
        "Prefer a zone for the leader.",
        "The leadership moves to a voter of that zone when the voter has caught up."
      })
  public static final class LeaderZone extends AdminCommand {
    @Parameters(
        paramLabel = "ZONE",
        arity = "0..1",
        description = "The zone, as one or more voters give it in their option --zone.")
    @Nullable String zone;

    @Option(names = "--none", description = "Remove the preference.")
    boolean none;

    @Override
    protected int run() {
      if (none == (zone != null)) {
        throw CommandException.usage("give either a zone or --none");
      }
      Json body = Json.object().put("leader_zone", zone == null ? "" : required(zone));
      Json result = post("/v1/cluster:configure", body, Retry.REPEATABLE);
      output()
          .result(
              result,
              none
                  ? "No zone is preferred for the leader."
                  : "The zone "
                      + result.text("leader_zone")
                      + " is preferred for the leader. 'lockstep status' shows the zones.");
      return ExitStatus.OK;
    }
  }

  /** {@code upgrade}. */
  @Command(
      description = {
        "Raise the level of the cluster now, after all members run a new version.",
        "You cannot undo this: earlier versions then refuse the cluster's data.",
        "The level decides which features and data formats the cluster uses. Without this"
            + " command, the leader raises it after a day, unless a node has --hold-level."
      })
  public static final class Upgrade extends AdminCommand {
    @Option(
        names = "--level",
        paramLabel = "N",
        description = "The new level. Default: the newest.")
    @Nullable Integer level;

    @Override
    protected int run() {
      Json result =
          post("/v1/cluster:upgrade", Json.object().put("level", level), Retry.REPEATABLE);
      output().result(result, "The cluster is at level " + result.number("level") + ".");
      return ExitStatus.OK;
    }
  }
}
