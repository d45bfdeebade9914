package io.lockstep.http.findings;

import io.lockstep.frontend.request.Durations;
import io.lockstep.kv.command.Level;
import io.lockstep.raft.Membership;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.RaftStatus;
import io.lockstep.service.Coordinator;
import io.lockstep.service.MemberLevels;
import io.lockstep.service.MemberReports;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** Finds lost and slow members, a bad number of voters, and an upgrade that is not finished. */
final class MemberFindings {
  private static final long STALENESS_MILLIS_MAX = 5_000;

  private final Coordinator coordinator;
  private final RaftStatus status;
  private final Set<String> versions = new LinkedHashSet<>();
  private final List<Finding> findings = new ArrayList<>();

  private MemberFindings(Coordinator coordinator) {
    this.coordinator = coordinator;
    this.status = coordinator.status();
  }

  static List<Finding> of(Coordinator coordinator) {
    MemberFindings found = new MemberFindings(coordinator);
    found.checkMajority();
    found.checkVoterCount();
    found.status.membership().members().forEach(found::checkMember);
    found.checkVersions();
    found.checkLevel();
    return found.findings;
  }

  private boolean isConnected(NodeId member) {
    return member.equals(coordinator.self()) || coordinator.connected(member);
  }

  private List<NodeId> voters() {
    Membership membership = status.membership();
    return membership.members().stream().filter(membership::isVoter).toList();
  }

  private void checkMajority() {
    int voters = voters().size();
    long connected = voters().stream().filter(this::isConnected).count();
    NodeId leader = status.leader();
    boolean followsLeader =
        leader != null && !leader.equals(coordinator.self()) && isConnected(leader);
    if (connected == voters) {
      return;
    }
    if (connected == voters / 2 + 1) {
      add(
          FindingCode.NO_SPARE_VOTER,
          "Only %s of %s voters are connected. The cluster stops if another one fails."
              .formatted(connected, voters));
    } else if (connected <= voters / 2 && !followsLeader) {
      add(
          FindingCode.NO_MAJORITY,
          coordinator.self()
              + " reaches no majority of the voters. First try to bring them back. Only if a"
              + " majority is lost for good, see 'lockstep recover --help': that command creates"
              + " a new cluster from a remaining member.");
    }
  }

  private void checkVoterCount() {
    int voters = voters().size();
    if (status.membership().joint()) {
      add(
          FindingCode.MEMBERS_CHANGING,
          "A change of the members is not finished. Wait for it before the next one.");
    } else if (voters > 0 && voters % 2 == 0) {
      add(
          FindingCode.EVEN_VOTERS,
          "The cluster has %s voters, which survive no more failures than %s. Add or remove one."
              .formatted(voters, voters - 1));
    }
  }

  private void checkMember(NodeId member) {
    MemberReports.Known known = coordinator.reports().of(member);
    long stalenessMillis = known == null ? 0 : known.stalenessMillis();
    if (!isConnected(member)) {
      findings.add(
          Finding.ofMember(
              FindingCode.MEMBER_DISCONNECTED,
              member,
              "%s is not connected to %s. Start it, or check the network."
                  .formatted(member, coordinator.self())));
    } else if (status.leader() != null && stalenessMillis > STALENESS_MILLIS_MAX) {
      findings.add(
          Finding.ofMember(
              FindingCode.MEMBER_BEHIND,
              member,
              "%s is up to %s behind the leader. Check its disk, its load and its log."
                  .formatted(member, Durations.text(stalenessMillis / 1_000 * 1_000))));
    }
    if (known != null && known.report().diskShort()) {
      findings.add(
          Finding.ofMember(
              FindingCode.DISK_NEARLY_FULL,
              member,
              "The disk of " + member + " is nearly full. Free some space on it."));
    }
    if (known != null && !known.report().version().isEmpty()) {
      versions.add(known.report().version());
    }
  }

  private void checkVersions() {
    if (versions.size() > 1) {
      add(
          FindingCode.VERSIONS_DIFFER,
          "The members run different versions: %s. Finish the upgrade."
              .formatted(String.join(", ", versions)));
    }
  }

  private void checkLevel() {
    int level = coordinator.view().level();
    MemberLevels levels = coordinator.levels();
    if (level < Level.OLDEST_SERVED
        || level == Level.NEWEST
        || !levels.blocking(Level.NEWEST).isEmpty()) {
      return;
    }
    OptionalLong untilRaise = levels.millisUntilRaise();
    String advice;
    if (untilRaise.isPresent()) {
      long minutes = Math.max(1, TimeUnit.MILLISECONDS.toMinutes(untilRaise.getAsLong()));
      advice =
          "The leader raises the level in "
              + Durations.text(TimeUnit.MINUTES.toMillis(minutes))
              + ", and you cannot go back to the previous version after that. 'lockstep upgrade'"
              + " does it now, and a node with --hold-level prevents it.";
    } else {
      List<String> holders = levels.holders().stream().map(NodeId::text).toList();
      advice =
          (holders.isEmpty() ? "" : "--hold-level is set on " + String.join(", ", holders) + ". ")
              + "Run 'lockstep upgrade' when you will not go back to the previous version.";
    }
    add(FindingCode.LEVEL_NOT_RAISED, "All members support level " + Level.NEWEST + ". " + advice);
  }

  private void add(FindingCode code, String text) {
    findings.add(Finding.ofCluster(code, text));
  }
}
