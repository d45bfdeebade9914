package io.lockstep.kv;

import io.lockstep.kv.access.AccessTable;
import io.lockstep.kv.access.TreeAccess;
import io.lockstep.kv.apply.Authorization;
import io.lockstep.kv.apply.InitialStateReader;
import io.lockstep.kv.apply.LockResults;
import io.lockstep.kv.apply.ReadOnlyTransactions;
import io.lockstep.kv.apply.Removals;
import io.lockstep.kv.apply.ReplayedAnswer;
import io.lockstep.kv.apply.State;
import io.lockstep.kv.apply.UndoSteps;
import io.lockstep.kv.apply.Usage;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Identity;
import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.KeyRecord;
import io.lockstep.kv.command.Label;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.Limits;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Sequence;
import io.lockstep.kv.command.TicketId;
import io.lockstep.kv.command.Transaction;
import io.lockstep.kv.job.JobTable;
import io.lockstep.kv.key.KeyListing;
import io.lockstep.kv.key.KeySpace;
import io.lockstep.kv.key.RangePage;
import io.lockstep.kv.lease.LeaseListing;
import io.lockstep.kv.lease.LeaseView;
import io.lockstep.kv.lock.Contention;
import io.lockstep.kv.lock.Grant;
import io.lockstep.kv.lock.GrantView;
import io.lockstep.kv.lock.Lock;
import io.lockstep.kv.lock.LockView;
import io.lockstep.kv.lock.SemaphoreView;
import io.lockstep.kv.map.OrderedMap;
import io.lockstep.kv.member.MemberTable;
import io.lockstep.kv.primitive.BackupSchedule;
import io.lockstep.kv.primitive.Latch;
import io.lockstep.kv.primitive.OncePeriods;
import io.lockstep.kv.primitive.SequenceCounts;
import io.lockstep.kv.primitive.StoredAnswer;
import io.lockstep.kv.shard.ShardTable;
import io.lockstep.kv.snapshot.EpochOffset;
import io.lockstep.kv.tree.Session;
import io.lockstep.kv.tree.Tree;
import io.lockstep.kv.watch.EventLog;
import io.lockstep.kv.watch.InitialStateCursor;
import io.lockstep.kv.watch.Selection;
import io.lockstep.kv.watch.Stops;
import io.lockstep.kv.watch.Topic;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.bytes.Bytes;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A read-only view of all state after one entry. Immutable: any thread may read it without a lock,
 * and all reads of one view see the same state.
 *
 * <p>Methods that take a revision require that it is {@link #readable} in {@link #withHistoryOf}
 * their keys. The remaining times of leases and waits are measured from {@link #clusterTimeMillis},
 * or from the time given to {@link #at}.
 */
public final class KvView {
  private final State state;
  private final long latestMillis;
  private final @Nullable Sizes beforeUnload;

  private record Sizes(KvMetrics metrics, long usedBytes, Tree.Totals tree, int ownNodes) {}

  /** Uses the time of the last entry as the latest possible cluster time. */
  KvView(State state) {
    this(state, state.clusterTimeMillis(), null);
  }

  private KvView(State state, long latestMillis, @Nullable Sizes beforeUnload) {
    this.state = state;
    this.latestMillis = latestMillis;
    this.beforeUnload = beforeUnload;
  }

  /** A view of {@code unloaded}, which still reports the sizes of this state. */
  KvView unloadedTo(State unloaded) {
    return new KvView(
        unloaded, latestMillis, new Sizes(metrics(), usedBytes(), treeTotals(), ownNodes()));
  }

  /**
   * Returns a view of the same state at a later cluster time, with shorter remaining times. Cluster
   * time passes even while no entry is appended.
   *
   * @param clusterTimeMillis an upper bound of the current cluster time. Pass {@link
   *     Long#MAX_VALUE} if none is known; all remaining times are then 0
   */
  public KvView at(long clusterTimeMillis) {
    return new KvView(state, Math.max(state.clusterTimeMillis(), clusterTimeMillis), beforeUnload);
  }

  /** This view with only the history that has all changes of the keys in {@code range}. */
  public KvView withHistoryOf(KeyRange range) {
    return with(state.log().ofKeys(range));
  }

  /** As {@link #withHistoryOf}, for the keys that a revision has changed. */
  public KvView withHistoryOfKeysChangedAt(long revision) {
    return with(state.log().ofKeysChangedAt(revision));
  }

  private KvView with(EventLog part) {
    return part.compacted() == compactedRevision()
        ? this
        : new KvView(state.with(part), latestMillis, beforeUnload);
  }

  /** The index of the last applied entry; 0 before the first. */
  public long appliedIndex() {
    return state.appliedIndex();
  }

  /** The current revision; 1 for an empty cluster. */
  public long revision() {
    return state.revision();
  }

  /** The cluster time of the last applied entry. */
  public long clusterTimeMillis() {
    return state.clusterTimeMillis();
  }

  /** The last compacted revision; the next one is the oldest readable. */
  public long compactedRevision() {
    return state.log().compacted();
  }

  /** The command that keeps the history within its limits. It may remove nothing. */
  public Command.Compact compaction() {
    return state.compaction(false, knownMillis());
  }

  /** Like {@link #compaction}, but lets the history use the free space of the quota. */
  public Command.Compact compactionByQuota() {
    return state.compaction(true, knownMillis());
  }

  /**
   * Whether the node has dropped the keys, the znodes and the history, to make room for a snapshot.
   */
  public boolean isUnloaded() {
    return state.keys() == KeySpace.UNLOADED;
  }

  /** See {@link State#historyShortfallMillis}. */
  public long historyShortfallMillis() {
    return state.historyShortfallMillis(knownMillis());
  }

  /** The time given to {@link #at} if it is known, otherwise that of the last entry. */
  public long knownMillis() {
    return latestMillis == Long.MAX_VALUE ? clusterTimeMillis() : latestMillis;
  }

  /** The stops of cluster time, for durations that operators see. */
  public Stops stops() {
    return state.log().clock().stops();
  }

  /** The real time from a cluster time to {@link #knownMillis}. */
  public long elapsedMillisSince(long clusterTimeMillis) {
    return stops().elapsedMillis(clusterTimeMillis, knownMillis());
  }

  /** 0 in a cluster that was never restored. Each restore begins a greater epoch. */
  public long epoch() {
    return EpochOffset.epochOf(state);
  }

  public Limits limits() {
    return state.limits();
  }

  /** The {@link io.lockstep.kv.command.Level} whose rules apply to the next entry. */
  public int level() {
    return state.level();
  }

  /** The size of all state, as the quota counts it. */
  public long usedBytes() {
    return beforeUnload == null ? state.usedBytes() : beforeUnload.usedBytes();
  }

  /** As {@link Tree#totals}, also if the znodes are {@linkplain #isUnloaded unloaded}. */
  public Tree.Totals treeTotals() {
    return beforeUnload == null ? state.tree().totals() : beforeUnload.tree();
  }

  /** As {@link Tree#ownNodes}, also if the znodes are {@linkplain #isUnloaded unloaded}. */
  public int ownNodes() {
    return beforeUnload == null ? state.tree().ownNodes() : beforeUnload.ownNodes();
  }

  /** See {@link State#bytesAddedAt}. */
  public long bytesAddedAt(int level) {
    return state.bytesAddedAt(level);
  }

  public Usage usage() {
    return new Usage(state, knownMillis());
  }

  /** The steps that undo a readable revision. */
  public UndoSteps undoSteps(long revision) {
    return state.undoSteps(revision);
  }

  /** See {@link State#quotaToUndo}. */
  public long quotaToUndo(long revision, long keyBytes, long historyBytes) {
    return state.quotaToUndo(revision, keyBytes, historyBytes, knownMillis());
  }

  /** See {@link ReadOnlyTransactions#run(State, Transaction)}. */
  public Result read(Transaction transaction) {
    return ReadOnlyTransactions.run(state, transaction);
  }

  /** See {@link ReadOnlyTransactions#run(State, Transaction, long)}. */
  public Result read(Transaction transaction, long unitsMax) {
    return ReadOnlyTransactions.run(state, transaction, unitsMax);
  }

  /** Whether the deadline of a lease in this state may have passed. */
  public boolean mayHaveOverdueLease() {
    return latestMillis > state.leases().firstDeadlineMillis();
  }

  /** See {@link Removals#hasTarget}. */
  public boolean hasTargetOf(Command removal) {
    return Removals.hasTarget(state, removal);
  }

  /** Whether {@code revision} exists and is not compacted. */
  public boolean readable(long revision) {
    return state.log().contains(revision);
  }

  /** The current record of a key; null if it does not exist. */
  public @Nullable KeyRecord get(Bytes key) {
    return state.keys().get(key);
  }

  /** The record of a key at a readable revision; null if it did not exist. */
  public @Nullable KeyRecord get(Bytes key, long atRevision) {
    return state.log().keysAt(atRevision).get(key);
  }

  /**
   * A page of the keys that start with {@code prefix}, at a readable revision.
   *
   * @param after the page begins after this key; null for the first page
   * @param limit the maximum number of records
   * @param bytesMax the maximum size of all keys and values; the first record is returned even if
   *     it is larger
   */
  public RangePage range(
      Bytes prefix, @Nullable Bytes after, int limit, long bytesMax, long atRevision) {
    return state.log().keysAt(atRevision).range(prefix, after, limit, bytesMax);
  }

  /**
   * A page of names directly below {@code prefix}, at a readable revision. Costs O(log n) for each
   * name, no matter how many keys are below it.
   *
   * @param delimiter ends a name: keys that are equal up to the delimiter are listed as one name.
   *     Empty to list all keys
   * @param after {@link KeyListing#next} of the previous page; null for the first page
   * @param limit the maximum number of names
   * @param bytesMax the maximum size of all names; the first name is returned even if it is longer
   */
  public KeyListing list(
      Bytes prefix,
      Bytes delimiter,
      @Nullable Bytes after,
      int limit,
      long bytesMax,
      long atRevision) {
    return state.log().keysAt(atRevision).list(prefix, delimiter, after, limit, bytesMax);
  }

  /**
   * A live lease, with its locks and at most {@code keysMax} of its keys; null if it is not alive.
   * With a {@code keysMax} of 0, the view lists no locks either, and takes O(log n).
   */
  public @Nullable LeaseView lease(LeaseId id, int keysMax) {
    return lease(id, keysMax, null);
  }

  /**
   * As {@link #lease(LeaseId, int)}, for a client that may see only some of the keys and locks.
   *
   * @param reader null for a client that may see all
   */
  public @Nullable LeaseView lease(LeaseId id, int keysMax, @Nullable Authorization reader) {
    return new LeaseViews(state, latestMillis).lease(id, keysMax, reader);
  }

  /**
   * A page of the live leases, in the order of their ids.
   *
   * @param after the page begins after this lease; null for the first page
   * @param labels selects leases by their labels
   * @param limit the maximum number of leases in the page
   * @param scannedMax the maximum number of leases to test against {@code labels}
   * @param reader as for {@link #lease(LeaseId, int, Authorization)}
   */
  public LeaseListing leases(
      @Nullable LeaseId after,
      Predicate<List<Label>> labels,
      int limit,
      int scannedMax,
      @Nullable Authorization reader) {
    return new LeaseViews(state, latestMillis).leases(after, labels, limit, scannedMax, reader);
  }

  /**
   * Returns the failure for a lease that is not alive: {@link Failure.LeaseEnded}, or {@link
   * Failure.LeaseNotFound} if it never existed.
   */
  public Failure missingLeaseFailure(LeaseId lease) {
    return LockResults.of(state, latestMillis).missingLeaseFailure(lease, state.appliedIndex());
  }

  /**
   * A lock or election. Lists at most {@code shownMax} holders and {@code shownMax} waiters.
   * Returns null if the lock is free and has no history.
   */
  public @Nullable LockView lock(LockName name, int shownMax) {
    return lockViews().lock(name, shownMax);
  }

  /**
   * A semaphore. Lists at most {@code shownMax} holders and {@code shownMax} waiters. Returns null
   * if all permits are free and it has no history.
   */
  public @Nullable SemaphoreView semaphore(Bytes name, int shownMax) {
    return lockViews().semaphore(name, shownMax);
  }

  private LockViews lockViews() {
    return new LockViews(state, latestMillis, knownMillis());
  }

  /** The queries that a node needs to serve its waiting clients. */
  public WaiterQueries waiters() {
    return new WaiterQueries(state, latestMillis);
  }

  /** The lease of the grant with this token; null if there is none. */
  public @Nullable LeaseId leaseOfGrant(LockName name, long token) {
    Lock lock = state.locks().get(name);
    Grant grant = lock == null ? null : lock.grants().firstByToken(token);
    return grant == null ? null : grant.lease();
  }

  /** A lease's grant for a lock, election or semaphore; null if the lease does not hold it. */
  public @Nullable GrantView grant(LockName name, LeaseId id) {
    return lockViews().grant(name, id);
  }

  /**
   * The status of a ticket: {@link Result.LockGranted}, {@link Result.LockQueued}, {@link
   * Failure.TicketEnded} or {@link Failure.TicketNotFound}.
   */
  public Result ticket(TicketId ticket) {
    return ReplayedAnswer.ticket(state, ticket, latestMillis);
  }

  /** The state of a sequence, including the ids reserved so far. */
  public Sequence sequence(Bytes name) {
    return state.sequencesAndFences().sequence(name);
  }

  /** Whether the sequence has been used or set. */
  public boolean hasSequence(Bytes name) {
    return state.sequencesAndFences().hasSequence(name);
  }

  public SequenceCounts sequenceCounts() {
    return state.sequencesAndFences().counts();
  }

  /** The highest token that a fence has accepted; 0 for none. */
  public long fence(Bytes name) {
    return state.sequencesAndFences().fence(name);
  }

  /** A latch; null if no party has arrived. */
  public @Nullable Latch latch(Bytes name) {
    return state.latchesAndPeriods().latch(name);
  }

  /** The claimed and finished periods of a name; {@link OncePeriods#EMPTY} for none. */
  public OncePeriods once(Bytes name) {
    return state.latchesAndPeriods().once(name);
  }

  public JobTable jobs() {
    return state.jobs();
  }

  public Contention contention() {
    return state.contention();
  }

  /** The schedules of backups, by name. */
  public OrderedMap<String, BackupSchedule> backups() {
    return state.backups();
  }

  /** ZooKeeper's nodes and sessions. */
  public Tree tree() {
    return state.tree();
  }

  /** The time that a ZooKeeper session has left; -1 if it has ended. */
  public long sessionMillisLeft(long id) {
    Session session = tree().session(id);
    return session == null
        ? -1
        : state.leases().require(session.lease()).expiresInMillis(latestMillis);
  }

  /** Whether an operator has removed a session that has not ended yet. */
  public boolean isSessionRemoved(long id) {
    Session session = tree().session(id);
    return session != null && state.leases().require(session.lease()).isOfRemovedSession();
  }

  /** The groups of shards. */
  public ShardTable shards() {
    return state.shards();
  }

  /** The request with this idempotency key; null if it is unknown or forgotten. */
  public @Nullable KnownRequest request(String scope, Bytes text) {
    StoredAnswer stored = state.requests().get(scope, text);
    return stored == null
        ? null
        : new KnownRequest(
            stored.key().fingerprint(),
            clusterTimeMillis() - stored.clusterTimeMillis(),
            ReplayedAnswer.of(state, stored, stored.index()));
  }

  /** Cursors over the locks and the other named objects. */
  public Listings listings() {
    return new Listings(this, state, latestMillis);
  }

  /** The users and roles. */
  public AccessTable access() {
    return state.access().table();
  }

  /**
   * Returns what a client is allowed to do according to this state.
   *
   * @param principal the text of a {@link io.lockstep.kv.command.Principal}
   */
  public Authorization authorization(String principal) {
    return Authorization.of(state, principal, clusterTimeMillis());
  }

  /** Returns what a client with these identities for ACLs is allowed to do in the tree. */
  public TreeAccess treeAccess(String principal, List<Identity> identities) {
    return new TreeAccess(access(), principal, clusterTimeMillis(), identities);
  }

  public MemberTable members() {
    return state.members();
  }

  /**
   * Returns the initial state for a watch of one name in {@code topic}.
   *
   * @param founders the first members of the cluster; needed because the state lists no members
   *     until the first membership change
   */
  public InitialStateCursor initialState(Topic topic, Bytes name, List<NodeId> founders) {
    return new InitialStateReader(state, founders).one(topic, name);
  }

  /** As {@link #initialState}, for all names that start with {@code prefix}. */
  public InitialStateCursor initialStateUnder(Topic topic, Bytes prefix, List<NodeId> founders) {
    return new InitialStateReader(state, founders).all(topic, prefix);
  }

  /** The initial state for the watch of one worker. */
  public InitialStateCursor initialStateOf(Selection.OfWorker worker) {
    return new InitialStateReader(state, List.of()).worker(worker);
  }

  /** The events that are not compacted, for {@code WatchCursor}. */
  public EventLog events() {
    return state.log();
  }

  public KvMetrics metrics() {
    if (beforeUnload != null) {
      return beforeUnload.metrics();
    }
    return new KvMetrics(
        state.keys().size(),
        state.leases().size() - state.tree().sessions().size(),
        state.locks().held(),
        state.workers().leased(),
        state.locks().idle(),
        state.locks().waiters(),
        state.requests().size(),
        revision() - compactedRevision(),
        state.log().weightBytes(),
        state.nextChangeMillis(),
        state.expiryLagMillis());
  }

  /**
   * A hash of all state, equal on replicas with equal {@link #appliedIndex}. The first call reads
   * all state (about 1 s for each GiB); later calls, also on later views, only read what has
   * changed.
   */
  public long stateHash() {
    return state.digest();
  }

  /**
   * Estimates the cluster time at a reading of the wall clock, as if the cluster had had a leader
   * since this state. Returns the time of this state below level 3, which records no wall clock.
   */
  public long clusterTimeAt(long wallMillis) {
    long now = state.clusterTimeMillis();
    return now + state.log().clock().stopMillis(wallMillis, now);
  }
}
