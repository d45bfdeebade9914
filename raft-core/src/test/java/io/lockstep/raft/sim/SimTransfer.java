package io.lockstep.raft.sim;

import io.lockstep.raft.NodeId;
import io.lockstep.raft.SnapshotMeta;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.spi.SnapshotSink;
import io.lockstep.raft.spi.SnapshotSource;
import io.lockstep.raft.spi.Transport.Receiver;
import io.lockstep.raft.spi.Transport.SnapshotSent;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * One transfer of a snapshot. Each chunk is read at the sender and written at the receiver, by the
 * loops that own the files there. The transfer may break at each step, and breaks if nothing moves
 * for a while.
 */
final class SimTransfer {
  private final Simulation simulation;
  private final SimNetwork network;
  private final SimTransport sender;
  private final int to;
  private final long term;
  private final SnapshotSource source;
  private final SnapshotMeta meta;
  private final SnapshotSent done;
  private @Nullable SimTransport target;
  private @Nullable SnapshotSink sink;
  private long movedNanos;
  private boolean over;

  SimTransfer(
      Simulation simulation,
      SimNetwork network,
      SimTransport sender,
      int to,
      long term,
      SnapshotSource source,
      SnapshotSent done) {
    this.simulation = simulation;
    this.network = network;
    this.sender = sender;
    this.to = to;
    this.term = term;
    this.source = source;
    this.meta = source.meta();
    this.done = done;
  }

  @FunctionalInterface
  private interface Step {
    void run() throws IOException;
  }

  void start() {
    simulation
        .trace()
        .note(simulation.now(), sender.node(), "snapshot to", to, meta.last().index());
    watch();
    network.carry(sender.node(), to, () -> arrive(this::begin), this::breakOff);
  }

  private void begin() throws IOException {
    SimTransport end = target;
    Receiver receiver = end == null ? null : end.receiver();
    if (end == null || receiver == null || !end.takes(this)) {
      breakOff();
      return;
    }
    sink = receiver.onSnapshot(id(), term, meta);
    if (sink == null) {
      end.ends(this);
      breakOff();
    } else {
      requestChunk();
    }
  }

  private void requestChunk() {
    network.carry(to, sender.node(), () -> onSender(this::sendChunk), this::breakOff);
  }

  private void sendChunk() throws IOException {
    Bytes chunk = source.next();
    int bytes = chunk == null ? 0 : chunk.length();
    network.carryChunk(
        sender.node(), to, bytes, () -> onTarget(() -> receiveChunk(chunk)), this::breakOff);
  }

  private void receiveChunk(@Nullable Bytes chunk) throws IOException {
    SnapshotSink open = sink;
    SimTransport end = target;
    Receiver receiver = end == null ? null : end.receiver();
    if (open == null || receiver == null) {
      return;
    }
    if (chunk != null) {
      open.put(chunk);
      requestChunk();
      return;
    }
    open.finish();
    sink = null;
    receiver.onSnapshotReceived(id(), term, meta);
    end.ends(this);
    simulation.trace().note(simulation.now(), to, "snapshot in", meta.last().index(), 0);
    network.carry(to, sender.node(), () -> onSender(this::complete), this::breakOff);
  }

  private NodeId id() {
    return network.id(sender.node());
  }

  /**
   * Runs the first step at the receiver. The connection leads to the process that runs there now.
   */
  private void arrive(Step step) {
    target = network.end(to);
    onTarget(step);
  }

  private void onTarget(Step step) {
    SimTransport end = target;
    if (end != null) {
      end.snapshotLoop().execute(() -> run(step));
    }
  }

  private void onSender(Step step) {
    sender.snapshotLoop().execute(() -> run(step));
  }

  private void run(Step step) {
    if (over) {
      return;
    }
    movedNanos = simulation.now();
    try {
      step.run();
    } catch (IOException failure) {
      breakOff();
    }
  }

  private void watch() {
    simulation.after(
        network.snapshotStallNanos(),
        () -> {
          if (!over && simulation.now() - movedNanos >= network.snapshotStallNanos()) {
            breakOff();
          } else if (!over) {
            watch();
          }
        });
  }

  /** Aborts the transfer. The two ends notice this at different times. */
  private void breakOff() {
    if (over) {
      return;
    }
    over = true;
    SimTransport end = target;
    if (end != null) {
      end.snapshotLoop()
          .execute(() -> {
            end.ends(this);
            abort(sink);
          });
    }
    sender.snapshotLoop().execute(() -> finish(false));
  }

  private static void abort(@Nullable SnapshotSink open) {
    try {
      if (open != null) {
        open.abort();
      }
    } catch (IOException failure) {
      // The node that owns the file gets the failure too, and ends.
    }
  }

  private void complete() {
    over = true;
    finish(true);
  }

  private void finish(boolean delivered) {
    try {
      source.close();
    } catch (IOException failure) {
      throw new AssertionError("a simulated file closes", failure);
    }
    done.sent(delivered);
  }
}
