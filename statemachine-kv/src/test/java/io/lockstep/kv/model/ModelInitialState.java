package io.lockstep.kv.model;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.kv.KvView;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LockMode;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.lease.LeaseView;
import io.lockstep.kv.member.MemberRole;
import io.lockstep.kv.watch.Event;
import io.lockstep.kv.watch.Event.ElectionChange;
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
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The state that a client gets by applying all changes since the start. A watch with {@code
 * initial} must begin with the same state.
 */
public final class ModelInitialState {
  private static final List<NodeId> FIRST_MEMBERS = List.of(new NodeId("f1"), new NodeId("f2"));

  /** The grants of a lock by lease, and its latest event. */
  private static final class Held {
    final TreeMap<LeaseId, Event> grants = new TreeMap<>();
    Event latest;
  }

  private final KvModel model;
  private final TreeMap<LockName, Held> locks = new TreeMap<>();
  private final Map<NumberKind, TreeMap<Bytes, Long>> numbers = new TreeMap<>();

  /** The claims of unfinished periods, by token. */
  private final TreeMap<Long, Event.OfOnce> claims = new TreeMap<>();

  private final ModelShardWatch shards = new ModelShardWatch();

  private long lastRevision = 1;

  /** Selects the topic to compare name by name. Doing that for all topics would be too slow. */
  private int comparisons;

  public ModelInitialState(KvModel model) {
    this.model = model;
  }

  /** Checks the initial state of each topic. */
  public void compare(KvView view) {
    for (; lastRevision < model.revision(); lastRevision++) {
      model.history.at(lastRevision + 1).events().forEach(this::apply);
    }
    Topic[] topics = Topic.values();
    Topic topicOfNames = topics[comparisons++ % topics.length];
    for (Topic topic : topics) {
      List<InitialStateItem> expected = expected(topic, view);
      List<InitialStateItem> actual =
          readAll(view.initialStateUnder(topic, Bytes.EMPTY, FIRST_MEMBERS));
      assertEquals(sorted(expected), sorted(actual), () -> "initial state of " + topic);
      if (topic == topicOfNames) {
        compareNames(view, topic, actual);
      }
    }
    for (Bytes group : model.shards.groups.keySet()) {
      for (LeaseId lease : model.leases.running.keySet()) {
        Selection.OfWorker worker = new Selection.OfWorker(group, lease);
        assertEquals(
            sorted(shards.initialState(model.revision(), worker)),
            sorted(readAll(view.initialStateOf(worker))),
            "initial state of a worker");
      }
    }
  }

  /** Checks that reading by name or by prefix returns the matching items of {@code all}. */
  private static void compareNames(KvView view, Topic topic, List<InitialStateItem> all) {
    TreeMap<Bytes, List<InitialStateItem>> byName = new TreeMap<>();
    for (InitialStateItem item : all) {
      byName.computeIfAbsent(name(item), name -> new ArrayList<>()).add(item);
    }
    byName.forEach((name, ofName) -> {
      assertEquals(
          ofName, readAll(view.initialState(topic, name, FIRST_MEMBERS)), "state of one name");
      Bytes prefix = name.slice(0, name.length() - 1);
      List<InitialStateItem> ofPrefix = new ArrayList<>(all);
      ofPrefix.removeIf(item -> !name(item).startsWith(prefix));
      assertEquals(
          ofPrefix,
          readAll(view.initialStateUnder(topic, prefix, FIRST_MEMBERS)),
          "state of a prefix");
    });
  }

  private static List<InitialStateItem> readAll(InitialStateCursor cursor) {
    List<InitialStateItem> items = new ArrayList<>();
    boolean more = true;
    while (more) {
      int before = items.size();
      more = cursor.step(items::add);
      assertEquals(
          items.size() > before ? before + 1 : before,
          items.size(),
          "a step reads at most one item");
    }
    return items;
  }

  private static Bytes name(InitialStateItem item) {
    return switch (item) {
      case InitialStateItem.AsEvent(Event event) -> Topic.name(event);
      case InitialStateItem.LiveLease(LeaseId lease) -> Bytes.utf8(lease.toString());
    };
  }

  private static List<String> sorted(List<InitialStateItem> all) {
    return all.stream().map(InitialStateItem::toString).sorted().toList();
  }

  private void apply(Event event) {
    switch (event) {
      case Event.OfLock e -> apply(LockName.lock(e.name()), e.change(), e.lease(), e);
      case Event.OfSemaphore e -> apply(LockName.semaphore(e.name()), e.change(), e.lease(), e);
      case Event.OfElection e ->
          apply(
              LockName.election(e.name()),
              switch (e.change()) {
                case ELECTED, VALUE -> LockChange.ACQUIRED;
                case VACANT -> LockChange.RELEASED;
                case CANDIDATES -> LockChange.QUEUE;
              },
              e.lease(),
              e);
      case Event.OfNumber e ->
          numbers.computeIfAbsent(e.kind(), kind -> new TreeMap<>()).put(e.name(), e.value());
      case Event.OfOnce e -> {
        switch (e.change()) {
          case CLAIMED -> claims.put(e.token(), e);
          case DONE, FREED -> claims.remove(e.token());
        }
      }
      case Event.OfShard e -> shards.apply(e);
      case Event.OfKey e -> {}
      case Event.OfLease e -> {}
      case Event.OfMember _, Event.OfNode _ -> {}
    }
  }

  private void apply(LockName name, LockChange change, LeaseId lease, Event event) {
    Held held = locks.computeIfAbsent(name, unknown -> new Held());
    held.latest = event;
    switch (change) {
      case ACQUIRED -> held.grants.put(lease, event);
      case RELEASED, EXPIRED, FORCED -> held.grants.remove(lease);
      case QUEUE -> {}
    }
  }

  private List<InitialStateItem> expected(Topic topic, KvView view) {
    List<InitialStateItem> all = new ArrayList<>();
    switch (topic) {
      case LOCK, ELECTION, SEMAPHORE ->
          locks.forEach((name, held) -> {
            if (name.kind().name().equals(topic.name())) {
              addHolders(all, held);
            }
          });
      case LEASE ->
          model.leases.running.forEach((id, lease) -> {
            LeaseView shown = view.lease(id, 1);
            long held = shown.keyCount() + shown.locks().size() + shown.waitingFor().size();
            if (held > 0 || model.latchesAndPeriods.isClaim(id) || model.shards.isWorker(id)) {
              all.add(new InitialStateItem.LiveLease(id));
            }
          });
      case FENCE -> addNumbers(all, NumberKind.FENCE);
      case SEQUENCE -> addNumbers(all, NumberKind.SEQUENCE);
      case ONCE -> claims.values().forEach(e -> addClaim(all, e.name(), e.period(), e.token()));
      case MEMBER -> addMembers(all);
      case SHARD ->
          all.addAll(
              shards.initialState(model.revision(), new Selection.Prefix(topic, Bytes.EMPTY)));
    }
    return all;
  }

  private void addNumbers(List<InitialStateItem> all, NumberKind kind) {
    numbers
        .getOrDefault(kind, new TreeMap<>())
        .forEach((name, value) -> add(all, kind, name, value));
  }

  private void add(List<InitialStateItem> all, NumberKind kind, Bytes name, long value) {
    all.add(
        new InitialStateItem.AsEvent(new Event.OfNumber(model.revision(), 0, kind, name, value)));
  }

  private void addClaim(List<InitialStateItem> all, Bytes name, Bytes period, long token) {
    all.add(
        new InitialStateItem.AsEvent(
            new Event.OfOnce(model.revision(), 0, OnceChange.CLAIMED, name, period, token)));
  }

  private void addMembers(List<InitialStateItem> all) {
    TreeMap<NodeId, MemberRole> roles = new TreeMap<>(model.members.roles);
    if (roles.isEmpty()) {
      FIRST_MEMBERS.forEach(id -> roles.put(id, MemberRole.VOTER));
    }
    roles.forEach((id, role) ->
        all.add(
            new InitialStateItem.AsEvent(
                new Event.OfMember(
                    model.revision(),
                    0,
                    MemberChange.ADDED,
                    id,
                    role,
                    model.members.addresses.getOrDefault(id, "")))));
  }

  private void addHolders(List<InitialStateItem> all, Held held) {
    held.grants.values().forEach(grant -> all.add(presentGrant(grant, held.latest)));
    if (held.grants.isEmpty() && queueOf(held.latest) > 0) {
      all.add(withoutHolder(held.latest));
    }
  }

  private static long queueOf(Event event) {
    return switch (event) {
      case Event.OfLock e -> e.queueLength();
      case Event.OfElection e -> e.candidates();
      case Event.OfSemaphore e -> e.queueLength();
      default -> throw new AssertionError("not the event of a lock: " + event);
    };
  }

  /** The event of a grant, with the current length of the queue. */
  private InitialStateItem presentGrant(Event grant, Event latest) {
    long revision = model.revision();
    return new InitialStateItem.AsEvent(
        switch (grant) {
          case Event.OfLock e ->
              new Event.OfLock(
                  revision,
                  0,
                  LockChange.ACQUIRED,
                  e.name(),
                  e.mode(),
                  e.token(),
                  e.owner(),
                  e.lease(),
                  queueOf(latest),
                  "",
                  null);
          case Event.OfElection e ->
              new Event.OfElection(
                  revision,
                  0,
                  ElectionChange.ELECTED,
                  e.name(),
                  e.token(),
                  e.owner(),
                  e.lease(),
                  e.value(),
                  queueOf(latest),
                  null);
          case Event.OfSemaphore e ->
              new Event.OfSemaphore(
                  revision,
                  0,
                  LockChange.ACQUIRED,
                  e.name(),
                  e.token(),
                  e.owner(),
                  e.lease(),
                  e.permits(),
                  ((Event.OfSemaphore) latest).permitsHeld(),
                  queueOf(latest),
                  null);
          default -> throw new AssertionError("not the event of a grant: " + grant);
        });
  }

  /** The event of a free lock that has waiters. */
  private InitialStateItem withoutHolder(Event latest) {
    long revision = model.revision();
    long queue = queueOf(latest);
    return new InitialStateItem.AsEvent(
        switch (latest) {
          case Event.OfLock e ->
              new Event.OfLock(
                  revision,
                  0,
                  LockChange.QUEUE,
                  e.name(),
                  LockMode.EXCLUSIVE,
                  0,
                  "",
                  null,
                  queue,
                  "",
                  null);
          case Event.OfElection e ->
              new Event.OfElection(
                  revision,
                  0,
                  ElectionChange.VACANT,
                  e.name(),
                  0,
                  "",
                  null,
                  Bytes.EMPTY,
                  queue,
                  null);
          case Event.OfSemaphore e ->
              new Event.OfSemaphore(
                  revision, 0, LockChange.QUEUE, e.name(), 0, "", null, 0, 0, queue, null);
          default -> throw new AssertionError("not the event of a lock: " + latest);
        });
  }
}
