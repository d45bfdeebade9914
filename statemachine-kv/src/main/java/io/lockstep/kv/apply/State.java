package io.lockstep.kv.apply;

import io.lockstep.kv.access.AccessState;
import io.lockstep.kv.access.AccessTable;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.Limits;
import io.lockstep.kv.job.JobTable;
import io.lockstep.kv.key.KeySpace;
import io.lockstep.kv.lease.LeaseTable;
import io.lockstep.kv.lock.Contention;
import io.lockstep.kv.lock.IntentTable;
import io.lockstep.kv.lock.LockTable;
import io.lockstep.kv.lock.TicketIndex;
import io.lockstep.kv.map.Digest;
import io.lockstep.kv.map.OrderedMap;
import io.lockstep.kv.member.MemberTable;
import io.lockstep.kv.primitive.BackupSchedule;
import io.lockstep.kv.primitive.LatchOnceTable;
import io.lockstep.kv.primitive.RequestTable;
import io.lockstep.kv.primitive.SequenceFenceTable;
import io.lockstep.kv.primitive.WorkerTable;
import io.lockstep.kv.shard.ShardGroup;
import io.lockstep.kv.shard.ShardTable;
import io.lockstep.kv.tree.Tree;
import io.lockstep.kv.watch.CounterCompaction;
import io.lockstep.kv.watch.EventLog;
import io.lockstep.kv.watch.Revision;

/**
 * All replicated state after one entry. Immutable; shares unchanged parts with the states before
 * and after it.
 *
 * @param appliedIndex the index of that entry; 0 before the first
 * @param clusterTimeMillis the cluster time of that entry
 * @param level the {@link Level} whose rules apply to the next entry
 * @param backups the schedules of backups, by name; they count against no quota
 * @param expiryLagMillis how long after its deadline the last expired lease was ended; a metric,
 *     not part of the {@link #digest}
 */
public record State(
    long appliedIndex,
    long clusterTimeMillis,
    int level,
    Limits limits,
    EventLog log,
    LeaseTable leases,
    LockTable locks,
    TicketIndex tickets,
    RequestTable requests,
    SequenceFenceTable sequencesAndFences,
    WorkerTable workers,
    LatchOnceTable latchesAndPeriods,
    ShardTable shards,
    MemberTable members,
    AccessState access,
    OrderedMap<String, BackupSchedule> backups,
    Tree tree,
    IntentTable intents,
    JobTable jobs,
    Contention contention,
    long expiryLagMillis) {
  /**
   * The version of the hash function {@link #digest}. A node refuses a snapshot that has a
   * different version.
   */
  public static final int DIGEST_FORMAT = 16;

  /**
   * Revisions up to this age count as recent. Compaction keeps them longer, so that a watch of all
   * changes has time to read them.
   */
  private static final long WATCH_LAG_MILLIS_MAX = 5_000;

  /** Kubernetes compacts every five minutes, up to the revision of five minutes earlier. */
  private static final long ETCD_HISTORY_MILLIS = 600_000;

  /** The time for which the history keeps a large revision beside its share of the quota. */
  private static final long LARGE_REVISION_MILLIS = 3_600_000;

  /** The time that an undo in steps may take after its preview. */
  private static final long UNDO_MILLIS = 600_000;

  /** An empty cluster. */
  public static final State EMPTY =
      new State(
          0,
          0,
          Level.FIRST,
          Limits.DEFAULT,
          EventLog.start(),
          LeaseTable.EMPTY,
          LockTable.EMPTY,
          TicketIndex.EMPTY,
          RequestTable.EMPTY,
          SequenceFenceTable.EMPTY,
          WorkerTable.EMPTY,
          LatchOnceTable.EMPTY,
          ShardTable.EMPTY,
          MemberTable.EMPTY,
          AccessState.EMPTY,
          BackupSchedule.NONE,
          Tree.INITIAL,
          IntentTable.EMPTY,
          JobTable.EMPTY,
          Contention.NONE,
          0);

  public long revision() {
    return log.latest().number();
  }

  public KeySpace keys() {
    return log.keys();
  }

  /** Whether a snapshot of this state has its users and roles. */
  public boolean supportsUsers() {
    return level >= Level.SECOND;
  }

  /** Returns a copy of this state with the given users and roles. */
  public State with(AccessState changed) {
    return with(changed, members, log, tree);
  }

  public State with(MemberTable changed) {
    return with(access, changed, log, tree);
  }

  /** Returns this state with a part of its history. Only readers may get it. */
  public State with(EventLog part) {
    return with(access, members, part, tree);
  }

  /** Returns this state without the keys, the znodes and the history. Only readers may get it. */
  public State unloaded() {
    return with(access, members, log.unloaded(), tree.unloaded());
  }

  private State with(AccessState newAccess, MemberTable newMembers, EventLog newLog, Tree newTree) {
    return new State(
        appliedIndex,
        clusterTimeMillis,
        level,
        limits,
        newLog,
        leases,
        locks,
        tickets,
        requests,
        sequencesAndFences,
        workers,
        latchesAndPeriods,
        shards,
        newMembers,
        newAccess,
        backups,
        newTree,
        intents,
        jobs,
        contention,
        expiryLagMillis);
  }

  /** The size of all state, as the quota counts it. */
  public long usedBytes() {
    return keys().weightBytes()
        + log.weightBytes()
        + leases.weightBytes()
        + locks.weightBytes()
        + requests.weightBytes()
        + sequencesAndFences.weightBytes()
        + workers.weightBytes()
        + latchesAndPeriods.weightBytes()
        + shards.weightBytes()
        + tree.weightBytes()
        + intents.weightBytes()
        + access.table().weightBytes()
        + surchargeBytes(level, leases, locks, tree, access.table());
  }

  /** The bytes by which {@link #usedBytes} grows if the cluster gets this higher level. */
  public long bytesAddedAt(int higher) {
    return surchargeBytes(higher, leases, locks, tree, access.table())
        - surchargeBytes(level, leases, locks, tree, access.table());
  }

  static long surchargeBytes(
      int level, LeaseTable leases, LockTable locks, Tree tree, AccessTable access) {
    return level < Level.SEVENTH
        ? 0
        : leases.surchargeBytes()
            + locks.surchargeBytes()
            + tree.surchargeBytes()
            + access.surchargeBytes();
  }

  /**
   * The earliest cluster time at which something expires: a lease, a wait, the confirmation of a
   * waiter, a lock delay, a public key, or the acquire requests of a node that has stopped
   * reporting ({@link Limits#serverSilenceMillis}).
   */
  public long nextDueMillis() {
    long leaseEnd = leases.firstDeadlineMillis();
    long contact = tickets.oldestContactMillis();
    long silenceEnd = contact == Long.MAX_VALUE ? contact : contact + limits.serverSilenceMillis();
    long key = members.keys().firstDueMillis();
    long confirmation = tickets.firstConfirmationDeadlineMillis();
    long waits = Math.min(Math.min(tickets.firstDueMillis(), confirmation), silenceEnd);
    return Math.min(Math.min(leaseEnd, key), Math.min(waits, locks.firstDelayEndMillis()));
  }

  /**
   * The cluster time after which the state changes without a command: something expires, a node of
   * the tree is due, or a group needs a step, for example at the end of a grace time.
   */
  public long nextChangeMillis() {
    long step = shards.nextStepMillis();
    long due = Math.min(nextDueMillis(), tree.firstDueMillis());
    return Math.min(due, step == ShardGroup.NEVER ? step : step - 1);
  }

  /** How long ago a deadline has passed that {@link Expiry} has not reached yet; 0 if none has. */
  public long overdueMillis() {
    long first = level < Level.FOURTH ? leases.firstDeadlineMillis() : nextDueMillis();
    return Math.max(0, clusterTimeMillis - first);
  }

  /**
   * The compaction that keeps the history within its limits. It may remove nothing. Recent
   * revisions that exceed the history's size limit are kept a little longer while there is space,
   * so that watches can read a burst of changes before it is compacted.
   *
   * @param useFreeSpace whether the history may use all space that the quota leaves free, not only
   *     its share
   * @param now the cluster time, which also passes while no entry is applied
   */
  public Command.Compact compaction(boolean useFreeSpace, long now) {
    long recent = log.floorByAge(now - WATCH_LAG_MILLIS_MAX);
    long share = limits.historyBytesMax();
    long kept = useFreeSpace ? Math.max(share, historySpace()) : share;
    long byWeight =
        Math.max(
            log.floorByNominalWeight(Math.max(kept, recentHistoryBytesMax())),
            Math.min(log.floorByNominalWeight(kept), recent));
    long byAge = log.floorByAge(now - limits.historyMillisMax());
    long needed = Math.min(floorForEtcd(now), floorForUndo(now));
    EventLog aged = log.compact(Math.min(byAge, floorByCount()));
    long upTo = Math.min(byWeight, needed);
    long halfFull = Math.min(log.floorByNominalWeight(kept / 2), Math.min(recent, needed));
    EventLog thinned =
        level >= Level.ELEVENTH
            ? CounterCompaction.shrink(
                aged.shrinkGrants(kept, upTo), kept, Math.max(upTo, halfFull))
            : null;
    EventLog after = thinned != null ? thinned : aged.shrink(kept, upTo);
    boolean thinsGrants =
        after.grantsCompacted() > Math.max(after.compacted(), log.grantsCompacted());
    boolean thinsCounters =
        after.countersCompacted() > Math.max(after.compacted(), log.countersCompacted());
    return new Command.Compact(
        after.compacted(),
        thinsGrants ? after.grantsCompacted() : 0,
        thinsCounters ? after.countersCompacted() : 0);
  }

  /**
   * The last revision that an undo in steps does not need. A large delete can exceed the history's
   * share alone, and the first step of its undo would push it out. So it stays until the later
   * revisions fill the share, or the quota is full.
   */
  private long floorForUndo(long now) {
    long oldest = log.floorByWeight(limits.historyBytesMax());
    boolean isKept =
        level >= Level.FIFTH
            && log.contains(oldest)
            && now - log.at(oldest).clusterTimeMillis() < LARGE_REVISION_MILLIS
            && undoSteps(oldest).areSeveral();
    return isKept ? oldest - 1 : revision();
  }

  /**
   * The least quota with which all steps of an undo fit, and the history keeps their revision.
   *
   * @param keyBytes the bytes that the steps add to the keys
   * @param historyBytes the bytes that the steps add to the history
   */
  public long quotaToUndo(long revision, long keyBytes, long historyBytes, long now) {
    long other = usedBytes() - log.weightBytes() + Math.max(0, keyBytes);
    long fromRevision = log.weightBytes() - log.weightBefore(revision) + historyBytes;
    boolean isKept =
        now + UNDO_MILLIS - log.at(revision).clusterTimeMillis() < LARGE_REVISION_MILLIS;
    long later = log.weightAfter(revision) + historyBytes;
    // The history's share is a quarter of the quota, and no compaction frees space below it.
    long forShare = 4 * (isKept ? later : fromRevision);
    long withOlderHistory =
        historyBytes + Math.min(other + log.weightBytes(), (other + historyBytes) * 4 / 3);
    return Math.max(forShare, Math.max(other + fromRevision, withOlderHistory));
  }

  /** The steps that undo a revision of the history. */
  public UndoSteps undoSteps(long revision) {
    return new UndoSteps(log.at(revision).events(), limits.keysOfRevertMax(level));
  }

  /**
   * The last revision that a client which compacts through etcd's API does not need. Its revisions
   * of the last ten minutes may use all space that the quota leaves free.
   */
  private long floorForEtcd(long now) {
    if (log.etcdCompaction() == 0) {
      return revision();
    }
    long byAge = log.floorByAge(now - ETCD_HISTORY_MILLIS);
    return Math.max(
        log.floorByNominalWeight(historySpace()), Math.max(byAge, log.etcdCompaction() - 1));
  }

  /**
   * The time by which the history is shorter than {@link Limits#historyMillisExpected} for lack of
   * space; 0 if it is not. The state does not record the cause of a compaction. But only a lack of
   * space leaves fewer revisions than the minimum, or a history that fills its share.
   */
  public long historyShortfallMillis(long now) {
    Revision oldest = log.at(log.grantsCompacted() + 1);
    boolean isComplete = oldest.events().isEmpty();
    boolean lacksSpace =
        revision() - log.grantsCompacted() < limits.historyRevisionsMin()
            || log.weightBytes() > limits.historyBytesMax() / 8 * 7;
    return isComplete || !lacksSpace
        ? 0
        : Math.max(0, limits.historyMillisExpected() - (now - oldest.clusterTimeMillis()));
  }

  /** Whether less than an eighth of the quota is free. */
  boolean isNearlyFull() {
    return limits.quotaBytes() > 0 && log.weightBytes() > historySpace();
  }

  /**
   * The highest revision that a {@code Compact} command may remove. The newest {@link
   * Limits#historyRevisionsMin} revisions stay, as far as they fit into {@link
   * Limits#historyBytesMax}.
   */
  public long compactionLimit() {
    return Math.max(log.floorByWeight(limits.historyBytesMax()), floorByCount());
  }

  /** As {@link #compactionLimit}, for the revisions of grants. */
  long compactionLimitOfGrants() {
    return Math.max(log.floorByNominalWeight(limits.historyBytesMax()), floorByCount());
  }

  /**
   * The size that the history may reach in order to keep recent revisions. This is at most twice
   * its share of the quota, and never so much that the history causes a write to be refused.
   */
  private long recentHistoryBytesMax() {
    long share = limits.historyBytesMax();
    return Math.clamp(historySpace(), share, 2 * share);
  }

  /**
   * The space that the quota leaves for the history. An eighth of the quota stays free for growth.
   */
  private long historySpace() {
    long otherBytes = usedBytes() - log.weightBytes();
    return limits.quotaBytes() - limits.quotaBytes() / 8 - otherBytes;
  }

  /**
   * The last revision that can be compacted while {@link Limits#historyRevisionsMin} revisions stay
   * readable.
   */
  private long floorByCount() {
    return Math.max(log.compacted(), revision() - limits.historyRevisionsMin());
  }

  /** A hash of all state. Members that have applied the same entries have the same hash. */
  public long digest() {
    Digest digest = new Digest(appliedIndex).add(clusterTimeMillis);
    if (!access.isEmpty()) {
      digest.add(access.digest());
    }
    if (!shards.groups().isEmpty()) {
      digest.add(shards.groups().digest());
    }
    if (!tree.isUnused()) {
      digest.add(tree.digest());
    }
    if (!intents.isEmpty()) {
      digest.add(intents.digest());
    }
    if (level >= Level.SEVENTH) {
      digest.add(jobs.digest()).add(contention.digest());
    }
    if (!backups.isEmpty()) {
      digest.add(backups.digest());
    }
    return (level == Level.FIRST ? digest : digest.add(level))
        .addNullable(limits)
        .add(log.compacted())
        .add(log.digest())
        .add(keys().digest())
        .add(leases.digest())
        .add(locks.digest())
        .add(tickets.digest())
        .add(requests.digest())
        .add(sequencesAndFences.digest())
        .add(workers.digest())
        .add(latchesAndPeriods.digest())
        .add(members.digest())
        .value();
  }

  /** The real time from a cluster time to that of the last entry. */
  public long elapsedMillisSince(long sinceMillis) {
    return log().clock().stops().elapsedMillis(sinceMillis, clusterTimeMillis());
  }
}
