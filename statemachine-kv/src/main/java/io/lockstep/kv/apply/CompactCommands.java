package io.lockstep.kv.apply;

import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Failure.RevisionUnreadable;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Result.Done;

/** Commands that compact the history. */
final class CompactCommands {
  private CompactCommands() {}

  static Result compact(Draft draft, Command.Compact compact) {
    draft.compactGrants(
        Math.min(compact.grantsRevision(), draft.state().compactionLimitOfGrants()));
    Result done = compact(draft, compact.revision());
    draft.compactCounters(compact.countersRevision());
    return done;
  }

  private static Result compact(Draft draft, long revision) {
    draft.compact(Math.min(revision, draft.state().compactionLimit()));
    return new Done();
  }

  /**
   * Succeeds also for a revision that the cluster has already compacted by itself, because the
   * client cannot know about that compaction.
   */
  static Result compactForEtcd(Draft draft, long revision) {
    State state = draft.state();
    if (revision > state.revision() || revision <= state.log().etcdCompaction()) {
      return new RevisionUnreadable(revision, state.log().oldestForEtcd(), state.revision());
    }
    draft.compactForEtcd(revision);
    // Operators of etcd compact to make room in a full store.
    return state.isNearlyFull() ? compact(draft, revision - 1) : new Done();
  }
}
