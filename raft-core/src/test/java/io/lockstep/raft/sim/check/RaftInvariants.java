package io.lockstep.raft.sim.check;

import io.lockstep.raft.Entry;
import io.lockstep.raft.EntryId;
import io.lockstep.raft.HardState;
import io.lockstep.raft.Membership;
import io.lockstep.raft.Message;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.RaftStatus;
import io.lockstep.raft.SnapshotMeta;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Checks after every event what must hold for a cluster. It observes the code from outside: what
 * nodes append, force, send and apply, and the status that they report.
 *
 * <ul>
 *   <li>one leader a term, and a leader has its own vote on disk (thesis 3.4);
 *   <li>logs match: two entries of one term and index are the same entry with the same predecessor
 *       (3.5);
 *   <li>a leader has all entries that were committed before (leader completeness, 3.6);
 *   <li>a leader commits by counting only entries of its own term (3.6.2);
 *   <li>applied &lt;= committed &lt;= on the disks of a majority, of both sets while joint (4.3),
 *       and a committed entry never changes;
 *   <li>voters change through a joint membership only, and learners in one step (4.2.1, 4.3);
 *   <li>a vote or an append reply is sent only after its content is on the disk, and a node votes
 *       once in a term;
 *   <li>cluster time never decreases along the log and never runs ahead of real time;
 *   <li>a recovery finds all forced entries, in its log or in a snapshot, unless the disk was
 *       corrupted;
 *   <li>a node that has lost committed entries does not vote until it has them again;
 *   <li>a snapshot covers only committed entries, and only entries in a durable snapshot are
 *       compacted;
 *   <li>nodes have the same state at the same index, however they reached it;
 *   <li>the replicas' own comparison of their states finds no difference.
 * </ul>
 *
 * <p>The first violation is stored and not thrown, because the code under test would treat an
 * exception as its own failure.
 */
public final class RaftInvariants {
  private final List<NodeId> nodes;
  private final LongSupplier now;
  private final long clusterTimeRatePpm;
  private final ObservedLog[] logs;
  private final long[] commitOf;
  private final long[] appliedOf;
  private final boolean[] leading;
  private final long[] termOf;
  private final Map<Long, String> leaders = new TreeMap<>();
  private final int[] disksLost;
  private final List<Map<Long, NodeId>> votes;
  private final ObservedEntries observed;
  private final Longs committedTerms = new Longs();

  /** The terms of the leaders that committed these entries. */
  private final Longs committedIn = new Longs();

  private final Longs committedDigests = new Longs();
  private final Longs committedTimes = new Longs();
  private final long[] snapshotOf;
  private final Map<Long, Long> states = new TreeMap<>();
  private final ObservedLosses losses;
  private final RestartInvariants restarts;

  /** Nodes under repair. They do not vote, so no quorum of votes includes them. */
  private final boolean[] underRepair;

  private @Nullable Violation violation;

  /**
   * Observes a cluster from its first start.
   *
   * @param nodes all machines, members or not
   * @param founders the first membership
   * @param now true time in nanoseconds
   * @param clusterTimeRatePpm how much faster than true time the fastest clock of a leader runs
   */
  public RaftInvariants(
      List<NodeId> nodes, Membership founders, LongSupplier now, long clusterTimeRatePpm) {
    this.nodes = List.copyOf(nodes);
    observed = new ObservedEntries(founders);
    this.now = now;
    this.clusterTimeRatePpm = clusterTimeRatePpm;
    logs = new ObservedLog[nodes.size()];
    for (int i = 0; i < logs.length; i++) {
      logs[i] = new ObservedLog();
    }
    commitOf = new long[nodes.size()];
    appliedOf = new long[nodes.size()];
    snapshotOf = new long[nodes.size()];
    leading = new boolean[nodes.size()];
    losses = new ObservedLosses(nodes.size());
    restarts = new RestartInvariants(this.nodes, this::report);
    underRepair = new boolean[nodes.size()];
    termOf = new long[nodes.size()];
    disksLost = new int[nodes.size()];
    votes = nodes.stream().<Map<Long, NodeId>>map(n -> new TreeMap<>()).toList();
  }

  public RestartInvariants restarts() {
    return restarts;
  }

  /** Returns the first violation, or null. */
  public @Nullable Violation violation() {
    return violation;
  }

  /** Stores {@code found} unless there was a violation before. */
  public void report(Violation found) {
    if (violation == null) {
      violation = found;
    }
  }

  private void check(boolean holds, String property, String detail) {
    if (!holds) {
      report(new Violation(property, detail));
    }
  }

  /** The highest index that any node has reported as committed. */
  public long committed() {
    return committedTerms.size();
  }

  /** The highest index that is durable on {@code node} now, in its log or in a snapshot. */
  public long flushed(int node) {
    return Math.max(logs[node].flushed(), snapshotOf[node]);
  }

  /**
   * Records the entries of a previous cluster. All members begin with them, or with a snapshot of
   * them.
   */
  public void inherited(List<Entry> entries) {
    for (Entry entry : entries) {
      seen(entry, entry.index() == 1 ? 0 : entry.term());
      committedTerms.add(entry.term());
      committedIn.add(entry.term());
      committedDigests.add(ObservedLog.digest(entry));
      committedTimes.add(entry.clusterTimeMillis());
    }
  }

  /**
   * Records that {@code node}, which is not a member, lost its disk. A new node may get its name.
   */
  public void diskLost(int node) {
    disksLost[node]++;
    logs[node] = new ObservedLog();
    votes.get(node).clear();
    losses.forget(node);
    restarts.mayHaveLostWrites(node);
    snapshotOf[node] = 0;
    commitOf[node] = 0;
    appliedOf[node] = 0;
    termOf[node] = 0;
    leading[node] = false;
    underRepair[node] = false;
  }

  /**
   * Checks what a start of {@code node} found on its disk.
   *
   * @param snapshot the newest one; null for none
   * @param entries of its log, without gaps. Entries that the snapshot covers may be missing. They
   *     may also differ, if a crash came before the log was changed to match the snapshot
   * @param rotten whether the disk may have been corrupted
   * @param marked whether the node knows of an earlier loss
   */
  public void started(
      int node,
      HardState durable,
      @Nullable SnapshotMeta snapshot,
      List<Entry> entries,
      boolean rotten,
      boolean marked) {
    ObservedLog log = logs[node];
    long snapshotIndex = snapshot == null ? 0 : snapshot.last().index();
    check(
        rotten || snapshotIndex >= snapshotOf[node],
        "a recovery finds the newest snapshot",
        name(node)
            + " finds a snapshot of "
            + snapshotIndex
            + ", had stored one of "
            + snapshotOf[node]);
    boolean replaced = snapshot != null && !holds(log, snapshot);
    ObservedLog found = found(node, snapshot, entries);
    long forced = replaced ? snapshotIndex : log.flushed();
    check(
        rotten || found.last() >= forced,
        "a recovery finds all forced entries",
        name(node) + " had forced " + forced + " entries and found " + found.last());
    for (long i = 1; !rotten && !replaced && i <= Math.min(forced, found.last()); i++) {
      check(
          found.digest(i) == log.digest(i),
          "a recovery finds all forced entries",
          name(node) + " found another entry at " + i);
    }
    found.forced();
    if (rotten) {
      losses.lost(node, log);
    }
    underRepair[node] = rotten || marked;
    restarts.started(node, rotten || marked);
    logs[node] = found;
    snapshotOf[node] = snapshotIndex;
    commitOf[node] = 0;
    appliedOf[node] = 0;
    leading[node] = false;
    check(
        durable.term() >= termOf[node],
        "a term is not forgotten",
        name(node) + " starts in term " + durable.term() + ", was in " + termOf[node]);
  }

  private boolean holds(ObservedLog log, SnapshotMeta snapshot) {
    long index = snapshot.last().index();
    return log.last() >= index && log.term(index) == snapshot.last().term();
  }

  /** Returns the log that a start builds from the snapshot and the entries. */
  private ObservedLog found(int node, @Nullable SnapshotMeta snapshot, List<Entry> entries) {
    ObservedLog found = new ObservedLog();
    long snapshotIndex = 0;
    if (snapshot != null) {
      snapshotIndex = snapshot.last().index();
      checkCommitted(node, snapshot);
      appendCommitted(found, snapshotIndex);
    }
    boolean follows = entries.isEmpty() || entries.getFirst().index() == snapshotIndex + 1;
    for (Entry entry : entries) {
      follows |= snapshot != null && entry.id().equals(snapshot.last());
      if (follows && entry.index() > snapshotIndex) {
        seen(entry, found.term(found.last()));
        found.append(entry);
      }
    }
    return found;
  }

  private void appendCommitted(ObservedLog log, long upTo) {
    for (long i = 1; i <= Math.min(upTo, committed()); i++) {
      log.append(committedTerms.get(i - 1), committedDigests.get(i - 1), committedTimes.get(i - 1));
    }
  }

  private void checkCommitted(int node, SnapshotMeta snapshot) {
    long index = snapshot.last().index();
    boolean known = index <= committed();
    check(known, "a snapshot is of what is committed", name(node) + " has a snapshot of " + index);
    check(
        !known || committedTerms.get(index - 1) == snapshot.last().term(),
        "a snapshot is of what is committed",
        name(node) + " has a snapshot of " + snapshot.last());
    check(
        !known || committedTimes.get(index - 1) == snapshot.clusterTimeMillis(),
        "a snapshot has the cluster time of its last entry",
        name(node) + " has " + snapshot);
  }

  /** Records that a snapshot, taken or installed, is durable on {@code node}. */
  public void snapshotStored(int node, SnapshotMeta snapshot) {
    checkCommitted(node, snapshot);
    snapshotOf[node] = Math.max(snapshotOf[node], snapshot.last().index());
  }

  /** Checks that {@code node} may drop its entries before {@code firstKept}. */
  public void compacting(int node, long firstKept) {
    check(
        firstKept - 1 <= snapshotOf[node],
        "compaction needs a durable snapshot",
        name(node) + " keeps from " + firstKept + ", has a snapshot of " + snapshotOf[node]);
  }

  /** Checks that {@code node} may drop its whole log and continue after {@code last}. */
  public void resetting(int node, EntryId last) {
    check(
        last.index() == snapshotOf[node],
        "a log restarts after the newest snapshot",
        name(node) + " after " + last + ", has a snapshot of " + snapshotOf[node]);
    ObservedLog log = logs[node];
    check(
        log.last() <= last.index() || log.term(last.index()) != last.term(),
        "a log is dropped only if it lacks the snapshot's last entry",
        name(node) + " drops what follows " + last);
    log.clear();
    appendCommitted(log, last.index());
    log.forced();
  }

  /**
   * Records that the state machine of {@code node} was restored from a snapshot of {@code index}.
   */
  public void restored(int node, long index) {
    check(
        index <= snapshotOf[node],
        "only a durable snapshot is restored",
        name(node) + " restores " + index + ", has a snapshot of " + snapshotOf[node]);
    appliedOf[node] = index;
  }

  /** Compares the state of {@code node} after {@code index} with that of other nodes. */
  public void state(int node, long index, long digest) {
    Long before = states.putIfAbsent(index, digest);
    check(
        before == null || before == digest,
        "states are the same at the same index",
        name(node) + " has another state at " + index);
  }

  public void appended(int node, List<Entry> entries) {
    ObservedLog log = logs[node];
    for (Entry entry : entries) {
      check(
          entry.index() == log.last() + 1,
          "a log has no holes",
          name(node) + " appends " + entry.id() + " after " + log.last());
      check(
          entry.clusterTimeMillis() >= log.clusterTime(log.last()),
          "cluster time never decreases",
          name(node) + " appends " + entry.id() + " at " + entry.clusterTimeMillis());
      seen(entry, log.term(log.last()));
      log.append(entry);
    }
  }

  /**
   * Checks a truncation that the leader of {@code term} requires; that term is on the disk of
   * {@code node} by then. The leader may not know entries that were committed in a later term, by a
   * majority without this node.
   */
  public void truncated(int node, long fromIndex, long term) {
    long committed = committedUntil(term);
    check(
        fromIndex > committed || logs[node].term(fromIndex) != committedTerms.get(fromIndex - 1),
        "committed entries never change",
        name(node) + " truncates from " + fromIndex + ", committed are entries up to " + committed);
    logs[node].truncate(fromIndex);
  }

  /** Records that all entries of {@code node} are durable. */
  public void forced(int node) {
    logs[node].forced();
  }

  /** The cluster time of the last committed entry. */
  public long committedMillis() {
    return committedTimes.size() == 0 ? 0 : committedTimes.get(committedTimes.size() - 1);
  }

  /**
   * Checks the cluster time and the log matching property for an entry that a node has after an
   * entry of {@code previousTerm}.
   */
  private void seen(Entry entry, long previousTerm) {
    long millis = now.getAsLong() / 1_000_000;
    check(
        entry.clusterTimeMillis() <= millis + millis * clusterTimeRatePpm / 1_000_000 + 1,
        "cluster time never runs ahead of real time",
        entry.id() + " is stamped " + entry.clusterTimeMillis() + " at " + millis);
    Violation wrong = observed.seen(entry, previousTerm);
    if (wrong != null) {
      report(wrong);
    }
  }

  /** The membership after all committed entries. */
  public Membership membership() {
    long last = committed();
    return last == 0
        ? observed.founders()
        : observed.membership(committedTerms.get(last - 1), last);
  }

  /**
   * Checks a message that {@code node} passes to its transport.
   *
   * @param durable the term and vote on its disk
   */
  public void sending(int node, int to, Message message, HardState durable) {
    switch (message) {
      case Message.Append append -> {
        leads(node, append.term());
        long previousTerm = append.previous().term();
        for (Entry entry : append.entries()) {
          if (observed.hasAllBefore(entry)) {
            seen(entry, previousTerm);
          }
          previousTerm = entry.term();
        }
      }
      case Message.Heartbeat heartbeat -> leads(node, heartbeat.term());
      case Message.Committed committed -> leads(node, committed.term());
      case Message.VoteReply reply -> {
        if (reply.granted()) {
          voted(node, nodes.get(to), reply.term(), durable);
        }
      }
      case Message.Appended reply ->
          check(
              reply.match() <= flushed(node),
              "no append reply before the flush",
              name(node)
                  + " acknowledges entry "
                  + reply.match()
                  + ", has forced "
                  + flushed(node));
      default -> {}
    }
  }

  private void voted(int node, NodeId candidate, long term, HardState durable) {
    check(
        durable.term() > term || durable.equals(new HardState(term, candidate)),
        "no vote before the flush",
        name(node) + " votes for " + candidate + " in " + term + ", on disk is " + durable);
    NodeId before = votes.get(node).putIfAbsent(term, candidate);
    check(
        before == null || before.equals(candidate),
        "one vote a term",
        name(node) + " votes in " + term + " for " + before + " and " + candidate);
    long missing = losses.firstMissing(node, logs[node], committedTerms);
    check(
        missing == 0,
        "no vote before lost committed entries are restored",
        name(node) + " votes in " + term + " and has lost entry " + missing);
  }

  private void leads(int node, long term) {
    String leader = disksLost[node] == 0 ? name(node) : name(node) + ", disk " + disksLost[node];
    String before = leaders.putIfAbsent(term, leader);
    check(
        before == null || before.equals(leader),
        "one leader a term",
        before + " and " + leader + " lead in " + term);
  }

  /**
   * Checks the status that {@code node} reports after a task.
   *
   * @param durable the term and vote on its disk
   */
  public void status(int node, RaftStatus status, HardState durable) {
    check(
        status.commitIndex() >= commitOf[node],
        "committed never goes back",
        name(node) + " from " + commitOf[node] + " to " + status.commitIndex());
    check(
        status.appliedIndex() <= status.commitIndex(),
        "applied <= committed",
        name(node) + " " + status.appliedIndex() + " > " + status.commitIndex());
    boolean leads = status.isLeader();
    boolean leadsOn = leads && leading[node] && status.term() == termOf[node];
    check(
        !leadsOn
            || status.commitIndex() == commitOf[node]
            || status.commitIndex() >= status.firstIndexOfTerm(),
        "a leader commits by counting only in its own term",
        name(node) + " commits " + status.commitIndex() + " in " + status.term());
    if (leads && (!leading[node] || status.term() != termOf[node])) {
      elected(node, status, durable);
    }
    check(
        status.state().mayServe(),
        "no replica differs from the majority",
        name(node) + ": " + status.state());
    leading[node] = leads;
    for (long index = committed() + 1; index <= status.commitIndex(); index++) {
      committed(node, status.term(), index);
    }
    commitOf[node] = status.commitIndex();
    termOf[node] = Math.max(durable.term(), 0);
    underRepair[node] = status.repairing();
  }

  private void elected(int node, RaftStatus status, HardState durable) {
    leads(node, status.term());
    check(
        durable.equals(new HardState(status.term(), nodes.get(node))),
        "a leader has its own vote on disk",
        name(node) + " leads in " + status.term() + ", on disk is " + durable);
    long committed = committedUntil(status.term());
    check(
        status.lastLog().index() >= committed,
        "a leader has all committed entries",
        name(node)
            + " in "
            + status.term()
            + " ends at "
            + status.lastLog()
            + ", not at "
            + committed);
    boolean allWritten = logs[node].last() >= status.lastLog().index();
    for (long i = 1; allWritten && i <= committed; i++) {
      check(
          logs[node].term(i) == committedTerms.get(i - 1),
          "a leader has all committed entries",
          name(node) + " in " + status.term() + " has another entry at " + i);
    }
  }

  /**
   * Returns the last entry that leaders up to {@code term} have committed. A candidate that counts
   * its votes late does not need entries that were committed in a later term, because no node
   * follows it any longer.
   */
  private long committedUntil(long term) {
    long last = committed();
    while (last > 0 && committedIn.get(last - 1) > term) {
      last--;
    }
    return last;
  }

  /**
   * Checks that the entry at {@code index} is on the disks of a majority, and records it as
   * committed. The commit index does not identify the entry: the node may now be in a later term
   * than the leader that committed it. So this uses the log of the newest leader whose entry at
   * that index is on a majority.
   */
  private void committed(int node, long term, long index) {
    for (long leader : observed.termsUpTo(term)) {
      long made = observed.termAt(leader, index);
      if (made != 0 && held(index, made, leader)) {
        committedTerms.add(made);
        committedIn.add(leader);
        committedDigests.add(observed.digest(made, index));
        committedTimes.add(observed.clusterTimeMillis(made, index));
        return;
      }
    }
    check(
        false,
        "a majority has each committed entry",
        name(node) + " commits " + index + " in " + term);
  }

  /**
   * Whether every quorum of votes includes a node with the entry. This holds if a quorum of the
   * membership at {@code index} has the entry; nodes under repair count as holders, because they do
   * not vote. While that membership is joint and not committed, both sets need a quorum. Afterwards
   * the new set is enough: a node without the joint membership cannot be elected any longer, and a
   * node with it needs a majority of the new set.
   */
  private boolean held(long index, long term, long leader) {
    List<NodeId> holders = new ArrayList<>();
    for (int node = 0; node < logs.length; node++) {
      boolean holds = logs[node].flushed() >= index && logs[node].term(index) == term;
      if (holds || underRepair[node]) {
        holders.add(nodes.get(node));
      }
    }
    Membership inForce = observed.membership(leader, index);
    return observed.membershipSince(leader, index) <= committed()
        ? ObservedMemberships.isMajority(holders, inForce.voters())
        : ObservedMemberships.isQuorum(holders, inForce);
  }

  /** Checks an entry that the state machine of {@code node} applies. */
  public void applied(int node, Entry entry) {
    check(
        entry.index() == appliedOf[node] + 1,
        "entries are applied in order",
        name(node) + " applies " + entry.index() + " after " + appliedOf[node]);
    appliedOf[node] = entry.index();
    boolean known = entry.index() <= committed();
    check(known, "applied <= committed", name(node) + " applies " + entry.id());
    check(
        !known || committedDigests.get(entry.index() - 1) == ObservedLog.digest(entry),
        "committed entries never change",
        name(node) + " applies another entry at " + entry.index());
  }

  private String name(int node) {
    return nodes.get(node).text();
  }
}
