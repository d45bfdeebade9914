package io.lockstep.cli.admin;

import io.lockstep.cli.common.AdminCommand;
import io.lockstep.cli.common.CommandException;
import io.lockstep.cli.common.Durations;
import io.lockstep.cli.common.ExitStatus;
import io.lockstep.cli.common.Failures;
import io.lockstep.cli.common.Progress;
import io.lockstep.client.Json;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Prepares the addition of a member. Only the new node can send the request, because the cluster
 * needs the id of its data directory and the levels that its program supports.
 */
@Command(
    description = {
      "Check a new member, and print the command that starts it.",
      "The cluster changes when that node starts: it joins, gets the state, and becomes a voter."
    },
    footer = {
      "",
      "Example:",
      "  lockstep member add n4 --client n4.example:8400 --peer n4.example:8500 --wait 10m"
    })
public final class MemberAddCommand extends AdminCommand {
  private static final long POLL_MILLIS = 250;

  @Parameters(paramLabel = "ID", description = "The id of the new member.")
  String id = "";

  @Option(
      names = "--client",
      paramLabel = "HOST:PORT",
      required = true,
      description = "The new member's address for clients.")
  String client = "";

  @Option(
      names = "--peer",
      paramLabel = "HOST:PORT",
      required = true,
      description = "The new member's address for other members.")
  String peer = "";

  @Option(
      names = "--data",
      paramLabel = "DIR",
      description =
          "The new member's data directory, which must be empty. Default: /var/lib/lockstep/ID.")
  @Nullable String data;

  @Option(
      names = "--observer",
      description =
          "Add the member as an observer, which has a copy of the data but does not vote.")
  boolean observer;

  @Option(
      names = "--replace",
      paramLabel = "ID",
      description = "A voter that leaves when the new member becomes a voter.")
  @Nullable String replaces;

  @Option(
      names = "--wait",
      paramLabel = "DURATION",
      description =
          "Wait this long until the member has joined. The exit status is 75 if it has not.")
  @Nullable Duration wait;

  @Override
  protected int run() throws InterruptedException {
    if (observer && replaces != null) {
      throw CommandException.usage(
          "an observer cannot replace a voter: omit --observer or --replace");
    }
    Json cluster = get("/v1/cluster");
    check(cluster);
    List<String> command = nodeCommand(member(cluster, cluster.text("leader")).text("client"));
    output().note("nothing has changed yet. Run this command on the host of " + id + ":");
    output()
        .result(
            Json.object().put("command", command),
            command.stream().map(MemberAddCommand::quoted).collect(Collectors.joining(" ")));
    output().flush();
    if (wait != null) {
      awaitRole(observer ? "observer" : "voter", wait);
    }
    return ExitStatus.OK;
  }

  private void check(Json cluster) {
    if (!cluster.has("leader")) {
      throw new CommandException(
          ExitStatus.UNREACHABLE,
          "the cluster has no leader: start a majority of the voters first. " + Failures.RECOVERY);
    }
    if (!member(cluster, required(id)).isNull()) {
      throw CommandException.refused(
          id + " is a member already: choose another id, or run 'lockstep member remove' first");
    }
    if (replaces != null && !member(cluster, replaces).flag("voter")) {
      throw CommandException.refused(
          replaces + " is not a voter: 'lockstep status' shows the members");
    }
    for (Json member : cluster.list("members")) {
      if (member.text("peer", "").equals(peer) && !member.text("id").equals(replaces)) {
        throw CommandException.refused(
            member.text("id") + " has the address " + peer + ": give another --peer");
      }
    }
  }

  private List<String> nodeCommand(String joinUrl) {
    List<String> command = new ArrayList<>(List.of("lockstep", "node", "--id", id));
    command.addAll(List.of("--data", data == null ? "/var/lib/lockstep/" + id : data));
    command.addAll(List.of("--client", client, "--peer", peer, "--join", joinUrl));
    if (observer) {
      command.addAll(List.of("--join-as", "observer"));
    }
    if (replaces != null) {
      command.addAll(List.of("--replace", replaces));
    }
    if (joinUrl.startsWith("https:")) {
      command.addAll(List.of("--tls", id));
      output()
          .note(
              ("the node needs the folder that 'lockstep certs node %s --host NAME' writes. If the"
                      + " cluster has removed this id before, also give --join-token-file with an"
                      + " administrator's auth token")
                  .formatted(id));
    } else if (needsToken(get("/v1/auth"))) {
      command.addAll(List.of("--join-token-file", "join.token"));
      output()
          .note(
              "the node needs join.token: write it with 'lockstep token create USER"
                  + " --out join.token', for a user with cluster:read,admin");
    }
    return command;
  }

  /** Unless this command uses the socket, the new member calls the same endpoint. */
  private static boolean needsToken(Json auth) {
    return auth.text("mode").equals("enforce")
        || auth.flag("enforced") && !auth.text("credential").equals("admin.sock");
  }

  private void awaitRole(String role, Duration limit) throws InterruptedException {
    long start = System.nanoTime();
    Progress progress = output().progress(() -> "waiting for " + id + " to join as " + role);
    try (progress) {
      while (!member(get("/v1/cluster"), id).text("role", "").equals(role)) {
        if (System.nanoTime() - start >= limit.toNanos()) {
          throw new CommandException(
              ExitStatus.BUSY,
              id
                  + " has not joined as "
                  + role
                  + " within "
                  + Durations.format(limit)
                  + ": see its log, and 'lockstep status'");
        }
        Thread.sleep(POLL_MILLIS);
      }
    }
    output().note(id + " has joined as " + role);
  }

  private static Json member(Json cluster, String id) {
    return cluster.list("members").stream()
        .filter(m -> m.text("id").equals(id))
        .findAny()
        .orElse(Json.NULL);
  }

  private static String quoted(String word) {
    return word.matches("[\\w./:@-]+") ? word : "'" + word.replace("'", "'\\''") + "'";
  }
}
