package io.lockstep.kv.snapshot;

import io.lockstep.kv.access.AccessState;
import io.lockstep.kv.apply.State;
import io.lockstep.kv.apply.UtcText;
import io.lockstep.kv.command.KeyMeta;
import io.lockstep.kv.command.KeyRecord;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.LostGrant;
import io.lockstep.kv.command.LostGrants;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Sequence;
import io.lockstep.kv.command.ShardName;
import io.lockstep.kv.command.Stamp;
import io.lockstep.kv.key.KeySpace;
import io.lockstep.kv.lease.Lease;
import io.lockstep.kv.lease.LeaseKind;
import io.lockstep.kv.lease.LeaseTable;
import io.lockstep.kv.lock.Grant;
import io.lockstep.kv.lock.GrantEnd;
import io.lockstep.kv.lock.Grants;
import io.lockstep.kv.lock.Lock;
import io.lockstep.kv.lock.LockTable;
import io.lockstep.kv.lock.TicketIndex;
import io.lockstep.kv.lock.WaitQueue;
import io.lockstep.kv.map.OrderedMap;
import io.lockstep.kv.member.MemberTable;
import io.lockstep.kv.primitive.BackupSchedule;
import io.lockstep.kv.primitive.FirstValues;
import io.lockstep.kv.primitive.LatchOnceTable;
import io.lockstep.kv.primitive.SequenceFenceTable;
import io.lockstep.kv.primitive.WorkerPool;
import io.lockstep.kv.primitive.WorkerPool.Slot;
import io.lockstep.kv.primitive.WorkerTable;
import io.lockstep.kv.quota.ObjectCharges;
import io.lockstep.kv.quota.TicketOwners;
import io.lockstep.kv.shard.ShardGroup;
import io.lockstep.kv.shard.ShardTable;
import io.lockstep.kv.tree.Session;
import io.lockstep.kv.tree.Znode;
import io.lockstep.kv.watch.EventLog;
import io.lockstep.raft.Invariant;
import io.lockstep.raft.bytes.Bytes;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Computes the first state of a new cluster that replaces another one. The old state was restored
 * from a backup, or recovered from the data directory of one node. The result depends only on the
 * arguments.
 *
 * <p>The old cluster may have kept running after that state was saved, and clients may still rely
 * on what it did. So the new cluster never repeats a number that the old one may have used: see
 * {@link EpochOffset}. A holder may also have lost its lease or grant in the meantime, so the new
 * cluster ends all grants and restarts the TTL of leases. In detail:
 *
 * <ul>
 *   <li>Grants of locks, semaphores and elections are forced to end, and all waiters are removed. A
 *       lease that was made for a grant ends too, unless keys are attached to it. The workers of
 *       shard groups and their leases end in the same way. The groups stay.
 *   <li>ZooKeeper's sessions end, and their ephemeral nodes are deleted. The other nodes stay.
 *   <li>Every other lease gets its full TTL again, counted from the cluster time of the state.
 *       Cluster time advances only while the new cluster has a leader. The lease keeps its keys,
 *       worker ids and claims of once-per-period work. Its renewals report the grants that it has
 *       lost.
 *   <li>Free worker ids that were leased before are put in quarantine, because the old cluster may
 *       have leased them since. The next holder of any worker id begins {@link
 *       WorkerPool#LOST_LIMITS_MILLIS} after the restore, plus the lead of that id's time.
 *   <li>Sequences and fences continue above all old values. This includes sequences and fences that
 *       this state does not contain. An administrator can undo the leap of a sequence: see {@link
 *       Sequence#backupNext}.
 *   <li>The history is compacted. So a watch from any old revision reports a gap, even if this
 *       state does not contain that revision.
 *   <li>The members, their public keys and the zone of the leader are removed, because they belong
 *       to the old cluster. The ids of removed members stay, so that their certificates get no
 *       rights again.
 *   <li>Schedules of backups stay, but lose their claim, their last backup and their last failure.
 *       So the new cluster gets a backup at once, or reports that one is overdue.
 *   <li>Keys, latches, finished periods, limits, users, roles, the level and stored answers stay.
 *       The stored answers remain valid, because their requests took effect in this state. A
 *       retried acquire request gets the current status of its grant.
 * </ul>
 */
public final class NewEpoch {
  /** The reason recorded in a lock's history for the grants that the new epoch ends. */
  private static final String REASON = "a restore began a new epoch";

  /** The shortest quarantine of a free worker id, in cluster time. */
  private static final long QUARANTINE_MILLIS_MIN = 60_000;

  private final State before;
  private final EpochOffset offset;
  private final long committed;

  /** The cluster time of the old state, at which the new epoch begins. */
  private final long now;

  private NewEpoch(State before, long wallMillis, long above, long committed) {
    this.before = before;
    this.offset = new EpochOffset(before, wallMillis, above);
    this.committed = committed;
    this.now = before.clusterTimeMillis();
  }

  /**
   * Returns why no epoch can start from {@code before}; null if one can. The arguments are those of
   * {@link #begin}.
   */
  public static @Nullable String refusal(State before, long wallMillis, long above) {
    if (above < 0 || above >= EpochOffset.END) {
      return "the revision to start above must be from 0 to 2^53 - 1, but is " + above;
    }
    long savedMillis = EpochOffset.savedMillis(before);
    if (wallMillis <= savedMillis) {
      return "the clock of this machine shows "
          + UtcText.of(wallMillis)
          + ", but the data is from "
          + UtcText.of(savedMillis)
          + " or later. Fencing tokens and ids could repeat: set the clock past that time, and try"
          + " again";
    }
    return new EpochOffset(before, wallMillis, above).hasRoom()
        ? null
        : "a new epoch would leave too few revisions or log indices below 2^53: check the clock"
            + " of this machine, and the revision to start above";
  }

  /**
   * Returns the first state of the new epoch. {@link #refusal} must be null.
   *
   * <p>The last changes of {@code before} may not have been committed. The old cluster may have
   * made different changes at the revisions after {@code committed}. Keys that were written at
   * these revisions therefore get the first revision of the epoch, and claims of once-per-period
   * work with a token after {@code committed} are freed. This ensures that an old revision or token
   * never matches the wrong change.
   *
   * @param wallMillis the wall-clock time of the restore, from which the new numbers follow
   * @param above a revision of another cluster that was started from the same state, or 0 for none.
   *     The new epoch also starts above that cluster if its numbers are ahead of the clock
   * @param committed the last revision that is known to be committed
   */
  public static State begin(State before, long wallMillis, long above, long committed) {
    Invariant.check(refusal(before, wallMillis, above) == null, "an epoch can start");
    return new NewEpoch(before, wallMillis, above, committed).state();
  }

  private State state() {
    LeaseTable leases = leases();
    LatchOnceTable periods = latchesAndPeriods();
    long wallMillis = before.log().clock().wallMillisAt(now);
    StateBuilder after = new StateBuilder(offset.index(), now, before.level());
    after.limits = before.limits();
    after.log = log();
    after.requests = before.requests();
    after.ids = ids();
    after.workers = workers();
    after.latchesAndPeriods = periods;
    after.shards = before.shards().withoutWorkers();
    after.members = MemberTable.EMPTY.withRemoved(before.members().removed());
    after.access = access(leases);
    after.backups = backups();
    after.tree = before.tree().inNewEpoch(offset.revision(), committed, now);
    after.jobs = before.jobs().restored(lease -> periods.workOf(lease) != null, wallMillis);
    return after.build(leases, locks(), TicketIndex.EMPTY);
  }

  private OrderedMap<String, BackupSchedule> backups() {
    OrderedMap<String, BackupSchedule> backups = BackupSchedule.NONE;
    for (var entry : before.backups()) {
      backups = backups.put(entry.key(), entry.value().restored());
    }
    return backups;
  }

  /** The first revision has the time of the last old one, so that times do not go backwards. */
  private EventLog log() {
    Stamp stamp = new Stamp(before.log().latest().stamp().timeMillis(), "");
    return EventLog.startingAt(offset.revision(), now, stamp, keys(), List.of())
        .withClock(before.log().clock().withoutSetBack());
  }

  /** Users, roles and quotas stay, and so do the owners of the leases that are still alive. */
  private AccessState access(LeaseTable leases) {
    AccessState access = before.access().with(TicketOwners.EMPTY);
    for (LeaseId lease : access.leaseOwners().keys()) {
      if (leases.get(lease) == null) {
        access = access.withoutLease(lease);
      }
    }
    return access.with(access.quotas().with(chargesWithoutEphemerals()));
  }

  private ObjectCharges chargesWithoutEphemerals() {
    ObjectCharges charges = before.access().quotas().objects();
    for (Session session : before.tree().sessions().values()) {
      for (Znode node : before.tree().ephemeralsOf(session)) {
        charges = charges.without(ObjectKind.TREE, node.key());
      }
    }
    return charges;
  }

  private KeySpace keys() {
    if (committed >= before.revision()) {
      return before.keys();
    }
    KeySpace.Builder keys = new KeySpace.Builder();
    for (KeyRecord record : before.keys().values()) {
      KeyMeta meta = record.meta();
      KeyMeta renumbered =
          new KeyMeta(
              renumber(meta.createRevision()),
              renumber(meta.modRevision()),
              meta.version(),
              meta.lease());
      keys.add(
          new KeyRecord(
              record.key(), record.value(), record.contentType(), renumbered, record.stamp()));
    }
    return keys.build();
  }

  /** Maps a revision that may not have been committed to the first revision of the epoch. */
  private long renumber(long revision) {
    return revision > committed ? offset.revision() : revision;
  }

  private LeaseTable leases() {
    List<Lease> live = new ArrayList<>();
    List<Lease> ending = new ArrayList<>();
    for (Lease lease : before.leases().live().values()) {
      Lease after = restarted(lease);
      live.add(after);
      if (endsWithGrants(lease) && lease.keys().isEmpty()) {
        ending.add(after);
      }
    }
    LeaseTable leases = LeaseTable.restored(live, before.leases().ended());
    for (Lease lease : ending) {
      leases = leases.end(lease, offset.revision(), before.limits().endedLeasesMax());
    }
    return leases;
  }

  /**
   * Restarts the TTL of a lease, keeps its keys, and drops its grants and waiters. A lease that was
   * created for a grant becomes a plain lease.
   */
  private Lease restarted(Lease lease) {
    LeaseKind kind = endsWithGrants(lease) ? LeaseKind.PLAIN : lease.kind();
    Lease empty =
        Lease.start(lease.id(), lease.ttlMillis(), kind, lease.labels(), lostGrants(lease), now);
    return new Lease(
        empty.id(),
        empty.ttlMillis(),
        empty.deadlineMillis(),
        empty.kind(),
        empty.labels(),
        lease.keys(),
        empty.locks(),
        empty.shared(),
        empty.waitingFor(),
        empty.lost(),
        lease.lockKeys());
  }

  private static boolean endsWithGrants(Lease lease) {
    return lease.isForOneGrant() || lease.isForWorker() || lease.isForSession();
  }

  private LostGrants withShards(LostGrants others, LeaseId lease) {
    ShardTable.WorkerName name = before.shards().leases().get(lease);
    if (name == null) {
      return others;
    }
    ShardGroup group = before.shards().groups().require(name.group());
    LostGrants lost = others;
    for (int shard : group.workers().require(name.worker()).owned().list()) {
      Bytes text = new ShardName(group.name(), shard).text();
      lost =
          lost.with(new LostGrant(ObjectKind.SHARD, text, group.grants().require(shard).token()));
    }
    return lost;
  }

  /** The lost grants of a lease, including those that the new epoch ends. */
  private LostGrants lostGrants(Lease lease) {
    LostGrants lost = lease.lost();
    if (before.level() < Level.THIRD) {
      return lost;
    }
    for (var held : lease.locks()) {
      Grant grant = before.locks().require(held.key()).grants().require(held.value());
      lost = lost.with(LostGrant.of(held.key(), grant.token()));
    }
    lost = withShards(lost, lease.id());
    LatchOnceTable.Work work = before.latchesAndPeriods().workOf(lease.id());
    if (work == null) {
      return lost;
    }
    long token =
        before.latchesAndPeriods().once(work.name()).running().require(work.period()).token();
    return token > committed ? lost.with(new LostGrant(ObjectKind.ONCE, work.name(), token)) : lost;
  }

  private LockTable locks() {
    LockTable locks = LockTable.EMPTY;
    for (Lock lock : before.locks().values()) {
      locks = locks.with(unheld(lock));
    }
    return locks;
  }

  /**
   * Ends all grants of a lock, and removes its waiters. The lock stays closed for the longest lock
   * delay that a holder has requested.
   */
  private Lock unheld(Lock held) {
    Lock lock = held;
    for (Grant grant : held.grants().values()) {
      lock =
          lock.ended(
              grant,
              GrantEnd.FORCED,
              REASON,
              now,
              before.access().pastUser(grant.lease(), before.level()));
      if (grant.request().delayMillis() > 0) {
        lock = lock.closedUntil(now + grant.request().delayMillis());
      }
    }
    boolean idleBefore = held.idle();
    return new Lock(
        lock.name(),
        Grants.NONE,
        WaitQueue.EMPTY,
        lock.past(),
        idleBefore ? held.idleSinceMillis() : now,
        lock.delayEndMillis(),
        null);
  }

  /**
   * Frees the claims whose tokens may not have been committed. The old cluster may have issued the
   * same token for a different claim. Both holders now learn that they have lost their claim, so
   * neither can mark the other's work as finished.
   */
  private LatchOnceTable latchesAndPeriods() {
    LatchOnceTable latchesAndPeriods = before.latchesAndPeriods();
    for (var once : before.latchesAndPeriods().onces()) {
      for (var claim : once.value().running()) {
        if (claim.value().token() > committed) {
          latchesAndPeriods =
              latchesAndPeriods.freed(
                  claim.value().lease(), new LatchOnceTable.Work(once.key(), claim.key()));
        }
      }
    }
    return latchesAndPeriods;
  }

  private SequenceFenceTable ids() {
    FirstValues known = before.sequencesAndFences().firstValues();
    SequenceFenceTable ids =
        SequenceFenceTable.EMPTY.withFirstValues(
            new FirstValues(
                offset.firstId(known.id()), offset.stamp(known.stamp()), offset.revision()));
    for (var next : before.sequencesAndFences().sequences()) {
      Sequence sequence = next.value();
      ids =
          ids.with(
              next.key(),
              sequence.leapedTo(
                  offset.id(sequence.next()), offset.index(), offset.stamp(sequence.stampEnd())));
    }
    for (var next : before.sequencesAndFences().fences()) {
      ids = ids.withFence(next.key(), offset.revision());
    }
    return ids;
  }

  private WorkerTable workers() {
    WorkerTable workers = WorkerTable.EMPTY;
    for (var next : before.workers().pools()) {
      WorkerPool pool = next.value();
      long quarantineEnd = now + quarantineMillis(pool);
      for (int number = 0; number < pool.slots().size(); number++) {
        Slot slot = pool.slots().require(number);
        long time = offset.workerMillis(slot.wallMillisMax(now));
        long limit = Math.max(slot.limitMillis(), time + WorkerPool.LOST_LIMITS_MILLIS);
        long until = slot.lease() == null ? Math.max(quarantineEnd, slot.reservedUntilMillis()) : 0;
        // Term 0: no leader of the new cluster has renewed the lease yet.
        Slot after = new Slot(slot.lease(), time, now, until, limit, 0);
        workers =
            workers.put(
                next.key(),
                workers.pool(next.key(), pool.bits()).with(pool.layout()),
                number,
                after);
      }
    }
    return workers;
  }

  /**
   * Returns the longest TTL of the leases in {@code pool}, but at least {@link
   * #QUARANTINE_MILLIS_MIN}. This is an estimate of the longest TTL that the old cluster may have
   * granted after the state was saved.
   */
  private long quarantineMillis(WorkerPool pool) {
    long longest = QUARANTINE_MILLIS_MIN;
    for (Slot slot : pool.slots().values()) {
      LeaseId lease = slot.lease();
      if (lease != null) {
        longest = Math.max(longest, before.leases().require(lease).ttlMillis());
      }
    }
    return longest;
  }
}
