package io.lockstep.kv.apply;

import io.lockstep.kv.access.AccessState;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Failure.QuotaExceeded;
import io.lockstep.kv.command.KeyRecord;
import io.lockstep.kv.command.Label;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.Limits;
import io.lockstep.kv.command.LostGrants;
import io.lockstep.kv.command.RunInfo;
import io.lockstep.kv.command.Stamp;
import io.lockstep.kv.command.TicketId;
import io.lockstep.kv.job.JobTable;
import io.lockstep.kv.key.KeySpace;
import io.lockstep.kv.lease.HolderSearch;
import io.lockstep.kv.lease.Lease;
import io.lockstep.kv.lease.LeaseKind;
import io.lockstep.kv.lease.LeaseTable;
import io.lockstep.kv.lease.LeaseTable.EndingLease;
import io.lockstep.kv.lock.Contention;
import io.lockstep.kv.lock.Grant;
import io.lockstep.kv.lock.IntentTable;
import io.lockstep.kv.lock.Lock;
import io.lockstep.kv.lock.LockTable;
import io.lockstep.kv.lock.TicketIndex;
import io.lockstep.kv.lock.Waiter;
import io.lockstep.kv.map.OrderedMap;
import io.lockstep.kv.member.MemberEntry;
import io.lockstep.kv.member.MemberTable;
import io.lockstep.kv.primitive.BackupSchedule;
import io.lockstep.kv.primitive.LatchOnceTable;
import io.lockstep.kv.primitive.RequestTable;
import io.lockstep.kv.primitive.SequenceFenceTable;
import io.lockstep.kv.primitive.WorkerTable;
import io.lockstep.kv.shard.ShardGroup;
import io.lockstep.kv.shard.ShardSet;
import io.lockstep.kv.shard.ShardTable;
import io.lockstep.kv.shard.ShardWorker;
import io.lockstep.kv.tree.Tree;
import io.lockstep.kv.tree.ZnodeEvent;
import io.lockstep.kv.watch.Event;
import io.lockstep.kv.watch.Event.ElectionChange;
import io.lockstep.kv.watch.Event.KeyChange;
import io.lockstep.kv.watch.Event.LeaseEnd;
import io.lockstep.kv.watch.Event.LockChange;
import io.lockstep.kv.watch.Event.MemberChange;
import io.lockstep.kv.watch.Event.NumberKind;
import io.lockstep.kv.watch.Event.OnceChange;
import io.lockstep.kv.watch.EventLog;
import io.lockstep.kv.watch.LockTimes;
import io.lockstep.kv.watch.RevisionClock;
import io.lockstep.kv.work.WorkMeter;
import io.lockstep.raft.Invariant;
import io.lockstep.raft.bytes.Bytes;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state while one entry is applied. All other state is immutable; a draft is mutable and used
 * for one entry only. It collects the events for watches, and {@link #closeRevision} turns them
 * into one revision.
 */
final class Draft {
  final SafetyRules rules;
  final long index;
  final long term;
  final WorkMeter meter = new WorkMeter();
  private final HolderSearch holders = new HolderSearch(meter);

  /** The cluster time of the entry. */
  final long now;

  /** The leader's wall clock when it proposed the entry; 0 if the entry does not contain it. */
  long wallMillis;

  /** The user whose request is executed; empty while the cluster itself changes the state. */
  String author = "";

  /** The statements of that request about its work. */
  RunInfo run = RunInfo.NONE;

  /** The object that has refused that request, because others hold it. */
  EntryApplier.@Nullable Busy refused;

  /** The {@link Level} whose rules apply to this entry. */
  int level;

  Limits limits;
  KeySpace keys;
  LeaseTable leases;
  LockTable locks;
  TicketIndex tickets;
  RequestTable requests;
  SequenceFenceTable sequencesAndFences;
  WorkerTable workers;
  LatchOnceTable latchesAndPeriods;
  ShardTable shards;
  MemberTable members;
  AccessState access;
  OrderedMap<String, BackupSchedule> backups;
  Tree tree;
  IntentTable intents;
  JobTable jobs;
  Contention contention;

  /** How long after its deadline the last expired lease was ended. */
  long expiryLagMillis;

  /**
   * The ticket that {@link WaiterConfirmation#answer} has just confirmed, so that the lock can be
   * granted to it; otherwise null.
   */
  @Nullable TicketId confirmedTicket;

  /**
   * Where the search for each lock's next holder stopped, so that the next search can resume there.
   * Null except while {@link Expiry} runs.
   */
  @Nullable SkippedWaiters skipped;

  /**
   * Leases that have ended but are still in {@link #leases}, in the order of their deadlines. Null
   * unless {@link #deferLeaseRemoval} is in effect.
   */
  private @Nullable List<EndingLease> endedLeases;

  /** The last result of {@link #stamp()}, or the stamp of the latest revision. */
  private Stamp stamp;

  private EventLog log;
  private List<Event> events = new ArrayList<>(1);

  /** The size of the changes of keys and nodes since the last revision, as the quota counts it. */
  private long pendingBytes;

  Draft(State state, SafetyRules rules, long index, long term, long clusterTimeMillis) {
    Invariant.check(index == state.appliedIndex() + 1, "entries are applied in order");
    Invariant.check(
        clusterTimeMillis >= state.clusterTimeMillis(), "cluster time does not go back");
    this.rules = rules;
    this.index = index;
    this.term = term;
    this.now = clusterTimeMillis;
    load(state);
  }

  private void load(State state) {
    level = state.level();
    limits = state.limits();
    keys = state.keys();
    leases = state.leases();
    locks = state.locks();
    tickets = state.tickets();
    requests = state.requests();
    sequencesAndFences = state.sequencesAndFences();
    workers = state.workers();
    latchesAndPeriods = state.latchesAndPeriods();
    shards = state.shards();
    members = state.members();
    access = state.access();
    backups = state.backups();
    tree = state.tree();
    intents = state.intents();
    jobs = state.jobs();
    contention = state.contention();
    expiryLagMillis = state.expiryLagMillis();
    log = state.log();
    stamp = log.latest().stamp();
  }

  /** Replaces a waiter in the queue of {@code lock}, and in the index of tickets. */
  void replace(Lock lock, Waiter before, Waiter after) {
    meter.change(lock.name().text());
    locks = locks.with(lock.withWaiter(after));
    tickets = tickets.replace(before, after);
  }

  /** A lease whose TTL starts now. The caller must add it to {@link #leases}. */
  Lease newLease(LeaseId id, long ttlMillis, LeaseKind kind, List<Label> labels) {
    LostGrants lost = level >= Level.THIRD ? LostGrants.NONE : LostGrants.UNKNOWN;
    return Lease.start(id, ttlMillis, kind, labels, lost, now);
  }

  /** Describes the locks, tickets and leases as they are now. */
  LockResults results() {
    return new LockResults(leases, tickets, locks, now, holders);
  }

  State state() {
    Invariant.check(events.isEmpty(), "closeRevision was called after the last change");
    return new State(
        index,
        now,
        level,
        limits,
        log,
        leases,
        locks,
        tickets,
        requests,
        sequencesAndFences,
        workers,
        latchesAndPeriods,
        shards,
        members,
        access,
        backups,
        tree,
        intents,
        jobs,
        contention,
        expiryLagMillis);
  }

  /** The latest closed revision. */
  long revision() {
    return log.latest().number();
  }

  /** The closed revisions. */
  EventLog log() {
    return log;
  }

  /** The steps that undo a revision of the history. */
  UndoSteps undoSteps(long revision) {
    return new UndoSteps(log.at(revision).events(), limits.keysOfRevertMax(level));
  }

  /** The revision that the next changes will get. */
  long nextRevision() {
    return log.latest().number() + 1;
  }

  /**
   * The revision that contains all changes made so far: {@link #nextRevision} if there are pending
   * events, otherwise {@link #revision}.
   */
  long currentRevision() {
    return events.isEmpty() ? revision() : nextRevision();
  }

  /** Sets the clock of revisions to the wall time of an entry; 0 if the entry has none. */
  void setClock(long entryWallMillis) {
    RevisionClock.SetBack setBack = log.clock().setBack();
    if (setBack.millis() > 0 && setBack.term() != term) {
      log = log.withClock(log.clock().withoutSetBack());
    }
    if (entryWallMillis > 0 && level >= Level.THIRD) {
      RevisionClock clock = log.clock();
      AccessCommands.countStop(this, clock.stopMillis(entryWallMillis, now));
      log =
          log.withClock(
              level >= Level.ELEVENTH
                  ? clock.setInTerm(entryWallMillis, now, term)
                  : clock.set(entryWallMillis, now));
    }
  }

  /** The time and author of {@link #nextRevision}. */
  Stamp stamp() {
    RevisionClock clock = log.clock();
    if (clock.isSet()) {
      stamp = stamp.next(clock.wallMillisAt(now), author);
    }
    return stamp;
  }

  /** Appends the pending events to the history as one revision. Does nothing if there are none. */
  void closeRevision() {
    if (!events.isEmpty()) {
      log = level >= Level.SEVENTH ? log.split() : log;
      log = log.append(now, stamp(), keys, events);
      events = new ArrayList<>(1);
      pendingBytes = 0;
    }
  }

  /**
   * The parts of the draft that a transaction can change, as they were before the transaction.
   *
   * @param events the number of events
   */
  record Savepoint(
      KeySpace keys, LeaseTable leases, AccessState access, int events, long pendingBytes) {}

  Savepoint savepoint() {
    return new Savepoint(keys, leases, access, events.size(), pendingBytes);
  }

  /** Undoes all changes of keys, leases and their owners since {@code savepoint}. */
  void rollBack(Savepoint savepoint) {
    keys = savepoint.keys();
    leases = savepoint.leases();
    access = savepoint.access();
    events.subList(savepoint.events(), events.size()).clear();
    pendingBytes = savepoint.pendingBytes();
  }

  /** Undoes all changes since {@link #state} returned {@code earlier}. */
  void rollBack(State earlier) {
    load(earlier);
    confirmedTicket = null;
    events.clear();
    pendingBytes = 0;
  }

  /** The keys that were put since the last revision. */
  List<Bytes> keysPut() {
    List<Bytes> put = new ArrayList<>();
    for (Event event : events) {
      if (event instanceof Event.OfKey change && change.change() == KeyChange.PUT) {
        put.add(change.key());
      }
    }
    return put;
  }

  void compact(long upTo) {
    log = log.compact(upTo);
  }

  void compactGrants(long upTo) {
    log = log.compactGrants(upTo);
  }

  void compactCounters(long upTo) {
    log = log.compactCounters(upTo);
  }

  void compactForEtcd(long revision) {
    log = log.withEtcdCompaction(revision);
  }

  /** Begins a new history at {@code revision}, unless the history has reached it. */
  void raiseRevision(long revision) {
    closeRevision();
    if (revision > revision()) {
      log = log.raisedTo(revision, now, stamp(), keys);
    }
  }

  void keyChanged(
      KeyChange change, Bytes key, @Nullable KeyRecord current, @Nullable KeyRecord previous) {
    long superseded = previous == null ? 0 : previous.weightBytes();
    meter.visit(1);
    pendingBytes +=
        level < Level.FOURTH
            ? EventLog.weightOfAppend(superseded)
            : EventLog.weightOfChange(superseded);
    events.add(new Event.OfKey(nextRevision(), events.size(), change, key, current, previous));
  }

  /**
   * The size of the key changes that are not in the history yet, as the quota counts it. Below
   * {@link Level#FOURTH}, each change counts as if it had its own revision.
   */
  long pendingBytes() {
    return pendingBytes;
  }

  /**
   * Adds an event for a change to the grants or the queue of {@code lock}.
   *
   * @param grant the grant to report; null if no client holds the lock
   */
  void lockChanged(
      LockChange change,
      Lock lock,
      @Nullable Grant grant,
      String reason,
      @Nullable LockTimes times) {
    // The lock, its ticket and its lease have changed.
    meter.change(lock.name().text());
    meter.change(2);
    events.add(
        LockEvents.of(
            nextRevision(),
            events.size(),
            change,
            lock,
            grant,
            reason,
            level >= Level.SIXTH ? times : null));
  }

  /** Adds an event: the winner of an election published another value. */
  void proclaimed(Lock lock, Grant grant) {
    events.add(
        LockEvents.ofElection(
            nextRevision(), events.size(), ElectionChange.VALUE, lock, grant, null));
  }

  void memberChanged(MemberChange change, MemberEntry member, @Nullable String address) {
    events.add(
        new Event.OfMember(
            nextRevision(),
            events.size(),
            change,
            member.id(),
            member.role(),
            address == null ? "" : address));
  }

  void numberChanged(NumberKind kind, Bytes name, long value) {
    events.add(new Event.OfNumber(nextRevision(), events.size(), kind, name, value));
  }

  /** Adds an event for a group, or for a worker and some of its shards. */
  void shardsChanged(
      Event.ShardChange change, ShardGroup group, @Nullable ShardWorker worker, ShardSet changed) {
    meter.change(3L + changed.size());
    long token = change == Event.ShardChange.ACQUIRED ? nextRevision() : 0;
    events.add(
        ShardEvents.of(
            nextRevision(), events.size(), change, group, worker, changed.list(), token));
  }

  void shardsGivenBack(ShardGroup group, ShardWorker worker, List<Integer> failed, String reason) {
    meter.change(3L + failed.size());
    events.add(ShardEvents.givenBack(nextRevision(), events.size(), group, worker, failed, reason));
  }

  void nodeChanged(ZnodeEvent change) {
    pendingBytes += EventLog.weightOfChange(change.weightBytes());
    events.add(new Event.OfNode(nextRevision(), events.size(), change));
  }

  /** The last pending event, if it is the change of a node. */
  @Nullable ZnodeEvent lastNodeEvent() {
    return !events.isEmpty() && events.getLast() instanceof Event.OfNode last ? last.node() : null;
  }

  void onceChanged(OnceChange change, Bytes name, Bytes period, long token) {
    events.add(new Event.OfOnce(nextRevision(), events.size(), change, name, period, token));
  }

  /**
   * Defers the removal of leases. From now on, a lease that ends stays in {@link #leases} as if it
   * were alive, until {@link #removeEndedLeases} is called. Removing the leases together is faster
   * than removing them one by one.
   */
  void deferLeaseRemoval() {
    endedLeases = new ArrayList<>();
  }

  void removeEndedLeases() {
    List<EndingLease> all = Invariant.present(endedLeases, "deferLeaseRemoval was called");
    endedLeases = null;
    leases = leases.endFirst(all, limits.endedLeasesMax(), now);
  }

  /**
   * Ends {@code lease} at {@code revision}. The caller must end everything that the lease holds.
   */
  void endLease(Lease lease, long revision) {
    meter.change(1);
    access = access.withoutLease(lease.id());
    List<EndingLease> deferred = endedLeases;
    if (deferred == null) {
      leases = leases.end(lease, revision, limits.endedLeasesMax());
    } else {
      deferred.add(new EndingLease(lease, revision));
    }
  }

  void leaseEnded(LeaseEnd end, LeaseId lease) {
    events.add(new Event.OfLease(nextRevision(), events.size(), end, lease));
  }

  /**
   * Checks whether {@code bytes} more fit into the quota. Returns null if they do, otherwise {@link
   * QuotaExceeded}. The check ignores {@link #spareHistoryBytes}, which compaction can free.
   *
   * <p>To make room, this method removes old stored answers, unless the shortfall is larger than
   * all of them together.
   */
  @Nullable Failure growthRefusal(long bytes) {
    if (limits.quotaBytes() == 0) {
      return null;
    }
    long over = usedBytes() - spareHistoryBytes() + bytes - limits.quotaBytes();
    if (over > 0 && over <= requests.weightBytes()) {
      IdempotentRequests.removeAnswers(this, over);
    }
    long used = usedBytes();
    return used - spareHistoryBytes() + bytes > limits.quotaBytes()
        ? new QuotaExceeded(used, limits.quotaBytes())
        : null;
  }

  /**
   * Checks whether the pending changes and {@code bytes} more fit into the quota while the history
   * keeps {@code revision}. Returns null if they do.
   */
  @Nullable Failure refusalToKeep(long revision, long bytes) {
    long needed = usedBytes() - log.weightBefore(revision) + pendingBytes + bytes;
    return limits.quotaBytes() > 0 && needed > limits.quotaBytes()
        ? new QuotaExceeded(needed, limits.quotaBytes())
        : null;
  }

  /**
   * The bytes by which the history exceeds its share of the quota. {@link #compactForQuota} can
   * free them.
   */
  private long spareHistoryBytes() {
    return level >= 2 ? Math.max(0, log.weightBytes() - limits.historyBytesMax()) : 0;
  }

  /**
   * Compacts the history until the state fits its quota, but does not shrink the history below its
   * share of the quota. The latest revision always stays, so the values that it replaced are freed
   * only after the next revision.
   */
  void compactForQuota() {
    long over = limits.quotaBytes() == 0 ? 0 : usedBytes() - limits.quotaBytes();
    if (level >= 2 && over > 0) {
      long kept = Math.max(limits.historyBytesMax(), log.weightBytes() - over);
      log = log.shrink(kept, log.floorByNominalWeight(kept));
    }
  }

  private long usedBytes() {
    return keys.weightBytes()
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
        + State.surchargeBytes(level, leases, locks, tree, access.table());
  }
}
