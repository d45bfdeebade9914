package io.lockstep.sim;

import io.lockstep.kv.apply.EntryApplier;
import io.lockstep.kv.apply.SafetyRules;
import io.lockstep.kv.apply.State;
import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.GrantReference.ByLease;
import io.lockstep.kv.command.GuardKind;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.LockGuard;
import io.lockstep.kv.command.RenewalResult;
import io.lockstep.kv.command.RenewalResult.Alive;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.RequestCodec;
import io.lockstep.kv.command.RequestKey;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Stamp;
import io.lockstep.kv.command.TicketId;
import io.lockstep.kv.command.TreeResult;
import io.lockstep.kv.lease.Lease;
import io.lockstep.kv.shard.ShardGroup;
import io.lockstep.kv.tree.Session;
import io.lockstep.kv.watch.Event;
import io.lockstep.kv.watch.Revision;
import io.lockstep.raft.Entry;
import io.lockstep.raft.EntryKind;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.sim.check.ExactlyOnce;
import io.lockstep.raft.sim.check.WatchCompleteness;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Examines each entry that any node applies, with its changes, and checks the contract:
 *
 * <ul>
 *   <li>all nodes have the same result for an entry;
 *   <li>revisions have no gap, and their events are in order;
 *   <li>a lease ends after its deadline in cluster time, neither before nor much later;
 *   <li>locks, elections and permits have the right holders: see {@link HolderWitness};
 *   <li>locks are granted in the right order: see {@link TurnWitness};
 *   <li>a worker id has one owner, and is not leased again at once after its lease expired;
 *   <li>each claim of a period has an event, and so has its end, and work that is done is not
 *       claimed again;
 *   <li>a guarded write succeeds only with the token of the present grant;
 *   <li>sequences and fences only increase;
 *   <li>each revision has a time, and times never go backwards;
 *   <li>a retry of an acquire request never creates a second waiter.
 * </ul>
 *
 * <p>The witness does not rely on the rules of the state machine: it keeps deadlines, holders and
 * tokens itself.
 */
final class Witness {
  private final EntryApplier applier;
  private final List<AppliedResult> results = new ArrayList<>();
  private final Map<LeaseId, Long> deadlines = new TreeMap<>();
  private final Map<LeaseId, Long> expiredAt = new TreeMap<>();
  private final Set<LeaseId> withFixedDeadline = new TreeSet<>();
  private final Map<String, TicketId> tickets = new TreeMap<>();
  private final Map<String, List<Long>> effects = new TreeMap<>();
  private final List<WatchCompleteness.Frame> changes = new ArrayList<>();
  private final IdHistory ids = new IdHistory();
  private final HolderWitness holders =
      new HolderWitness(deadlines, this::timeToLive, this::trueTime, this::check);
  private final WorkerWitness workers = new WorkerWitness(this::check);
  private final PeriodWitness periods = new PeriodWitness(this::check);
  private final ShardWitness shards = new ShardWitness();
  private final Set<LeaseId> ofSessions = new TreeSet<>();
  private Consumer<State> observer = _ -> {};
  private State state = State.EMPTY;
  private long lastTimeMillis;
  private LongSupplier now = () -> 0;
  private BiConsumer<String, String> fail = (property, detail) -> {};

  Witness(SafetyRules rules) {
    applier = new EntryApplier(rules);
  }

  /** Sets the clock for true time, and the receiver of violations. */
  void attach(LongSupplier trueTime, BiConsumer<String, String> violation) {
    now = trueTime;
    fail = violation;
  }

  /** Passes on the state after each entry, as soon as the first node has applied that entry. */
  void observe(Consumer<State> applied) {
    observer = applied;
  }

  private void check(boolean holds, String property, String detail) {
    if (!holds) {
      fail.accept(property, detail);
    }
  }

  IdHistory ids() {
    return ids;
  }

  HolderWitness holders() {
    return holders;
  }

  ShardWitness shards() {
    return shards;
  }

  /** The group after the last entry that any node has applied; null if it does not exist. */
  @Nullable ShardGroup group(Bytes name) {
    return state.shards().groups().get(name);
  }

  private long trueTime() {
    return now.getAsLong();
  }

  /**
   * Returns 0 for a lease that has ended already, because the entry that created it also ended it.
   */
  private long timeToLive(LeaseId id) {
    Lease lease = state.leases().get(id);
    return lease == null ? 0 : lease.ttlMillis();
  }

  /** Returns the index of the last entry that any node has applied. */
  long lastIndex() {
    return results.size();
  }

  /** A node has applied an entry with this result. */
  void applied(NodeId node, Entry entry, AppliedResult applied) {
    long next = results.size() + 1L;
    if (entry.index() < next) {
      AppliedResult first = results.get((int) entry.index() - 1);
      check(first.equals(applied), "one entry has one answer", node + ": " + applied + " " + first);
      return;
    }
    check(entry.index() == next, "entries are applied in order", node + " " + entry.id());
    results.add(applied);
    long before = state.revision();
    EntryApplier.Step step = applier.apply(state, entry);
    state = step.state();
    check(step.applied().equals(applied), "apply is a function", node + ": " + applied);
    Request request =
        entry.kind() == EntryKind.COMMAND ? RequestCodec.decode(entry.payload()) : null;
    Command command = request == null ? null : request.command();
    checkTicket(request, applied.result());
    newLeases(entry, command, applied);
    if (!applied.replayed()) {
      holders.turns().beginEntry(command, applied.result());
    }
    for (long revision = before + 1; revision <= state.revision(); revision++) {
      checkEvents(revision, entry, command);
      checkStamp(state.log().at(revision).stamp(), request);
    }
    if (!applied.replayed()) {
      holders.applied(command, applied.result(), entry.clusterTimeMillis());
    }
    holders.turns().endEntry(state.locks(), entry.clusterTimeMillis());
    checkGuards(command, applied);
    checkLeaseEnds(entry, command);
    observer.accept(state);
  }

  /** All results of an acquire request with the same key must have the same ticket. */
  private void checkTicket(@Nullable Request request, Result result) {
    RequestKey key = request == null ? null : request.key();
    TicketId ticket =
        switch (result) {
          case Result.LockGranted granted -> granted.ticket();
          case Result.LockQueued queued -> queued.ticket();
          default -> null;
        };
    if (key != null && ticket != null) {
      TicketId first = tickets.putIfAbsent(key.scope() + "/" + key.text().utf8(), ticket);
      check(
          first == null || first.equals(ticket),
          "a retry keeps its place in the queue",
          key + ": " + first + ", then " + ticket);
    }
  }

  private void newLeases(Entry entry, @Nullable Command command, AppliedResult applied) {
    if (applied.replayed()) {
      return;
    }
    long stamp = entry.clusterTimeMillis();
    if (applied.result() instanceof Result.LeaseGranted granted) {
      deadlines.put(granted.lease(), stamp + granted.ttlMillis());
    } else if (applied.result() instanceof TreeResult.Connected connected) {
      // The level `zookeeper` checks the end of a session against the view of its client.
      ofSessions.add(Session.leaseOf(connected.session()));
    } else if (applied.result() instanceof Result.PeriodClaimed claimed) {
      deadlines.put(claimed.lease(), stamp + claimed.ttlMillis());
    } else if (applied.result() instanceof Result.GroupJoined joined) {
      deadlines.put(joined.lease(), stamp + joined.ttlMillis());
    } else if (applied.result() instanceof Result.WorkerRemoved(LeaseId lease, _)
        && lease != null) {
      withFixedDeadline.add(lease);
    } else if (applied.result() instanceof Result.WorkerLeased worker
        && command instanceof Command.LeaseWorkerId request) {
      deadlines.put(worker.lease(), stamp + worker.ttlMillis());
      workers.leased(request.name(), worker, stamp);
    } else if (applied.result() instanceof Result.Renewed renewed) {
      for (RenewalResult renewal : renewed.results()) {
        Alive alive = alive(renewal);
        if (alive != null && !ofSessions.contains(alive.lease())) {
          Long before = deadlines.get(alive.lease());
          check(
              before != null && before >= stamp,
              "an ended lease is not renewed",
              alive.lease() + " until " + before + " at " + stamp);
          long ttl =
              command instanceof Command.RenewWithTtl renew ? renew.ttlMillis() : alive.ttlMillis();
          if (!withFixedDeadline.contains(alive.lease())) {
            deadlines.put(alive.lease(), stamp + ttl);
          }
        }
      }
    } else if (applied.result() instanceof Result.LockReleased
        && command instanceof Command.ReleaseAfter(_, ByLease(LeaseId lease), long delayMillis)) {
      withFixedDeadline.add(lease);
      deadlines.computeIfPresent(lease, (_, before) -> Math.min(before, stamp + delayMillis));
    }
  }

  /** Returns the lease that was renewed, directly or through a grant; null if there is none. */
  static @Nullable Alive alive(RenewalResult result) {
    return switch (result) {
      case Alive alive -> alive;
      case RenewalResult.Held(Result.LockGranted grant) ->
          new Alive(grant.lease(), grant.ttlMillis(), grant.expiresInMillis());
      case RenewalResult.Polled polled -> null;
      case RenewalResult.Refused refused -> null;
    };
  }

  private void checkStamp(Stamp stamp, @Nullable Request request) {
    // The entry that raises the level first ends what has expired, under the earlier rules.
    boolean precedesRaise =
        lastTimeMillis == 0 && request != null && request.command() instanceof Command.RaiseLevel;
    check(
        precedesRaise || stamp.isKnown() == state.level() >= Level.THIRD,
        "revisions have times",
        stamp.toString());
    check(stamp.timeMillis() >= lastTimeMillis, "times never go backwards", stamp.toString());
    check(
        stamp.author().isEmpty()
            || request != null && request.principal().startsWith(stamp.author()),
        "the author sent the request",
        stamp.toString());
    lastTimeMillis = stamp.timeMillis();
  }

  private void checkEvents(long number, Entry entry, @Nullable Command command) {
    long stamp = entry.clusterTimeMillis();
    Revision revision = state.log().at(number);
    int ordinal = 0;
    for (Event event : revision.events()) {
      check(
          event.revision() == number && event.ordinal() == ordinal++,
          "the event log is complete and in order",
          "event " + event.ordinal() + " of " + event.revision() + " in " + number);
      switch (event) {
        case Event.OfKey key -> {
          if (key.current() != null
              && key.change() == Event.KeyChange.PUT
              && !key.current().key().equals(BookingClient.COUNTER)) {
            effects
                .computeIfAbsent(key.current().value().utf8(), v -> new ArrayList<>(1))
                .add(number);
          }
        }
        case Event.OfLock lock -> holders.lock(lock, stamp);
        case Event.OfElection election -> holders.election(election, command, stamp);
        case Event.OfSemaphore semaphore -> holders.semaphore(semaphore, stamp);
        case Event.OfLease lease -> {}
        case Event.OfMember _, Event.OfNode _ -> {}
        case Event.OfShard shard -> shards.observe(shard);
        case Event.OfOnce once -> periods.observe(once);
        case Event.OfNumber rise ->
            check(ids.hasRisen(rise), "sequences and fences only rise", rise.toString());
      }
    }
    List<String> texts =
        revision.events().stream()
            .filter(event -> !(event instanceof Event.OfNode))
            .map(SystemWatcher::text)
            .toList();
    changes.add(new WatchCompleteness.Frame(number, texts));
    check(ordinal > 0, "the event log is complete and in order", number + " is empty");
  }

  private void checkGuards(@Nullable Command command, AppliedResult applied) {
    if (command instanceof Command.Put put
        && applied.result() instanceof Result.KeyPut
        && !applied.replayed()) {
      for (LockGuard guard : put.guards()) {
        check(
            guard.kind() == GuardKind.SHARD
                ? shards.isHeldUnder(guard.name(), guard.token())
                : holders.isHeldUnder(guard.name(), guard.token()),
            "a guarded write needs the present token",
            guard.toString());
      }
    }
  }

  /** Checks that exactly the leases that should have ended did end. */
  private void checkLeaseEnds(Entry entry, @Nullable Command command) {
    long stamp = entry.clusterTimeMillis();
    for (Map.Entry<LeaseId, Long> deadline : List.copyOf(deadlines.entrySet())) {
      boolean runs = state.leases().get(deadline.getKey()) != null;
      boolean due = stamp > deadline.getValue();
      if (runs) {
        check(!due, "a lease ends when it is due", deadline + " at " + stamp);
        continue;
      }
      boolean ended =
          command instanceof Command.LeaseRevoke revoke && revoke.lease().equals(deadline.getKey())
              || command instanceof Command.LockRelease
              || command instanceof Command.CancelWait
              || command instanceof Command.LockForce
              || command instanceof Command.Transfer
              || command instanceof Command.FinishOnce;
      check(due || ended, "a lease runs for its whole time", deadline + " gone at " + stamp);
      if (!ended) {
        expiredAt.put(deadline.getKey(), now.getAsLong());
      }
      workers.ended(deadline.getKey(), due, stamp);
      deadlines.remove(deadline.getKey());
    }
  }

  /** Returns the true time at which the lease expired, as first seen; null if it did not. */
  @Nullable Long expiredAt(LeaseId lease) {
    return expiredAt.get(lease);
  }

  /** Reports which values were put, and how often. */
  void effects(ExactlyOnce checker) {
    effects.forEach((value, revisions) -> revisions.forEach(r -> checker.effect(value, r)));
  }

  /** Returns the revision after the last entry that any node has applied. */
  long revision() {
    return state.revision();
  }

  /** Returns the changes of each revision, in order. */
  List<WatchCompleteness.Frame> changes() {
    return changes;
  }

  /** Returns a hash of the state after the last entry that any node has applied. */
  long digest() {
    return state.digest();
  }
}
