package io.lockstep.zookeeper.session;

import io.lockstep.kv.access.AccessTable;
import io.lockstep.service.Coordinator;
import io.lockstep.service.StepwiseWalk;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** The connections of one event loop, and the objects that they share. Owned by the loop. */
public final class LoopSessions {
  final SessionParts parts;
  final Coordinator coordinator;
  final ClientLoop loop;
  final Submitter submitter;
  final WatchTable watches;
  final EventFeed feed;

  /**
   * The connections with a read of several steps. Only the first builds its reply, so that a loop
   * retains one old state and one unfinished reply.
   */
  final SequencedSet<ClientConnection> longReads = new LinkedHashSet<>();

  private final Set<ClientConnection> connections = new LinkedHashSet<>();
  private final StepwiseWalk<ClientConnection> accessWalk;
  private final AtomicBoolean publishPosted = new AtomicBoolean();
  private volatile boolean hasConnections;
  private @Nullable AccessTable checkedAccess;
  private boolean checksAccess;

  /** Creates the state of a loop, which from now on learns of each published state. */
  public static LoopSessions start(SessionParts parts, ClientLoop loop) {
    LoopSessions sessions = new LoopSessions(parts, loop);
    parts.coordinator().onPublish(sessions::published);
    return sessions;
  }

  private LoopSessions(SessionParts parts, ClientLoop loop) {
    this.parts = parts;
    this.coordinator = parts.coordinator();
    this.loop = loop;
    this.submitter = new Submitter(coordinator, loop);
    this.watches = new WatchTable(parts, loop);
    this.feed = new EventFeed(coordinator::view, loop, watches, this::eventsMissed);
    this.accessWalk = new StepwiseWalk<>(() -> connections, loop::later);
  }

  /** Begins to serve a socket. */
  public ClientConnection accept(Wire wire, Peer peer) {
    ClientConnection connection = new ClientConnection(this, wire, peer);
    connections.add(connection);
    hasConnections = true;
    coordinator.clientWaits();
    parts.stats().connections.increment();
    connection.wake();
    return connection;
  }

  /** Closes each connection as soon as the writes that it has submitted are answered. */
  public void stop() {
    connections.forEach(ClientConnection::stop);
  }

  /** For each connection, the action that closes it as {@link #stop} does. */
  public List<Runnable> endings() {
    return connections.stream().<Runnable>map(connection -> connection::stop).toList();
  }

  /** Whether no connection is open. */
  public boolean isEmpty() {
    return connections.isEmpty();
  }

  long nanoTime() {
    return coordinator.clock().nanoTime();
  }

  void remove(ClientConnection connection) {
    connections.remove(connection);
    parts.stats().connections.decrement();
    endLongRead(connection);
    if (connections.isEmpty()) {
      hasConnections = false;
      feed.reset();
    }
  }

  void endLongRead(ClientConnection connection) {
    if (longReads.remove(connection) && !longReads.isEmpty()) {
      longReads.getFirst().wake();
    }
  }

  /** Runs on the apply thread. */
  private void published() {
    if (!hasConnections) {
      return;
    }
    coordinator.clientWaits();
    if (publishPosted.compareAndSet(false, true)) {
      loop.execute(() -> {
        publishPosted.set(false);
        if (hasConnections) {
          checkAccess();
          feed.advance();
        }
      });
    }
  }

  /** Lets each connection check its client after a change of users, roles or the mode. */
  private void checkAccess() {
    AccessTable access = coordinator.view().access();
    if (!checksAccess && access != checkedAccess) {
      checkedAccess = access;
      checksAccess = true;
      accessWalk.start(
          ClientConnection::checkAccess,
          () -> {
            checksAccess = false;
            checkAccess();
          });
    }
  }

  /** A client restores its watches when it reconnects, and then learns what has changed. */
  private void eventsMissed() {
    for (ClientConnection connection : List.copyOf(connections)) {
      if (connection.hasWatches()) {
        connection.close(
            "is disconnected, because the history no longer has the events for its watches");
      }
    }
  }
}
