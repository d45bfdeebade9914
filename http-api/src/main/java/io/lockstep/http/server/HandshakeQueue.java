package io.lockstep.http.server;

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
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * The TLS handshakes that wait for computation, on all ports of one loop. A handshake holds one of
 * a few places only while a worker computes a step for it, and never while it waits for its client.
 * Further steps go before new handshakes. So established connections go first, and a handshake that
 * has begun ends soon. Owned by the loop.
 */
public final class HandshakeQueue {
  /** Enough to keep a worker busy between two turns of the loop. */
  static final int STEPS_MAX = 8;

  /** An address has this many handshakes in the common line, so its flood delays others little. */
  static final int PER_ADDRESS_MAX = 32;

  /** After this wait, a client may give up before its handshake and its request have ended. */
  static final long LATE_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** More waiting clients than this are a fleet, and not probes or operators. */
  static final int FEW = 16;

  /** The node is overloaded if {@link #FEW} clients give up within this time. */
  private static final long OVERLOAD_NANOS = TimeUnit.SECONDS.toNanos(3);

  /** A start that takes longer waits for other members, and leaves the processors idle. */
  public static final long START_NANOS_MAX = TimeUnit.SECONDS.toNanos(15);

  /** A client sends only its hello before it gets a response, and that has about 2 KiB. */
  static final int USUAL_HELLO_BYTES = 4 << 10;

  static final int HELLO_BYTES_MAX = 32 << 10;

  /** The total by which the waiting hellos may exceed the usual size. */
  static final int EXCESS_BYTES_MAX = 4 << 20;

  /** One handshake, from its first bytes until it begins. */
  public record Entry(String address, Runnable begin, long sinceNanos) {}

  private record Address(Set<Entry> admitted, Waiting others) {}

  private final LongSupplier nanoTime;
  private final long createdNanos;
  private final Consumer<Runnable> nextTurn;
  private final Map<String, Address> addresses = new HashMap<>();
  private final Waiting admitted = new Waiting();
  private final Deque<Runnable> waitingSteps = new ArrayDeque<>();
  private BooleanSupplier isStarting = () -> false;

  private final LastFew arrivals = new LastFew();
  private final LastFew abandoned = new LastFew();

  /** The bytes above the usual size, for each handshake that has any. */
  private final Map<Entry, Integer> excess = new HashMap<>();

  private int excessBytes;
  private int steps;
  private boolean scheduled;

  HandshakeQueue(LongSupplier nanoTime, Consumer<Runnable> nextTurn) {
    this.nanoTime = nanoTime;
    this.nextTurn = nextTurn;
    this.createdNanos = nanoTime.getAsLong();
  }

  /**
   * Lets a fleet wait while the node starts. Its handshakes would delay the start, and the node
   * would then close their connections.
   */
  public void holdFleetWhile(BooleanSupplier starting) {
    isStarting = starting;
  }

  /** Runs {@code begin} in a later turn. By then the loop knows if the client has already gone. */
  public Entry add(String address, Runnable begin) {
    Entry entry = new Entry(address, begin, nanoTime.getAsLong());
    Address from =
        addresses.computeIfAbsent(address, _ -> new Address(new HashSet<>(), new Waiting()));
    from.others.entries.add(entry);
    arrivals.add(entry.sinceNanos);
    admitNext(from);
    return entry;
  }

  /** Records that a waiting client has sent this much. Returns whether the loop may keep it. */
  public boolean mayHold(Entry entry, int bytes) {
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
    if (from == null || !(from.others.entries.remove(entry) || admitted.entries.remove(entry))) {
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
    if (from.admitted.size() < PER_ADDRESS_MAX && !from.others.entries.isEmpty()) {
      Entry next = from.others.take(nanoTime.getAsLong());
      from.admitted.add(next);
      admitted.entries.add(next);
      schedule();
    }
  }

  /**
   * Runs {@code submit} when a place is free. It must pass one step to the workers, and the place
   * is taken until {@link #stepEnded}.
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
    return steps < STEPS_MAX
        && (!waitingSteps.isEmpty() || !admitted.entries.isEmpty() && !holdsFleet());
  }

  private boolean holdsFleet() {
    long now = nanoTime.getAsLong();
    int waiting = admitted.entries.size();
    // A single client that polls has only one handshake at a time.
    boolean isFleet = waiting > FEW || waiting > 1 && arrivals.areAfter(now - LATE_NANOS);
    return isFleet && now - createdNanos < START_NANOS_MAX && isStarting.getAsBoolean();
  }

  /** The loop also calls this periodically, because no event reports the end of a start. */
  void schedule() {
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
   * In a lasting overload, the order of arrival would serve only clients that are about to give up.
   * So the newest client gets three of four places while many clients give up. A burst that all
   * clients outlast keeps its order, which gives the shortest maximum wait.
   */
  private final class Waiting {
    final SequencedSet<Entry> entries = new LinkedHashSet<>();
    private long taken;

    Entry take(long nowNanos) {
      boolean manyGiveUp = abandoned.areAfter(nowNanos - OVERLOAD_NANOS);
      boolean isLate = manyGiveUp && nowNanos - entries.getFirst().sinceNanos > LATE_NANOS;
      return ++taken % 4 != 0 && isLate ? entries.removeLast() : entries.removeFirst();
    }
  }

  /** The times of the last {@link #FEW} events of one kind. */
  private static final class LastFew {
    private final Deque<Long> nanos = new ArrayDeque<>();

    void add(long nowNanos) {
      nanos.addLast(nowNanos);
      if (nanos.size() > FEW) {
        nanos.removeFirst();
      }
    }

    boolean areAfter(long sinceNanos) {
      return nanos.size() == FEW && nanos.getFirst() - sinceNanos > 0;
    }
  }
}
