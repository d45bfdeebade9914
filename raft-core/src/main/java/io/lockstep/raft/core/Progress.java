package io.lockstep.raft.core;

/**
 * A follower's replication progress, as its leader sees it (thesis 3.5, 10.2.1).
 *
 * <p>{@code match} is the highest index known to match and to be durable at the follower. {@code
 * next} is the index of the next entry to send. It is always greater than {@code match}.
 */
sealed interface Progress {
  long match();

  long next();

  /** The leader searches for the last matching entry, with one message at a time. */
  final class Probe implements Progress {
    private long match;
    private final long next;
    private long sentTo;
    private boolean waiting;

    Probe(long match, long next) {
      this.match = match;
      this.next = next;
      this.sentTo = next - 1;
    }

    @Override
    public long match() {
      return match;
    }

    @Override
    public long next() {
      return next;
    }

    /** Whether a probe was sent and not answered. */
    boolean waiting() {
      return waiting;
    }

    /** A probe was sent, with the entries up to {@code lastIndex}. */
    void sent(long lastIndex) {
      sentTo = lastIndex;
      waiting = true;
    }

    /** The probe or its answer was lost: another one may be sent. */
    void resume() {
      waiting = false;
    }

    /**
     * The follower's log matches up to {@code index}. Returns the new progress.
     *
     * @param window the empty window for {@link Replicate}
     */
    Progress matched(long index, Inflights window) {
      match = Math.max(match, index);
      return match >= next - 1 ? new Replicate(match, Math.max(match, sentTo) + 1, window) : this;
    }
  }

  /**
   * The follower needs entries that are compacted, so it gets a snapshot (thesis 5.3). If sending
   * fails, the leader waits, and then probes the follower again.
   */
  final class Snapshot implements Progress {
    private final long index;
    private long match;
    private boolean sent;
    private boolean failed;
    private long retryAtNanos;

    /**
     * Creates the progress before the snapshot is sent.
     *
     * @param index the last index of the snapshot to send, or a lower one
     */
    Snapshot(long match, long index) {
      this.match = match;
      this.index = index;
    }

    @Override
    public long match() {
      return match;
    }

    @Override
    public long next() {
      return index + 1;
    }

    boolean isSent() {
      return sent;
    }

    void sent() {
      sent = true;
    }

    /** The snapshot was not delivered. */
    void failed(long retryAtNanos) {
      failed = true;
      this.retryAtNanos = retryAtNanos;
    }

    /** Whether sending has failed and the wait after it is over. */
    boolean isOver(long nowNanos) {
      return failed && nowNanos - retryAtNanos >= 0;
    }

    /** The follower's log matches up to {@code index}. */
    void matched(long index) {
      match = Math.max(match, index);
    }
  }

  /** The leader sends new entries without waiting for answers. */
  final class Replicate implements Progress {
    private final Inflights inflights;
    private long match;
    private long next;

    Replicate(long match, long next, Inflights inflights) {
      this.match = match;
      this.next = next;
      this.inflights = inflights;
    }

    @Override
    public long match() {
      return match;
    }

    @Override
    public long next() {
      return next;
    }

    /** Whether another message may be sent before one is answered. */
    boolean maySend() {
      return !inflights.full();
    }

    long bytesInFlight() {
      return inflights.bytes();
    }

    /** Entries up to {@code lastIndex} were sent. */
    void sent(long lastIndex, long weightBytes) {
      inflights.add(lastIndex, weightBytes);
      next = lastIndex + 1;
    }

    /** The follower's log matches up to {@code index}. */
    void matched(long index) {
      inflights.freeTo(index);
      match = Math.max(match, index);
      next = Math.max(next, match + 1);
    }
  }
}
