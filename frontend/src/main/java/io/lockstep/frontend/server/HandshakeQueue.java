package io.lockstep.frontend.server;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * The TLS handshakes that wait for a worker thread, on all ports of one loop. The workers get at
 * most {@link #STEPS_MAX} handshake steps at a time, which leaves processor time for established
 * connections. A handshake that waits for its client does not count. The steps of running
 * handshakes go before new handshakes, so a handshake that has begun ends soon. Owned by the loop.
 */
public final class HandshakeQueue {
  /** This many steps keep a worker busy between two turns of the loop. */
  static final int STEPS_MAX = 8;

  /** Limits each address in the shared queue, so that a flood from one delays others little. */
  static final int PER_ADDRESS_MAX = 32;

  /** After this wait, a client may give up before its handshake and its request have ended. */
  static final long LATE_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** The number of clients that counts as a burst. Health probes and operators stay below it. */
  static final int BURST_SIZE = 16;

  /** The node is overloaded if {@link #BURST_SIZE} clients give up within this time. */
  private static final long OVERLOAD_NANOS = TimeUnit.SECONDS.toNanos(3);

  /** A client sends only its hello before it gets a response, and that has about 2 KiB. */
  static final int USUAL_HELLO_BYTES = 4 << 10;

  static final int HELLO_BYTES_MAX = 32 << 10;

  /** The total by which the waiting hellos may exceed the usual size. */
  static final int EXCESS_BYTES_MAX = 4 << 20;

  /** One handshake, from its first bytes until it begins. */
  public record Entry(String address, Runnable begin, long sinceNanos) {}

  /** The handshakes of one address: those in the shared queue, and those that wait to enter it. */
  private record Address(Set<Entry> admitted, Waiting overflow) {}

  private final LongSupplier nanoTime;
  private final Consumer<Runnable> nextTurn;
  private final Map<String, Address> addresses = new HashMap<>();
  private final Waiting admitted = new Waiting();
  private final Deque<Runnable> waitingSteps = new ArrayDeque<>();
  private final RecentEvents abandoned = new RecentEvents();

  /** The bytes above the usual size, for each handshake that has any. */
  private final Map<Entry, Integer> excess = new HashMap<>();

  private int excessBytes;
  private int steps;
  private boolean scheduled;

  HandshakeQueue(LongSupplier nanoTime, Consumer<Runnable> nextTurn) {
    this.nanoTime = nanoTime;
    this.nextTurn = nextTurn;
  }

  /** Runs {@code begin} in a later turn. By then the loop knows if the client has already gone. */
  public Entry add(String address, Runnable begin) {
    Entry entry = new Entry(address, begin, nanoTime.getAsLong());
    Address from =
        addresses.computeIfAbsent(address, _ -> new Address(new HashSet<>(), new Waiting()));
    from.overflow.entries.add(entry);
    admitNext(from);
    return entry;
  }

  /** Records how many bytes a waiting client has sent. Returns whether they fit the limits. */
  public boolean mayBuffer(Entry entry, int bytes) {
    if (bytes <= USUAL_HELLO_BYTES) {
      return true;
    }
    forgetExcess(entry);
    excess.put(entry, bytes - USUAL_HELLO_BYTES);
    excessBytes += bytes - USUAL_HELLO_BYTES;
    return bytes <= HELLO_BYTES_MAX && excessBytes <= EXCESS_BYTES_MAX;
  }

  private void forgetExcess(Entry entry) {
    Integer bytes = excess.remove(entry);
    excessBytes -= bytes == null ? 0 : bytes;
  }

  /** Forgets a client that has gone. Returns whether its handshake was still waiting to begin. */
  public boolean remove(Entry entry) {
    Address from = addresses.get(entry.address);
    if (from == null || !(from.overflow.entries.remove(entry) || admitted.entries.remove(entry))) {
      return false;
    }
    abandoned.add(nanoTime.getAsLong());
    leave(entry);
    return true;
  }

  private void leave(Entry entry) {
    forgetExcess(entry);
    Address from = Objects.requireNonNull(addresses.get(entry.address));
    from.admitted.remove(entry);
    admitNext(from);
    if (from.admitted.isEmpty()) {
      addresses.remove(entry.address);
    }
  }

  private void admitNext(Address from) {
    if (from.admitted.size() < PER_ADDRESS_MAX && !from.overflow.entries.isEmpty()) {
      Entry next = from.overflow.take(nanoTime.getAsLong());
      from.admitted.add(next);
      admitted.entries.add(next);
      schedule();
    }
  }

  /**
   * Runs {@code submit} when the workers have fewer than {@link #STEPS_MAX} steps. It must pass one
   * step to them, which counts until {@link #stepEnded}.
   */
  public void addStep(Runnable submit) {
    if (steps < STEPS_MAX && waitingSteps.isEmpty()) {
      steps++;
      submit.run();
    } else {
      waitingSteps.add(submit);
    }
  }

  public void stepEnded() {
    steps--;
    schedule();
  }

  private boolean mayAdvance() {
    return steps < STEPS_MAX && (!waitingSteps.isEmpty() || !admitted.entries.isEmpty());
  }

  private void schedule() {
    if (!scheduled && mayAdvance()) {
      scheduled = true;
      nextTurn.accept(this::advance);
    }
  }

  private void advance() {
    try {
      // A handshake submits no step if it fails at once, or if its hello is incomplete.
      for (int i = 0; i < STEPS_MAX && mayAdvance(); i++) {
        if (waitingSteps.isEmpty()) {
          Entry next = admitted.take(nanoTime.getAsLong());
          leave(next);
          next.begin.run();
        } else {
          steps++;
          waitingSteps.remove().run();
        }
      }
    } finally {
      scheduled = false;
      schedule();
    }
  }

  /**
   * A queue of handshakes. In a lasting overload, the order of arrival would serve only clients
   * that are about to give up. So while many clients give up, the queue takes the newest client
   * three times out of four. Otherwise it takes the oldest, which gives the shortest maximum wait.
   */
  private final class Waiting {
    final SequencedSet<Entry> entries = new LinkedHashSet<>();
    private long taken;

    Entry take(long nowNanos) {
      boolean manyGiveUp = abandoned.hasBurstSince(nowNanos - OVERLOAD_NANOS);
      boolean isLate = manyGiveUp && nowNanos - entries.getFirst().sinceNanos > LATE_NANOS;
      return ++taken % 4 != 0 && isLate ? entries.removeLast() : entries.removeFirst();
    }
  }

  /** The times of the last {@link #BURST_SIZE} events of one kind. */
  private static final class RecentEvents {
    private final Deque<Long> nanos = new ArrayDeque<>();

    void add(long nowNanos) {
      nanos.addLast(nowNanos);
      if (nanos.size() > BURST_SIZE) {
        nanos.removeFirst();
      }
    }

    boolean hasBurstSince(long sinceNanos) {
      return nanos.size() == BURST_SIZE && nanos.getFirst() - sinceNanos > 0;
    }
  }
}
