package io.lockstep.kv.apply;

import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Command.AddPart;
import io.lockstep.kv.command.Command.CloseSession;
import io.lockstep.kv.command.Command.EditNodes;
import io.lockstep.kv.command.Command.ImportNodes;
import io.lockstep.kv.command.Command.OpenSession;
import io.lockstep.kv.command.Command.RemoveSession;
import io.lockstep.kv.command.Command.ResumeSession;
import io.lockstep.kv.command.Command.RevertNodes;
import io.lockstep.kv.command.Command.WriteTree;
import io.lockstep.kv.command.Compare;
import io.lockstep.kv.command.GrantReference;
import io.lockstep.kv.command.GuardKind;
import io.lockstep.kv.command.Guarded;
import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.KeyRecord;
import io.lockstep.kv.command.LeaseBinding;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LeaseSource;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.LockGuard;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.Operation;
import io.lockstep.kv.command.Renewal;
import io.lockstep.kv.command.RenewalResult;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Server;
import io.lockstep.kv.command.TicketId;
import io.lockstep.kv.command.Transaction;
import io.lockstep.kv.key.KeySpace;
import io.lockstep.kv.lease.Lease;
import io.lockstep.kv.lock.Grant;
import io.lockstep.kv.lock.Lock;
import io.lockstep.kv.lock.Waiter;
import io.lockstep.kv.lock.WaitingRequest;
import io.lockstep.kv.map.OrderedMap;
import io.lockstep.kv.primitive.OncePeriods;
import io.lockstep.kv.primitive.StoredAnswer;
import io.lockstep.kv.primitive.WorkerPool;
import io.lockstep.kv.shard.ShardGrant;
import io.lockstep.kv.shard.ShardGroup;
import io.lockstep.kv.shard.ShardWorker;
import io.lockstep.kv.tree.Session;
import io.lockstep.kv.watch.Event;
import io.lockstep.raft.bytes.Bytes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Finds the overdue leases, waits, confirmations and lock delays that a request depends on. An
 * object is overdue if its deadline has passed and the steps of {@link Expiry} have not reached it
 * yet. These objects end before the request is executed, so that no command or guard treats one of
 * them as alive.
 *
 * <p>A request depends on the leases that it names, and on those of the keys, locks, periods,
 * shards and worker ids that it reads or changes. It also depends on the waiters and delays of
 * these locks.
 */
final class OverdueDependencies {
  /**
   * The most keys, holders and waiters that are examined for one request. A request that covers
   * more depends on everything that is overdue.
   */
  static final int EXAMINED_MAX = 20_000;

  final SortedSet<Lease> leases =
      new TreeSet<>(Comparator.comparingLong(Lease::deadlineMillis).thenComparing(Lease::id));
  final SortedSet<Waiter> waits =
      new TreeSet<>(Comparator.comparingLong(Waiter::deadlineMillis).thenComparing(Waiter::ticket));
  final SortedSet<Server> servers = new TreeSet<>();
  final List<Waiter> ofSilentServers = new ArrayList<>();
  final List<Waiter> confirmations = new ArrayList<>();
  final List<LockName> delays = new ArrayList<>();

  private final Draft draft;
  private final List<Server> silentServers;
  private final SortedSet<LockName> examinedLocks = new TreeSet<>();

  /** False for a retry: its stored answer does not change when keys expire. */
  private final boolean readsRanges;

  private long examined;

  private OverdueDependencies(Draft draft, boolean readsRanges) {
    this.draft = draft;
    this.readsRanges = readsRanges;
    silentServers = Expiry.silentServers(draft);
  }

  /** Returns null if the request may depend on anything. */
  static @Nullable OverdueDependencies of(Draft draft, Request request) {
    StoredAnswer first =
        request.key() == null ? null : IdempotentRequests.firstAnswer(draft, request.key());
    OverdueDependencies search =
        new OverdueDependencies(draft, first == null || draft.level < Level.FOURTH);
    search.command(request.command());
    if (request.command() instanceof Guarded guarded) {
      guarded.guards().forEach(search::guard);
    }

    if (first != null) {
      search.answer(first);
    }
    return search.examined > EXAMINED_MAX ? null : search;
  }

  private void command(Command command) {
    switch (command) {
      case Command.Put put -> put(put.key(), put.lease());
      case Command.Delete delete -> key(delete.key());
      case Command.DeletePrefix delete -> range(KeyRange.prefix(delete.prefix()));
      case Command.Add add -> key(add.key());
      case Command.Txn txn -> transaction(txn.transaction());
      case Command.Revert revert -> revert(revert);
      case Command.Undo undo -> undo(undo);
      case Command.NamedLeaseGrant grant -> lease(new LeaseId(0, grant.name()));
      case Command.Renew renew -> renew.renewals().forEach(this::renewal);
      case Command.LeaseRevoke revoke -> lease(revoke.lease());
      case Command.LockAcquire acquire -> acquire(acquire);
      case Command.LockRelease release -> grant(release.name(), release.grant());
      case Command.ReleaseAfter release -> grant(release.name(), release.grant());
      case Command.RenewWithTtl renew -> renewal(renew.renewal());
      case Command.ForgetJob _, Command.PauseJob _, Command.FailStart _ -> {}
      case Command.BreakDeadlock broken -> ticket(broken.cycle().first().ticket());
      case Command.CancelWait cancel -> ticket(cancel.ticket());
      case Command.ConfirmWaiter answer -> {
        ticket(answer.ticket());
        server(answer.server());
      }
      case Command.ServerAlive alive -> server(alive.server());
      // The command can raise the time after which a node is silent.
      case Command.SetLimits _ -> servers.addAll(silentServers);
      case Command.LockForce force -> lock(force.name());
      case Command.Proclaim proclaim -> grant(proclaim.name(), proclaim.claim());
      case Command.Transfer transfer -> grant(transfer.name(), transfer.claim());
      case Command.LeaseWorkerId worker -> pool(worker.name());
      case Command.RemovePool remove -> pool(remove.name());
      case Command.ClaimOnce claim -> periods(claim.name());
      case Command.FinishOnce finish -> periods(finish.name());
      case Command.RemoveOnce remove -> periods(remove.name());
      case Command.OfShards shards -> group(shards);
      case Command.OfTree tree -> sessionOf(tree);
      case Command.LeaseGrant _,
          Command.ReserveIds _,
          Command.TakeIds _,
          Command.SetSequence _,
          Command.AdvanceFence _,
          Command.ArriveLatch _,
          Command.RemoveLatch _,
          Command.ReopenPeriod _,
          Command.ServerGone _,
          Command.AnnounceAddress _,
          Command.PublishKey _,
          Command.SetLeaderZone _,
          Command.Compact _,
          Command.EtcdCompact _,
          Command.RaiseRevision _,
          Command.SetQuota _,
          Command.ClaimBackup _,
          Command.ReportBackup _,
          Command.RetireBackups _,
          Command.FirstQuota _,
          Command.ChangeAccess _,
          Command.RaiseLevel _ -> {}
    }
  }

  /** A revert can attach keys to the leases that they had at the target revision. */
  private void revert(Command.Revert revert) {
    KeyRange range = KeyRange.prefix(revert.prefix());
    if (draft.level < Level.FOURTH) {
      examined = EXAMINED_MAX + 1;
    } else if (readsRanges && draft.log().ofKeys(range).contains(revert.toRevision())) {
      range(range);
      range(draft.log().keysAt(revert.toRevision(), draft.meter), range);
    }
  }

  private void undo(Command.Undo undo) {
    if (!readsRanges || !draft.log().contains(undo.revision())) {
      return;
    }
    UndoSteps steps = draft.undoSteps(undo.revision());
    List<Event> events = undo.isStep() ? steps.eventsFrom(undo.from()) : steps.events();
    for (int i = 0; i < events.size() && mayExamine(1); i++) {
      if (events.get(i) instanceof Event.OfKey change) {
        KeyRecord previous = change.previous();
        key(change.key());
        lease(previous == null ? null : previous.meta().lease());
      }
    }
  }

  /** The requests of a silent node must end before a contact makes them eligible again. */
  private void server(Server server) {
    if (silentServers.contains(server)) {
      servers.add(server);
    }
  }

  /** The answer to a retry reports the leases that the first attempt created or renewed. */
  private void answer(StoredAnswer first) {
    for (LeaseId id : draft.leases.live(new LeaseId(first.index() - 1, Long.MAX_VALUE)).keys()) {
      if (id.index() != first.index()) {
        break;
      }
      lease(id);
    }
    if (first.result() instanceof Result.Renewed renewed) {
      for (RenewalResult result : renewed.results()) {
        if (result instanceof RenewalResult.Alive alive) {
          lease(alive.lease());
        } else if (result instanceof RenewalResult.Held(Result.LockGranted granted)) {
          lease(granted.lease());
        }
      }
    }
  }

  private void transaction(Transaction transaction) {
    for (Compare condition : transaction.conditions()) {
      switch (condition) {
        case Compare.Keys keys -> range(keys.range());
        case Compare.Existence existence -> range(existence.range());
        case Compare.LockHeld held -> guard(held.guard());
        case Compare.LeaseAlive alive -> lease(alive.lease());
        case Compare.FenceAt _ -> {}
      }
    }
    transaction.then().forEach(this::operation);
    List<Operation> otherwise = transaction.otherwise();
    if (otherwise != null) {
      otherwise.forEach(this::operation);
    }
  }

  private void operation(Operation operation) {
    switch (operation) {
      case Operation.Put put -> put(put.key(), put.lease());
      case Operation.Rewrite rewrite -> put(rewrite.key(), rewrite.lease());
      case Operation.Add add -> key(add.key());
      case Operation.Get get -> range(get.range());
      case Operation.Delete delete -> range(delete.range());
      case Operation.Find find -> range(find.query().range());
      case Operation.Nested nested -> transaction(nested.transaction());
    }
  }

  private void renewal(Renewal renewal) {
    switch (renewal) {
      case Renewal.OfLease(LeaseId id) -> lease(id);
      case Renewal.OfGrant(LockName name, GrantReference reference) -> {
        if (!isHeld(name, reference)) {
          grant(name, reference);
        }
      }
      case Renewal.OfKey(Bytes key) -> key(key);
      case Renewal.OfSession renewed -> session(renewed.session());
      case Renewal.OfTicket(LockName _, TicketId ticket) -> ticket(ticket);
    }
  }

  /** The holder of a live grant must not wait for the other clients of its lock. */
  private boolean isHeld(LockName name, GrantReference reference) {
    Lock lock = draft.locks.get(name);
    if (draft.level < Level.FOURTH
        || lock == null
        || reference instanceof GrantReference.ByToken(long token) && lock.ambiguous(token)) {
      return false;
    }
    Grant grant = LockCommands.currentGrant(draft, lock, reference);
    return grant != null
        && !draft.rules.due(draft.now, draft.leases.require(grant.lease()).deadlineMillis());
  }

  private void acquire(Command.LockAcquire acquire) {
    acquire.names().forEach(this::lock);
    server(acquire.server());
    if (acquire.leaseSource() instanceof LeaseSource.ExistingLease(LeaseId id)) {
      lease(id);
    }
  }

  private void guard(LockGuard guard) {
    LockName name = guard.kind().lockName(guard.name());
    if (guard.kind() == GuardKind.SHARD) {
      ShardGrant grant = Guards.shardGrant(draft, guard);
      lease(grant == null ? null : grant.lease());
    } else if (name == null) {
      periods(guard.name());
    } else if (!Guards.holds(draft, guard)
        || !isHeld(name, new GrantReference.ByToken(guard.token()))) {
      lock(name);
    }
  }

  private void grant(LockName name, GrantReference reference) {
    lock(name);
    if (reference instanceof GrantReference.ByLease(LeaseId id)) {
      lease(id);
    }
  }

  private void ticket(TicketId ticket) {
    draft.tickets.locksOf(ticket).forEach(this::lock);
  }

  private void lock(LockName name) {
    Lock lock = examinedLocks.add(name) ? draft.locks.get(name) : null;
    if (lock != null && mayExamine((long) lock.grants().size() + lock.queue().size())) {
      lock.grants().first(lock.grants().size()).forEach(grant -> lease(grant.lease()));
      lock.queue().first(lock.queue().size()).forEach(this::waiter);
      if (Expiry.isDelayDue(draft, lock)) {
        delays.add(name);
      }
    }
  }

  private void waiter(Waiter waiter) {
    lease(waiter.lease());
    if (draft.rules.due(draft.now, waiter.deadlineMillis())) {
      waits.add(waiter);
    }
    if (Expiry.isConfirmationDue(draft, waiter)) {
      confirmations.add(waiter);
    }
    if (waiter.requests().stream().anyMatch(this::isOfSilentServer)) {
      ofSilentServers.add(waiter);
    }
  }

  boolean isOfSilentServer(WaitingRequest request) {
    return silentServers.stream().anyMatch(request::endsWith);
  }

  private void periods(Bytes name) {
    leasesOf(draft.latchesAndPeriods.once(name).running(), OncePeriods.Claimed::lease);
  }

  private void group(Command.OfShards command) {
    switch (command) {
      case Command.ReleaseShards release -> lease(release.lease());
      case Command.GiveBackShards give -> {
        lease(give.lease());
        workers(give.group());
      }
      case Command.JoinGroup _,
          Command.DrainWorkers _,
          Command.ResizeGroup _,
          Command.RemoveWorker _,
          Command.DeleteGroup _ ->
          workers(command.group());
    }
  }

  private void workers(Bytes name) {
    ShardGroup group = draft.shards.groups().get(name);
    if (group != null) {
      leasesOf(group.workers(), ShardWorker::lease);
    }
  }

  private void pool(Bytes name) {
    leasesOf(draft.workers.pool(name, 0).slots(), WorkerPool.Slot::lease);
  }

  private <V> void leasesOf(OrderedMap<?, V> holders, Function<V, @Nullable LeaseId> leaseOf) {
    if (mayExamine(holders.size())) {
      for (V holder : holders.values()) {
        lease(leaseOf.apply(holder));
      }
    }
  }

  private void put(Bytes key, LeaseBinding binding) {
    key(key);
    if (binding instanceof LeaseBinding.Attach(LeaseId id)) {
      lease(id);
    }
  }

  private void range(KeyRange range) {
    if (readsRanges) {
      range(draft.keys, range);
    }
  }

  private void range(KeySpace keys, KeyRange range) {
    draft.meter.search(range.from());
    long count = keys.count(range);
    if (count > 0 && mayExamine(count)) {
      keys.first(range, count).forEach(record -> lease(record.meta().lease()));
    }
  }

  private void key(Bytes key) {
    KeyRecord record = draft.keys.get(key);
    if (record != null) {
      lease(record.meta().lease());
    }
  }

  private boolean mayExamine(long count) {
    examined += count;
    return examined <= EXAMINED_MAX;
  }

  /** A command depends only on its own session: it is safe that other nodes end late. */
  private void sessionOf(Command.OfTree command) {
    switch (command) {
      case OpenSession _, RevertNodes _, ImportNodes _, EditNodes _, AddPart _ -> {}
      case RemoveSession remove -> session(remove.session());
      case ResumeSession resume -> session(resume.session());
      case CloseSession close -> session(close.session());
      case WriteTree write -> session(write.session());
    }
  }

  private void session(long id) {
    draft.meter.search(2);
    Session session = draft.tree.session(id);
    Lease lease = session == null ? null : draft.leases.require(session.lease());
    if (lease != null && draft.rules.due(draft.now, lease.deadlineMillis())) {
      leases.add(lease);
    }
  }

  private void lease(@Nullable LeaseId id) {
    draft.meter.search(1);
    Lease lease = id == null ? null : draft.leases.get(id);
    if (lease != null && draft.rules.due(draft.now, lease.deadlineMillis())) {
      leases.add(lease);
    } else if (id != null && lease == null && draft.level >= Level.FOURTH) {
      // The id can be that of the lease which a waiter gets with its lock.
      ticket(new TicketId(id.index(), id.nonce()));
    }
  }
}
