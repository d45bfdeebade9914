package io.lockstep.raft.peer;

import io.lockstep.raft.NodeId;
import io.lockstep.raft.SnapshotMeta;
import io.lockstep.raft.bytes.ByteReader;
import io.lockstep.raft.bytes.ByteReader.Malformed;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.codec.SnapshotMetaCodec;
import io.lockstep.raft.peer.FrameReader.BadFrame;
import io.lockstep.raft.peer.FrameReader.Frame;
import io.lockstep.raft.spi.ChunkSink;
import io.lockstep.raft.spi.SnapshotSink;
import io.lockstep.raft.spi.Transport.Receiver;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Receives one snapshot. While it writes a chunk to disk it reads nothing from the socket, so that
 * at most one chunk is in memory. Owned by the event loop.
 *
 * <p>When the connection closes, the partial snapshot is deleted. If the disk thread is still
 * writing a chunk, the deletion begins after that. Until the deletion has ended, no other snapshot
 * is accepted.
 */
final class IncomingSnapshot {
  /** The maximum frame length in a snapshot transfer: one chunk plus its length prefix. */
  static final int FRAME_BYTES_MAX = ChunkSink.CHUNK_BYTES_MAX + 16;

  private final PeerContext local;
  private final SnapshotStreams streams;
  private final IncomingConnection connection;
  private final NodeId peer;
  private final Receiver receiver;
  private Stage stage = Stage.AWAITING;
  private @Nullable SnapshotSink sink;
  private @Nullable SnapshotMeta meta;
  private long term;
  private long chunks;
  private long stateBytes;
  private boolean writing;
  private boolean connectionClosed;
  private boolean aborted;
  private long timer = PeerContext.NO_TIMER;

  private enum Stage {
    /** No frame has arrived. */
    AWAITING,
    /** Chunks are being received. */
    RECEIVING,
    /** All chunks have arrived. The disk thread checks and syncs them. */
    FINISHING,
    /** The snapshot is stored, and the sender has been notified. */
    DONE
  }

  IncomingSnapshot(
      PeerContext local,
      SnapshotStreams streams,
      IncomingConnection connection,
      NodeId peer,
      Receiver receiver) {
    this.local = local;
    this.streams = streams;
    this.connection = connection;
    this.peer = peer;
    this.receiver = receiver;
  }

  void begin() {
    armStallTimer();
  }

  /**
   * Whether the disk thread is working on this snapshot. {@link #onFrame} must not be called
   * meanwhile.
   */
  boolean isWriting() {
    return writing;
  }

  /** Called when bytes arrive. */
  void onProgress() {
    armStallTimer();
  }

  void onFrame(Frame frame) throws BadFrame {
    try {
      switch (frame.kind()) {
        case SNAPSHOT -> onBegin(frame.payload());
        case CHUNK -> onChunk(frame.payload());
        case SNAPSHOT_END -> onEnd(frame.payload());
        case REFUSED -> {
          local.rejectedByPeer(Rejection.decode(frame.payload()), peer);
          connection.close();
        }
        case HELLO, PING, PONG, MESSAGE, SERVICE, SNAPSHOT_DONE ->
            throw new BadFrame(
                RejectionReason.UNEXPECTED, "received " + frame.kind() + " within a snapshot");
      }
    } catch (Malformed e) {
      throw FrameReader.malformed(e);
    }
  }

  private void onBegin(ByteReader payload) throws BadFrame {
    expect(Stage.AWAITING);
    term = payload.varint();
    SnapshotMeta announced = SnapshotMetaCodec.decode(payload);
    payload.end();
    if (!streams.accept(this)) {
      connection.reject(
          new Rejection(
              RejectionReason.SNAPSHOT_IN_PROGRESS,
              local.identity().node() + " is receiving another snapshot"));
      return;
    }
    stage = Stage.RECEIVING;
    meta = announced;
    write(
        () -> Optional.ofNullable(receiver.onSnapshot(peer, term, announced)),
        opened -> {
          sink = opened.orElse(null);
          if (sink == null && !connectionClosed) {
            connection.reject(
                new Rejection(
                    RejectionReason.SNAPSHOT_NOT_NEEDED,
                    local.identity().node() + " needs no snapshot"));
          }
        });
  }

  private void onChunk(ByteReader payload) throws BadFrame {
    expect(Stage.RECEIVING);
    Bytes chunk = payload.bytes();
    payload.end();
    if (chunk.isEmpty() || chunk.length() > ChunkSink.CHUNK_BYTES_MAX) {
      throw new BadFrame(RejectionReason.MALFORMED, "a chunk of " + chunk.length() + " bytes");
    }
    chunks++;
    stateBytes += chunk.length();
    local.counters.snapshotBytesIn.add(chunk.length());
    SnapshotSink target = opened();
    write(
        () -> {
          target.put(chunk);
          return chunk;
        },
        stored -> {});
  }

  private void onEnd(ByteReader payload) throws BadFrame {
    expect(Stage.RECEIVING);
    long chunksSent = payload.varint();
    long bytesSent = payload.varint();
    payload.end();
    if (chunksSent != chunks || bytesSent != stateBytes) {
      throw new BadFrame(
          RejectionReason.MALFORMED,
          "received %d chunks (%d bytes), but the peer sent %d chunks (%d bytes)"
              .formatted(chunks, stateBytes, chunksSent, bytesSent));
    }
    stage = Stage.FINISHING;
    SnapshotSink target = opened();
    SnapshotMeta announced = meta();
    write(
        () -> {
          target.finish();
          receiver.onSnapshotReceived(peer, term, announced);
          return announced;
        },
        finished -> {
          sink = null;
          stage = Stage.DONE;
          local.counters.snapshotsReceived.increment();
          if (!connectionClosed) {
            connection.send(FrameKind.SNAPSHOT_DONE);
          }
        });
  }

  private void expect(Stage expected) throws BadFrame {
    if (stage != expected) {
      throw new BadFrame(RejectionReason.UNEXPECTED, "received a snapshot frame out of order");
    }
  }

  private SnapshotSink opened() {
    if (sink == null) {
      throw new IllegalStateException("the snapshot has no sink");
    }
    return sink;
  }

  private SnapshotMeta meta() {
    if (meta == null) {
      throw new IllegalStateException("the snapshot has no metadata");
    }
    return meta;
  }

  /**
   * Runs {@code work} on the disk thread, and then {@code then} on the event loop. Reads no frame
   * until both have ended.
   */
  private <T> void write(Callable<T> work, Consumer<T> then) {
    writing = true;
    connection.pause();
    streams
        .onDisk(work)
        .onComplete(
            result -> {
              writing = false;
              then.accept(result);
              afterWriting();
            },
            failure -> {
              writing = false;
              local.log.info("cannot store the snapshot from {}: {}", peer, failure.toString());
              if (!connectionClosed) {
                connection.reject(
                    new Rejection(
                        RejectionReason.NOT_STORED,
                        local.identity().node()
                            + " cannot store the snapshot; its log names the cause"));
              }
              afterWriting();
            });
  }

  private void afterWriting() {
    if (connectionClosed) {
      abort();
    } else {
      if (stage == Stage.DONE) {
        streams.release(this);
      }
      armStallTimer();
      connection.resume();
    }
  }

  /** Whether {@code newer} is from a later term, or another attempt of the same sender. */
  boolean isSupersededBy(IncomingSnapshot newer) {
    return newer.term > term || newer.peer.equals(peer);
  }

  void supersede() {
    if (!connectionClosed) {
      connection.reject(
          new Rejection(
              RejectionReason.SNAPSHOT_IN_PROGRESS, "a newer snapshot replaces this one"));
    }
  }

  /** Called exactly once, when the connection has closed. */
  void onConnectionClosed() {
    connectionClosed = true;
    local.vertx.cancelTimer(timer);
    if (stage == Stage.RECEIVING || stage == Stage.FINISHING) {
      local.counters.snapshotsFailed.increment();
    }
    if (!writing) {
      abort();
    }
  }

  /** Deletes the partial snapshot, if there is one, and then allows the next snapshot. */
  private void abort() {
    if (aborted) {
      return;
    }
    aborted = true;
    SnapshotSink target = sink;
    if (target == null) {
      streams.release(this);
      return;
    }
    streams
        .onDisk(() -> {
          target.abort();
          return target;
        })
        .onComplete(
            deleted -> streams.release(this),
            failure -> {
              local.log.info("cannot delete a partial snapshot: {}", failure.toString());
              streams.release(this);
            });
  }

  private void armStallTimer() {
    local.vertx.cancelTimer(timer);
    timer =
        local.vertx.setTimer(
            local.options.times().snapshotStallMillis(),
            id -> {
              if (writing) {
                armStallTimer();
              } else if (stage == Stage.DONE) {
                connection.close();
              } else {
                connection.reject(
                    new Rejection(RejectionReason.STALLED, peer + " stopped sending its snapshot"));
              }
            });
  }
}
