package io.lockstep.kv;

import io.lockstep.kv.apply.EntryApplier;
import io.lockstep.kv.apply.EntryApplier.Step;
import io.lockstep.kv.apply.SafetyRules;
import io.lockstep.kv.apply.State;
import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.snapshot.KvSnapshot;
import io.lockstep.kv.watch.Event;
import io.lockstep.kv.watch.EventLog;
import io.lockstep.raft.Entry;
import io.lockstep.raft.Input;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.spi.ChunkSource;
import io.lockstep.raft.spi.Heap;
import io.lockstep.raft.spi.StateHash;
import io.lockstep.raft.spi.StateMachine;
import io.lockstep.raft.spi.StateSnapshot;
import java.io.IOException;
import java.util.List;

/**
 * The replicated state machine. Only {@link #apply} and {@link #restore} change the state. One
 * thread owns this object; only {@link #view} may be called from any thread.
 *
 * <p>Each entry carries a cluster time, even if it has no command. {@link #apply} first ends the
 * leases, waits and lock delays that are over at that time. Many leases end over several entries.
 */
public final class KvStateMachine implements StateMachine<AppliedResult> {
  private final EntryApplier applier;
  private final Runnable onPublish;
  private final Heap heap;
  private volatile Listener listener = (term, result, log, revisionBefore) -> {};
  private State state = State.EMPTY;
  private long accessIndex;
  private volatile KvView view = new KvView(state);

  /** The oldest revision at the last call of {@link #snapshotBytesMax}, and its size. */
  private List<Long> measuredRevisions = List.of();

  private long measuredBytes;

  /**
   * Creates a state machine with the empty state.
   *
   * @param onPublish called after each {@link #publish}, on the same thread; must be fast and must
   *     not throw
   */
  public KvStateMachine(Runnable onPublish) {
    this(onPublish, new SafetyRules());
  }

  /** Creates a state machine with the given {@code rules}, so that tests can replace them. */
  public KvStateMachine(Runnable onPublish, SafetyRules rules) {
    this(onPublish, rules, Heap.UNLIMITED);
  }

  /** Creates a state machine that keeps two states only if they fit into {@code heap}. */
  public KvStateMachine(Runnable onPublish, SafetyRules rules, Heap heap) {
    this.heap = heap;
    this.onPublish = onPublish;
    applier = new EntryApplier(rules);
  }

  @Override
  public AppliedResult apply(Entry entry) {
    Step step = applier.apply(state, entry);
    if (step.state().access().table() != state.access().table()) {
      accessIndex = entry.index();
    }
    EntryApplier.Busy busy = step.refused();
    if (busy != null) {
      listener.refused(entry.term(), busy.kind(), busy.name());
    }
    listener.applied(entry.term(), step.applied(), step.state().log(), state.revision());
    state = step.state();
    return step.applied();
  }

  @Override
  public int operationsOf(AppliedResult applied) {
    return applied.result() instanceof Result.Renewed renewed
        ? Math.max(1, renewed.results().size())
        : 1;
  }

  @Override
  public long nextDueMillis() {
    long step = state.shards().nextStepMillis();
    boolean hasDueNode = state.tree().firstDueMillis() < state.clusterTimeMillis();
    if (state.overdueMillis() > 0 || step <= state.clusterTimeMillis() || hasDueNode) {
      return Input.Applied.OVERDUE;
    }
    return state.nextChangeMillis();
  }

  @Override
  public long accessIndex() {
    return accessIndex;
  }

  @Override
  public void publish() {
    view = new KvView(state);
    onPublish.run();
  }

  @Override
  public StateSnapshot snapshot() {
    return new KvSnapshot(state);
  }

  /**
   * The quota counts each object with its overhead in the heap, which a snapshot lacks. But a
   * snapshot has the records of the oldest revision twice: among the keys, and in its events. The
   * same can hold for the revisions between compacted counters, and for the first one after them.
   */
  @Override
  public long snapshotBytesMax() {
    EventLog log = state.log();
    List<Long> oldest = List.of(log.compacted() + 1, log.countersCompacted() + 1);
    if (!oldest.equals(measuredRevisions)) {
      measuredRevisions = oldest;
      measuredBytes =
          oldest.stream()
              .distinct()
              .flatMap(revision -> log.at(revision).events().stream())
              .mapToLong(Event::weightBytes)
              .sum();
    }
    return state.usedBytes() + measuredBytes + log.weightBefore(oldest.getLast());
  }

  @Override
  public StateHash hash() {
    return new StateDigest(state);
  }

  private record StateDigest(State state) implements StateHash {
    @Override
    public int format() {
      return State.DIGEST_FORMAT;
    }

    @Override
    public long value() {
      return state.digest();
    }
  }

  @Override
  public void restore(ChunkSource chunks) throws IOException {
    // The new state can fill the quota, and requests and the collector need room too.
    long room = heap.bytesMax() / 3 * 2 - state.limits().quotaBytes();
    if (state.usedBytes() > Math.max(room, heap.bytesMax() / 16)) {
      unload();
    }
    state = KvSnapshot.read(chunks);
  }

  /** A method of its own, so that no frame on the stack keeps the old state during the load. */
  private void unload() {
    KvView whole = new KvView(state);
    state = state.unloaded();
    view = whole.unloadedTo(state);
    onPublish.run();
  }

  @Override
  public Heap heap() {
    return heap;
  }

  /** The state that was published last. */
  public KvView view() {
    return view;
  }

  /** Sets the only listener. */
  public void setListener(Listener changed) {
    listener = changed;
  }

  /** Sees each entry on the thread that applies it, also during a replay. It must not block. */
  public interface Listener {
    /** The entry has created the revisions of {@code log} after {@code revisionBefore}. */
    void applied(long term, AppliedResult result, EventLog log, long revisionBefore);

    /** The entry has asked for an object without a wait, and others hold it. */
    default void refused(long term, ObjectKind kind, Bytes name) {}
  }
}
