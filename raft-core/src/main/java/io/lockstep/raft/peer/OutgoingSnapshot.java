package io.lockstep.raft.peer;

import io.lockstep.raft.NodeId;
import io.lockstep.raft.bytes.ByteWriter;
import io.lockstep.raft.codec.SnapshotMetaCodec;
import io.lockstep.raft.peer.FrameReader.BadFrame;
import io.lockstep.raft.peer.FrameReader.Frame;
import io.lockstep.raft.peer.Hello.Purpose;
import io.lockstep.raft.spi.SnapshotSource;
import io.lockstep.raft.spi.Transport.SnapshotSent;
import io.lockstep.raft.vertx.VertxInternals;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.NetSocket;
import java.io.IOException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends one snapshot. It reads a chunk when the socket has room for it, so that only a few chunks
 * are in memory. Owned by the event loop.
 */
final class OutgoingSnapshot {
  private static final int UNSENT_BYTES_MAX = 256 << 10;

  private final PeerContext local;
  private final SnapshotStreams streams;
  private final NodeId peer;
  private final long term;
  private final SnapshotSource source;
  private final SnapshotSent done;
  private final ByteWriter bytes = new ByteWriter(160 << 10);
  private @Nullable Stream stream;
  private long chunks;
  private long stateBytes;
  private long unsentBytes;
  private boolean reading;
  private boolean sentAll;
  private boolean ended;
  private long timer = PeerContext.NO_TIMER;

  /** The open connection. */
  private record Stream(NetSocket socket, FrameReader reader, FrameWriter writer) {}

  OutgoingSnapshot(
      PeerContext local,
      SnapshotStreams streams,
      NodeId peer,
      long term,
      SnapshotSource source,
      SnapshotSent done) {
    this.local = local;
    this.streams = streams;
    this.peer = peer;
    this.term = term;
    this.source = source;
    this.done = done;
  }

  void begin(Dialer dialer) {
    dialer.dial(peer, Purpose.SNAPSHOT).onSuccess(this::onAnswer);
  }

  private void onAnswer(Dialer.Answer answer) {
    switch (answer) {
      case Dialer.Answer.Welcome welcome -> {
        Rejection rejection = local.checkHello(welcome.hello());
        if (ended) {
          welcome.socket().close();
        } else if (rejection != null) {
          welcome.reject(rejection);
          local.rejected(rejection, peer);
          end(false);
        } else {
          start(new Stream(welcome.socket(), welcome.reader(), welcome.writer()));
        }
      }
      case Dialer.Answer.RejectedByPeer refused -> end(false);
      case Dialer.Answer.RejectedByThisNode givenUp -> end(false);
      case Dialer.Answer.Unreachable unreachable -> {
        local.counters.dialsFailed.increment();
        end(false);
      }
    }
  }

  private void start(Stream opened) {
    stream = opened;
    NetSocket socket = opened.socket();
    socket.handler(this::onBytes);
    socket.closeHandler(closed -> end(false));
    local.log.info("sending {} a snapshot up to entry {}", peer, source.meta().last().index());
    write(
        opened,
        FrameKind.SNAPSHOT,
        target -> {
          target.varint(term);
          SnapshotMetaCodec.encode(source.meta(), target);
        });
    sendNext();
  }

  /** Reads and sends the next chunk if the socket has room for it. */
  private void sendNext() {
    Stream open = stream;
    if (ended || open == null) {
      return;
    }
    armStallTimer();
    if (!reading && !sentAll && unsentBytes < UNSENT_BYTES_MAX) {
      reading = true;
      streams
          .onDisk(() -> readChunk(open.writer()))
          .onComplete(
              length -> {
                reading = false;
                onChunk(open, length);
              },
              this::onUnreadable);
    }
  }

  /**
   * Reads the next chunk from the disk into {@code bytes}. Runs on the disk thread; the event loop
   * does not use {@code bytes} meanwhile. Returns the length of the chunk; 0 at the end.
   */
  private int readChunk(FrameWriter writer) throws IOException {
    int frame = writer.begin(FrameKind.CHUNK, bytes);
    int length = source.next(bytes);
    if (length > 0) {
      writer.end(frame, bytes);
    } else {
      bytes.clear();
    }
    return length;
  }

  private void onChunk(Stream open, int length) {
    if (ended) {
      return;
    }
    if (length > 0) {
      chunks++;
      stateBytes += length;
      local.counters.snapshotBytesOut.add(length);
      send(open);
    } else {
      // The source reports its end only after it has checked the whole snapshot.
      sentAll = true;
      write(open, FrameKind.SNAPSHOT_END, target -> target.varint(chunks).varint(stateBytes));
    }
    sendNext();
  }

  private void onUnreadable(Throwable failure) {
    local.log.info("cannot read the snapshot for {}: {}", peer, failure.toString());
    end(false);
  }

  private void write(Stream open, FrameKind kind, Consumer<ByteWriter> payload) {
    open.writer().write(kind, bytes, payload);
    send(open);
  }

  /**
   * Copies {@code bytes} to a pooled direct buffer and sends it. Large heap buffers would cause
   * garbage collections, which delay clients.
   */
  private void send(Stream open) {
    local.counters.framesOut.increment();
    local.counters.bytesOut.add(bytes.size());
    local.counters.writes.increment();
    int length = bytes.size();
    ByteBuf pooled = ByteBufAllocator.DEFAULT.directBuffer(length);
    pooled.writeBytes(bytes.array(), 0, length);
    bytes.clear();
    unsentBytes += length;
    open.socket()
        .write(VertxInternals.wrap(pooled))
        .onComplete(written -> {
          pooled.release();
          unsentBytes -= length;
          if (written.succeeded()) {
            sendNext();
          }
        });
  }

  private void onBytes(Buffer chunk) {
    local.counters.bytesIn.add(chunk.length());
    Stream open = stream;
    if (ended || open == null) {
      return;
    }
    open.reader().feed(chunk);
    try {
      for (@Nullable Frame frame = open.reader().next();
          frame != null && !ended;
          frame = open.reader().next()) {
        local.counters.framesIn.increment();
        onFrame(frame);
      }
    } catch (BadFrame e) {
      giveUp(e.rejection());
    }
  }

  private void onFrame(Frame frame) throws BadFrame {
    switch (frame.kind()) {
      case SNAPSHOT_DONE -> {
        if (!sentAll || frame.payload().remaining() > 0) {
          throw new BadFrame(
              RejectionReason.UNEXPECTED, "received SNAPSHOT_DONE before the end of the snapshot");
        }
        end(true);
      }
      case REFUSED -> {
        local.rejectedByPeer(Rejection.decode(frame.payload()), peer);
        end(false);
      }
      case HELLO, PING, PONG, MESSAGE, SERVICE, SNAPSHOT, CHUNK, SNAPSHOT_END ->
          throw new BadFrame(
              RejectionReason.UNEXPECTED, "received " + frame.kind() + " while sending a snapshot");
    }
  }

  /** Gives up if the peer accepts nothing for too long. A slow read from disk does not count. */
  private void armStallTimer() {
    local.vertx.cancelTimer(timer);
    timer =
        local.vertx.setTimer(
            local.options.times().snapshotStallMillis(),
            id -> {
              if (reading) {
                armStallTimer();
              } else {
                giveUp(
                    new Rejection(
                        RejectionReason.STALLED, peer + " stopped receiving the snapshot"));
              }
            });
  }

  private void giveUp(Rejection rejection) {
    if (!ended) {
      local.rejected(rejection, peer);
      end(false);
    }
  }

  /** Ends the transfer. Only the first call has an effect. */
  void end(boolean delivered) {
    if (ended) {
      return;
    }
    ended = true;
    local.vertx.cancelTimer(timer);
    Stream open = stream;
    if (open != null) {
      open.socket().close();
    }
    (delivered ? local.counters.snapshotsSent : local.counters.snapshotsFailed).increment();
    local.log.info(
        delivered ? "{} has received the snapshot" : "{} has not received the snapshot", peer);
    streams.remove(peer, this);
    streams
        .onDisk(() -> {
          source.close();
          return delivered;
        })
        .onComplete(
            closed -> done.sent(delivered),
            failure -> {
              local.log.info("cannot close a snapshot: {}", failure.toString());
              done.sent(delivered);
            });
  }
}
