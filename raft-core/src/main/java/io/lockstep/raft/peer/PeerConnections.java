package io.lockstep.raft.peer;

import io.lockstep.raft.NodeId;
import io.lockstep.raft.identity.ClusterId;
import io.lockstep.raft.identity.FirstStart;
import io.lockstep.raft.identity.Identity;
import io.lockstep.raft.spi.Transport.Receiver;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Executor;

/** All connections of one node, in both directions. Owned by one event loop. */
final class PeerConnections {
  private final PeerContext local;
  private final Context loop;
  private final HostResolver resolver;
  private final Dialer dialer;
  private final Acceptor acceptor;
  private volatile SortedMap<NodeId, OutgoingLink> links;
  private final Discovery discovery;
  private final SnapshotStreams snapshots;
  private volatile boolean outsideCluster;

  PeerConnections(PeerContext local, Context loop, Executor disk, HostResolver.Lookup lookup) {
    this.local = local;
    this.loop = loop;
    this.resolver =
        new HostResolver(local.vertx, lookup, local.options.times().connectMillis(), local.log);
    this.dialer = new Dialer(local, resolver);
    this.snapshots = new SnapshotStreams(local, loop, dialer, disk);
    this.acceptor = new Acceptor(local, resolver, snapshots, this::onPeerConnected);
    this.discovery = new Discovery(local, dialer);
    TreeMap<NodeId, OutgoingLink> all = new TreeMap<>();
    for (NodeId peer : local.options.cluster().keySet()) {
      if (!peer.equals(local.identity().node())) {
        all.put(peer, linkTo(peer));
      }
    }
    this.links = Collections.unmodifiableSortedMap(all);
  }

  /** The event loop that owns this object. Any thread. */
  Context loop() {
    return loop;
  }

  /** The outgoing link to each peer. Any thread may read the map and send on the links. */
  SortedMap<NodeId, OutgoingLink> links() {
    return links;
  }

  SnapshotStreams snapshots() {
    return snapshots;
  }

  Future<Integer> listen() {
    return acceptor.listen();
  }

  /**
   * Forms or joins the cluster at the first start, in these steps:
   *
   * <ol>
   *   <li>Probe all nodes of {@code --cluster} until {@link FirstStart#decide} has enough answers.
   *   <li>Wait for a veto: a member of an existing cluster may connect and show that the data
   *       directory of this node was emptied.
   *   <li>Make the new identity durable.
   *   <li>Use it in all later hellos, so that peers learn it.
   * </ol>
   */
  Future<Identity> firstStart(PeerTransport.Keeper keeper) {
    return discovery
        .run()
        .compose(this::awaitVeto)
        .compose(decision ->
            switch (decision) {
              case FirstStart.Form form ->
                  keep(keeper, local.identity().join(form.cluster(), form.members()));
              case FirstStart.Adopt adopt ->
                  local.identity().hasCluster()
                      ? Future.succeededFuture(local.identity())
                      : keep(keeper, local.identity().join(adopt.cluster(), adopt.members()));
              case FirstStart.Refuse refuse -> {
                outsideCluster = refuse.outsideCluster();
                yield Future.failedFuture(new PeerTransportException(refuse.reason(), null));
              }
              case FirstStart.Wait wait ->
                  throw new IllegalStateException("discovery ended without a decision: " + wait);
            });
  }

  /**
   * Describes what the first start is waiting for; empty before it begins. Any thread may call
   * this.
   */
  String waiting() {
    return discovery.waiting();
  }

  boolean isOutsideCluster() {
    return outsideCluster;
  }

  /**
   * Gives members of an existing cluster time to stop this node from founding a new one. A single
   * founder waits, because it has no peer to probe and can learn of an existing cluster only when a
   * member dials it. With several founders there is no wait, because they have already probed each
   * other. A veto that has already arrived still applies.
   */
  private Future<FirstStart> awaitVeto(FirstStart decision) {
    if (!(decision instanceof FirstStart.Form(ClusterId ignored, var founders))) {
      return Future.succeededFuture(decision);
    }
    Promise<FirstStart> decided = Promise.promise();
    local.foundingVeto().onSuccess(decided::tryComplete);
    long waitMillis = founders.size() > 1 ? 0 : local.options.times().foundingMillis();
    if (waitMillis == 0) {
      decided.tryComplete(decision);
    } else {
      local.log.info("waiting {} ms for members of an existing cluster to connect", waitMillis);
      local.vertx.setTimer(waitMillis, id -> decided.tryComplete(decision));
    }
    return decided.future();
  }

  void start(Receiver receiver) {
    local.setReceiver(receiver);
    links.values().forEach(OutgoingLink::dialNow);
  }

  /**
   * Opens links to new members, and closes the links to members that were removed. A member whose
   * storage id has changed gets a new link.
   */
  void setRoster(Roster roster) {
    Roster before = local.roster();
    local.setRoster(roster);
    TreeMap<NodeId, OutgoingLink> all = new TreeMap<>();
    for (NodeId peer : roster.peers(local.identity().node())) {
      OutgoingLink known = links.get(peer);
      boolean same = known != null && roster.sameStorage(before, peer);
      all.put(peer, same ? known : linkTo(peer));
    }
    SortedMap<NodeId, OutgoingLink> old = links;
    links = Collections.unmodifiableSortedMap(all);
    old.forEach((peer, link) -> {
      if (all.get(peer) != link) {
        link.close();
        acceptor.drop(peer);
      }
    });
    if (local.receiver() != null) {
      all.values().forEach(OutgoingLink::dialNow);
    }
  }

  private OutgoingLink linkTo(NodeId peer) {
    return new OutgoingLink(local, loop, dialer, peer, acceptor::isConnected);
  }

  Future<Void> close() {
    discovery.close();
    links.values().forEach(OutgoingLink::close);
    snapshots.close();
    PeerTls tls = local.tls;
    return Future.join(dialer.close(), acceptor.close(), resolver.close())
        .eventually(() -> tls == null ? Future.succeededFuture() : tls.close())
        .mapEmpty();
  }

  /** Makes {@code formed} durable, and then uses it in all later hellos. */
  private Future<Identity> keep(PeerTransport.Keeper keeper, Identity formed) {
    Promise<Identity> kept = Promise.promise();
    keeper
        .keep(formed)
        .onComplete(
            durable ->
                loop.runOnContext(turn -> {
                  local.setIdentity(formed);
                  kept.complete(formed);
                }),
            kept::fail);
    return kept.future();
  }

  private void onPeerConnected(NodeId peer, boolean moved) {
    OutgoingLink link = links.get(peer);
    if (link == null) {
      // The membership that this node knows does not list the peer yet.
      TreeMap<NodeId, OutgoingLink> more = new TreeMap<>(links);
      link = linkTo(peer);
      more.put(peer, link);
      links = Collections.unmodifiableSortedMap(more);
    }
    if (moved) {
      link.reconnect();
    } else {
      link.dialNow();
    }
  }
}
