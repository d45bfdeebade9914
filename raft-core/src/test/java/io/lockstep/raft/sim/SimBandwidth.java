package io.lockstep.raft.sim;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * The capacity of one direction of a link. Messages and snapshots each have a connection that keeps
 * their order. While both have bytes to send, each gets half of the capacity.
 */
final class SimBandwidth {
  static final long UNLIMITED = Long.MAX_VALUE;

  private static final int PACKET_BYTES = 16 << 10;

  final Connection messages = new Connection();
  final Connection snapshots = new Connection();

  private final Simulation simulation;
  private long bytesPerSecond = UNLIMITED;
  private boolean busy;

  /** How many more bytes the messages have sent than the snapshots while both were waiting. */
  private long lead;

  SimBandwidth(Simulation simulation) {
    this.simulation = simulation;
  }

  /** Sets the capacity, also for the bytes that are waiting. */
  void limit(long newBytesPerSecond) {
    bytesPerSecond = newBytesPerSecond;
  }

  /** A write that is complete when its connection has sent {@code end} bytes. */
  private record Write(long end, Runnable then) {}

  /** The send queue of one connection. */
  final class Connection {
    private final Deque<Write> writes = new ArrayDeque<>();
    private long written;
    private long sent;

    /** Runs {@code then} when the last of these bytes has left. */
    void write(int bytes, Runnable then) {
      if (bytesPerSecond == UNLIMITED && !busy) {
        then.run();
        return;
      }
      written += bytes;
      writes.add(new Write(written, then));
      if (!busy) {
        sendPacket();
      }
    }

    long waitingBytes() {
      return written - sent;
    }

    /** Drops all that has not left. */
    void reset() {
      writes.clear();
      sent = written;
    }

    private void sentUpTo(long position) {
      sent = Math.max(sent, position);
      while (!writes.isEmpty() && writes.getFirst().end <= sent) {
        writes.removeFirst().then.run();
      }
    }
  }

  private void sendPacket() {
    boolean shared = !messages.writes.isEmpty() && !snapshots.writes.isEmpty();
    boolean ofMessages = shared ? lead <= 0 : snapshots.writes.isEmpty();
    Connection next = ofMessages ? messages : snapshots;
    busy = !next.writes.isEmpty();
    if (!busy) {
      return;
    }
    long bytes = Math.min(PACKET_BYTES, next.writes.getFirst().end - next.sent);
    long position = next.sent + bytes;
    if (shared) {
      lead += ofMessages ? bytes : -bytes;
    }
    simulation.after(
        bytes * 1_000_000_000 / bytesPerSecond,
        () -> {
          next.sentUpTo(position);
          sendPacket();
        });
  }
}
