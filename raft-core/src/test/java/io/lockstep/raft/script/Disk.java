package io.lockstep.raft.script;

import io.lockstep.raft.Effect;
import io.lockstep.raft.Entry;
import io.lockstep.raft.EntryId;
import io.lockstep.raft.EntryKind;
import io.lockstep.raft.HardState;
import io.lockstep.raft.Input;
import io.lockstep.raft.SnapshotMeta;
import io.lockstep.raft.core.RecoveredLog;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The log, the hard state and the snapshots of one node, in memory. Writes are pending until they
 * are flushed. A crash keeps all flushed writes and loses some or all pending ones.
 */
public final class Disk {
  private final List<Entry> entries = new ArrayList<>();
  private final ArrayDeque<Effect> pending = new ArrayDeque<>();
  private HardState hardState = HardState.INITIAL;
  private EntryId start = EntryId.NONE;
  private @Nullable Stored snapshot;
  private @Nullable Stored received;
  private boolean repairing;
  private @Nullable String joinedAs;

  /** A snapshot. Its state is the list of applied entries. */
  public record Stored(SnapshotMeta meta, List<Entry> state) {}

  public void add(Effect operation) {
    pending.add(operation);
  }

  public int pending() {
    return pending.size();
  }

  public HardState hardState() {
    return hardState;
  }

  /** The id of the entry before the first one in the log. */
  public EntryId start() {
    return start;
  }

  public List<Entry> entries() {
    return List.copyOf(entries);
  }

  public @Nullable Stored snapshot() {
    return snapshot;
  }

  /** Saves a snapshot of this node's own state. It is durable immediately. */
  public void save(Stored taken) {
    snapshot = taken;
  }

  /** Stores a snapshot from another node durably, without installing it. */
  public void receive(Stored incoming) {
    received = incoming;
  }

  /**
   * Carries out the first {@code count} pending operations and returns their results for the core.
   */
  public List<Input> flush(int count) {
    List<Input> done = new ArrayList<>();
    for (int i = 0; i < count && !pending.isEmpty(); i++) {
      perform(pending.remove(), done);
    }
    return done;
  }

  public List<Input> flushAll() {
    return flush(Integer.MAX_VALUE);
  }

  /** Simulates a power cut. Only the first {@code survivors} pending operations reach the disk. */
  public void crash(int survivors) {
    flush(survivors);
    pending.clear();
    received = null;
  }

  /** Like {@link #crash}, but if the next operation installs a snapshot, it is left half done. */
  public void crashWithin(int survivors) {
    flush(survivors);
    if (pending.peek() instanceof Effect.RestoreSnapshot) {
      snapshot = received;
    }
    crash(0);
  }

  public RecoveredLog recovered() {
    return recovered(Integer.MAX_VALUE);
  }

  /** Returns the log that a start recovers, with a tail of at most {@code tailMax} entries. */
  public RecoveredLog recovered(int tailMax) {
    Stored newest = snapshot;
    if (newest != null && !holds(newest.meta().last())) {
      reset(newest.meta().last());
    }
    EntryId last = entries.isEmpty() ? start : entries.getLast().id();
    int from = Math.max(0, entries.size() - tailMax);
    RecoveredLog found =
        RecoveredLog.of(
                start,
                last,
                entries.subList(from, entries.size()),
                index -> at(index).term(),
                entries.stream().filter(one -> one.kind() == EntryKind.MEMBERSHIP).toList(),
                newest == null ? null : newest.meta())
            .joinedAs(joinedAs);
    return repairing ? found.underRepair() : found;
  }

  /**
   * Simulates corruption: drops all but the first {@code kept} entries and marks the log for
   * repair.
   */
  public void loseAfter(int kept) {
    entries.subList(Math.min(kept, entries.size()), entries.size()).clear();
    repairing = true;
  }

  /** Simulates corruption that destroys both the log and the snapshot. */
  public void loseAll() {
    snapshot = null;
    reset(EntryId.NONE);
    repairing = true;
  }

  public boolean repairing() {
    return repairing;
  }

  /** Records that this directory joined a cluster with the given storage id. */
  public void joinedAs(String storage) {
    joinedAs = storage;
  }

  /** Sets the contents of the disk, as if an earlier run had written them. */
  public void preset(HardState state, List<Entry> log) {
    hardState = state;
    entries.clear();
    entries.addAll(log);
  }

  /**
   * Sets the contents of the disk to a snapshot and a log that continues after {@code logStart}.
   */
  public void preset(HardState hard, Stored taken, EntryId logStart, List<Entry> log) {
    preset(hard, log);
    snapshot = taken;
    start = logStart;
  }

  private boolean holds(EntryId id) {
    return id.equals(start)
        || id.index() > start.index()
            && id.index() <= start.index() + entries.size()
            && at(id.index()).term() == id.term();
  }

  private Entry at(long index) {
    return entries.get((int) (index - start.index() - 1));
  }

  private void perform(Effect operation, List<Input> done) {
    switch (operation) {
      case Effect.SaveHardState save -> {
        hardState = save.hardState();
        done.add(new Input.HardStateFlushed(save.hardState()));
      }
      case Effect.TruncateLog truncate -> truncateFrom(truncate.fromIndex());
      case Effect.AppendLog append -> {
        truncateFrom(append.entries().getFirst().index());
        entries.addAll(append.entries());
        done.add(new Input.LogFlushed(append.leaderTerm(), append.entries().getLast().id()));
      }
      case Effect.ReadLog read -> done.add(new Input.LogRead(read.from(), read(read)));
      case Effect.CompactLog compact -> compactTo(compact.firstKept());
      case Effect.EndRepair _ -> repairing = false;
      case Effect.RestoreSnapshot restore -> {
        install(restore);
        done.add(new Input.SnapshotRestored(restore.meta(), Long.MAX_VALUE));
      }
      case Effect.Send _,
          Effect.Apply _,
          Effect.SendSnapshot _,
          Effect.MembershipChanged _,
          Effect.StateDiverged _,
          Effect.SteppedDown _,
          Effect.ChangeAnswered _,
          Effect.Complete _ ->
          throw new AssertionError("no disk operation: " + operation);
    }
  }

  private void install(Effect.RestoreSnapshot restore) {
    Stored incoming = received;
    if (incoming == null || !incoming.meta().equals(restore.meta())) {
      throw new AssertionError("installs " + restore + ", received " + incoming);
    }
    snapshot = incoming;
    received = null;
    if (restore.keepsLog()) {
      compactTo(restore.meta().last().index() + 1);
    } else {
      reset(restore.meta().last());
    }
  }

  private void compactTo(long firstKept) {
    if (firstKept > start.index() + 1) {
      EntryId before = at(firstKept - 1).id();
      entries.subList(0, (int) (firstKept - 1 - start.index())).clear();
      start = before;
    }
  }

  private void reset(EntryId last) {
    entries.clear();
    start = last;
  }

  private void truncateFrom(long index) {
    int from = (int) (index - start.index() - 1);
    if (from < entries.size()) {
      entries.subList(from, entries.size()).clear();
    }
  }

  private List<Entry> read(Effect.ReadLog read) {
    List<Entry> found = new ArrayList<>();
    long bytes = 0;
    for (long index = read.from(); index < read.toExclusive(); index++) {
      bytes += at(index).weightBytes();
      if (!found.isEmpty() && bytes > read.bytesMax()) {
        break;
      }
      found.add(at(index));
    }
    return found;
  }
}
