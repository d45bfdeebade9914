package io.lockstep.cli.admin;

import io.lockstep.cli.common.AdminCommand;
import io.lockstep.cli.common.Color;
import io.lockstep.cli.common.CommandException;
import io.lockstep.cli.common.Durations;
import io.lockstep.cli.common.ExitStatus;
import io.lockstep.cli.common.PlainArguments;
import io.lockstep.cli.common.Table;
import io.lockstep.cli.common.Text;
import io.lockstep.cli.common.Times;
import io.lockstep.client.ApiRequest;
import io.lockstep.client.Json;
import io.lockstep.client.LockstepException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;

/** Shows the cluster as one node sees it. */
@Command(
    description = {
      "Show the members, the leader and the problems of the cluster.",
      "It also names the problems of the locks, jobs, groups of shards, sequences and quotas that"
          + " you may read.",
      "The command shows the view of the first node that responds. The exit status is 69 if"
          + " that node knows no leader, and 1 if the endpoints belong to more than one"
          + " cluster."
    })
public final class StatusCommand extends AdminCommand implements PlainArguments.Receiver {
  private static final Duration FINDINGS_TIMEOUT_MAX = Duration.ofSeconds(5);

  @Override
  public boolean setOperands(List<String> operands) {
    return operands.isEmpty();
  }

  @Override
  protected int run() {
    Json cluster;
    try {
      cluster = get("/v1/cluster");
    } catch (LockstepException | CommandException failure) {
      // A node of the wrong cluster may have no leader, or may not know the user's token.
      if (!(failure instanceof LockstepException e && e.code().equals("unreachable"))) {
        requireOneCluster(Json.object());
      }
      throw failure;
    }
    requireOneCluster(cluster);
    List<String> warnings = addFindings(cluster);
    if (output().isJson()) {
      output().json(cluster.put("warnings", warnings));
    } else {
      printSummary(cluster);
      output().line("");
      output().print(members(cluster));
      printPlainPorts(cluster);
      output().line("");
      warnings.forEach(warning -> output().line(Color.YELLOW, "Warning: " + warning));
      if (warnings.isEmpty()) {
        output().line(Color.GREEN, "No warnings.");
      }
    }
    return cluster.has("leader") ? ExitStatus.OK : ExitStatus.UNREACHABLE;
  }

  /** Adds the node's findings to its view, and returns their texts. */
  private List<String> addFindings(Json cluster) {
    Duration timeout = Collections.min(List.of(settings().timeout(), FINDINGS_TIMEOUT_MAX));
    try {
      List<Json> findings =
          api().call(ApiRequest.get("/v1/findings").timeout(timeout)).json().list("findings");
      cluster.put("findings", findings);
      return findings.stream().map(finding -> finding.text("text")).toList();
    } catch (LockstepException e) {
      List<String> warnings = new ArrayList<>();
      cluster.list("warnings").forEach(warning -> warnings.add(warning.asText()));
      warnings.add(
          ("%s has not reported all its problems (%s). Try again. If it runs an older version,"
                  + " ask a member that is upgraded.")
              .formatted(cluster.text("node"), e.code()));
      return List.copyOf(warnings);
    }
  }

  /** The view of one node would advise to start the members that run in the other cluster. */
  private void requireOneCluster(Json view) {
    if (usesSocket()) {
      return;
    }
    EndpointClusters clusters = EndpointClusters.ask(settings());
    if (clusters.areSeveral()) {
      String problem = clusters.problem();
      view.put("warnings", List.of(problem)).put("endpoints", clusters.json());
      output().result(view, clusters.table());
      throw CommandException.refused(problem);
    }
  }

  private void printSummary(Json cluster) {
    Json state = cluster.get("state");
    long quota = state.number("quota_bytes", 0);
    output()
        .line(
            "Cluster  "
                + cluster.text("cluster_id", "unknown")
                + " at level "
                + cluster.number("level")
                + ", as "
                + cluster.text("node")
                + " sees it");
    output()
        .line(
            "Leader   "
                + cluster.text("leader", "none")
                + " in term "
                + cluster.number("term")
                + (cluster.has("leader_zone")
                    ? ", preferred in zone " + cluster.text("leader_zone")
                    : ""));
    output()
        .line(
            "State    "
                + String.join(
                    ", ",
                    "revision " + cluster.number("revision"),
                    Text.count(state.number("keys"), "key"),
                    Text.count(state.number("leases"), "lease"),
                    Text.count(state.number("locks_held"), "held lock"),
                    Text.size(state.number("used_bytes")))
                + (quota == 0 ? "" : " of " + Text.size(quota)));
    if (state.number("tree_nodes", 0) + state.number("tree_sessions", 0) > 0) {
      output()
          .line(
              "Tree     "
                  + Text.count(state.number("tree_nodes"), "node")
                  + ", "
                  + Text.count(state.number("tree_sessions"), "session"));
    }
    printLeaps(state);
    output().line("History  from revision " + cluster.number("oldest_revision") + reach(cluster));
    long complete = cluster.number("oldest_complete_revision", 0);
    if (complete > cluster.number("oldest_revision")) {
      output()
          .line("         locks, and counters with a ttl, for certain from revision " + complete);
    }
    BackupStatus.lines(cluster).forEach(output()::line);
    printClients(cluster);
    printFileLimits(cluster);
  }

  private void printLeaps(Json state) {
    long leaped = state.number("sequences_leaped", 0);
    long waiting = state.number("sequences_waiting", 0);
    if (leaped + waiting > 0) {
      output()
          .line(
              ("Ids      since the restore, %s leaped and unused, %s waiting; counters went"
                      + " back with their keys")
                  .formatted(Text.count(leaped, "sequence"), waiting));
    }
  }

  private void printClients(Json cluster) {
    List<String> counts =
        cluster.list("members").stream()
            .filter(member -> member.flag("connected") && member.has("connections"))
            .map(one ->
                Text.count(one.number("connections"), "connection") + " to " + one.text("id"))
            .toList();
    if (!counts.isEmpty()) {
      output().line("Clients  " + String.join(", ", counts));
    }
  }

  /** Prints one line for all members with the same limit. A node warns when clients near it. */
  private void printFileLimits(Json cluster) {
    Map<String, List<String>> members = new LinkedHashMap<>();
    for (Json member : cluster.list("members")) {
      if (member.flag("connected") && member.has("open_files")) {
        Json files = member.get("open_files");
        String note =
            "a limit of %s open files allows %s of %s connections; raise it to %s for all"
                .formatted(
                    files.number("limit"),
                    files.number("connections_max"),
                    files.number("connections_wanted"),
                    files.number("limit_needed"));
        members.computeIfAbsent(note, key -> new ArrayList<>()).add(member.text("id"));
      }
    }
    members.forEach(
        (note, ids) -> output().line("Note     on " + String.join(", ", ids) + ", " + note));
  }

  private void printPlainPorts(Json cluster) {
    List<Json> members =
        cluster.list("members").stream().filter(member -> member.has("plain_ports")).toList();
    Table table = new Table("PLAIN PORT", "MEMBER", "PROTOCOL", "WRITERS");
    for (Json member : members) {
      for (Json port : member.list("plain_ports")) {
        table.row(
            port.text("address"),
            member.text("id"),
            port.text("protocol"),
            writers(port.text("writers")));
      }
    }
    if (!members.isEmpty()) {
      output().line("");
      output().print(table);
    }
  }

  private static String writers(String code) {
    return switch (code) {
      case "anyone" -> "anyone who reaches the port";
      case "anonymous_role" -> "anyone, within the roles of the user anonymous";
      case "users" -> "users, within their roles";
      case "sasl" -> "clients that log in with SASL";
      default -> code;
    };
  }

  private String reach(Json cluster) {
    if (!cluster.has("oldest_time")) {
      return "";
    }
    Instant oldest = Instant.parse(cluster.text("oldest_time"));
    String age = Durations.format(Duration.between(oldest, Instant.now()));
    return " of " + Times.of(invocation()).formatRoundedUp(oldest) + ", " + age + " ago";
  }

  private static Table members(Json cluster) {
    Table table =
        new Table(
            "MEMBER",
            "ROLE",
            "CONNECTED",
            "ZONE",
            "LAG",
            "VERSION",
            "DISK FREE",
            "CERT EXPIRES",
            "ENDPOINT");
    for (Json member : cluster.list("members")) {
      // The last report of a disconnected member would show a lag that it no longer has.
      boolean connected = member.flag("connected");
      table.row(
          member.text("id"),
          member.flag("leader") ? "leader" : member.text("role"),
          connected ? "yes" : "no",
          member.text("zone", ""),
          connected && member.has("lag") ? member.number("lag") : null,
          member.text("version", ""),
          member.has("disk_free_bytes") ? Text.size(member.number("disk_free_bytes")) : null,
          member.text("certificate_expires", "").replaceFirst("T.*", ""),
          member.text("client", ""));
    }
    return table;
  }
}
