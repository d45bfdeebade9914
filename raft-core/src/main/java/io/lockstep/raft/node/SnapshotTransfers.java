package io.lockstep.raft.node;

import io.lockstep.raft.Input;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.RaftStatus;
import io.lockstep.raft.SnapshotMeta;
import io.lockstep.raft.bytes.ByteWriter;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.spi.NoSpaceException;
import io.lockstep.raft.spi.SnapshotSink;
import io.lockstep.raft.spi.SnapshotSource;
import io.lockstep.raft.spi.SnapshotStore;
import io.lockstep.raft.spi.Transport;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends and receives snapshots. The snapshot loop starts a transfer. The transport's file thread
 * reads and writes the chunks, because writing a snapshot can keep that loop busy for seconds.
 */
final class SnapshotTransfers {
  private final SnapshotStore store;
  private final Transport transport;
  private final NodeListener listener;
  private final NodeFailure failure;
  private final Supplier<RaftStatus> status;
  private final SnapshotCounters counters;
  private final Runnable unreadable;
  private final Consumer<Input> report;

  /** Whether a received snapshot waits for the core or is being installed. */
  private final AtomicBoolean occupied = new AtomicBoolean();

  /**
   * Creates an instance with no transfer in progress.
   *
   * @param unreadable called when the newest snapshot is found to be damaged
   */
  SnapshotTransfers(NodeContext<?> node, Supplier<RaftStatus> status, Runnable unreadable) {
    NodeParts<?> parts = node.parts();
    this.store = parts.snapshots();
    this.transport = parts.transport();
    this.listener = parts.listener();
    this.failure = node.failure();
    this.status = status;
    this.counters = node.snapshotCounters();
    this.unreadable = unreadable;
    this.report = node.report();
  }

  /** Sends the newest snapshot. If it is damaged, a new one is taken. */
  void send(NodeId to, long term) {
    if (failure.hasFailed()) {
      return;
    }
    SnapshotSource source;
    try {
      source = store.open();
    } catch (IOException damaged) {
      cannotRead(damaged);
      sent(to, term, 0, false);
      return;
    } catch (Throwable cause) {
      failure.fail("snapshot", cause);
      return;
    }
    long index = source.meta().last().index();
    transport.sendSnapshot(
        to, term, new Outgoing(source), delivered -> sent(to, term, index, delivered));
  }

  private void sent(NodeId to, long term, long index, boolean delivered) {
    counters.sent(delivered);
    report.accept(new Input.SnapshotSent(to, term, index, delivered));
  }

  private void cannotRead(IOException damaged) {
    listener.snapshotFailed(damaged);
    unreadable.run();
  }

  /** Returns the sink for a snapshot from another member; null if it is not needed now. */
  @Nullable SnapshotSink accept(long term, SnapshotMeta meta) throws IOException {
    RaftStatus now = status.get();
    boolean useful = term >= now.term() && meta.last().index() > now.commitIndex();
    if (failure.hasFailed() || !useful || occupied.get()) {
      return null;
    }
    try {
      return new Incoming(store.receive(meta));
    } catch (NoSpaceException full) {
      listener.snapshotFailed(full);
      return null;
    } catch (IOException cause) {
      failure.fail("snapshot", cause);
      throw cause;
    }
  }

  /** Passes on a received snapshot. No other is accepted until {@link #release}. */
  void received(NodeId from, long term, SnapshotMeta meta) {
    occupied.set(true);
    report.accept(new Input.SnapshotReceived(from, term, meta));
  }

  /** Allows the next snapshot, after the received one was installed or found unnecessary. */
  void release() {
    occupied.set(false);
  }

  /** Reports damage that is found while the snapshot is sent. */
  private final class Outgoing implements SnapshotSource {
    private final SnapshotSource source;

    Outgoing(SnapshotSource source) {
      this.source = source;
    }

    @Override
    public SnapshotMeta meta() {
      return source.meta();
    }

    @Override
    public @Nullable Bytes next() throws IOException {
      try {
        return source.next();
      } catch (IOException damaged) {
        cannotRead(damaged);
        throw damaged;
      }
    }

    @Override
    public int next(ByteWriter target) throws IOException {
      try {
        return source.next(target);
      } catch (IOException damaged) {
        cannotRead(damaged);
        throw damaged;
      }
    }

    @Override
    public void close() throws IOException {
      source.close();
    }
  }

  /** A full disk ends the transfer; any other error fails the node. */
  private final class Incoming implements SnapshotSink {
    private final SnapshotSink sink;

    Incoming(SnapshotSink sink) {
      this.sink = sink;
    }

    @Override
    public void put(Bytes chunk) throws IOException {
      guarded(() -> sink.put(chunk));
    }

    @Override
    public void finish() throws IOException {
      guarded(sink::finish);
    }

    @Override
    public void abort() throws IOException {
      guarded(sink::abort);
    }

    private void guarded(NodeFailure.Task task) throws IOException {
      if (failure.hasFailed()) {
        throw new IOException("this node has failed");
      }
      try {
        task.run();
      } catch (NoSpaceException full) {
        listener.snapshotFailed(full);
        throw full;
      } catch (IOException cause) {
        failure.fail("snapshot", cause);
        throw cause;
      }
    }
  }
}
