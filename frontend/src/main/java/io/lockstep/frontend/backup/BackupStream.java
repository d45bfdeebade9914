package io.lockstep.frontend.backup;

import io.lockstep.frontend.request.RecoveryProblem;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.frontend.server.LoopTask;
import io.lockstep.frontend.server.ResponseStream;
import io.lockstep.raft.node.AppliedSnapshot;
import io.lockstep.raft.storage.SnapshotEncoder;
import io.vertx.core.WorkerExecutor;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Sends one backup. A worker thread encodes the pieces, and waits while the queue of pieces is
 * full. The loop sends them as fast as the client reads. So apart from the state itself only a few
 * pieces are in memory. If the backup fails, the connection is closed before the final digest is
 * sent. Owned by the exchange's loop, except for the methods that the worker runs.
 */
final class BackupStream {
  private static final int QUEUED_PIECES_MAX = 2;
  private static final long OFFER_MILLIS = 100;

  private final Exchange exchange;
  private final long revision;
  private final BackupOutput output;
  private final ResponseStream out;
  private final BlockingQueue<byte[]> pieces = new ArrayBlockingQueue<>(QUEUED_PIECES_MAX);

  /** Why the worker must stop; null while it goes on. */
  private volatile @Nullable String stopReason;

  private volatile long totalBytes;
  private long sentBytes;
  private boolean encoded;
  private boolean ended;

  /** Begins the response. */
  BackupStream(Exchange exchange, long revision, BackupOutput output) {
    this.exchange = exchange;
    this.revision = revision;
    this.output = output;
    this.out = output.begin(this::sendPieces);
  }

  /**
   * Sends the backup. Calls {@code onEncoded} once, when the state is no longer needed. Only the
   * worker keeps the state, because a client can keep this object for long.
   */
  void start(AppliedSnapshot capture, WorkerExecutor workers, Runnable onEncoded) {
    exchange.onDisconnect(() -> stop("the client has disconnected"));
    out.keepsState(() -> breakOff(RecoveryProblem.LOADING));
    exchange.record().audit("backup begun: revision=" + revision);
    workers
        .executeBlocking(
            () -> {
              encode(capture);
              return this;
            },
            false)
        .onComplete(done -> {
          onEncoded.run();
          if (done.succeeded()) {
            encoded = true;
            out.readsNoState();
            exchange.run(this::sendPieces);
          } else {
            breakOff(String.valueOf(done.cause().getMessage()));
          }
        });
  }

  private void stop(String reason) {
    stopReason = reason;
    pieces.clear();
  }

  /** Runs on the worker. */
  private void checkNotStopped() throws IOException {
    String reason = stopReason;
    if (reason != null) {
      throw new IOException(reason);
    }
  }

  /** Runs on the worker. */
  private void encode(AppliedSnapshot capture) throws IOException {
    if (output.needsRemainingBytes()) {
      long[] count = new long[1];
      encodeTo(
          capture,
          part -> {
            checkNotStopped();
            count[0] += part.remaining();
          });
      totalBytes = count[0];
    }
    encodeTo(capture, this::offer);
  }

  private static void encodeTo(AppliedSnapshot capture, SnapshotEncoder.Output target)
      throws IOException {
    SnapshotEncoder encoder = new SnapshotEncoder(capture.meta(), target);
    capture.state().writeTo(encoder);
    encoder.finish();
  }

  /** Runs on the worker. Queues a piece, and waits while the queue is full. */
  private void offer(ByteBuffer part) throws IOException {
    byte[] piece = new byte[part.remaining()];
    part.get(piece);
    try {
      boolean queued = false;
      while (!queued) {
        checkNotStopped();
        queued = pieces.offer(piece, OFFER_MILLIS, TimeUnit.MILLISECONDS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("the node is stopping");
    }
    exchange
        .loop()
        .post(
            new LoopTask() {
              @Override
              protected void run() {
                exchange.run(BackupStream.this::sendPieces);
              }
            });
  }

  private void sendPieces() {
    while (!ended && !out.full()) {
      byte[] piece = pieces.poll();
      if (piece == null) {
        break;
      }
      sentBytes += piece.length;
      output.write(piece, Math.max(0, totalBytes - sentBytes));
    }
    if (encoded && !ended && !exchange.isOver() && pieces.isEmpty()) {
      ended = true;
      exchange.record().audit("backup complete: revision=" + revision + " bytes=" + sentBytes);
      output.end();
    }
  }

  private void breakOff(String reason) {
    stop(reason);
    if (!ended && !exchange.isOver()) {
      ended = true;
      exchange.record().audit("backup broken off: revision=" + revision + " reason=" + reason);
      exchange.channel().cut();
    }
  }
}
