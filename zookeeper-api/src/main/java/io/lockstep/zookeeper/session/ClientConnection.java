package io.lockstep.zookeeper.session;

import io.lockstep.frontend.request.RecoveryProblem;
import io.lockstep.kv.command.TreeLimits;
import io.lockstep.kv.command.TreeResult;
import io.lockstep.kv.map.UnloadedException;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.service.ReadCallback;
import io.lockstep.service.RequestRefusal;
import io.lockstep.zookeeper.wire.BadFrame;
import io.lockstep.zookeeper.wire.FrameReader;
import io.lockstep.zookeeper.wire.OpCode;
import io.lockstep.zookeeper.wire.Packet;
import io.lockstep.zookeeper.wire.RequestParser;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One connection of a ZooKeeper client: reads its frames, and writes to its socket while the rules
 * of ADR 42 allow it. Owned by the loop.
 */
public final class ClientConnection {
  /** How long the first frame may take, and a later frame once the node has memory for it. */
  static final long FRAME_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);

  /** How often a connection that waits for memory tries again. */
  static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  /** While memory for unsent bytes is short, a client must read something within this time. */
  private static final long STALLED_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final int STEP_FRAMES = 1_024;
  private static final int STEP_CHUNKS = 8;

  /** The parts of a connection that has a session. */
  private record Established(SessionLease lease, Pipeline pipeline, Pings pings) {}

  final Peer peer;
  final SessionAccess access;
  final Outbox outbox;
  private final LoopSessions shared;
  private final Wire wire;
  private final FrameReader input = new FrameReader();
  private @Nullable Handshake handshake;
  private @Nullable Established session;

  /** When the node began to wait for the rest of a frame. */
  private long frameBeganNanos;

  private boolean awaitsFrame = true;

  /** Whether the node does not read, because too many requests wait or memory is short. */
  private boolean pushesBack;

  private long lastWriteNanos;
  private int timeoutMillis;
  private boolean sessionClosed;
  private boolean stopping;

  /** Whether the connection only sends its last frames. */
  private boolean ending;

  private boolean closed;
  private boolean woken;
  private @Nullable Runnable cancelAlarm;
  private long alarmNanos;

  ClientConnection(LoopSessions shared, Wire wire, Peer peer) {
    this.shared = shared;
    this.wire = wire;
    this.peer = peer;
    access = new SessionAccess(shared.parts, peer);
    outbox = new Outbox(shared.parts);
    frameBeganNanos = shared.nanoTime();
    lastWriteNanos = frameBeganNanos;
  }

  /** The socket has read these bytes. The caller must not change the array afterwards. */
  public void received(byte[] bytes) {
    if (closed || ending) {
      return;
    }
    input.add(bytes);
    if (session == null) {
      // The client of a four-letter word may close its half of the socket right behind the word.
      runNow(() -> {});
    } else {
      run(() -> {});
    }
    if (!closed && input.hasBacklog()) {
      wire.setReading(false);
    }
  }

  /** The socket is no longer full. */
  public void drained() {
    wake();
  }

  /** Closes the connection, or reports that its socket is closed. The session stays. */
  public void close() {
    if (closed) {
      return;
    }
    closed = true;
    freePlaceOfGuest();
    if (handshake != null) {
      handshake.cancel();
    }
    if (session != null) {
      session.lease.cancel();
      session.pipeline.close();
    }
    if (cancelAlarm != null) {
      cancelAlarm.run();
    }
    input.clear();
    outbox.clear();
    shared.remove(this);
    wire.close();
  }

  /** A guest keeps its place for as long as its session can outlive the connection. */
  private void freePlaceOfGuest() {
    if (access.user.isGuest() && (session == null ? !ending : !sessionClosed)) {
      long ttlMillis = TreeLimits.ttlMillis(timeoutMillis);
      shared.loop.schedule(TimeUnit.MILLISECONDS.toNanos(ttlMillis), access.user::leave);
    } else {
      access.user.leave();
    }
  }

  void close(String reason) {
    if (!closed) {
      log(reason);
      close();
    }
  }

  void log(String text) {
    shared.loop.log(peer.host(), "of ZooKeeper's protocol " + text);
  }

  /** Closes the connection behind the frames that wait. */
  void end() {
    ending = true;
    input.clear();
  }

  /** Ends the connection as soon as no entry is in flight. */
  void stop() {
    stopping = true;
    wake();
  }

  void established(TreeResult.Connected connected, long index, long submittedNanos) {
    SessionLease lease = new SessionLease(shared, this, connected, submittedNanos);
    session =
        new Established(
            lease,
            new Pipeline(shared, this, connected, index),
            new Pings(lease, outbox, shared.parts.stats()));
    handshake = null;
  }

  /** A renewal has failed. That is expected if the client has asked to end its session. */
  void lost(String reason) {
    if (session != null && !session.pipeline.closesSession()) {
      close("is disconnected: " + reason);
    }
  }

  /** The session has ended at its client's request, so no frame can mislead the client. */
  void sessionClosed() {
    sessionClosed = true;
    end();
  }

  void checkAccess() {
    String refusal = session == null ? null : access.refusal(shared.coordinator.view());
    if (refusal != null) {
      close("is disconnected: " + refusal);
    }
  }

  boolean takesRequests() {
    return !closed
        && !ending
        && (!stopping || (session != null && session.pipeline.hasEntryInFlight()));
  }

  boolean hasWatches() {
    return session != null && !session.pipeline.watches.isEmpty();
  }

  void event(long revision, Bytes frame) {
    if (closed || ending) {
      return;
    }
    outbox.addEvent(revision, frame);
    shared.parts.stats().events.increment();
    if (outbox.exceedsLimit()) {
      close("is disconnected: it has unread events, and this node has no memory for more");
    }
    wake();
  }

  /** Begins a linearizable read. {@code then} gets null if the published state is current. */
  void confirm(long deadlineNanos, Consumer<@Nullable RequestRefusal> then) {
    shared.coordinator.read(
        deadlineNanos,
        new ReadCallback() {
          @Override
          public void current() {
            shared.loop.execute(() -> run(() -> then.accept(null)));
          }

          @Override
          public void refused(RequestRefusal refusal) {
            shared.loop.execute(() -> run(() -> then.accept(refusal)));
          }
        });
  }

  /** Makes the connection take a step after the present task of the loop. */
  void wake() {
    if (!woken && !closed) {
      woken = true;
      shared.loop.execute(() -> run(() -> woken = false));
    }
  }

  /** As {@link #runNow}, in rotation with the other connections. */
  void run(Runnable change) {
    shared.loop.fairly(this, () -> runNow(change));
  }

  /** Makes a change, and takes a step. An unexpected exception closes only this connection. */
  void runNow(Runnable change) {
    if (closed) {
      return;
    }
    try {
      change.run();
      step();
    } catch (BadFrame bad) {
      close("has sent " + bad.getMessage());
    } catch (UnloadedException _) {
      close("is disconnected: " + RecoveryProblem.LOADING);
    } catch (RuntimeException bug) {
      close();
      throw bug;
    }
  }

  private void step() throws BadFrame {
    if (session == null && handshake == null && takesRequests()) {
      readHello();
    }
    Established open = session;
    if (open != null && takesRequests()) {
      readRequests(open);
      open.pipeline.advance();
      if (pushesBack && takesRequests() && open.pipeline.queue.reserve(frameLength())) {
        wake();
      }
    }
    if (stopping && !takesRequests()) {
      end();
    }
    if (open != null && takesRequests()) {
      keepAlive(open, shared.nanoTime());
    }
    if (!closed) {
      flush();
    }
    if (!closed) {
      wire.setReading(!input.hasBacklog());
      enforceTimes(shared.nanoTime());
    }
  }

  private int frameLength() throws BadFrame {
    return input.length(shared.parts.access().rules().frameBytesMax());
  }

  private void readHello() throws BadFrame {
    if (!input.hasHeader()) {
      return;
    }
    String answer = FourLetterWords.answer(input.word(), shared.parts, this);
    if (answer != null) {
      outbox.add(List.of(Bytes.utf8(answer)));
      end();
      return;
    }
    input.length(FrameReader.HELLO_BYTES_MAX);
    byte[] frame = input.take();
    if (frame != null) {
      awaitsFrame = false;
      handshake = new Handshake(shared, this, RequestParser.hello(frame));
      timeoutMillis = handshake.timeoutMillis();
      handshake.begin();
    }
  }

  private void readRequests(Established open) throws BadFrame {
    long now = shared.nanoTime();
    for (int frames = 0; frames < STEP_FRAMES; frames++) {
      pushesBack = input.hasHeader() && !open.pipeline.queue.reserve(frameLength());
      if (pushesBack || !input.hasHeader()) {
        return;
      }
      byte[] frame = input.take();
      frameBeganNanos = awaitsFrame ? frameBeganNanos : now;
      awaitsFrame = frame == null;
      if (frame == null) {
        return;
      }
      Packet packet = RequestParser.packet(frame);
      shared.parts.stats().received.increment();
      open.pipeline.queue.add(packet, frame.length, now);
      open.lease.frameArrived(now);
      if (packet.operation() == OpCode.PING) {
        open.pings.arrived(now);
        // No change of users tells that a token has expired.
        checkAccess();
        if (closed) {
          return;
        }
      }
    }
    wake();
  }

  private void keepAlive(Established open, long now) {
    SessionLease lease = open.lease;
    boolean clientReads = !wire.isFull() || lastWriteNanos - lease.lastFrameNanos() > 0;
    if (pushesBack && clientReads && now - lease.lastFrameNanos() >= lease.timeoutNanos / 6) {
      // The client's frames wait in the socket, and that is not its fault.
      lease.frameArrived(now);
    }
    open.pings.answer(now);
    open.pings.answerUnseen(pushesBack || open.pipeline.queue.first() != null, lastWriteNanos, now);
  }

  /** Rule 3. */
  private boolean mayWrite(long now) {
    return session == null || sessionClosed || now - session.lease.silentFromNanos() < 0;
  }

  private void flush() {
    boolean wasBacklogged = outbox.isBacklogged();
    for (int chunks = 0; !wire.isFull(); chunks++) {
      outbox.sent();
      long now = shared.nanoTime();
      if (outbox.isEmpty() || !mayWrite(now)) {
        break;
      }
      if (chunks == STEP_CHUNKS) {
        wake();
        break;
      }
      lastWriteNanos = now;
      wire.write(outbox.nextChunk());
    }
    if (ending && outbox.isEmpty() && !wire.isFull()) {
      close();
    } else if (wasBacklogged && !outbox.isBacklogged()) {
      wake();
    }
  }

  /** Closes the connection if one of its times has passed, and otherwise sets the alarm. */
  private void enforceTimes(long now) {
    long left = Long.MAX_VALUE;
    if (awaitsFrame) {
      left =
          leftUntil(
              frameBeganNanos + FRAME_NANOS_MAX, now, "it has not completed a frame within 10 s");
    }
    if (handshake != null) {
      left =
          Math.min(
              left,
              leftUntil(
                  handshake.deadlineNanos(), now, "no majority has confirmed its session in time"));
    }
    Established open = session;
    if (open != null) {
      left = Math.min(left, leftUntil(open.lease.closeAtNanos(), now, open.lease.closeReason()));
      left = Math.min(left, wire.isFull() ? leftToRead(open, now) : Long.MAX_VALUE);
      if (pushesBack || open.pipeline.polls()) {
        left = Math.min(left, POLL_NANOS);
      } else if (open.pipeline.queue.first() != null) {
        left = Math.min(left, open.lease.timeoutNanos / 20);
      }
    }
    if (!closed && (cancelAlarm == null || now + left - alarmNanos < 0)) {
      setAlarm(now, left);
    }
  }

  /** Bytes that wait in the socket's buffer must not reach the client after rule 3 forbids it. */
  private long leftToRead(Established open, long now) {
    String reason = "it does not read what this node sends";
    if (shared.parts.unsent().excess() > 0 && now - lastWriteNanos > STALLED_NANOS) {
      close("is disconnected: " + reason);
    }
    return sessionClosed
        ? STALLED_NANOS
        : Math.min(STALLED_NANOS, leftUntil(open.lease.silentFromNanos(), now, reason));
  }

  private long leftUntil(long deadlineNanos, long now, String reason) {
    if (deadlineNanos - now <= 0) {
      close("is disconnected: " + reason);
    }
    return deadlineNanos - now;
  }

  private void setAlarm(long now, long delayNanos) {
    if (cancelAlarm != null) {
      cancelAlarm.run();
    }
    alarmNanos = now + delayNanos;
    cancelAlarm =
        shared.loop.schedule(
            delayNanos,
            () -> {
              cancelAlarm = null;
              run(() -> {});
            });
  }
}
