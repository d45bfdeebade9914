package io.lockstep.ops.stall;

import io.lockstep.raft.Entry;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Numbers the turns of one thread. A turn lasts until the next one begins, so all work of the
 * thread belongs to some turn. Only that thread begins turns, and it needs no clock and no fence to
 * do so.
 */
public final class TurnCounter {
  private final AtomicLong turn = new AtomicLong();
  private final AtomicReference<@Nullable Entry> entry = new AtomicReference<>();
  private volatile ThreadKind kind;
  private volatile @Nullable Thread thread;

  TurnCounter(ThreadKind kind) {
    this.kind = kind;
  }

  /** Lets the detector watch the calling thread, from a new turn on. */
  void attach() {
    next();
    thread = Thread.currentThread();
  }

  /** Hides the thread from the detector until the next {@link #attach}. */
  void detach() {
    thread = null;
    next();
  }

  /** Begins a turn. */
  void next() {
    turn.setRelease(turn.getPlain() + 1);
  }

  /** Begins a turn that applies an entry, or with null, a turn after an entry. */
  void next(@Nullable Entry applied) {
    next();
    entry.setRelease(applied);
  }

  long turn() {
    return turn.get();
  }

  @Nullable Entry entry() {
    return entry.get();
  }

  @Nullable Thread thread() {
    return thread;
  }

  ThreadKind kind() {
    return kind;
  }

  void changeKind(ThreadKind other) {
    kind = other;
  }
}
