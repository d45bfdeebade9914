package io.lockstep.cli.admin;

import io.lockstep.cli.common.Durations;
import io.lockstep.cli.common.Failures;
import io.lockstep.cli.common.Text;
import io.lockstep.client.Json;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Describes the problems in a response of {@code GET /v1/cluster}, the most urgent first. */
final class ClusterWarnings {
  private static final long STALENESS_MILLIS_MAX = 5_000;
  private static final long QUOTA_PERCENT_MAX = 80;

  private ClusterWarnings() {}

  static List<String> of(Json cluster) {
    List<String> warnings = new ArrayList<>();
    String node = cluster.text("node");
    if (!cluster.has("leader")) {
      warnings.add(
          node
              + " knows no leader, so it cannot serve writes. A majority of the voters"
              + " must run and reach each other.");
    }
    Json state = cluster.get("state");
    if (state.text("agreement", "").equals("diverged")) {
      warnings.add("The state of " + node + " differs from that of the other members. Replace it.");
    }
    addVoters(cluster, warnings);
    cluster.list("members").forEach(member -> addMember(cluster, member, warnings));
    addRecovery(cluster, warnings);
    long quota = state.number("quota_bytes", 0);
    long percent = quota == 0 ? 0 : state.number("used_bytes") * 100 / quota;
    if (percent >= QUOTA_PERCENT_MAX) {
      warnings.add(
          "The state uses "
              + percent
              + " % of its quota. Delete data, or raise the limit quota_bytes.");
    }
    addSequences(state, warnings);
    cluster.list("warnings").forEach(warning -> warnings.add(warning.asText()));
    addVersions(cluster, warnings);
    return warnings;
  }

  /** A node names its leader until a timeout passes, also if that leader is gone. */
  private static void addRecovery(Json cluster, List<String> warnings) {
    List<Json> voters = cluster.list("members").stream().filter(m -> m.flag("voter")).toList();
    List<Json> connected = voters.stream().filter(voter -> voter.flag("connected")).toList();
    boolean followsLeader = connected.stream().anyMatch(m -> m.flag("leader") && !m.flag("self"));
    if (!followsLeader
        && connected.size() < voters.size()
        && connected.size() <= voters.size() / 2) {
      warnings.add(
          cluster.text("node")
              + " reaches no majority of the voters. First try to bring them back. "
              + Failures.RECOVERY
              + ": that command creates a new cluster from a remaining member.");
    }
  }

  private static void addSequences(Json state, List<String> warnings) {
    long waiting = state.number("sequences_waiting", 0);
    if (waiting > 0) {
      warnings.add(
          Text.count(waiting, "sequence")
              + " cannot leap within the maximum after a restore, and will give no ids. See"
              + " 'lockstep id list', and run 'lockstep id set NAME --next ID --force' with the"
              + " next unused id of your database.");
    }
    long nearMax = state.number("sequences_near_max", 0);
    if (nearMax > 0) {
      warnings.add(
          Text.count(nearMax, "sequence")
              + " reached 90 % of the maximum. See 'lockstep id list', and raise it with 'lockstep"
              + " id set NAME --max ID'.");
    }
  }

  private static void addVoters(Json cluster, List<String> warnings) {
    List<Json> voters = cluster.list("members").stream().filter(m -> m.flag("voter")).toList();
    long connected = voters.stream().filter(voter -> voter.flag("connected")).count();
    if (connected < voters.size() && connected == voters.size() / 2 + 1) {
      warnings.add(
          "Only "
              + connected
              + " of "
              + voters.size()
              + " voters are connected. The cluster stops if another one fails.");
    }
    if (cluster.flag("change_in_flight")) {
      warnings.add("A change of the members is not finished. Wait for it before the next one.");
    } else if (!voters.isEmpty() && voters.size() % 2 == 0) {
      warnings.add(
          "The cluster has "
              + voters.size()
              + " voters, which survive no more failures than "
              + (voters.size() - 1)
              + ". Add or remove one.");
    }
  }

  private static void addMember(Json cluster, Json member, List<String> warnings) {
    String id = member.text("id");
    long staleness = member.number("staleness_ms", 0);
    if (!member.flag("connected")) {
      warnings.add(
          id
              + " is not connected to "
              + cluster.text("node")
              + ". Start it, or check the network.");
    } else if (cluster.has("leader") && staleness > STALENESS_MILLIS_MAX) {
      warnings.add(
          id
              + " is up to "
              + Durations.format(Duration.ofMillis(staleness))
              + " behind the leader. Check its disk, its load and its log.");
    }
    if (member.flag("disk_short")) {
      warnings.add("The disk of " + id + " is nearly full. Free some space on it.");
    }
  }

  private static void addVersions(Json cluster, List<String> warnings) {
    List<String> versions =
        cluster.list("members").stream()
            .filter(m -> m.has("version"))
            .map(m -> m.text("version"))
            .distinct()
            .toList();
    if (versions.size() > 1) {
      warnings.add(
          "The members run different versions: "
              + String.join(", ", versions)
              + ". Finish the upgrade.");
    }
    long possible = cluster.number("level_possible");
    List<String> holders = cluster.list("level_held_by").stream().map(Json::asText).toList();
    String supported = "All members support level " + possible + ". ";
    if (cluster.has("level_raise_in_ms")) {
      long minutes = Math.max(1, cluster.number("level_raise_in_ms") / 60_000);
      warnings.add(
          supported
              + "The leader raises the level in "
              + Durations.format(Duration.ofMinutes(minutes))
              + ", and you cannot go back to the previous version after that. 'lockstep upgrade'"
              + " does it now, and a node with --hold-level prevents it.");
    } else if (possible > cluster.number("level") && !cluster.flag("migrating")) {
      warnings.add(
          supported
              + (holders.isEmpty()
                  ? ""
                  : "--hold-level is set on " + String.join(", ", holders) + ". ")
              + "Run 'lockstep upgrade' when you will not go back to the previous version.");
    }
  }
}
