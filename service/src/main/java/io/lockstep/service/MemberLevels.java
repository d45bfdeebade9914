package io.lockstep.service;

import io.lockstep.kv.command.Level;
import io.lockstep.raft.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Tells from the reports of the members to which level the cluster may go. Thread-safe. */
public final class MemberLevels {
  /** How long an operator can go back to the previous release, unless a member holds the level. */
  private static final long RAISE_DELAY_MILLIS = TimeUnit.DAYS.toMillis(1);

  private static final String NO_REPORT = "it has not reported which levels it supports";

  private final CoordinatorParts parts;
  private final MemberReports reports;

  /** A member that keeps the cluster from a level, and the reason. */
  public record Blocking(NodeId member, String reason) {}

  MemberLevels(CoordinatorParts parts, MemberReports reports) {
    this.parts = parts;
    this.reports = reports;
  }

  /** The members that have not reported that they support {@code level}. */
  public List<Blocking> blocking(int level) {
    List<Blocking> blocking = new ArrayList<>();
    for (NodeId member : members()) {
      MemberReport report = reports.current(member);
      if (report == null) {
        blocking.add(new Blocking(member, isConnected(member) ? NO_REPORT : "it is not connected"));
      } else if (report.levelMax() < level) {
        blocking.add(new Blocking(member, knowsUpTo(report)));
      }
    }
    return blocking;
  }

  /** Whether a member has reported that it does not support {@code level}. */
  boolean hasMemberBelow(int level) {
    return members().stream()
        .map(reports::current)
        .anyMatch(report -> report != null && report.levelMax() < level);
  }

  /** The members that run with {@code --hold-level}. */
  public List<NodeId> holders() {
    return members().stream()
        .filter(member -> {
          MemberReport report = reports.current(member);
          return report != null && report.levelSupport().holdsLevel();
        })
        .toList();
  }

  /**
   * The time until all members have supported the newest level for a day. Empty if a member holds
   * the level, or is not known to support the newest one.
   */
  public OptionalLong millisUntilRaise() {
    long millisLeft = 0;
    for (NodeId member : members()) {
      MemberReport report = reports.current(member);
      if (report == null
          || report.levelMax() < Level.NEWEST
          || report.levelSupport().holdsLevel()) {
        return OptionalLong.empty();
      }
      millisLeft = Math.max(millisLeft, RAISE_DELAY_MILLIS - report.levelSupport().millis());
    }
    return OptionalLong.of(millisLeft);
  }

  /**
   * Names each member that prevents the migration of older data, with the remedy. An absent member
   * prevents nothing, because the cluster serves no client until the migration is done.
   */
  public List<String> migrationObstacles() {
    List<String> obstacles = new ArrayList<>();
    for (NodeId member : members()) {
      String obstacle = isConnected(member) ? obstacleOf(member) : null;
      if (obstacle != null) {
        obstacles.add(
            ("This node serves no client until the cluster's data has gone from level %s to %s."
                    + " %s prevents that: %s.")
                .formatted(parts.views().get().level(), Level.OLDEST_SERVED, member, obstacle));
      }
    }
    return obstacles;
  }

  private @Nullable String obstacleOf(NodeId member) {
    MemberReports.Known known = reports.of(member);
    String replace = ". Stop it, and start it with this node's version";
    if (known == null) {
      return NO_REPORT + replace;
    }
    MemberReport report = known.report();
    if (report.levelMax() < Level.OLDEST_SERVED) {
      return knowsUpTo(report) + replace;
    } else if (report.levelSupport().holdsLevel()) {
      return "it runs with --hold-level. Restart it without that option";
    } else if (report.levelMax() < Level.NEWEST && member.equals(parts.raft().status().leader())) {
      return "it leads with a version that does not migrate this data. Run 'lockstep upgrade' with"
          + " its endpoint, or start it with this node's version";
    }
    return null;
  }

  private List<NodeId> members() {
    return parts.raft().status().membership().members();
  }

  private boolean isConnected(NodeId member) {
    return member.equals(parts.self()) || parts.transport().connected(member);
  }

  private static String knowsUpTo(MemberReport report) {
    return "its version of Lockstep knows levels up to " + report.levelMax();
  }
}
