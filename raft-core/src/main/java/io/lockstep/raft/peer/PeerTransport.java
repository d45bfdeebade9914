package io.lockstep.raft.peer;

import io.lockstep.raft.EntryId;
import io.lockstep.raft.FullLink;
import io.lockstep.raft.Invariant;
import io.lockstep.raft.Membership;
import io.lockstep.raft.Message;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.PredecessorMember;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.identity.Identity;
import io.lockstep.raft.spi.SnapshotSource;
import io.lockstep.raft.spi.Transport;
import io.lockstep.raft.vertx.VertxInternals;
import io.vertx.core.Context;
import io.vertx.core.Deployable;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.net.InetAddress;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The connections to the other members over TCP. Call {@link #listen}, {@link #firstStart}, {@link
 * #start} in this order, and {@link #close} at the end. All methods may be called from any thread,
 * and return at once.
 *
 * <p>Between two nodes there is one connection for each direction: a node sends on the connection
 * that it opened, and receives on the one that the peer opened. Each snapshot has its own
 * connection. One event loop owns all connections and calls the receiver. Only the receiver's
 * methods for snapshots run on another thread.
 */
public final class PeerTransport implements Transport {
  private final Vertx vertx;
  private final PeerContext local;
  private final Executor disk;
  private final HostResolver.Lookup lookup;
  private volatile Identity identity;

  /** Null until the node listens for peers. */
  private volatile @Nullable PeerConnections peerConnections;

  private volatile @Nullable String deploymentId;

  /** Stores the identity of this node. */
  @FunctionalInterface
  public interface Keeper {
    /**
     * Called on the event loop; must not block. The future completes when {@code formed} is
     * durable.
     */
    Future<Void> keep(Identity formed);
  }

  PeerTransport(
      Vertx vertx,
      PeerOptions options,
      Identity identity,
      Executor disk,
      HostResolver.Lookup lookup) {
    this.vertx = vertx;
    this.disk = disk;
    this.local = new PeerContext(vertx, options, identity);
    this.identity = identity;
    this.lookup = lookup;
  }

  /**
   * Creates the transport of the node with this {@code identity}. It does not listen or dial yet.
   *
   * @param disk reads and writes snapshot files. It must run its tasks one at a time, in order.
   */
  public static PeerTransport create(
      Vertx vertx, PeerOptions options, Identity identity, Executor disk) {
    return new PeerTransport(vertx, options, identity, disk, InetAddress::getAllByName);
  }

  /**
   * Listens for peers, and answers their probes.
   *
   * @return the port; fails with {@link PeerTransportException} if the address cannot be used
   */
  public Future<Integer> listen() {
    Deployment made = new Deployment();
    return vertx
        .deployVerticle(made)
        .map(id -> {
          deploymentId = id;
          return made.boundPort;
        });
  }

  /**
   * Forms the cluster together with the other nodes of {@code --cluster}, or joins the cluster that
   * they have formed. Waits for the other nodes as long as necessary. If the data directory already
   * belongs to a cluster, the future completes immediately.
   *
   * @param keeper called at most once
   * @return the durable identity of this node; fails with {@link PeerTransportException}, whose
   *     message is for the operator, if the node must not start
   */
  public Future<Identity> firstStart(Keeper keeper) {
    Promise<Identity> started = Promise.promise();
    onLoop(connections ->
        connections.firstStart(keeper).onSuccess(formed -> identity = formed).onComplete(started));
    return started.future();
  }

  /** Describes for the operator what the first start is waiting for; empty before it begins. */
  public String waiting() {
    PeerConnections opened = peerConnections;
    return opened == null ? "" : opened.waiting();
  }

  /** Whether the first start has found a cluster that does not list this data directory. */
  public boolean isOutsideCluster() {
    PeerConnections opened = peerConnections;
    return opened != null && opened.isOutsideCluster();
  }

  /** The most recent durable identity of this node. */
  public Identity identity() {
    return identity;
  }

  @Override
  public void start(Receiver receiver) {
    Invariant.check(identity.hasCluster(), "the first start has ended");
    onLoop(connections -> connections.start(receiver));
  }

  @Override
  public void send(NodeId to, Message message) {
    OutgoingLink link = link(to);
    if (link == null || (isAboutVotes(message) && !mayVote())) {
      local.counters.messagesDropped.increment();
    } else {
      link.send(message);
    }
  }

  private static boolean isAboutVotes(Message message) {
    return message instanceof Message.PreVote
        || message instanceof Message.PreVoteReply
        || message instanceof Message.Vote
        || message instanceof Message.VoteReply;
  }

  /** Two old members that boot together must not elect a leader before they notice a successor. */
  private boolean mayVote() {
    return !local.heedsSuccessors()
        || local.successors.rulesOutSuccessorAt(connections().links().keySet());
  }

  @Override
  public boolean isReplaced() {
    return local.successors.hasSuccessor() && local.heedsSuccessors();
  }

  @Override
  public boolean sendService(NodeId to, Bytes payload) {
    OutgoingLink link = link(to);
    boolean sent =
        link != null
            && payload.length() <= local.options.limits().serviceBytesMax()
            && link.sendService(payload);
    if (!sent) {
      local.counters.serviceRefused.increment();
    }
    return sent;
  }

  @Override
  public void sendSnapshot(NodeId to, long term, SnapshotSource snapshot, SnapshotSent done) {
    onLoop(connections -> connections.snapshots().send(to, term, snapshot, done));
  }

  @Override
  public void members(EntryId since, Membership membership, List<NodeId> others) {
    onLoop(connections ->
        connections.setRoster(local.roster().next(local, since, membership, others)));
  }

  @Override
  public boolean connected(NodeId peer) {
    OutgoingLink link = link(peer);
    return link != null && link.stats().connected();
  }

  @Override
  public boolean isStarting(NodeId peer) {
    OutgoingLink link = link(peer);
    return link != null && link.isPeerStarting();
  }

  @Override
  public List<PredecessorMember> predecessorMembers() {
    return local.predecessors.current();
  }

  @Override
  public @Nullable FullLink fullLink(NodeId peer) {
    OutgoingLink link = link(peer);
    return link == null ? null : link.fullLink();
  }

  /** The current metrics. */
  public PeerStats stats() {
    SortedMap<NodeId, PeerStats.Link> links = new TreeMap<>();
    PeerConnections opened = peerConnections;
    if (opened != null) {
      opened.links().forEach((peer, link) -> links.put(peer, link.stats()));
    }
    return local.counters.stats(links);
  }

  /**
   * Closes all connections and the port. After the future has completed, the receiver is not
   * called.
   */
  public Future<Void> close() {
    String id = deploymentId;
    deploymentId = null;
    return id == null ? Future.succeededFuture() : vertx.undeploy(id);
  }

  /** The event loop that owns the connections. Available once {@link #listen} has completed. */
  public ScheduledExecutorService eventLoop() {
    return VertxInternals.eventLoop(connections().loop());
  }

  private void onLoop(Consumer<PeerConnections> task) {
    PeerConnections opened = connections();
    opened.loop().runOnContext(turn -> task.accept(opened));
  }

  private PeerConnections connections() {
    PeerConnections opened = peerConnections;
    if (opened == null) {
      throw new IllegalStateException("listen() has not completed");
    }
    return opened;
  }

  private @Nullable OutgoingLink link(NodeId peer) {
    PeerConnections opened = peerConnections;
    return opened == null ? null : opened.links().get(peer);
  }

  /** Gives all connections one event loop: Vert.x chooses one for each deployment. */
  private final class Deployment implements Deployable {
    private int boundPort;

    @Override
    public Future<?> deploy(Context context) {
      PeerConnections made = new PeerConnections(local, context, disk, lookup);
      return made.listen()
          .onSuccess(bound -> {
            boundPort = bound;
            peerConnections = made;
          })
          .onFailure(unbound -> made.close());
    }

    @Override
    public Future<?> undeploy(Context context) {
      PeerConnections made = peerConnections;
      return made == null ? Future.succeededFuture() : made.close();
    }
  }
}
