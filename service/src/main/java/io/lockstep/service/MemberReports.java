package io.lockstep.service;

import io.lockstep.raft.NodeId;
import io.lockstep.raft.PredecessorMember;
import io.lockstep.raft.RaftStatus;
import io.lockstep.raft.bytes.Bytes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends this node's {@link MemberReport} to each other member every second, and keeps the latest
 * report of each member. Thread-safe.
 */
public final class MemberReports {
  private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(1);

  /**
   * How long a report stays valid. After that, the member may have restarted with another version.
   */
  private static final long CURRENT_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final CoordinatorParts parts;
  private final ConcurrentHashMap<NodeId, Long> sentAtNanos = new ConcurrentHashMap<>();
  private final ConcurrentHashMap<NodeId, Received> received = new ConcurrentHashMap<>();

  private final ClientBalance balance = new ClientBalance();
  private volatile Supplier<@Nullable ClientLoad> clients = () -> null;
  private volatile boolean facesNetwork;
  private volatile Supplier<AuditHealth> audit = () -> AuditHealth.WRITING;

  /** The strain in the latest reports of this node. Used by the service loop only. */
  private SnapshotStrain strain = SnapshotStrain.NONE;

  /**
   * A received report.
   *
   * @param connected whether the connection has stayed open since the report arrived; if not, the
   *     member may have restarted
   * @param commitIndex the commit index of this node when the report arrived
   */
  private record Received(MemberReport report, long atNanos, boolean connected, long commitIndex) {
    boolean isServing(long nowNanos) {
      return report.strain() == SnapshotStrain.NONE && isWithin(PERIOD_NANOS, nowNanos);
    }

    boolean isWithin(long stalenessNanosMax, long nowNanos) {
      long stalenessNanos = TimeUnit.MILLISECONDS.toNanos(report.stalenessMillis());
      return isCurrent(nowNanos) && stalenessNanos >= 0 && stalenessNanos < stalenessNanosMax;
    }

    boolean isCurrent(long nowNanos) {
      return connected && nowNanos - atNanos < CURRENT_NANOS;
    }
  }

  /**
   * The latest report of a member.
   *
   * @param ageMillis the time since it arrived
   * @param lag the number of committed entries that the member had not applied
   */
  public record Known(MemberReport report, long ageMillis, long lag) {
    /**
     * The maximum age of the member's state now; negative if no leader has confirmed the state. The
     * member may have learned nothing since its report.
     */
    public long stalenessMillis() {
      return report.stalenessMillis() < 0 ? -1 : report.stalenessMillis() + ageMillis;
    }
  }

  MemberReports(CoordinatorParts parts) {
    this.parts = parts;
  }

  /** Sets the source of {@link MemberReport#clients}. It is called on any thread. */
  public void reportClients(Supplier<@Nullable ClientLoad> source) {
    clients = source;
  }

  /** Sets {@link MemberReport#facesNetwork}. Callable from any thread. */
  public void reportNetworkPort() {
    facesNetwork = true;
  }

  /** Sets the source of {@link MemberReport#audit}. It is called on any thread. */
  public void reportAudit(Supplier<AuditHealth> source) {
    audit = source;
  }

  /** The state of this node's audit log. */
  public AuditHealth audit() {
    return audit.get();
  }

  public ClientBalance balance() {
    return balance;
  }

  private void updateBalance(RaftStatus status, long nowNanos) {
    SortedMap<NodeId, ClientLoad> others = new TreeMap<>();
    for (NodeId voter : status.membership().voters()) {
      Received last = received.get(voter);
      ClientLoad load = last == null || !last.isServing(nowNanos) ? null : last.report().clients();
      if (load != null) {
        others.put(voter, load);
      }
    }
    ClientLoad own = clients.get();
    // The clients of an observer have chosen it to spare the voters, or because it is near.
    boolean isVoter = status.membership().voters().contains(parts.self());
    balance.update(own == null || !isVoter ? 0 : own.connections(), others, nowNanos);
  }

  /**
   * The strain of a member. Null if the member is silent or far behind: it then helps no majority,
   * and fewer writes would not help it.
   */
  @Nullable SnapshotStrain strainOf(NodeId member) {
    if (member.equals(parts.self())) {
      return SnapshotStrain.of(parts);
    }
    Received last = received.get(member);
    return last != null && last.isWithin(CURRENT_NANOS, parts.clock().nanoTime())
        ? last.report().strain()
        : null;
  }

  /**
   * Sends the reports that are due. A member gets one as soon as it is connected, and when the
   * strain of this node has changed.
   */
  void sendDue(RaftStatus status, long nowNanos) {
    updateBalance(status, nowNanos);
    SnapshotStrain present = SnapshotStrain.of(parts);
    if (present != strain) {
      strain = present;
      sentAtNanos.clear();
    }
    @Nullable Bytes report = null;
    for (NodeId member : status.membership().members()) {
      Long sentAt = sentAtNanos.get(member);
      if (member.equals(parts.self()) || sentAt != null && nowNanos - sentAt < PERIOD_NANOS) {
        continue;
      }
      if (report == null) {
        report =
            ServiceCodec.encode(
                new ServiceMessage.Report(
                    parts.startNumber(),
                    0,
                    MemberReport.of(
                        parts, status, clients.get(), facesNetwork, audit(), nowNanos)));
      }
      if (parts.transport().sendService(member, report)) {
        sentAtNanos.put(member, nowNanos);
        forgetEarlierConnection(member);
      }
    }
  }

  /**
   * Drops a report from before the current connection. The member may have restarted since, with
   * another version of Lockstep.
   */
  private void forgetEarlierConnection(NodeId member) {
    received.computeIfPresent(
        member, (id, last) -> isFromEarlierConnection(id, last) ? null : last);
  }

  private boolean isFromEarlierConnection(NodeId member, Received last) {
    return !last.connected() && parts.transport().connected(member);
  }

  /** Stores a report that has arrived. */
  void arrived(NodeId from, MemberReport report) {
    long commitIndex = parts.raft().status().commitIndex();
    received.put(from, new Received(report, parts.clock().nanoTime(), true, commitIndex));
  }

  /**
   * A connection to {@code peer} was closed. The member may restart with another version of the
   * program.
   */
  void disconnected(NodeId peer) {
    sentAtNanos.remove(peer);
    received.computeIfPresent(
        peer, (id, last) -> new Received(last.report(), last.atNanos(), false, last.commitIndex()));
  }

  /**
   * The latest report of a member. Null if none has arrived since this node started, or since it
   * last connected to the member.
   */
  public @Nullable Known of(NodeId member) {
    long now = parts.clock().nanoTime();
    RaftStatus status = parts.raft().status();
    if (member.equals(parts.self())) {
      return new Known(
          MemberReport.of(parts, status, clients.get(), facesNetwork, audit(), now),
          0,
          status.commitIndex() - status.appliedIndex());
    }
    Received last = received.get(member);
    if (last == null || isFromEarlierConnection(member, last)) {
      return null;
    }
    // A disconnected member applies nothing, so it also lacks the entries committed since then.
    long commitIndex = last.isCurrent(now) ? last.commitIndex() : status.commitIndex();
    return new Known(
        last.report(),
        Math.max(0, TimeUnit.NANOSECONDS.toMillis(now - last.atNanos())),
        Math.max(0, commitIndex - last.report().appliedIndex()));
  }

  /**
   * The members of a replaced cluster that try to connect to any member of this one, the identified
   * ones first. The report of a member that has stopped does not count.
   */
  public List<PredecessorMember> predecessorMembers() {
    long now = parts.clock().nanoTime();
    List<PredecessorMember> all = new ArrayList<>(parts.transport().predecessorMembers());
    for (Received last : received.values()) {
      for (PredecessorMember member : last.report().predecessorMembers()) {
        if (last.isCurrent(now) && all.stream().noneMatch(member::isSameAs)) {
          all.add(member);
        }
      }
    }
    return all.stream()
        .sorted(
            Comparator.comparing(PredecessorMember::node, Comparator.nullsLast(NodeId::compareTo))
                .thenComparing(PredecessorMember::host))
        .limit(PredecessorMember.COUNT_MAX)
        .toList();
  }

  /** The report of a member if it is still valid; else null. */
  @Nullable MemberReport current(NodeId member) {
    long now = parts.clock().nanoTime();
    if (member.equals(parts.self())) {
      return MemberReport.of(
          parts, parts.raft().status(), clients.get(), facesNetwork, audit(), now);
    }
    Received last = received.get(member);
    return last != null && last.isCurrent(now) ? last.report() : null;
  }
}
