package io.lockstep.http.cluster;

import io.lockstep.http.server.Exchange;
import io.lockstep.http.server.LoopTask;
import io.lockstep.http.server.ResponseStream;
import io.lockstep.raft.node.AppliedSnapshot;
import io.lockstep.raft.storage.SnapshotEncoder;
import io.vertx.core.WorkerExecutor;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;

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
  private final AppliedSnapshot capture;
  private final long revision;
  private final BackupOutput output;
  private final ResponseStream out;
  private final BlockingQueue<byte[]> pieces = new ArrayBlockingQueue<>(QUEUED_PIECES_MAX);
  private volatile boolean disconnected;
  private volatile long totalBytes;
  private long sentBytes;
  private boolean encoded;
  private boolean ended;

  /** Begins the response. */
  BackupStream(Exchange exchange, AppliedSnapshot capture, long revision, BackupOutput output) {
    this.exchange = exchange;
    this.capture = capture;
    this.revision = revision;
    this.output = output;
    this.out = output.begin(this::sendPieces);
  }

  /** Sends the backup. Calls {@code onEncoded} once, when the state is no longer needed. */
  void start(WorkerExecutor workers, Runnable onEncoded) {
    exchange.onDisconnect(() -> disconnected = true);
    exchange.audit("backup begun: revision=" + revision);
    workers
        .executeBlocking(
            () -> {
              encode();
              return this;
            },
            false)
        .onComplete(
            done -> {
              onEncoded.run();
              if (done.succeeded()) {
                encoded = true;
                exchange.run(this::sendPieces);
              } else {
                fail(done.cause());
              }
            });
  }

  /** Runs on the worker. */
  private void encode() throws IOException {
    if (output.needsRemainingBytes()) {
      long[] count = new long[1];
      encodeTo(part -> count[0] += part.remaining());
      totalBytes = count[0];
    }
    encodeTo(this::offer);
  }

  private void encodeTo(SnapshotEncoder.Output target) throws IOException {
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
        if (disconnected) {
          throw new IOException("the client has disconnected");
        }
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
      exchange.audit("backup complete: revision=" + revision + " bytes=" + sentBytes);
      output.end();
    }
  }

  private void fail(Throwable cause) {
    if (!exchange.isOver()) {
      ended = true;
      exchange.audit("backup broken off: revision=" + revision + " reason=" + cause.getMessage());
      exchange.cut();
    }
  }
}
