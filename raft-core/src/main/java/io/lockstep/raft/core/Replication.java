package io.lockstep.raft.core;

import io.lockstep.raft.Effect;
import io.lockstep.raft.Entry;
import io.lockstep.raft.EntryId;
import io.lockstep.raft.Invariant;
import io.lockstep.raft.Message;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.RaftOptions;
import io.lockstep.raft.core.Progress.Probe;
import io.lockstep.raft.core.Progress.Replicate;
import io.lockstep.raft.core.Progress.Snapshot;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A leader's side of log replication (thesis 3.5, 10.2): sends entries to the followers, and
 * advances the commit index.
 *
 * <p>Entries are sent in batches. The number and the size of unacknowledged batches are limited.
 * After a rejection the leader probes for the last matching entry. Entries that are no longer in
 * memory are read from disk, one batch at a time for each follower.
 */
class Replication {
  private static final long NANOS_PER_MILLI = 1_000_000;

  /** A follower hears nothing until a message is complete, so a thin link needs short ones. */
  private static final int SLICE_BYTES_MIN = 128 << 10;

  /** The window of a follower that is behind, before its rate is known. */
  private static final long CATCH_UP_BYTES_MIN = 512 << 10;

  private static final long CATCH_UP_NANOS_MAX = 1_000 * NANOS_PER_MILLI;

  private final RaftContext member;
  private final RaftLog log;
  private List<Peer> peers;
  private VoterQuorum quorum;
  private long round;

  Replication(RaftContext member) {
    this.member = member;
    this.log = member.log;
    this.peers = member.view.peers().stream().map(id -> newPeer(member, id)).toList();
    this.quorum = member.components.quorum(member, peers);
  }

  /** The membership has changed. The leader knows nothing about the logs of new peers. */
  void reconfigure() {
    List<Peer> updated = new ArrayList<>(member.view.peers().size());
    for (NodeId id : member.view.peers()) {
      Peer known = peer(id);
      updated.add(known == null ? newPeer(member, id) : known);
    }
    peers = updated;
    quorum = member.components.quorum(member, peers);
  }

  private static Peer newPeer(RaftContext member, NodeId id) {
    long last = member.log.lastIndex();
    CatchUp catchUp = new CatchUp(member.electionNanosMin, last, member.nowNanos);
    return new Peer(id, new Probe(0, last + 1), catchUp, member.nowNanos);
  }

  List<Peer> peers() {
    return peers;
  }

  @Nullable Peer peer(NodeId id) {
    for (Peer peer : peers) {
      if (peer.id.equals(id)) {
        return peer;
      }
    }
    return null;
  }

  /** Sends new entries to all peers, as far as their windows allow. */
  void broadcast() {
    peers.forEach(this::sendPending);
  }

  /**
   * Sends a heartbeat to all peers. This and all later messages carry {@code round}, so their
   * replies confirm it.
   */
  void heartbeat(long round) {
    this.round = round;
    peers.forEach(this::heartbeat);
  }

  /** Sends the commit index to the peers that do not have it yet. */
  void sendCommit() {
    peers.forEach(this::sendCommit);
  }

  /** Sends the commit index to one peer, unless the peer has it. */
  void sendCommit(Peer peer) {
    long commit = knownCommit(peer);
    if (peer.commitSent < commit) {
      peer.commitSent = commit;
      member.send(peer.id, new Message.Committed(member.term(), commit));
    }
  }

  void appended(Peer peer, Message.Appended message) {
    Invariant.check(
        message.match() <= log.lastIndex(),
        "a follower's match index must not exceed the leader's last index",
        message.match(),
        log.lastIndex());
    peer.ackRound = Math.max(peer.ackRound, message.round());
    if (message.match() > peer.progress.match()) {
      peer.advancedNanos = member.nowNanos;
    }
    switch (peer.progress) {
      case Probe probe -> peer.progress = probe.matched(message.match(), window());
      case Replicate replicate -> {
        long before = replicate.bytesInFlight();
        replicate.matched(message.match());
        recentBytes(peer, before - replicate.bytesInFlight());
      }
      case Snapshot snapshot -> {
        snapshot.matched(message.match());
        if (snapshot.match() >= log.start().index()) {
          peer.progress = new Probe(snapshot.match(), snapshot.match() + 1);
        }
      }
    }
    sendPending(peer);
  }

  /**
   * Handles a rejection by probing an earlier entry. It picks the last entry whose index and term
   * do not exceed those of the follower's hint. So one exchange skips all entries of a conflicting
   * term (thesis 3.5).
   *
   * <p>A follower under {@link LogRepair} may reject an entry that it acknowledged before, because
   * it has lost the entry. Then its match index starts again at 0. Entries that were committed with
   * the help of its acknowledgement stay committed.
   */
  void rejected(Peer peer, Message.AppendRejected message) {
    Progress progress = peer.progress;
    long rejected = message.rejected().index();
    boolean matchLost = rejected <= progress.match() && message.round() > peer.ackRound;
    long match = matchLost ? 0 : progress.match();
    boolean stale =
        progress instanceof Snapshot
            || rejected <= match
            || !matchLost && progress instanceof Probe probe && rejected != probe.next() - 1;
    if (stale) {
      return;
    }
    if (matchLost) {
      peer.commitSent = 0;
    }
    EntryId hint = message.hint();
    long next = log.lastAtOrBefore(Math.min(hint.index(), rejected - 1), hint.term()).index() + 1;
    peer.progress = new Probe(match, Math.max(next, match + 1));
    sendPending(peer);
  }

  /** A snapshot was delivered and will be installed, or sending it has failed. */
  void snapshotSent(Peer peer, long index, boolean delivered) {
    if (!(peer.progress instanceof Snapshot snapshot)) {
      return;
    }
    if (delivered) {
      long match = snapshot.match();
      peer.progress = new Probe(match, Math.max(match, index) + 1);
      sendPending(peer);
    } else {
      snapshot.failed(member.nowNanos + member.options.snapshots().retryMillis() * NANOS_PER_MILLI);
    }
  }

  /**
   * Retransmits if the peer has made no progress for a heartbeat interval, because messages may be
   * lost. In the state {@link Replicate} it sends an Append without entries: a follower that lacks
   * entries rejects it, and then the leader probes.
   */
  void resendIfStalled(Peer peer) {
    if (peer.progress instanceof Snapshot || needsSnapshot(peer)) {
      sendPending(peer);
      return;
    }
    boolean stalled =
        peer.progress.match() < log.lastIndex()
            && peer.readFrom == 0
            && member.since(peer.appendSentNanos) >= member.heartbeatNanos
            && member.since(peer.advancedNanos) >= member.heartbeatNanos;
    if (!stalled) {
      return;
    }
    switch (peer.progress) {
      case Probe probe -> {
        probe.resume();
        sendPending(peer);
      }
      case Replicate replicate -> send(peer, replicate.next(), List.of());
      case Snapshot _ -> {}
    }
  }

  /**
   * Sends entries that were read from disk to the peers that wait for them. The log may have been
   * compacted in the meantime.
   */
  void logRead(long from, List<Entry> entries) {
    for (Peer peer : peers) {
      if (peer.readFrom == from) {
        peer.readFrom = 0;
        if (peer.progress instanceof Replicate replicate
            && replicate.next() == from
            && from > log.start().index()
            && maySend(peer, replicate)) {
          stream(peer, replicate, entries);
        }
        sendPending(peer);
      }
    }
  }

  /**
   * Advances the commit index to {@link #quorumMatch} if possible; returns whether it has changed.
   */
  boolean advanceCommit() {
    long quorumMatch = quorumMatch();
    if (quorumMatch <= log.committed() || !mayCommit(quorumMatch)) {
      return false;
    }
    log.commitTo(quorumMatch);
    return true;
  }

  /** The highest index that a quorum holds durably. */
  long quorumMatch() {
    return quorum.reached(ownMatch(), peer -> peer.progress.match());
  }

  /** The leader's own match index. As for followers, only flushed entries count (thesis 10.2.1). */
  long ownMatch() {
    return log.flushed();
  }

  /** Only entries of the leader's term are committed by counting replicas (thesis 3.6.2). */
  boolean mayCommit(long index) {
    return log.term(index) == member.term();
  }

  /** The time since a quorum was last in contact with this leader. */
  long quorumSilenceNanos() {
    return -quorum.reached(0, peer -> -member.since(peer.lastContactNanos));
  }

  /** Whether the leader and this peer alone are a quorum. */
  boolean isQuorumWith(Peer other) {
    return quorum.reached(1, peer -> peer.id.equals(other.id) ? 1 : 0) == 1;
  }

  /** The highest round that a quorum has answered. */
  long quorumRound() {
    return quorum.reached(round, peer -> peer.round);
  }

  /** The highest round that a quorum has answered, ignoring peers that {@code counts} rejects. */
  long quorumRound(Predicate<Peer> counts) {
    return quorum.reached(round, peer -> counts.test(peer) ? peer.round : 0);
  }

  private void sendPending(Peer peer) {
    if (needsSnapshot(peer)) {
      peer.progress = new Snapshot(peer.progress.match(), log.snapshotIndex());
    }
    switch (peer.progress) {
      case Probe probe -> {
        if (!probe.waiting()) {
          probe(peer, probe);
        }
      }
      case Replicate replicate -> {
        while (replicate.next() <= log.lastIndex()
            && maySend(peer, replicate)
            && peer.readFrom == 0) {
          streamNext(peer, replicate);
        }
      }
      case Snapshot snapshot -> send(peer, snapshot);
    }
  }

  /**
   * The rate of commits says nothing about the link to a follower that lacks committed entries. Its
   * window follows its own rate, because the answers for its clients wait behind these entries.
   */
  private boolean maySend(Peer peer, Replicate replicate) {
    return replicate.maySend()
        && (replicate.match() >= log.committed()
            || replicate.bytesInFlight() < CATCH_UP_BYTES_MIN + recentBytes(peer, 0));
  }

  private long recentBytes(Peer peer, long addedBytes) {
    long period = Math.min(member.electionNanosMin, CATCH_UP_NANOS_MAX);
    return peer.acknowledged.add(addedBytes, member.nowNanos, period);
  }

  /** Whether the next entry to send is compacted. */
  private boolean needsSnapshot(Peer peer) {
    return peer.progress.next() <= log.start().index();
  }

  /**
   * Sends a snapshot to a peer that is active, unless this node's state may be wrong. After a
   * failure the leader probes the peer first. If only the confirmation was lost, the peer needs no
   * second snapshot.
   */
  private void send(Peer peer, Snapshot snapshot) {
    if (!recentlyActive(peer) || !member.stateCheck.isTrusted()) {
      return;
    }
    if (snapshot.isOver(member.nowNanos)) {
      Probe again = new Probe(snapshot.match(), log.start().index() + 1);
      peer.progress = again;
      probe(peer, again);
    } else if (!snapshot.isSent()) {
      snapshot.sent();
      member.outbox.add(new Effect.SendSnapshot(peer.id, member.term()));
    }
  }

  /**
   * The lowest index that an active follower needs; {@link Long#MAX_VALUE} for none. An inactive
   * one gets a snapshot when it returns.
   */
  long wantedFrom() {
    long wanted = Long.MAX_VALUE;
    for (Peer peer : peers) {
      if (recentlyActive(peer)) {
        long from =
            switch (peer.progress) {
              case Replicate replicate -> replicate.match() + 1;
              case Probe probe -> probe.next();
              case Snapshot snapshot -> snapshot.next();
            };
        wanted = Math.min(wanted, from);
      }
    }
    return wanted;
  }

  private boolean recentlyActive(Peer peer) {
    return member.since(peer.lastContactNanos) < member.electionNanosMin;
  }

  private void probe(Peer peer, Probe probe) {
    long next = probe.next();
    boolean inMemory = next >= log.tailFirst() && next <= log.lastIndex();
    List<Entry> entries = inMemory ? slice(peer, next) : List.of();
    probe.sent(next - 1 + entries.size());
    send(peer, next, entries);
  }

  private void streamNext(Peer peer, Replicate replicate) {
    long next = replicate.next();
    if (next >= log.tailFirst()) {
      stream(peer, replicate, slice(peer, next));
    } else {
      peer.readFrom = next;
      int bytesMax = member.options.appendBytesMax();
      member.outbox.add(new Effect.ReadLog(next, log.tailFirst(), bytesMax));
    }
  }

  private void stream(Peer peer, Replicate replicate, List<Entry> entries) {
    long next = replicate.next();
    long weight = 0;
    for (Entry entry : entries) {
      weight += entry.weightBytes();
    }
    replicate.sent(next - 1 + entries.size(), weight);
    send(peer, next, entries);
  }

  /** A message may take an eighth of the election timeout, at the follower's recent rate. */
  private List<Entry> slice(Peer peer, long from) {
    long fitting = Math.max(SLICE_BYTES_MIN, recentBytes(peer, 0) / 8);
    int bytesMax = (int) Math.min(member.options.appendBytesMax(), fitting);
    return log.slice(from, log.lastIndex() + 1, bytesMax);
  }

  private void send(Peer peer, long next, List<Entry> entries) {
    long commit = log.committed();
    peer.appendSentNanos = member.nowNanos;
    peer.commitSent = Math.max(peer.commitSent, Math.min(commit, next - 1 + entries.size()));
    EntryId previous = log.id(next - 1);
    member.send(peer.id, new Message.Append(member.term(), previous, entries, commit, round));
  }

  private void heartbeat(Peer peer) {
    long commit = knownCommit(peer);
    peer.commitSent = commit;
    member.send(peer.id, new Message.Heartbeat(member.term(), commit, round));
  }

  /** The commit index, but at most the index up to which the peer's log is known to match. */
  private long knownCommit(Peer peer) {
    return Math.min(log.committed(), peer.progress.match());
  }

  private Inflights window() {
    RaftOptions options = member.options;
    return new Inflights(options.inflightMessagesMax(), options.inflightBytesMax());
  }
}
