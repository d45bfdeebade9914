package io.lockstep.raft.peer;

import io.lockstep.raft.EntryId;
import io.lockstep.raft.Invariant;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.identity.ClusterId;
import io.lockstep.raft.identity.FirstStart;
import io.lockstep.raft.identity.Identity;
import io.lockstep.raft.identity.Introduction;
import io.lockstep.raft.spi.Transport.Receiver;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The state that all connections of a node share: its identity, the members it knows, and the
 * receiver of messages. Owned by the event loop.
 */
final class PeerContext {
  /**
   * Means that no timer is set. It is not 0, because Vert.x numbers its timers from 0 and
   * cancelling that id could cancel an unrelated timer.
   */
  static final long NO_TIMER = -1;

  /** How many of the longest pauses between dials a successor may be silent. */
  private static final long SUCCESSOR_SILENCE_PAUSES = 10;

  final Vertx vertx;
  final PeerOptions options;
  final PeerCounters counters = new PeerCounters();
  final PeerLogger log = new PeerLogger();
  final PredecessorSightings predecessors = new PredecessorSightings(System::nanoTime);
  final SuccessorCheck successors;
  final PeerAddressBook addresses;

  /** Null without TLS. */
  final @Nullable PeerTls tls;

  private final SortedMap<NodeId, Introduction> probeAnswers = new TreeMap<>();
  private final Promise<FirstStart> foundingVeto = Promise.promise();
  private Identity identity;
  private Roster roster;
  private volatile @Nullable Receiver receiver;
  private volatile boolean hasJustFormed;

  PeerContext(Vertx vertx, PeerOptions options, Identity identity) {
    this.vertx = vertx;
    this.options = options;
    this.tls = options.tls() == null ? null : new PeerTls(vertx, log, options.tls());
    this.addresses = new PeerAddressBook(options.cluster(), log);
    long silenceMillis = SUCCESSOR_SILENCE_PAUSES * options.times().reconnectMillisMax();
    this.successors =
        new SuccessorCheck(System::nanoTime, TimeUnit.MILLISECONDS.toNanos(silenceMillis), log);
    this.identity = identity;
    this.roster = Roster.first(identity, options.cluster());
  }

  Identity identity() {
    return identity;
  }

  /** Sets the identity that the first start has made durable. */
  void setIdentity(Identity formed) {
    Invariant.check(formed.hasCluster(), "the new identity has a cluster");
    identity = formed;
    hasJustFormed = true;
    roster = Roster.first(formed, options.cluster());
  }

  /** The members that this node knows. */
  Roster roster() {
    return roster;
  }

  void setRoster(Roster next) {
    roster = next;
  }

  /** The addresses to dial, the most likely one first. */
  List<PeerAddress> addresses(NodeId peer) {
    return addresses.addresses(peer, roster);
  }

  /**
   * Records a connection that a peer opened from {@code remoteHost}. If the roster does not list
   * the peer with its storage id, the peer knows a later membership than this node. This method
   * then adds the peer to the roster until this node receives that membership.
   *
   * @return whether the peer has moved since its last connection
   */
  boolean recordIncomingLink(Hello hello, String remoteHost) {
    Introduction peer = hello.introduction();
    if (!peer.storage().equals(roster.storage(peer.node()))) {
      roster = roster.with(peer.node(), peer.storage(), hello.address());
    }
    return addresses.recordIncomingLink(hello, remoteHost, roster);
  }

  /**
   * Returns why this node rejects the sender of {@code hello}; null if it accepts the sender.
   *
   * <p>A node that is rejected as a non-member gives up, and its operator replaces it. Such a
   * rejection can be wrong if this node lacks log entries: it may still be reading its log, have
   * been down or partitioned, or be slow. So this node rejects the sender as a non-member in only
   * two cases: this node was recently up to date, or the sender is not in the same cluster, which
   * no log entry can change.
   */
  @Nullable Rejection checkHello(Hello hello) {
    Rejection rejection = HandshakeCheck.check(identity, roster, hello);
    boolean otherCluster = !Objects.equals(identity.cluster(), hello.introduction().cluster());
    if (rejection == null || !rejection.reason().deniesMembership() || otherCluster) {
      return rejection;
    }
    Receiver installed = receiver;
    if (installed == null) {
      return starting();
    }
    return installed.confirmedWithin(options.times().reconnectMillisMax())
        ? rejection
        : new Rejection(
            RejectionReason.UNCONFIRMED,
            rejection.text() + ". " + identity.node() + " may lack the latest membership");
  }

  /**
   * Whether a restore or a recovery has replaced the cluster of the sender by that of this node.
   * The ids of the clusters show it if the command knew the old id. Otherwise the epochs decide.
   */
  boolean isFromPredecessor(Hello hello) {
    return replaces(
        identity.cluster(),
        epoch(),
        hello.introduction().cluster(),
        hello.membershipEntry().epoch());
  }

  /** Examines the hello that has answered a probe of the address of {@code peer}. */
  void checkForSuccessor(NodeId peer, Hello hello) {
    ClusterId other = hello.introduction().cluster();
    if (other != null
        && heedsSuccessors()
        && replaces(other, hello.membershipEntry().epoch(), identity.cluster(), epoch())) {
      successors.recordSuccessor(peer, other);
    }
  }

  private static boolean replaces(
      @Nullable ClusterId later, long laterEpoch, @Nullable ClusterId earlier, long earlierEpoch) {
    if (later == null || earlier == null || later.equals(earlier) || earlier.succeeds(later)) {
      return false;
    }
    return later.succeeds(earlier) || earlierEpoch < laterEpoch;
  }

  /**
   * Whether a successor keeps this node from voting and serving. It does not once the node has had
   * a leader, because a recovery can be a mistake. Any thread may call this.
   */
  boolean heedsSuccessors() {
    Receiver installed = receiver;
    return installed != null && !hasJustFormed && !installed.hasHadLeader();
  }

  /** The epoch of this node's cluster; 0 until the node has read its log. */
  long epoch() {
    Receiver installed = receiver;
    return installed == null ? 0 : installed.epoch();
  }

  /** The reason for rejecting peers until this node has read the membership from its log. */
  Rejection starting() {
    return new Rejection(RejectionReason.NOT_READY, identity.node() + " is still starting");
  }

  /** Receives messages; null until the node has started. */
  @Nullable Receiver receiver() {
    return receiver;
  }

  void setReceiver(Receiver installed) {
    Invariant.check(receiver == null, "the receiver is installed once");
    receiver = installed;
  }

  /**
   * Vetoes the founding of a cluster if {@code peer} belongs to a cluster that lists this node
   * under a different storage id.
   */
  void checkForExistingCluster(Introduction peer) {
    FirstStart.Refuse veto = FirstStart.veto(identity, peer);
    if (veto != null) {
      foundingVeto.tryComplete(veto);
    }
  }

  /** Completes when a peer has shown that this node must not found a cluster. */
  Future<FirstStart> foundingVeto() {
    return foundingVeto.future();
  }

  void recordProbeAnswer(Introduction peer) {
    probeAnswers.put(peer.node(), peer);
  }

  FirstStart decide() {
    return FirstStart.decide(identity, new TreeSet<>(options.cluster().keySet()), probeAnswers);
  }

  Hello hello(Hello.Purpose purpose, long session, NodeId to) {
    Introduction introduction =
        identity.hasCluster()
            ? roster.introduction(identity)
            : FirstStart.introduction(
                identity, new TreeSet<>(options.cluster().keySet()), probeAnswers);
    PeerAddress own = options.cluster().getOrDefault(identity.node(), options.listen());
    String address = own.isWildcard() ? "" : own.toString();
    EntryId entry = roster.membershipEntry();
    if (purpose == Hello.Purpose.PROBE && entry.epoch() < epoch()) {
      // A restored node has no membership entry until another joins. Predecessors need its epoch.
      entry = EntryId.startOf(epoch());
    }
    return new Hello(purpose, session, to, introduction, entry, address);
  }

  /** Counts and logs a connection that this node rejected or closed because of an error. */
  void rejected(Rejection rejection, Object remote) {
    counters.refused(rejection.reason());
    log.refused(rejection, remote);
  }

  /** Counts and logs a connection that a peer rejected. */
  void rejectedByPeer(Rejection rejection, Object remote) {
    counters.refusedByPeer(rejection.reason());
    log.refusedByPeer(rejection, remote);
  }
}
