package io.lockstep.raft.node;

import io.lockstep.raft.Effect;
import io.lockstep.raft.Entry;
import io.lockstep.raft.EntryId;
import io.lockstep.raft.Input;
import io.lockstep.raft.Membership;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.Outcome;
import io.lockstep.raft.SnapshotMeta;
import java.util.ArrayDeque;
import java.util.List;

/**
 * Carries out the effects of the core: passes each one to the log, the state machine, the transport
 * or the request that waits for it. Owned by the raft loop.
 *
 * @param <R> the state machine's result
 */
final class EffectPerformer<R> {
  private final NodeParts<R> parts;
  private final MessageSender sender;
  private final LogWriter log;
  private final Applier<R> applier;
  private final SnapshotTransfers transfers;
  private final PendingCompletions<R> completions;
  private final ReadQueue reads;
  private final MembershipChangeQueue changes;
  private final ArrayDeque<Effect.Complete> confirmedReads = new ArrayDeque<>();
  private boolean restoring;

  EffectPerformer(
      NodeParts<R> parts,
      MessageSender sender,
      LogWriter log,
      Applier<R> applier,
      SnapshotTransfers transfers,
      PendingCompletions<R> completions,
      ReadQueue reads,
      MembershipChangeQueue changes) {
    this.parts = parts;
    this.sender = sender;
    this.log = log;
    this.applier = applier;
    this.transfers = transfers;
    this.completions = completions;
    this.reads = reads;
    this.changes = changes;
  }

  /** Performs the effects that the core has returned for {@code input}, in their order. */
  void perform(Input input, List<Effect> effects, long nowNanos) {
    for (Effect effect : effects) {
      perform(effect, nowNanos);
    }
    if (input instanceof Input.SnapshotReceived && !restoring
        || input instanceof Input.SnapshotRestored) {
      restoring = false;
      transfers.release();
    }
  }

  private void perform(Effect effect, long nowNanos) {
    switch (effect) {
      case Effect.SaveHardState save -> log.add(new LogOperation.Save(save.hardState()));
      case Effect.TruncateLog truncate -> log.add(new LogOperation.Truncate(truncate.fromIndex()));
      case Effect.AppendLog append ->
          log.add(LogOperation.Append.of(append.leaderTerm(), append.entries()));
      case Effect.ReadLog read ->
          log.add(new LogOperation.Read(read.from(), read.toExclusive(), read.bytesMax()));
      case Effect.CompactLog compact -> log.add(new LogOperation.Compact(compact.firstKept()));
      case Effect.EndRepair _ -> log.add(new LogOperation.EndRepair());
      case Effect.RestoreSnapshot restore -> restore(restore.meta(), restore.keepsLog());
      case Effect.SendSnapshot send ->
          parts.loops().snapshots().execute(() -> transfers.send(send.to(), send.term()));
      case Effect.Send send -> sender.send(send.to(), send.message());
      case Effect.Apply apply -> apply(apply.entries());
      case Effect.MembershipChanged(EntryId since, Membership membership, List<NodeId> others) -> {
        parts.transport().members(since, membership, others);
        parts.listener().membershipChanged(membership);
      }
      case Effect.StateDiverged diverged ->
          parts.listener().stateDiverged(diverged.own(), diverged.majority());
      case Effect.SteppedDown(long term, String reason) ->
          parts.listener().steppedDown(term, reason);
      case Effect.ChangeAnswered answered ->
          changes.answered(answered.ticket(), answered.outcome());
      case Effect.Complete complete when complete.outcome() instanceof Outcome.ReadAt ->
          confirmedReads.add(complete);
      case Effect.Complete complete -> complete(complete, nowNanos);
    }
  }

  private void apply(List<Entry> entries) {
    log.add(new LogOperation.Commit(entries.getLast().id()));
    applier.add(entries, completions.takeCommitted(entries.getFirst().index(), entries.size()));
  }

  private void complete(Effect.Complete complete, long nowNanos) {
    reads.answered(completions.complete(complete.ticket(), complete.outcome(), nowNanos));
  }

  /**
   * Completes the reads that the core has confirmed. Call after the status is published, because
   * readers take the cluster time of their read from the status.
   */
  void completeReads() {
    Effect.Complete read;
    while ((read = confirmedReads.poll()) != null) {
      complete(read, parts.clock().nanoTime());
    }
  }

  /** Forgets the confirmed reads, because the node fails all its open requests. */
  void dropReads() {
    confirmedReads.clear();
  }

  private void restore(SnapshotMeta meta, boolean keepsLog) {
    restoring = true;
    completions.failCommittedUpTo(meta.last().index());
    log.add(new LogOperation.Restore(meta, keepsLog, () -> applier.restore(meta)));
  }
}
