package io.lockstep.raft.sim;

import io.lockstep.raft.Message;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.codec.MessageCodec;
import io.lockstep.raft.peer.Door;
import io.lockstep.raft.peer.PeerOptions;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The network between the nodes. Messages on a connection can be lost, delayed, repeated or
 * reordered, but they never reach a later process of the receiver.
 */
final class SimNetwork {
  private static final int HELD_MAX = 64;
  private static final long BREAK_NANOS = 100_000_000;
  private static final long QUEUE_BYTES_MAX = PeerOptions.Limits.DEFAULT.outgoingBytesMax();

  private final Simulation simulation;
  private final Chance chance;
  private final NetworkProfile profile;
  private final List<NodeId> ids;
  private final @Nullable SimTransport[] ends;
  private final @Nullable Door[] doors;
  private final Link[][] links;
  private final MessageObserver observer;
  private boolean healed;
  private long delayNanos;
  private long distanceNanos;
  private long snapshotStallNanos = 3_000_000_000L;
  private long snapshotBytes;
  private long delivered;
  private final FaultTally done = new FaultTally();

  SimNetwork(
      Simulation simulation,
      Chance chance,
      NetworkProfile profile,
      List<NodeId> ids,
      MessageObserver observer) {
    this.simulation = simulation;
    this.chance = chance;
    this.profile = profile;
    this.delayNanos = profile.delayNanos();
    this.ids = ids;
    this.observer = observer;
    ends = new SimTransport[ids.size()];
    doors = new Door[ids.size()];
    links = new Link[ids.size()][ids.size()];
    for (Link[] row : links) {
      for (int to = 0; to < row.length; to++) {
        row[to] = new Link(new SimBandwidth(simulation));
      }
    }
  }

  /** Called for each protocol message when it is sent, whether or not it arrives. */
  @FunctionalInterface
  interface MessageObserver {
    void sending(int from, int to, Message message);
  }

  /** One direction between two nodes. */
  private static final class Link {
    boolean cut;
    boolean up;
    long connection;
    long lastArrival;
    long latestArrival;
    final Deque<Runnable> held = new ArrayDeque<>();
    final SimBandwidth bandwidth;

    Link(SimBandwidth bandwidth) {
      this.bandwidth = bandwidth;
    }

    void disconnect() {
      up = false;
      bandwidth.messages.reset();
    }
  }

  /** Limits each direction of each link. */
  void bandwidth(long bytesPerSecond) {
    for (Link[] row : links) {
      for (Link link : row) {
        link.bandwidth.limit(bytesPerSecond);
      }
    }
  }

  /** Limits each direction of the links of one node. */
  void bandwidth(int node, long bytesPerSecond) {
    for (int other = 0; other < size(); other++) {
      links[node][other].bandwidth.limit(bytesPerSecond);
      links[other][node].bandwidth.limit(bytesPerSecond);
    }
  }

  /** Adds a constant time to each one-way delay. */
  void distance(long nanos) {
    distanceNanos = nanos;
  }

  /** Ends all faults, and lets the transfer of a snapshot stall for as long as a real node does. */
  void makeReliable() {
    heal(delayNanos);
    snapshotStallNanos = PeerOptions.Times.DEFAULT.snapshotStallMillis() * 1_000_000;
  }

  /** The time without progress after which the transfer of a snapshot breaks. */
  long snapshotStallNanos() {
    return snapshotStallNanos;
  }

  long snapshotBytes() {
    return snapshotBytes;
  }

  int indexOf(NodeId id) {
    return ids.indexOf(id);
  }

  NodeId id(int node) {
    return ids.get(node);
  }

  int size() {
    return ids.size();
  }

  /** The faults that messages have suffered so far. */
  FaultTally done() {
    return done;
  }

  long delivered() {
    return delivered;
  }

  /**
   * Connects a new process of {@code node}. Its links come up after a while.
   *
   * @param door decides which peers it communicates with; null in runs in which no disk is lost
   */
  SimTransport attach(int node, SimProcess process, @Nullable Door door) {
    SimTransport end = new SimTransport(this, node, process, simulation, door);
    doors[node] = door;
    ends[node] = end;
    for (int peer = 0; peer < size(); peer++) {
      if (peer != node) {
        // A peer that has not noticed the restart does so when the new process connects.
        disconnectLater(peer, node, chance.delay(1_000_000));
        connectLater(node, peer);
      }
    }
    return end;
  }

  /**
   * Disconnects the process of {@code node}, which has ended. Its peers notice soon or, if {@code
   * silently} is set, only because its messages stop.
   */
  void detach(int node, boolean silently) {
    ends[node] = null;
    for (int peer = 0; peer < size(); peer++) {
      if (peer != node) {
        links[node][peer].disconnect();
        boolean refused = !silently && profile.refuses();
        long noticed =
            refused ? chance.delay(300_000) : chance.between(500_000_000, 3_000_000_000L);
        disconnectLater(peer, node, noticed);
      }
    }
  }

  /** Stops messages from {@code from} to {@code to} until {@link #mend}. */
  void cut(int from, int to) {
    links[from][to].cut = true;
  }

  void mend(int from, int to) {
    Link link = links[from][to];
    if (!link.cut) {
      return;
    }
    link.cut = false;
    while (!link.held.isEmpty()) {
      simulation.after(chance.delay(delayNanos), link.held.poll());
    }
  }

  /** Breaks a connection. Both ends are informed, and connect again. */
  void breakLink(int a, int b) {
    disconnectLater(a, b, chance.delay(1_000_000));
    disconnectLater(b, a, chance.delay(1_000_000));
  }

  /**
   * Ends all faults. From now on no message is lost, repeated or overtaken, no link is cut, and
   * none is too slow for elections to end: Raft guarantees progress only if messages take far less
   * time than election timeouts (thesis section 3.9).
   *
   * @param delayNanosMax the longest typical delay from now on
   */
  void heal(long delayNanosMax) {
    healed = true;
    bandwidth(SimBandwidth.UNLIMITED);
    delayNanos = Math.min(delayNanos, delayNanosMax);
    for (int from = 0; from < size(); from++) {
      for (int to = 0; to < size(); to++) {
        mend(from, to);
      }
    }
  }

  /** Tries to connect until it succeeds or the process of {@code from} has ended. */
  private void connectLater(int from, int to) {
    SimTransport end = ends[from];
    long backOff = healed ? 5_000_000 : chance.between(5_000_000, 200_000_000);
    simulation.after(chance.delay(backOff), () -> connect(from, to, end));
  }

  private void connect(int from, int to, @Nullable SimTransport end) {
    Link link = links[from][to];
    if (end == null || ends[from] != end || link.up) {
      return;
    }
    if (ends[to] == null || link.cut) {
      if (ends[to] == null && profile.refuses()) {
        reportGone(from, to, 0);
      }
      connectLater(from, to);
    } else {
      link.up = true;
      link.connection++;
    }
  }

  /** Informs {@code at}, after {@code nanos}, that the process of {@code peer} has ended. */
  void reportGone(int at, int peer, long nanos) {
    SimTransport end = ends[at];
    if (end != null) {
      simulation.after(
          nanos,
          () -> {
            simulation.trace().note(simulation.now(), at, "gone", peer, 0);
            end.deliver(receiver -> receiver.onGone(ids.get(peer)));
          });
    }
  }

  /**
   * Informs {@code at}, after {@code nanos}, that its present connection to {@code peer} is broken.
   */
  private void disconnectLater(int at, int peer, long nanos) {
    SimTransport end = ends[at];
    Link link = links[at][peer];
    long connection = link.connection;
    if (end != null) {
      simulation.after(
          nanos,
          () -> {
            if (ends[at] == end && link.up && link.connection == connection) {
              link.disconnect();
              simulation.trace().note(simulation.now(), at, "disconnected", peer, 0);
              end.deliver(receiver -> receiver.onDisconnected(ids.get(peer)));
              connectLater(at, peer);
            }
          });
    }
  }

  boolean connected(int from, int to) {
    return links[from][to].up;
  }

  private static boolean opens(@Nullable Door dialer, @Nullable Door listener) {
    return dialer == null || listener == null || dialer.opens(listener);
  }

  void send(int from, int to, Message message) {
    observer.sending(from, to, message);
    NodeId sender = ids.get(from);
    if (!links[from][to].up || !opens(doors[from], doors[to])) {
      return;
    }
    int bytes = MessageCodec.sizeMax(message);
    enqueue(from, to, bytes, receiver -> receiver.onMessage(sender, message));
    if (!healed && chance.permille(profile.duplicatePermille())) {
      done.count(Fault.DUPLICATION);
      enqueue(from, to, bytes, receiver -> receiver.onMessage(sender, message));
    }
  }

  boolean sendService(int from, int to, Bytes payload) {
    if (!links[from][to].up || !opens(doors[from], doors[to])) {
      return false;
    }
    NodeId sender = ids.get(from);
    return enqueue(from, to, payload.length(), receiver -> receiver.onService(sender, payload));
  }

  /** Returns false if the send queue is full. */
  private boolean enqueue(int from, int to, int bytes, SimTransport.Delivery delivery) {
    SimBandwidth.Connection connection = links[from][to].bandwidth.messages;
    if (connection.waitingBytes() + bytes > QUEUE_BYTES_MAX) {
      return false;
    }
    SimTransport end = ends[to];
    if (end != null) {
      connection.write(bytes, () -> transmit(from, to, end, delivery));
    }
    return true;
  }

  /** Like {@link #carry}, for a step whose bytes share the bandwidth with the messages. */
  void carryChunk(int from, int to, int bytes, Runnable arrive, Runnable broken) {
    snapshotBytes += bytes;
    links[from][to].bandwidth.snapshots.write(bytes, () -> carry(from, to, arrive, broken));
  }

  /**
   * Carries out one step of a separate connection on which nothing is lost or reordered. Runs
   * {@code arrive} after the delay, or {@code broken} when the connection is found to be broken.
   */
  void carry(int from, int to, Runnable arrive, Runnable broken) {
    Link link = links[from][to];
    SimTransport end = ends[to];
    boolean breaks =
        end == null || link.cut || !opens(doors[from], doors[to]) || !healed && chance.oneIn(80);
    if (breaks) {
      simulation.after(chance.delay(BREAK_NANOS), broken);
      return;
    }
    simulation.after(
        distanceNanos + chance.delay(delayNanos),
        () -> {
          if (link.cut || ends[to] != end) {
            simulation.after(chance.delay(BREAK_NANOS), broken);
          } else {
            arrive.run();
          }
        });
  }

  @Nullable SimTransport end(int node) {
    return ends[node];
  }

  private void transmit(int from, int to, SimTransport end, SimTransport.Delivery delivery) {
    Link link = links[from][to];
    Door sender = doors[from];
    if (!healed && chance.permille(profile.lossPermille())) {
      done.count(Fault.LOSS);
      return;
    }
    Runnable arrive =
        () -> {
          if (link.cut) {
            loseOrHold(link, () -> arriveAt(end, sender, delivery));
          } else {
            arriveAt(end, sender, delivery);
          }
        };
    long arrival = simulation.now() + distanceNanos + chance.delay(delayNanos);
    if (healed || !profile.reorder()) {
      arrival = Math.max(arrival, link.lastArrival + 1);
      link.lastArrival = arrival;
    } else if (arrival < link.latestArrival) {
      done.count(Fault.REORDERING);
    } else {
      link.latestArrival = arrival;
    }
    simulation.at(arrival, arrive);
  }

  private void loseOrHold(Link link, Runnable arrive) {
    if (link.held.size() < HELD_MAX && chance.permille(profile.holdPermille())) {
      link.held.add(arrive);
      done.count(Fault.LATE_DELIVERY);
    }
  }

  /**
   * Delivers a message unless the receiver has learned since that the sender was removed or lost
   * its disk.
   */
  private void arriveAt(SimTransport end, @Nullable Door sender, SimTransport.Delivery delivery) {
    if (opens(sender, end.door())) {
      delivered++;
      end.deliver(delivery);
    }
  }
}
