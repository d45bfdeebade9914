package io.lockstep.kv.snapshot;

import io.lockstep.kv.access.AccessState;
import io.lockstep.kv.apply.State;
import io.lockstep.kv.command.KeyRecord;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.Limits;
import io.lockstep.kv.job.JobTable;
import io.lockstep.kv.key.KeySpace;
import io.lockstep.kv.lease.LeaseTable;
import io.lockstep.kv.lock.Contention;
import io.lockstep.kv.lock.IntentTable;
import io.lockstep.kv.lock.LockTable;
import io.lockstep.kv.lock.TicketIndex;
import io.lockstep.kv.map.MapEntries;
import io.lockstep.kv.map.OrderedMap;
import io.lockstep.kv.member.MemberTable;
import io.lockstep.kv.primitive.BackupSchedule;
import io.lockstep.kv.primitive.LatchOnceTable;
import io.lockstep.kv.primitive.RequestTable;
import io.lockstep.kv.primitive.SequenceFenceTable;
import io.lockstep.kv.primitive.WorkerTable;
import io.lockstep.kv.shard.ShardTable;
import io.lockstep.kv.tree.Tree;
import io.lockstep.kv.watch.EventLog;

/**
 * Builds a state from its parts, which are empty at first. Each section of a snapshot sets its own
 * fields, and {@link NewEpoch} sets those that a restore keeps.
 */
final class StateBuilder {
  private final long appliedIndex;
  private final long clusterTimeMillis;
  final int level;
  final LeaseTableBuilder leases = new LeaseTableBuilder();
  final LockTableBuilder locks = new LockTableBuilder();
  Limits limits = Limits.DEFAULT;
  RequestTable requests = RequestTable.EMPTY;
  SequenceFenceTable ids = SequenceFenceTable.EMPTY;
  WorkerTable workers = WorkerTable.EMPTY;
  LatchOnceTable latchesAndPeriods = LatchOnceTable.EMPTY;
  ShardTable shards = ShardTable.EMPTY;
  MemberTable members = MemberTable.EMPTY;
  AccessState access = AccessState.EMPTY;
  OrderedMap<String, BackupSchedule> backups = BackupSchedule.NONE;
  Tree tree = Tree.INITIAL;
  IntentTable intents = IntentTable.EMPTY;
  JobTable jobs = JobTable.EMPTY;
  Contention contention = Contention.NONE;

  /** The keys at the oldest revision in {@link #log}. */
  KeySpace oldestKeys = KeySpace.EMPTY;

  EventLog log = EventLog.start();

  StateBuilder(long appliedIndex, long clusterTimeMillis, int level) {
    this.appliedIndex = appliedIndex;
    this.clusterTimeMillis = clusterTimeMillis;
    this.level = level;
  }

  /** Builds the state after all sections of a snapshot were read. */
  State build() {
    for (KeyRecord record : log.keys().values()) {
      LeaseId lease = record.meta().lease();
      if (lease != null) {
        leases.attachKey(lease, record.key());
      }
    }
    requireLive(workers.leases());
    requireLive(latchesAndPeriods.leases());
    requireLive(shards.leases());
    leases.requireSessions(tree);
    return build(leases.build(), locks.table(), locks.tickets());
  }

  /** Builds the state with finished tables in place of {@link #leases} and {@link #locks}. */
  State build(LeaseTable leaseTable, LockTable lockTable, TicketIndex tickets) {
    return new State(
        appliedIndex,
        clusterTimeMillis,
        level,
        limits,
        log,
        leaseTable,
        lockTable,
        tickets,
        requests,
        ids,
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
        /* expiryLagMillis= */ 0);
  }

  private void requireLive(MapEntries<LeaseId, ?> holders) {
    for (LeaseId lease : holders.keys()) {
      leases.requireLive(lease);
    }
  }
}
