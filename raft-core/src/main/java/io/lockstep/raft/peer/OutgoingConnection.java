package io.lockstep.raft.peer;

import io.lockstep.raft.FullLink;
import io.lockstep.raft.Message;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.bytes.ByteReader.Malformed;
import io.lockstep.raft.bytes.ByteWriter;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.codec.MessageCodec;
import io.lockstep.raft.node.CoalescedTask;
import io.lockstep.raft.peer.FrameReader.BadFrame;
import io.lockstep.raft.peer.FrameReader.Frame;
import io.lockstep.raft.vertx.ContextLoop;
import io.vertx.core.Context;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.NetSocket;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * One open connection to a peer. Any thread can add messages to the queue. While the socket has
 * room, the event loop takes messages from the queue, and passes several of them to the socket in
 * one write. The queue is limited in bytes: a full queue rejects new messages.
 *
 * <p>Large service messages, such as the answers to transactions that read much, have a queue of
 * their own. The two queues take turns, so that these messages do not hold up heartbeats and
 * renewals.
 */
final class OutgoingConnection {
  /** An upper limit for the bytes that a frame adds to a service message. */
  private static final int SERVICE_BYTES_FIXED = 64;

  private static final int LARGE_SERVICE_BYTES = 8 << 10;

  private final PeerContext local;
  private final NodeId peer;
  private final NetSocket socket;
  private final FrameReader reader;
  private final FrameWriter frames;
  private final Runnable onDown;
  private final ByteWriter bytes = new ByteWriter(16 << 10);
  private final Queue<Outgoing> waiting = new ConcurrentLinkedQueue<>();
  private final Queue<Outgoing> waitingLarge = new ConcurrentLinkedQueue<>();
  private final AtomicLong waitingBytes = new AtomicLong();
  private final CoalescedTask nextFlush;
  private int framesInWrite;
  private boolean largeFirst;

  /** The part of {@link #waitingBytes} that belongs to the messages of the next write. */
  private long waitingInWrite;

  private long unsentBytes;
  private boolean full;
  private final RoundTrips roundTrips = new RoundTrips();
  private final LinkLoad load;
  private long pingNumber;
  private int pingsUnanswered;
  private long timer = PeerContext.NO_TIMER;
  private boolean down;

  private sealed interface Outgoing {
    /** An upper limit for the length of the frame. */
    int sizeMax();

    record Protocol(Message message, int sizeMax) implements Outgoing {}

    record Service(Bytes payload, int sizeMax) implements Outgoing {}
  }

  /** {@code onDown} is called once, on the event loop, when the connection has closed. */
  OutgoingConnection(
      PeerContext local,
      Context loop,
      NodeId peer,
      Dialer.Answer.Welcome welcome,
      Runnable onDown) {
    this.local = local;
    this.peer = peer;
    this.load = new LinkLoad(peer);
    this.socket = welcome.socket();
    this.reader = welcome.reader();
    this.frames = welcome.writer();
    this.onDown = onDown;
    this.nextFlush = new CoalescedTask(new ContextLoop(loop), this::flush);
  }

  /** Starts reading and pinging. Must be called on the event loop. */
  void begin() {
    socket.handler(this::onBytes);
    socket.closeHandler(closed -> onClosed());
    armPing();
    readFrames();
  }

  /** See {@link RoundTrips#nanos}. Any thread. */
  long roundTripNanos() {
    return roundTrips.nanos();
  }

  /** See {@link LinkLoad#full}. Any thread. */
  @Nullable FullLink fullLink() {
    return load.full();
  }

  /** Queues a Raft message; false if there is no room for it. Any thread. */
  boolean offer(Message message) {
    return offer(new Outgoing.Protocol(message, MessageCodec.sizeMax(message)));
  }

  /** Queues a service message; false if there is no room for it. Any thread. */
  boolean offer(Bytes payload) {
    return offer(new Outgoing.Service(payload, payload.length() + SERVICE_BYTES_FIXED));
  }

  /** Bytes queued here and in the socket. Any thread. */
  long waitingBytes() {
    return waitingBytes.get();
  }

  /** Bytes in the socket that were not sent yet. Must be called on the event loop. */
  long unsentBytes() {
    return unsentBytes;
  }

  /**
   * Closes the connection. Must be called on the event loop. It does not wait for the close event
   * of the socket, because a socket that closed before {@link #begin} sends no such event.
   */
  void close() {
    socket.close();
    onClosed();
  }

  private boolean offer(Outgoing outgoing) {
    PeerOptions.Limits limits = local.options.limits();
    if (outgoing.sizeMax() > limits.frameBytesMax()) {
      return false;
    }
    if (waitingBytes.addAndGet(outgoing.sizeMax()) > limits.outgoingBytesMax()) {
      waitingBytes.addAndGet(-outgoing.sizeMax());
      return false;
    }
    boolean large =
        outgoing instanceof Outgoing.Service && outgoing.sizeMax() > LARGE_SERVICE_BYTES;
    (large ? waitingLarge : waiting).add(outgoing);
    nextFlush.schedule();
    return true;
  }

  private void flush() {
    int limit = local.options.limits().writeBytesMax();
    while (!down && !full) {
      // Vert.x reports a full socket only after sixteen more writes, so count the bytes here.
      full = unsentBytes >= limit;
      if (full) {
        return;
      }
      encodeUpTo(limit, largeFirst ? waitingLarge : waiting);
      encodeUpTo(limit, largeFirst ? waiting : waitingLarge);
      if (bytes.size() == 0) {
        return;
      }
      largeFirst = !largeFirst;
      write();
    }
  }

  private void encodeUpTo(int limit, Queue<Outgoing> queue) {
    Outgoing next;
    while (bytes.size() < limit && (next = queue.poll()) != null) {
      waitingInWrite += next.sizeMax();
      encode(next);
    }
  }

  private void encode(Outgoing outgoing) {
    switch (outgoing) {
      case Outgoing.Protocol protocol -> {
        int frame = frames.begin(FrameKind.MESSAGE, bytes);
        MessageCodec.encode(protocol.message(), bytes);
        frames.end(frame, bytes);
      }
      case Outgoing.Service service -> {
        int frame = frames.begin(FrameKind.SERVICE, bytes);
        bytes.bytes(service.payload());
        frames.end(frame, bytes);
      }
    }
    framesInWrite++;
  }

  private void write() {
    local.counters.framesOut.add(framesInWrite);
    local.counters.bytesOut.add(bytes.size());
    local.counters.writes.increment();
    int length = bytes.size();
    long waited = waitingInWrite;
    unsentBytes += length;
    load.wrote(length);
    socket
        .write(Buffer.buffer(length).appendBytes(bytes.array(), 0, length))
        .onComplete(written -> sent(length, waited));
    bytes.clear();
    framesInWrite = 0;
    waitingInWrite = 0;
  }

  private void sent(int length, long waited) {
    unsentBytes -= length;
    waitingBytes.addAndGet(-waited);
    if (full && unsentBytes <= local.options.limits().writeBytesMax() / 2) {
      full = false;
      nextFlush.schedule();
    }
  }

  private void armPing() {
    timer = local.vertx.setTimer(local.options.times().pingMillis(), id -> ping());
  }

  /**
   * Sends one ping and schedules the next. The timer is not periodic, so that a suspended process
   * does not send a burst of missed pings when it resumes.
   */
  private void ping() {
    if (pingsUnanswered >= local.options.times().pingsUnansweredMax()) {
      giveUp(
          new Rejection(
              RejectionReason.SILENT, peer + " left " + pingsUnanswered + " pings unanswered"));
      return;
    }
    pingsUnanswered++;
    roundTrips.sent(pingNumber + 1, System.nanoTime());
    load.sent(pingNumber + 1, System.nanoTime());
    int frame = frames.begin(FrameKind.PING, bytes);
    bytes.i64(++pingNumber);
    frames.end(frame, bytes);
    framesInWrite++;
    write();
    armPing();
  }

  private void onBytes(Buffer chunk) {
    local.counters.bytesIn.add(chunk.length());
    reader.feed(chunk);
    readFrames();
  }

  private void readFrames() {
    try {
      for (@Nullable Frame frame = reader.next(); frame != null; frame = reader.next()) {
        local.counters.framesIn.increment();
        onFrame(frame);
      }
    } catch (BadFrame e) {
      giveUp(e.rejection());
    }
  }

  private void onFrame(Frame frame) throws BadFrame {
    switch (frame.kind()) {
      case PONG -> onPong(frame);
      case REFUSED -> {
        local.rejectedByPeer(Rejection.decode(frame.payload()), peer);
        close();
      }
      case HELLO, PING, MESSAGE, SERVICE, SNAPSHOT, CHUNK, SNAPSHOT_END, SNAPSHOT_DONE ->
          throw new BadFrame(
              RejectionReason.UNEXPECTED,
              "received " + frame.kind() + " on an outgoing connection");
    }
  }

  private void onPong(Frame frame) throws BadFrame {
    try {
      long answered = frame.payload().i64();
      if (answered > pingNumber) {
        throw new BadFrame(RejectionReason.UNEXPECTED, "received PONG without a PING");
      }
      frame.payload().end();
      roundTrips.answered(answered, System.nanoTime());
      load.answered(answered, System.nanoTime());
    } catch (Malformed e) {
      throw FrameReader.malformed(e);
    }
    pingsUnanswered = 0;
  }

  private void giveUp(Rejection rejection) {
    if (!down) {
      local.rejected(rejection, peer);
      close();
    }
  }

  private void onClosed() {
    if (down) {
      return;
    }
    down = true;
    local.vertx.cancelTimer(timer);
    for (Outgoing lost = waiting.poll(); lost != null; lost = waiting.poll()) {
      if (lost instanceof Outgoing.Protocol) {
        local.counters.messagesDropped.increment();
      }
    }
    onDown.run();
  }
}
