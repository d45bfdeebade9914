package io.lockstep.system.faults;

import io.lockstep.linearizability.Linearizability;
import io.lockstep.linearizability.Operation;
import io.lockstep.linearizability.Verdict;
import io.lockstep.linearizability.VersionedModel;
import io.lockstep.linearizability.VersionedModel.Call;
import io.lockstep.linearizability.VersionedModel.Response;
import io.lockstep.raft.sim.check.ExactlyOnce;
import io.lockstep.raft.sim.check.LockSafety;
import io.lockstep.raft.sim.check.Violation;
import io.lockstep.raft.sim.check.WatchCompleteness;
import io.lockstep.raft.sim.check.WatchCompleteness.Frame;
import io.lockstep.raft.sim.check.WatchCompleteness.Watcher;
import io.lockstep.system.harness.Change;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Records all requests and responses of the clients of a run, and checks them against the contract.
 * Times are from {@link System#nanoTime}. Thread-safe; call {@link #check} after all clients have
 * ended.
 */
public final class History {
  private final AtomicLong begun = new AtomicLong();
  private final AtomicLong unknown = new AtomicLong();
  private final ConcurrentSkipListSet<Long> answeredAt = new ConcurrentSkipListSet<>();
  private final Queue<Operation<Call, Response>> operations = new ConcurrentLinkedQueue<>();
  private final Queue<KeyedAnswer> keyed = new ConcurrentLinkedQueue<>();
  private final Queue<LockSafety.Grant> grants = new ConcurrentLinkedQueue<>();
  private final Queue<LockSafety.GuardedWrite> guarded = new ConcurrentLinkedQueue<>();
  private final Queue<Watcher> watchers = new ConcurrentLinkedQueue<>();
  private final Queue<Violation> violations = new ConcurrentLinkedQueue<>();

  /**
   * The response to one attempt of a mutation with an idempotency key.
   *
   * @param revision of its effect; 0 when it was refused
   */
  public record KeyedAnswer(String name, String key, long revision) {}

  /** Counts a request. */
  void begins() {
    begun.incrementAndGet();
  }

  /** Counts a successful response. */
  public void answered() {
    answeredAt.add(System.nanoTime());
  }

  public void add(Operation<Call, Response> operation) {
    operations.add(operation);
    if (!operation.isAnswered()) {
      unknown.incrementAndGet();
    }
  }

  public void add(KeyedAnswer answer) {
    keyed.add(answer);
  }

  public void add(LockSafety.Grant grant) {
    grants.add(grant);
  }

  public void add(LockSafety.GuardedWrite write) {
    guarded.add(write);
  }

  public void add(Watcher watcher) {
    watchers.add(watcher);
  }

  /** Records a violation that a client detected itself. */
  void report(Violation violation) {
    violations.add(violation);
  }

  long begunCount() {
    return begun.get();
  }

  long answeredCount() {
    return answeredAt.size();
  }

  long unknownCount() {
    return unknown.get();
  }

  /** The longest time without a response between two moments. */
  Duration longestGap(long fromNanos, long toNanos) {
    long longest = 0;
    long before = fromNanos;
    for (long at : answeredAt.subSet(fromNanos, true, toNanos, true)) {
      longest = Math.max(longest, at - before);
      before = at;
    }
    return Duration.ofNanos(Math.max(longest, toNanos - before));
  }

  public List<Operation<Call, Response>> operations() {
    return List.copyOf(operations);
  }

  /**
   * The changes that the watchers received, by revision. Throws if two watchers received different
   * ones.
   */
  public SortedMap<Long, List<String>> changes() {
    TreeMap<Long, List<String>> changes = new TreeMap<>();
    for (Watcher watcher : watchers) {
      for (Frame frame : watcher.frames()) {
        List<String> before = changes.putIfAbsent(frame.revision(), frame.changes());
        if (before != null && !before.equals(frame.changes())) {
          throw new Violation(
              "all watchers receive the same changes",
              watcher.name() + " " + frame + ", another watcher received " + before);
        }
      }
    }
    return changes;
  }

  /** Throws {@link Violation} for the first response that the contract does not allow. */
  public void check() {
    if (!violations.isEmpty()) {
      throw violations.peek();
    }
    checkLinearizable();
    SortedMap<Long, List<String>> changes = changes();
    checkWatches(changes);
    checkWritesWereTold(changes);
    checkKeyed(changes);
    LockSafety locks = new LockSafety();
    grants.forEach(locks::granted);
    guarded.forEach(locks::wrote);
    locks.check();
  }

  /** The part of {@link #check} without watchers: the reads match the writes. */
  void checkLinearizable() {
    Verdict verdict =
        Linearizability.checkEach(new VersionedModel(), List.copyOf(operations), Call::key);
    if (!verdict.isLegal()) {
      throw new Violation("histories are linearizable", verdict.toString());
    }
  }

  private void checkWatches(SortedMap<Long, List<String>> changes) {
    List<Frame> truth = new ArrayList<>();
    changes.forEach((revision, texts) -> truth.add(new Frame(revision, texts)));
    WatchCompleteness completeness = new WatchCompleteness(truth);
    watchers.forEach(completeness::check);
  }

  /** Checks that the watchers received all acknowledged and all read values at their revisions. */
  private void checkWritesWereTold(SortedMap<Long, List<String>> changes) {
    for (Operation<Call, Response> operation : operations) {
      String key = operation.call().key();
      switch (operation.response()) {
        case Response.Written written ->
            told(
                changes,
                written.revision(),
                Change.put(key, ((Call.Put) operation.call()).value()));
        case Response.Deleted deleted -> told(changes, deleted.revision(), Change.delete(key));
        case Response.Found found ->
            told(changes, found.revision(), Change.put(key, found.value()));
        case Response.Missing missing -> {}
        case Response.Refused refused -> {}
        case null -> {}
      }
    }
  }

  private static void told(Map<Long, List<String>> changes, long revision, String change) {
    List<String> found = changes.getOrDefault(revision, List.of());
    if (!found.contains(change)) {
      throw new Violation(
          "watchers receive every acknowledged change",
          "revision " + revision + " is " + found + ", not " + change);
    }
  }

  private void checkKeyed(SortedMap<Long, List<String>> changes) {
    ExactlyOnce exactlyOnce = new ExactlyOnce();
    Map<String, Long> applied = new TreeMap<>();
    for (KeyedAnswer answer : keyed) {
      if (answer.revision() > 0) {
        exactlyOnce.applied(answer.name(), "at " + answer.revision());
        applied.put(answer.name(), answer.revision());
      } else {
        exactlyOnce.refused(answer.name());
      }
    }
    Map<String, Long> counts = new TreeMap<>();
    changes.forEach((revision, texts) ->
        texts.forEach(text -> {
          Change.Increment increment = Change.increment(text);
          if (increment != null) {
            exactlyOnce.effect(increment.by(), revision);
            counts.merge(increment.key(), 1L, Long::sum);
            if (counts.get(increment.key()) != increment.count()) {
              throw new Violation("each increment counts once", text + " at " + revision);
            }
          }
        }));
    exactlyOnce.check();
    long effects = counts.values().stream().mapToLong(Long::longValue).sum();
    if (effects != applied.size()) {
      throw new Violation(
          "each increment counts once", applied.size() + " acknowledged, " + effects + " counted");
    }
  }
}
