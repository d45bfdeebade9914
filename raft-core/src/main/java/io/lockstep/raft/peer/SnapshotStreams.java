package io.lockstep.raft.peer;

import io.lockstep.raft.NodeId;
import io.lockstep.raft.spi.SnapshotSource;
import io.lockstep.raft.spi.Transport.SnapshotSent;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.io.IOException;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The snapshots being sent, one for each peer, and the one being received. Each has its own
 * connection. Owned by the event loop; {@code disk} reads and writes the files.
 */
final class SnapshotStreams {
  private final PeerContext local;
  private final Context loop;
  private final Dialer dialer;
  private final Executor disk;
  private final SortedMap<NodeId, OutgoingSnapshot> sending = new TreeMap<>();
  private @Nullable IncomingSnapshot receiving;

  /** {@code disk} must run its tasks in order, on one thread. */
  SnapshotStreams(PeerContext local, Context loop, Dialer dialer, Executor disk) {
    this.local = local;
    this.loop = loop;
    this.dialer = dialer;
    this.disk = disk;
  }

  /** Sends a snapshot, unless another one is being sent to that peer. */
  void send(NodeId to, long term, SnapshotSource source, SnapshotSent done) {
    OutgoingSnapshot outgoing = new OutgoingSnapshot(local, this, to, term, source, done);
    if (sending.putIfAbsent(to, outgoing) == null) {
      outgoing.begin(dialer);
    } else {
      outgoing.end(false);
    }
  }

  /** Called when {@code outgoing} has ended. */
  void remove(NodeId to, OutgoingSnapshot outgoing) {
    sending.remove(to, outgoing);
  }

  /**
   * Accepts {@code incoming} and returns true, unless another snapshot is being received. In that
   * case it returns false. It also aborts the other snapshot if that has an older term or the same
   * sender, so that the sender of {@code incoming} succeeds when it retries.
   */
  boolean accept(IncomingSnapshot incoming) {
    IncomingSnapshot other = receiving;
    if (other == null) {
      receiving = incoming;
      return true;
    }
    if (other.isSupersededBy(incoming)) {
      other.supersede();
    }
    return false;
  }

  /** Allows the next snapshot. Called when all disk work for {@code incoming} is done. */
  void release(IncomingSnapshot incoming) {
    if (receiving == incoming) {
      receiving = null;
    }
  }

  /**
   * Runs {@code work} on the disk thread. The future completes on the event loop, and can fail only
   * with an {@link IOException}. Any other exception is a bug: the executor then stops the node.
   */
  <T> Future<T> onDisk(Callable<T> work) {
    Promise<T> outcome = Promise.promise();
    disk.execute(() -> {
      try {
        T result = call(work);
        loop.runOnContext(turn -> outcome.complete(result));
      } catch (IOException e) {
        loop.runOnContext(turn -> outcome.fail(e));
      }
    });
    return outcome.future();
  }

  private static <T> T call(Callable<T> work) throws IOException {
    try {
      return work.call();
    } catch (IOException | RuntimeException e) {
      throw e;
    } catch (Exception e) {
      throw new IllegalStateException("unexpected checked exception", e);
    }
  }

  void close() {
    for (OutgoingSnapshot outgoing : List.copyOf(sending.values())) {
      outgoing.end(false);
    }
  }
}
