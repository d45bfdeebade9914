package io.lockstep.kv.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.lockstep.kv.KnownRequest;
import io.lockstep.kv.KvMetrics;
import io.lockstep.kv.KvView;
import io.lockstep.kv.command.Command.Renew;
import io.lockstep.kv.command.GrantReference.ByLease;
import io.lockstep.kv.command.KeyRecord;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LockKind;
import io.lockstep.kv.command.LockMode;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.MemberPublicKey;
import io.lockstep.kv.command.Need;
import io.lockstep.kv.command.Renewal;
import io.lockstep.kv.command.Sequence;
import io.lockstep.kv.command.Verb;
import io.lockstep.kv.key.RangePage;
import io.lockstep.kv.lease.LeaseListing;
import io.lockstep.kv.lease.LeaseView;
import io.lockstep.kv.lock.LockView;
import io.lockstep.kv.lock.SemaphoreView;
import io.lockstep.kv.watch.Event;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.bytes.Bytes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Checks that a view shows the state of the model. */
public final class ModelComparison {
  private final KvModel model;
  private final KvView view;

  public ModelComparison(KvModel model, KvView view) {
    this.model = model;
    this.view = view;
  }

  /**
   * Compares the groups, and a few numbers that summarize the rest. This is fast enough for every
   * entry.
   */
  public void compareSummary() {
    assertEquals(model.index, view.appliedIndex(), "applied index");
    assertEquals(model.now, view.clusterTimeMillis(), "cluster time");
    assertEquals(model.revision(), view.revision(), "revision");
    assertEquals(model.history.compacted, view.compactedRevision(), "compacted revision");
    assertEquals(model.history.etcdCompaction, view.events().etcdCompaction());
    assertEquals(model.history.grantsCompacted(), view.events().grantsCompacted());
    assertEquals(model.level, view.level(), "level");
    assertEquals(model.limits, view.limits(), "limits");
    assertEquals(model.nextDueMillis(), view.metrics().nextDueMillis(), "next due");
    ShardComparison.compare(model, view);
  }

  /** Compares the whole present state. */
  public void compareState() {
    compareSummary();
    compareKeys(view.revision());
    compareLeases();
    model.tree.compare(view);
    compareLocks();
    compareAnswers();
    compareIds();
    model.latchesAndPeriods.latches.forEach((name, latch) -> {
      assertEquals(latch.parties, view.latch(name).parties(), "parties");
      assertEquals(latch.arrived.size(), view.latch(name).arrived().size(), "arrived");
    });
    assertNull(view.latch(Bytes.utf8("unused")));
    compareMembers();
    compareAccess();
    long leased =
        model.workers.pools.values().stream()
            .flatMap(pool -> pool.workers.stream())
            .filter(worker -> worker.lease != null)
            .count();
    assertEquals(leased, view.metrics().workerIds(), "worker ids");
    KvMetrics metrics = view.metrics();
    assertEquals(model.keys.records.size(), metrics.keys(), "keys");
    assertEquals(model.leases.running.size(), metrics.leases(), "leases");
    assertEquals(model.answers.all.size(), metrics.storedAnswers(), "stored answers");
    assertEquals(model.waiters.allWaiters().size(), metrics.waiters(), "waiters");
    assertEquals(model.history.weight(), metrics.historyBytes(), "bytes of history");
    assertEquals(model.usedBytes(), view.usedBytes(), "used bytes");
  }

  private void compareAccess() {
    assertEquals(model.access.mode, view.access().mode(), "mode");
    assertEquals(model.access.users.size(), view.access().userCount(), "users");
    model.access.users.forEach((name, user) -> assertEquals(user, view.access().user(name)));
    assertEquals(model.access.roles.size(), view.access().roleCount(), "roles");
    model.access.roles.forEach((name, role) -> assertEquals(role, view.access().role(name)));
    for (String principal : List.of("anonymous", "somebody", "somebody t0", "somebody t1")) {
      model.leases.running.keySet().forEach(lease -> compareUse(principal, lease));
    }
  }

  /** Compares who may use a lease, because few random entries have permissions enforced. */
  private void compareUse(String principal, LeaseId lease) {
    for (Verb verb : List.of(Verb.READ, Verb.WRITE)) {
      Need need = new Need.OnLease(lease, verb);
      assertEquals(
          model.access.allows(principal, need),
          view.authorization(principal).allows(need),
          () -> principal + " needs " + need);
    }
    List<Renewal> routes = new ArrayList<>(List.of(new Renewal.OfLease(lease)));
    model.keys.keysOn(lease).forEach(key -> routes.add(new Renewal.OfKey(key)));
    for (LockName lock : model.locks.locksHeldBy(lease)) {
      routes.add(new Renewal.OfGrant(lock, new ByLease(lease)));
      routes.add(new Renewal.OfGrant(lock, view.grant(lock, lease).token()));
    }
    for (Renewal route : routes) {
      Renew renew = new Renew(List.of(route));
      assertEquals(
          model.access.missing(principal, renew),
          view.authorization(principal).missing(renew),
          () -> principal + " sends " + renew);
    }
  }

  private void compareMembers() {
    assertEquals(List.copyOf(model.members.removed), view.members().removed());
    assertEquals(model.members.leaderZone, view.members().leaderZone());
    assertEquals(model.members.roles.size(), view.members().members().size(), "members");
    model.members.roles.forEach((id, role) -> assertEquals(role, view.members().role(id)));
    assertEquals(model.members.addresses.size(), view.members().addresses().size(), "addresses");
    model.members.addresses.forEach((id, url) -> assertEquals(url, view.members().address(id)));
    TreeMap<NodeId, TreeMap<Bytes, Long>> keys = new TreeMap<>();
    for (MemberPublicKey key : view.members().keys().keys()) {
      keys.computeIfAbsent(key.node(), node -> new TreeMap<>()).put(key.bytes(), key.untilMillis());
    }
    assertEquals(model.members.keys, keys, "public keys");
  }

  /** Compares the keys of random revisions, and reads them in pages of random length. */
  public void comparePast(SplittableRandom random, int reads) {
    for (int i = 0; i < reads; i++) {
      compareKeys(random.nextLong(view.compactedRevision() + 1, view.revision() + 1));
      comparePages(random);
    }
  }

  private void compareKeys(long revision) {
    List<KeyRecord> all =
        view.range(Bytes.EMPTY, null, Integer.MAX_VALUE, Long.MAX_VALUE, revision).items();
    TreeMap<Bytes, KeyRecord> expected = model.history.at(revision).keys();
    assertEquals(List.copyOf(expected.values()), all, () -> "keys at revision " + revision);
    for (Bytes key : expected.keySet()) {
      assertEquals(expected.get(key), view.get(key, revision));
      compareStamp(view.get(key, revision));
    }
    assertNull(view.get(Bytes.utf8("unused"), revision));
  }

  private void compareStamp(@Nullable KeyRecord record) {
    if (record != null) {
      assertEquals(model.history.at(record.meta().modRevision()).stamp(), record.stamp(), "stamp");
    }
  }

  private void comparePages(SplittableRandom random) {
    long revision = random.nextLong(view.compactedRevision() + 1, view.revision() + 1);
    Bytes prefix = Bytes.utf8(random.nextBoolean() ? "a/" : "");
    int limit = random.nextInt(1, 5);
    List<Bytes> expected =
        model.history.at(revision).keys().keySet().stream()
            .filter(key -> key.startsWith(prefix))
            .toList();
    List<Bytes> found = new ArrayList<>();
    Bytes after = null;
    boolean more = true;
    while (more) {
      RangePage page = view.range(prefix, after, limit, random.nextInt(1, 200), revision);
      assertEquals(expected.size(), page.count(), "count of all matching keys");
      page.items().forEach(item -> found.add(item.key()));
      after = found.isEmpty() ? null : found.getLast();
      more = page.more();
    }
    assertEquals(expected, found, () -> "pages at revision " + revision);
  }

  private void compareLeases() {
    for (ModelLeases.Lease lease : model.leases.running.values()) {
      LeaseView actual = view.lease(lease.id, Integer.MAX_VALUE);
      LeaseView expected =
          new LeaseView(
              lease.id,
              lease.ttl,
              lease.deadline - model.now,
              lease.madeForKey,
              lease.labels,
              model.keys.keysOn(lease.id).size(),
              model.keys.keysOn(lease.id),
              model.locks.locksHeldBy(lease.id),
              model.waiters.locksAwaitedBy(lease.id));
      assertEquals(expected, actual, "lease");
    }
    List<LeaseId> listed = new ArrayList<>();
    LeaseId after = null;
    do {
      LeaseListing page = view.leases(after, labels -> !labels.isEmpty(), 2, 3, null);
      page.items().forEach(item -> listed.add(item.id()));
      after = page.next();
    } while (after != null);
    List<LeaseId> labelled =
        model.leases.running.values().stream()
            .filter(lease -> !lease.labels.isEmpty())
            .map(lease -> lease.id)
            .toList();
    assertEquals(labelled, listed, "leases with labels");
  }

  private void compareLocks() {
    int held = 0;
    int idle = 0;
    for (ModelLocks.Lock lock : model.locks.byName.values()) {
      held += lock.grants.isEmpty() ? 0 : 1;
      idle += lock.idle() ? 1 : 0;
      assertEquals(expectedLock(lock), view.lock(lock.name, Integer.MAX_VALUE), "lock");
      if (lock.name.kind() == LockKind.SEMAPHORE) {
        assertEquals(
            expectedSemaphore(lock),
            view.semaphore(lock.name.text(), Integer.MAX_VALUE),
            "semaphore");
      }
      for (ModelLocks.Grant grant : lock.grants) {
        assertEquals(
            model.locks.results.ticket(grant.ticket()), view.ticket(grant.ticket()), "ticket");
      }
      for (ModelLocks.Waiter waiter : lock.queue) {
        assertEquals(
            model.locks.results.ticket(waiter.ticket), view.ticket(waiter.ticket), "ticket");
      }
    }
    assertEquals(held, view.metrics().locksHeld(), "locks held");
    assertEquals(idle, view.metrics().idleLocks(), "idle locks");
  }

  private LockView expectedLock(ModelLocks.Lock lock) {
    ModelLocks.Grant latest = lock.latest();
    ModelLocks.Grant lastDue = model.locks.results.lastDue(lock);
    return new LockView(
        lock.name,
        latest == null ? LockMode.EXCLUSIVE : latest.mode(),
        lastDue == null ? null : model.locks.results.holderInfo(lastDue),
        lastDue == null ? 0 : model.clock.elapsedSince(lastDue.since()),
        latest == null ? Bytes.EMPTY : latest.value(),
        lock.grants.size(),
        lock.grants.stream()
            .sorted(Comparator.comparing(ModelLocks.Grant::ticket))
            .map(model.locks.results::holderInfo)
            .toList(),
        lock.queue.size(),
        lock.queue.stream().map(this::expectedWaiter).toList(),
        lock.past,
        model.locks.results.remainingDelayMillis(lock));
  }

  private SemaphoreView expectedSemaphore(ModelLocks.Lock lock) {
    return new SemaphoreView(
        ModelPermits.limit(lock),
        ModelPermits.held(lock),
        lock.grants.size(),
        lock.grants.stream()
            .sorted(Comparator.comparing(ModelLocks.Grant::ticket))
            .map(grant ->
                new SemaphoreView.PermitHolder(
                    model.locks.results.holderInfo(grant),
                    grant.waiter().acquire.request().permits().count(),
                    model.clock.elapsedSince(grant.since())))
            .toList(),
        lock.queue.size(),
        lock.queue.stream()
            .map(waiter ->
                new SemaphoreView.PermitWaiter(
                    expectedWaiter(waiter), waiter.acquire.request().permits().count()))
            .toList());
  }

  private LockView.WaiterView expectedWaiter(ModelLocks.Waiter waiter) {
    return new LockView.WaiterView(
        waiter.ticket,
        waiter.acquire.request().mode(),
        waiter.acquire.request().owner(),
        waiter.lease(),
        model.clock.elapsedSince(waiter.since),
        waiter.acquire.request().priority(),
        waiter.deadline() - model.now,
        waiter.requests.stream().map(request -> request.acquire.nonce()).toList(),
        waiter.isDisconnected());
  }

  private void compareIds() {
    model.ids.sequences.forEach((name, expected) -> {
      Sequence actual = view.sequence(name);
      assertEquals(
          new Sequence(
              expected.free,
              expected.owner,
              expected.since,
              expected.freeStamp,
              expected.min,
              expected.max,
              /* floor= */ 0),
          actual,
          "sequence");
    });
    model.ids.fences.forEach((name, token) -> assertEquals(token, view.fence(name), "fence"));
    assertEquals(new Sequence(1, 0, 0, 1), view.sequence(Bytes.utf8("unused")));
    assertEquals(0, view.fence(Bytes.utf8("unused")));
  }

  private void compareAnswers() {
    for (ModelAnswers.Answer answer : model.answers.all) {
      KnownRequest actual = view.request(answer.key().scope(), answer.key().text());
      assertNotNull(actual, "the result is stored");
      assertEquals(answer.key().fingerprint(), actual.fingerprint());
      assertEquals(model.now - answer.time(), actual.ageMillis());
      assertEquals(
          model.answers.replay(answer, actual.answer().index()), actual.answer(), "stored answer");
    }
  }

  /** Compares the events of the revisions greater than {@code after}. */
  public void compareEvents(long after) {
    for (long revision = after + 1; revision <= view.revision(); revision++) {
      List<Event> expected = model.history.at(revision).events();
      if (view.readable(revision) && !model.history.isThinned(revision)) {
        assertEquals(expected, view.events().at(revision).events(), "events");
        assertEquals(model.history.at(revision).stamp(), view.events().at(revision).stamp());
        for (Event event : view.events().at(revision).events()) {
          if (event instanceof Event.OfKey change) {
            compareStamp(change.current());
            compareStamp(change.previous());
          }
        }
      }
    }
  }
}
