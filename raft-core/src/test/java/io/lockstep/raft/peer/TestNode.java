package io.lockstep.raft.peer;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.awaitility.Awaitility.await;

import io.lockstep.raft.Message;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.SnapshotMeta;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.identity.Identity;
import io.lockstep.raft.spi.SnapshotSink;
import io.lockstep.raft.spi.Transport.Receiver;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** The transport of one node, and all messages that it received. */
final class TestNode implements Receiver, AutoCloseable {
  /** Short timeouts, for tests that wait for them. */
  static final PeerOptions.Times FAST =
      new PeerOptions.Times(
          /* connectMillis= */ 1_000,
          /* handshakeMillis= */ 800,
          /* pingMillis= */ 250,
          /* pingsUnansweredMax= */ 4,
          /* reconnectMillisMin= */ 10,
          /* reconnectMillisMax= */ 100,
          /* probeMillis= */ 30,
          /* foundingMillis= */ 30,
          /* snapshotStallMillis= */ 600);

  /** Long timeouts, which a busy machine does not exceed. */
  static final PeerOptions.Times CALM =
      new PeerOptions.Times(
          /* connectMillis= */ 5_000,
          /* handshakeMillis= */ 10_000,
          /* pingMillis= */ 5_000,
          /* pingsUnansweredMax= */ 4,
          /* reconnectMillisMin= */ 10,
          /* reconnectMillisMax= */ 100,
          /* probeMillis= */ 30,
          /* foundingMillis= */ 30,
          /* snapshotStallMillis= */ 60_000);

  final PeerTransport transport;
  private final int port;
  private boolean closed;
  final List<Message> messages = Collections.synchronizedList(new ArrayList<>());
  final List<NodeId> senders = Collections.synchronizedList(new ArrayList<>());
  final List<Bytes> services = Collections.synchronizedList(new ArrayList<>());
  final List<NodeId> gone = Collections.synchronizedList(new ArrayList<>());
  final List<NodeId> disconnected = Collections.synchronizedList(new ArrayList<>());

  /** Whether it recently confirmed its state. */
  volatile boolean confirmed = true;

  /** The epoch of its log. */
  volatile long epoch;

  volatile boolean hadLeader = true;

  /** Receives the snapshots. */
  final TestSnapshots snapshots = new TestSnapshots();

  TestNode(Vertx vertx, PeerOptions options, Identity identity) {
    this(vertx, options, identity, InetAddress::getAllByName);
  }

  private TestNode(
      Vertx vertx, PeerOptions options, Identity identity, HostResolver.Lookup lookup) {
    this.port = options.listen().port();
    this.transport = new PeerTransport(vertx, options, identity, snapshots.files, lookup);
  }

  /** A member that listens and dials. */
  static TestNode started(Vertx vertx, Identity member, SortedMap<NodeId, Integer> ports) {
    return started(vertx, member, options(member.node(), ports));
  }

  static TestNode started(
      Vertx vertx, Identity member, SortedMap<NodeId, Integer> ports, PeerOptions.Times times) {
    return started(vertx, member, options(member.node(), ports, times));
  }

  static TestNode started(Vertx vertx, Identity member, PeerOptions options) {
    return started(vertx, member, options, InetAddress::getAllByName);
  }

  static TestNode started(
      Vertx vertx, Identity member, PeerOptions options, HostResolver.Lookup lookup) {
    TestNode node = starting(new TestNode(vertx, options, member, lookup));
    node.transport.start(node);
    return node;
  }

  /** A member that listens, and has not read the membership from its log yet. */
  static TestNode starting(Vertx vertx, Identity member, PeerOptions options) {
    return starting(new TestNode(vertx, options, member));
  }

  private static TestNode starting(TestNode node) {
    get(node.transport.listen());
    get(node.transport.firstStart(formed -> Future.failedFuture("a member keeps nothing")));
    return node;
  }

  static PeerOptions options(NodeId node, SortedMap<NodeId, Integer> ports) {
    return options(node, ports, CALM);
  }

  static PeerOptions options(
      NodeId node, SortedMap<NodeId, Integer> ports, PeerOptions.Times times) {
    TreeMap<NodeId, PeerAddress> cluster = new TreeMap<>();
    ports.forEach((id, port) -> cluster.put(id, new PeerAddress("127.0.0.1", port)));
    return new PeerOptions(
        new PeerAddress("127.0.0.1", ports.get(node)), cluster, PeerOptions.Limits.DEFAULT, times);
  }

  static SortedMap<NodeId, Integer> freePorts(NodeId... nodes) {
    TreeMap<NodeId, Integer> ports = new TreeMap<>();
    for (NodeId node : nodes) {
      ports.put(node, Ports.free());
    }
    return ports;
  }

  @Override
  public void onMessage(NodeId from, Message message) {
    senders.add(from);
    messages.add(message);
  }

  @Override
  public void onService(NodeId from, Bytes payload) {
    senders.add(from);
    services.add(payload);
  }

  @Override
  public void onGone(NodeId peer) {
    gone.add(peer);
  }

  @Override
  public void onDisconnected(NodeId peer) {
    disconnected.add(peer);
  }

  @Override
  public boolean hasHadLeader() {
    return hadLeader;
  }

  @Override
  public long epoch() {
    return epoch;
  }

  @Override
  public boolean confirmedWithin(long millis) {
    return confirmed;
  }

  @Override
  public @Nullable SnapshotSink onSnapshot(NodeId from, long term, SnapshotMeta meta) {
    return snapshots.onSnapshot(from, term, meta);
  }

  @Override
  public void onSnapshotReceived(NodeId from, long term, SnapshotMeta meta) {
    snapshots.onReceived();
  }

  void awaitConnected(NodeId peer) {
    until(() -> transport.connected(peer));
  }

  long refused(RejectionReason reason) {
    return transport.stats().refusals().getOrDefault(reason, 0L);
  }

  long refusedByPeers(RejectionReason reason) {
    return transport.stats().refusedByPeers().getOrDefault(reason, 0L);
  }

  static void until(Callable<Boolean> condition) {
    await().atMost(20, SECONDS).until(condition);
  }

  static <T> T get(Future<T> future) {
    try {
      return future.toCompletionStage().toCompletableFuture().get(20, SECONDS);
    } catch (ExecutionException e) {
      throw new AssertionError(e.getCause());
    } catch (InterruptedException | TimeoutException e) {
      throw new AssertionError(e);
    }
  }

  static Throwable failure(Future<?> future) {
    try {
      throw new AssertionError(
          "succeeded: " + future.toCompletionStage().toCompletableFuture().get(20, SECONDS));
    } catch (ExecutionException e) {
      return e.getCause();
    } catch (InterruptedException | TimeoutException e) {
      throw new AssertionError(e);
    }
  }

  @Override
  public void close() {
    if (!closed) {
      closed = true;
      get(transport.close());
      snapshots.files.shutdown();
      // The port is released only when the event loop next polls its channels.
      until(() -> Ports.isFree(port));
    }
  }
}
