package io.lockstep.service;

import io.lockstep.kv.KvView;
import io.lockstep.kv.command.LeaseId;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds the waits whose tickets may have changed in a newly published state. Each wait is stored
 * under the lease that its grant will have. A wait is checked when an event names that lease, and
 * when the state machine requests a confirmation that the client is still connected.
 *
 * <p>Owned by the service loop, except for the count and {@link #published}, which are thread-safe.
 *
 * @param <W> the type of a wait
 */
final class GrantWaits<W> {
  /** The most waits that one task of the service loop checks, or that one sweep acts on. */
  static final int STEP_WAITS = StepwiseWalk.STEP_ITEMS;

  private final CoordinatorParts parts;
  private final int waitsMax;
  private final BiConsumer<W, KvView> check;
  private final AtomicInteger count = new AtomicInteger();
  private final AtomicBoolean scheduled = new AtomicBoolean();

  /**
   * Whether there are waits. {@link #published} reads this on another thread, and does nothing if
   * there are none.
   */
  private volatile boolean hasWaits;

  private final TreeMap<LeaseId, List<W>> waits = new TreeMap<>();
  private final LeaseEvents events = new LeaseEvents();

  /** The waits that the next steps check. */
  private final SequencedSet<W> unchecked = new LinkedHashSet<>();

  private boolean stepScheduled;

  /** The applied index of the state that was checked last. */
  private long checkedIndex;

  /**
   * Creates an instance without waits.
   *
   * @param check compares a wait with the published state; may remove the wait
   */
  GrantWaits(CoordinatorParts parts, CoordinatorOptions options, BiConsumer<W, KvView> check) {
    this.parts = parts;
    this.waitsMax = options.waitsMax();
    this.check = check;
  }

  /** Whether this node may answer requests from its state; false if the state has diverged. */
  boolean mayServe() {
    return parts.raft().status().state().mayServe();
  }

  /** Admits and counts a client. Returns null on success, otherwise the reason for the refusal. */
  @Nullable RequestRefusal admit() {
    if (!mayServe()) {
      return RequestRefusal.DIVERGED;
    }
    if (count.incrementAndGet() > waitsMax) {
      count.decrementAndGet();
      return RequestRefusal.OVERLOADED;
    }
    return null;
  }

  /** Counts a client again after {@link #dismiss}, even above the limit. */
  void readmit() {
    count.incrementAndGet();
  }

  /** Subtracts one client from the count. */
  void dismiss() {
    count.decrementAndGet();
  }

  /** The number of admitted clients, including those whose acquire has no result yet. */
  int count() {
    return count.get();
  }

  /** The state machine has published a new state. */
  void published() {
    if (hasWaits && !scheduled.get() && scheduled.compareAndSet(false, true)) {
      parts.service().execute(this::checkChanged);
    }
  }

  private void checkChanged() {
    scheduled.set(false);
    KvView view = parts.views().get();
    Set<LeaseId> changed = new LinkedHashSet<>();
    if (waits.isEmpty()) {
      events.skipTo(view.revision());
    } else if (events.forEachLease(view, changed::add) && !hasBrokenDeadlock(view)) {
      view.waiters().unconfirmedSince(checkedIndex, changed::add);
      changed.forEach(lease -> unchecked.addAll(all(lease)));
      checkStep();
    } else {
      checkAll();
    }
    checkedIndex = view.appliedIndex();
  }

  /** No event names the lease of a waiter that has failed in a deadlock. */
  private boolean hasBrokenDeadlock(KvView view) {
    return view.waiters().intents().lastBrokenIndex() > checkedIndex;
  }

  /** Checks all waits: a step at once, and the others in later tasks. */
  void checkAll() {
    waits.values().forEach(unchecked::addAll);
    checkStep();
  }

  private void checkStep() {
    KvView view = parts.views().get();
    for (int i = 0; i < STEP_WAITS && !unchecked.isEmpty(); i++) {
      check.accept(unchecked.removeFirst(), view);
    }
    if (!unchecked.isEmpty() && !stepScheduled) {
      stepScheduled = true;
      parts
          .service()
          .execute(() -> {
            stepScheduled = false;
            checkStep();
          });
    }
  }

  /** Adds a wait and checks it at once. */
  void add(LeaseId lease, W wait) {
    hasWaits = true;
    KvView view = parts.views().get();
    if (waits.isEmpty()) {
      events.skipTo(view.revision());
    }
    waits.computeIfAbsent(lease, none -> new ArrayList<>(1)).add(wait);
    check.accept(wait, view);
  }

  /** Removes a wait. Returns false if it was removed before. */
  boolean remove(LeaseId lease, W wait) {
    unchecked.remove(wait);
    List<W> same = waits.get(lease);
    boolean removed = same != null && same.remove(wait);
    if (same != null && same.isEmpty()) {
      waits.remove(lease);
      hasWaits = !waits.isEmpty();
    }
    return removed;
  }

  boolean isEmpty() {
    return waits.isEmpty();
  }

  /** A copy of the waits of {@code lease}. */
  List<W> all(LeaseId lease) {
    return List.copyOf(waits.getOrDefault(lease, List.of()));
  }

  /** A copy of all waits. */
  List<W> all() {
    List<W> all = new ArrayList<>();
    waits.values().forEach(all::addAll);
    return all;
  }
}
