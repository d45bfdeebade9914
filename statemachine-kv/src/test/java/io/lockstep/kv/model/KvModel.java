package io.lockstep.kv.model;

import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.Bounds;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Command.Add;
import io.lockstep.kv.command.Command.AddPart;
import io.lockstep.kv.command.Command.AnnounceAddress;
import io.lockstep.kv.command.Command.CancelWait;
import io.lockstep.kv.command.Command.Compact;
import io.lockstep.kv.command.Command.Delete;
import io.lockstep.kv.command.Command.DeletePrefix;
import io.lockstep.kv.command.Command.EditNodes;
import io.lockstep.kv.command.Command.LeaseGrant;
import io.lockstep.kv.command.Command.LeaseRevoke;
import io.lockstep.kv.command.Command.LockAcquire;
import io.lockstep.kv.command.Command.LockForce;
import io.lockstep.kv.command.Command.LockRelease;
import io.lockstep.kv.command.Command.OfIds;
import io.lockstep.kv.command.Command.OfLatchesAndPeriods;
import io.lockstep.kv.command.Command.Proclaim;
import io.lockstep.kv.command.Command.PublishKey;
import io.lockstep.kv.command.Command.Put;
import io.lockstep.kv.command.Command.Renew;
import io.lockstep.kv.command.Command.ServerAlive;
import io.lockstep.kv.command.Command.ServerGone;
import io.lockstep.kv.command.Command.SetLimits;
import io.lockstep.kv.command.Command.Transfer;
import io.lockstep.kv.command.Command.Txn;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Failure.LevelTooLow;
import io.lockstep.kv.command.Failure.MalformedCommand;
import io.lockstep.kv.command.Failure.QuotaExceeded;
import io.lockstep.kv.command.Limit;
import io.lockstep.kv.command.Limits;
import io.lockstep.kv.command.Operation;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.RequestCodec;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Result.Done;
import io.lockstep.kv.command.Transaction;
import io.lockstep.raft.Entry;
import io.lockstep.raft.EntryKind;
import io.lockstep.raft.bytes.ByteReader.Malformed;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What the state machine should do, written with plain collections and full scans. Each concept has
 * a class, and this one applies them in order. The model shares only the types and encodings of
 * commands, results and events with the state machine.
 */
public final class KvModel {
  /** The level, which selects the rules for entries; see {@link io.lockstep.kv.command.Level}. */
  public int level = 1;

  public Limits limits = Limits.DEFAULT;
  public long index;
  public long now;
  long term;

  /** The wall clock of the leader; 0 if the entry does not state it. */
  long wallMillis;

  final ModelClock clock = new ModelClock(this);
  public final ModelHistory history = new ModelHistory(this);
  public final ModelKeys keys = new ModelKeys(this);
  final ModelGuards guards = new ModelGuards(this);
  private final ModelTxns txns = new ModelTxns(this);
  public final ModelLeases leases = new ModelLeases(this);
  public final ModelLocks locks = new ModelLocks(this);
  public final ModelWaiters waiters = new ModelWaiters(this);
  final ModelConfirmations confirmations = new ModelConfirmations(this);
  public final ModelIds ids = new ModelIds(this);
  public final ModelWorkers workers = new ModelWorkers(this);
  public final ModelLatchesAndPeriods latchesAndPeriods = new ModelLatchesAndPeriods(this);
  public final ModelShards shards = new ModelShards(this);
  final ModelSessions sessions = new ModelSessions(this);
  final ModelTree tree = new ModelTree(this);
  public final ModelMembers members = new ModelMembers(this);
  private final ModelElections elections = new ModelElections(this);
  public final ModelAnswers answers = new ModelAnswers(this);
  public final ModelAccess access = new ModelAccess(this);
  private final ModelQuotas quotas = new ModelQuotas();

  public AppliedResult apply(Entry entry) {
    AppliedResult applied = applyEntry(entry);
    history.compactIfFull();
    return applied;
  }

  private AppliedResult applyEntry(Entry entry) {
    index = entry.index();
    now = entry.clusterTimeMillis();
    term = entry.term();
    wallMillis = 0;
    clock.principal = "lockstep";
    clock.read(entry.kind() == EntryKind.COMMAND ? RequestCodec.wallMillisOf(entry.payload()) : 0);
    answers.removeOld();
    locks.removeIdle();
    waiters.endWaits();
    waiters.removeWaitersAtSilentNodes();
    confirmations.endTimeouts();
    leases.expire();
    locks.endDelays();
    members.removeOldKeys();
    tree.removeDue(entry.kind() == EntryKind.COMMAND);
    if (entry.kind() == EntryKind.EMPTY) {
      shards.runDueSteps();
    }
    if (entry.kind() == EntryKind.MEMBERSHIP) {
      members.changeMembership(entry.payload());
    }
    if (entry.kind() != EntryKind.COMMAND) {
      return new AppliedResult(index, revision(), false, new Done());
    }
    try {
      Request request = RequestCodec.decode(entry.payload());
      AppliedResult refusal = access.refusal(request);
      return refusal == null ? answers.applyOnce(request) : refusal;
    } catch (Malformed e) {
      return new AppliedResult(
          index, revision(), false, new MalformedCommand(String.valueOf(e.getMessage())));
    }
  }

  /** Executes a request that was not executed before. */
  Result execute(Request request) {
    wallMillis = request.wallMillis();
    clock.principal = request.principal();
    Result result = execute(request.command());
    clock.read(wallMillis);
    access.recordOwner(request, result);
    history.close();
    return result;
  }

  private Result execute(Command command) {
    if (level < 10
        && (command instanceof Add add && add.ttl() != null
            || command instanceof Txn txn && ModelTxns.needsTenthLevel(txn.transaction()))) {
      return new LevelTooLow(10);
    }
    if (level < 6 && (command instanceof EditNodes || command instanceof AddPart)) {
      return new LevelTooLow(6);
    }
    if (level < 5 && ModelSessions.isUsedBy(command)) {
      return new LevelTooLow(5);
    }
    if (shards.missingLevel(command) > 0) {
      return new LevelTooLow(shards.missingLevel(command));
    }
    if (level < 3 && hasBounds(command) || guards.isLevelTooLow(command)) {
      return new LevelTooLow(3);
    }
    return switch (command) {
      case Put put -> keys.put(put);
      case Delete delete -> keys.delete(delete);
      case DeletePrefix delete -> keys.deletePrefix(delete);
      case Add add -> keys.addAlone(add);
      case Txn txn -> txns.run(txn);
      case Command.Revert revert -> new ModelReverts(this).revert(revert);
      case Command.Undo undo -> new ModelReverts(this).undo(undo);
      case LeaseGrant grant -> leases.grant(grant);
      case Command.NamedLeaseGrant grant -> leases.grant(grant);
      case Renew renew -> leases.renew(renew);
      case LeaseRevoke revoke -> leases.revoke(revoke);
      case LockAcquire acquire -> locks.acquire(acquire);
      case LockRelease release -> locks.release(release);
      case Command.ReleaseAfter release ->
          level < 3 ? new LevelTooLow(3) : leases.releaseAfter(release);
      case Command.RenewWithTtl renew -> level < 3 ? new LevelTooLow(3) : leases.renew(renew);
      case CancelWait cancel -> waiters.cancel(cancel);
      case Command.ConfirmWaiter confirm -> confirmations.confirm(confirm);
      case LockForce force ->
          force.lease() != null && level < 10 ? new LevelTooLow(10) : locks.force(force);
      case OfIds ofIds -> ids.execute(ofIds);
      case OfLatchesAndPeriods ofGates -> latchesAndPeriods.execute(ofGates);
      case Command.OfBackups _ ->
          throw new IllegalArgumentException("ContractBackupsTest has the model of schedules");
      case Command.OfTree ofTree -> sessions.execute(ofTree);
      case Command.OfShards ofShards -> shards.execute(ofShards);
      case AnnounceAddress announce -> members.announce(announce);
      case PublishKey publish -> members.publish(publish);
      case Command.SetLeaderZone set ->
          level < 3 ? new LevelTooLow(3) : members.setLeaderZone(set.zone());
      case Proclaim proclaim -> elections.proclaim(proclaim);
      case Transfer transfer -> elections.transfer(transfer);
      case ServerAlive alive -> {
        waiters.markAlive(alive.server());
        yield new Done();
      }
      case Command.ForgetJob _, Command.PauseJob _, Command.FailStart _ ->
          throw new AssertionError("see JobsTest");
      case Command.BreakDeadlock _ -> throw new AssertionError("see DeadlockRandomTest");
      case ServerGone gone -> {
        waiters.removeWaitersAt(gone.server());
        yield new Done();
      }
      case Compact compact -> {
        history.compact(compact.revision());
        yield new Done();
      }
      case Command.RaiseRevision raise -> history.raise(raise.revision());
      case SetLimits set -> changeLimits(set.changes());
      case Command.EtcdCompact compact ->
          level < 3 ? new LevelTooLow(3) : history.compactForEtcd(compact.revision());
      case Command.RaiseLevel raise -> raiseLevel(raise.level());
      case Command.SetQuota set ->
          level < 3 ? new LevelTooLow(3) : quotas.set(set.quota(), access.users.keySet());
      case Command.ChangeAccess change -> access.change(change);
      case Command.FirstQuota first -> {
        boolean none = limits.quotaBytes() == 0;
        limits = none ? limits.withQuotaBytes(first.bytes()) : limits;
        limits = none && level >= 4 ? limits.withLongHistory() : limits;
        yield new Done();
      }
    };
  }

  private static boolean hasBounds(Command command) {
    return command instanceof Add add && !add.bounds().equals(Bounds.NONE)
        || command instanceof Txn txn && hasBounds(txn.transaction());
  }

  private static boolean hasBounds(Transaction txn) {
    List<Operation> otherwise = txn.otherwise() == null ? List.of() : txn.otherwise();
    return Stream.concat(txn.then().stream(), otherwise.stream())
        .anyMatch(step ->
            step instanceof Operation.Add add && !add.bounds().equals(Bounds.NONE)
                || step instanceof Operation.Nested(Transaction inner) && hasBounds(inner));
  }

  private Result raiseLevel(int to) {
    if (level < 3 && to >= 3 && limits.valueBytesMax() == 512 << 10) {
      limits = limits.with(new TreeMap<>(Map.of(Limit.VALUE_BYTES_MAX, 1_536L << 10)));
    }
    if (level < 4 && to >= 4 && limits.keysOfRangeDeleteMax() == 10_000) {
      limits = limits.with(new TreeMap<>(Map.of(Limit.KEYS_OF_RANGE_DELETE_MAX, 1_000_000L)));
    }
    level = Math.max(level, to);
    return new Done();
  }

  private Result changeLimits(SortedMap<Limit, Long> changes) {
    TreeMap<Limit, Long> all = new TreeMap<>(limits.byName());
    all.putAll(changes);
    if (all.get(Limit.LEASE_TTL_MIN) > all.get(Limit.LEASE_TTL_MAX)) {
      return new Failure.LimitsContradict(Limit.LEASE_TTL_MIN);
    }
    if (all.get(Limit.STORED_ANSWER_AGE_MIN) > all.get(Limit.STORED_ANSWER_AGE_MAX)) {
      return new Failure.LimitsContradict(Limit.STORED_ANSWER_AGE_MIN);
    }
    limits = limits.with(all);
    return new Result.LimitsSet(limits);
  }

  public long revision() {
    return history.revision();
  }

  public long usedBytes() {
    return keys.weight()
        + history.weight()
        + leases.weight()
        + locks.weight()
        + answers.weight()
        + ids.weight()
        + workers.weight()
        + latchesAndPeriods.weight()
        + shards.weight()
        + tree.weight()
        + access.weight();
  }

  /** Refuses a command if its {@code bytes} do not fit into the quota; null if they fit. */
  @Nullable Failure quotaRefusal(long bytes) {
    boolean over =
        limits.quotaBytes() > 0
            && usedBytes() - history.excessBytes() + bytes > limits.quotaBytes();
    if (over
        && usedBytes() - history.excessBytes() - answers.weight() + bytes <= limits.quotaBytes()) {
      // Make room by removing results that have been stored for the minimum time.
      answers.removeWhile(
          () -> usedBytes() - history.excessBytes() + bytes > limits.quotaBytes(), 4_096);
      over = usedBytes() - history.excessBytes() + bytes > limits.quotaBytes();
    }
    return over ? new QuotaExceeded(usedBytes(), limits.quotaBytes()) : null;
  }

  public long nextDueMillis() {
    long due = Math.min(leases.firstDeadline(), waiters.firstDue());
    due = Math.min(due, Math.min(sessions.firstDeadline(), tree.firstDue()));
    if (shards.nextStepMillis() < Long.MAX_VALUE) {
      due = Math.min(due, shards.nextStepMillis() - 1);
    }
    return Math.min(Math.min(due, locks.firstDelayEnd()), members.firstKeyEnd());
  }
}
