package io.lockstep.kv.apply;

import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LockKind;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.TicketId;
import io.lockstep.kv.lease.Lease;
import io.lockstep.kv.lock.Grant;
import io.lockstep.kv.lock.Lock;
import io.lockstep.kv.map.MapCursor;
import io.lockstep.kv.map.MapEntries;
import io.lockstep.kv.member.MemberEntry;
import io.lockstep.kv.member.MemberRole;
import io.lockstep.kv.primitive.OncePeriods;
import io.lockstep.kv.shard.ShardGroup;
import io.lockstep.kv.shard.ShardTable;
import io.lockstep.kv.shard.ShardWorker;
import io.lockstep.kv.watch.Event;
import io.lockstep.kv.watch.Event.LockChange;
import io.lockstep.kv.watch.Event.MemberChange;
import io.lockstep.kv.watch.Event.NumberKind;
import io.lockstep.kv.watch.Event.OnceChange;
import io.lockstep.kv.watch.InitialStateCursor;
import io.lockstep.kv.watch.InitialStateItem;
import io.lockstep.kv.watch.Selection;
import io.lockstep.kv.watch.Topic;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.bytes.Bytes;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads the objects of a topic that exist in one state. A watch reports these objects before the
 * first change. Each step takes at most O(log n), because it reads only one holder of a lock, even
 * if the lock has many. A step in a group reads the shards of one worker.
 */
public final class InitialStateReader {
  private final State state;
  private final List<NodeId> founders;

  /**
   * Creates a reader of {@code state}.
   *
   * @param founders the first members of the cluster. They are needed because the state lists no
   *     members until the first membership change
   */
  public InitialStateReader(State state, List<NodeId> founders) {
    this.state = state;
    this.founders = founders;
  }

  /**
   * The object with this name. Locks, elections, semaphores, fences and sequences are reported even
   * if they were never used: a free lock is reported with the length of its queue, and a free
   * election as vacant.
   */
  public InitialStateCursor one(Topic topic, Bytes name) {
    return switch (topic) {
      case LOCK -> holders(lock(LockName.lock(name)));
      case ELECTION -> holders(lock(LockName.election(name)));
      case SEMAPHORE -> holders(lock(LockName.semaphore(name)));
      case LEASE -> {
        LeaseId id = LeaseId.parse(name.utf8());
        Lease lease = id == null ? null : state.leases().get(id);
        yield lease == null ? InitialStateCursor.NONE : liveLease(lease);
      }
      case FENCE -> number(NumberKind.FENCE, name, state.sequencesAndFences().fence(name));
      case SEQUENCE ->
          number(NumberKind.SEQUENCE, name, state.sequencesAndFences().sequence(name).next());
      case ONCE -> claims(name, state.latchesAndPeriods().once(name));
      case MEMBER -> members(id -> id.equals(name));
      case SHARD -> {
        ShardGroup group = state.shards().groups().get(name);
        yield group == null ? InitialStateCursor.NONE : group(group, group.workerList());
      }
    };
  }

  /**
   * All objects whose name starts with {@code prefix}. Skips locks that have neither holders nor
   * waiters, and names that were never used.
   */
  public InitialStateCursor all(Topic topic, Bytes prefix) {
    return switch (topic) {
      case LOCK -> locks(LockKind.LOCK, prefix);
      case ELECTION -> locks(LockKind.ELECTION, prefix);
      case SEMAPHORE -> locks(LockKind.SEMAPHORE, prefix);
      case LEASE -> {
        MapCursor<LeaseId, Lease> leases = state.leases().live().cursor();
        yield concat(
            leases::nextValue,
            lease -> isNamed(lease.id(), prefix) ? liveLease(lease) : InitialStateCursor.NONE);
      }
      case FENCE ->
          withPrefix(
              state.sequencesAndFences().fences(prefix),
              prefix,
              entry -> number(NumberKind.FENCE, entry.key(), entry.value()));
      case SEQUENCE ->
          withPrefix(
              state.sequencesAndFences().sequences(prefix),
              prefix,
              entry -> number(NumberKind.SEQUENCE, entry.key(), entry.value().next()));
      case ONCE ->
          withPrefix(
              state.latchesAndPeriods().onces(prefix),
              prefix,
              entry -> claims(entry.key(), entry.value()));
      case MEMBER -> members(id -> id.startsWith(prefix));
      case SHARD ->
          withPrefix(
              state.shards().groups().startingAt(prefix),
              prefix,
              entry -> group(entry.value(), entry.value().workerList()));
    };
  }

  /** A group with only the selected worker, or with none if the lease has no worker there. */
  public InitialStateCursor worker(Selection.OfWorker selection) {
    ShardGroup group = state.shards().groups().get(selection.group());
    if (group == null) {
      return InitialStateCursor.NONE;
    }
    ShardTable.WorkerName name = state.shards().leases().get(selection.lease());
    return group(
        group,
        name != null && name.group().equals(group.name())
            ? List.of(group.workers().require(name.worker()))
            : List.of());
  }

  private InitialStateCursor group(ShardGroup group, List<ShardWorker> workers) {
    long revision = state.revision();
    InitialStateCursor ofWorkers =
        concatAll(
            workers,
            worker ->
                concatAll(ShardEvents.ofWorker(revision, group, worker), event -> item(event)));
    return concatAll(List.of(item(ShardEvents.ofGroup(revision, group)), ofWorkers), part -> part);
  }

  private InitialStateCursor locks(LockKind kind, Bytes prefix) {
    MapCursor<LockName, Lock> cursor =
        state.locks().startingAt(new LockName(kind, prefix)).cursor();
    return concat(
        () -> {
          Lock next = cursor.nextValue();
          boolean matches =
              next != null && next.name().kind() == kind && next.name().text().startsWith(prefix);
          return matches ? next : null;
        },
        lock ->
            lock.grants().isEmpty() && lock.queue().isEmpty()
                ? InitialStateCursor.NONE
                : holders(lock));
  }

  private Lock lock(LockName name) {
    Lock known = state.locks().get(name);
    return known == null ? Lock.unheld(name) : known;
  }

  /** One item for each holder of the lock, or a single item if the lock is free. */
  private InitialStateCursor holders(Lock lock) {
    if (lock.grants().isEmpty()) {
      LockChange free =
          switch (lock.name().kind()) {
            case LOCK, SEMAPHORE -> LockChange.QUEUE;
            // LockEvents reports this as a vacant election.
            case ELECTION -> LockChange.RELEASED;
          };
      return lockItem(free, lock, null);
    }
    MapCursor<TicketId, Grant> grants = lock.grants().cursor();
    return concat(grants::nextValue, grant -> lockItem(LockChange.ACQUIRED, lock, grant));
  }

  private InitialStateCursor lockItem(LockChange change, Lock lock, @Nullable Grant grant) {
    return item(
        LockEvents.of(
            state.revision(),
            /* ordinal= */ 0,
            change,
            lock,
            grant,
            /* reason= */ "",
            /* times= */ null));
  }

  /** One item for a live lease if watches will report its end, otherwise no item. */
  private InitialStateCursor liveLease(Lease lease) {
    boolean reported =
        lease.holdsSomething() || state.latchesAndPeriods().workOf(lease.id()) != null;
    return reported ? item(new InitialStateItem.LiveLease(lease.id())) : InitialStateCursor.NONE;
  }

  private static boolean isNamed(LeaseId id, Bytes prefix) {
    return prefix.isEmpty() || Bytes.utf8(id.toString()).startsWith(prefix);
  }

  /** The claims of periods whose work is not finished. */
  private InitialStateCursor claims(Bytes name, OncePeriods once) {
    MapCursor<Bytes, OncePeriods.Claimed> running = once.running().cursor();
    return concat(
        running::next,
        claim ->
            item(
                new Event.OfOnce(
                    state.revision(),
                    0,
                    OnceChange.CLAIMED,
                    name,
                    claim.key(),
                    claim.value().token())));
  }

  private InitialStateCursor members(Predicate<Bytes> selected) {
    List<MemberEntry> known = state.members().members();
    Iterator<MemberEntry> members =
        known.isEmpty()
            ? founders.stream().map(id -> new MemberEntry(id, MemberRole.VOTER)).iterator()
            : known.iterator();
    return concat(
        () -> members.hasNext() ? members.next() : null,
        member ->
            selected.test(Bytes.utf8(member.id().text()))
                ? member(member)
                : InitialStateCursor.NONE);
  }

  private InitialStateCursor member(MemberEntry member) {
    String address = state.members().address(member.id());
    return item(
        new Event.OfMember(
            state.revision(),
            0,
            MemberChange.ADDED,
            member.id(),
            member.role(),
            address == null ? "" : address));
  }

  private InitialStateCursor number(NumberKind kind, Bytes name, long value) {
    return item(new Event.OfNumber(state.revision(), 0, kind, name, value));
  }

  private static <V> InitialStateCursor withPrefix(
      MapEntries<Bytes, V> entries,
      Bytes prefix,
      Function<MapCursor.Entry<Bytes, V>, InitialStateCursor> items) {
    MapCursor<Bytes, V> cursor = entries.cursor();
    return concat(
        () -> {
          MapCursor.Entry<Bytes, V> next = cursor.next();
          return next == null || !next.key().startsWith(prefix) ? null : next;
        },
        items);
  }

  private static InitialStateCursor item(Event event) {
    return item(new InitialStateItem.AsEvent(event));
  }

  private static InitialStateCursor item(InitialStateItem item) {
    return items -> {
      items.accept(item);
      return false;
    };
  }

  private static <T> InitialStateCursor concatAll(
      List<T> objects, Function<T, InitialStateCursor> itemsOf) {
    Iterator<T> rest = objects.iterator();
    return concat(() -> rest.hasNext() ? rest.next() : null, itemsOf);
  }

  /** Reads the items of several objects in turn. {@code objects} returns null at the end. */
  private static <T> InitialStateCursor concat(
      Supplier<@Nullable T> objects, Function<T, InitialStateCursor> itemsOf) {
    return new InitialStateCursor() {
      private @Nullable InitialStateCursor current;

      @Override
      public boolean step(Consumer<InitialStateItem> items) {
        InitialStateCursor cursor = current;
        if (cursor == null) {
          T next = objects.get();
          if (next == null) {
            return false;
          }
          cursor = itemsOf.apply(next);
        }
        current = cursor.step(items) ? cursor : null;
        return true;
      }
    };
  }
}
