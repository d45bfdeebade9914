package io.lockstep.kv;

import static io.lockstep.kv.TestMachine.acquireKept;
import static io.lockstep.kv.TestMachine.b;
import static io.lockstep.kv.TestMachine.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.lockstep.kv.command.Command.LeaseGrant;
import io.lockstep.kv.command.Command.LeaseRevoke;
import io.lockstep.kv.command.Command.NamedLeaseGrant;
import io.lockstep.kv.command.Command.RaiseLevel;
import io.lockstep.kv.command.Command.Renew;
import io.lockstep.kv.command.Failure.LeaseEnded;
import io.lockstep.kv.command.Failure.LeaseNotFound;
import io.lockstep.kv.command.Failure.TtlOutOfRange;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.Limit;
import io.lockstep.kv.command.LockMode;
import io.lockstep.kv.command.Renewal;
import io.lockstep.kv.command.RenewalResult.Alive;
import io.lockstep.kv.command.RenewalResult.Held;
import io.lockstep.kv.command.RenewalResult.Refused;
import io.lockstep.kv.command.Result.LeaseGranted;
import io.lockstep.kv.command.Result.LockGranted;
import io.lockstep.kv.command.Result.LockQueued;
import io.lockstep.kv.command.Result.Renewed;
import io.lockstep.kv.watch.Event;
import io.lockstep.kv.watch.Event.KeyChange;
import io.lockstep.kv.watch.Event.LeaseEnd;
import io.lockstep.kv.watch.Event.LockChange;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Contract (Leases), for the promises that the state machine implements. */
class ContractLeasesTest {
  private final TestMachine cluster = new TestMachine();

  @Test
  void ttlOutsideTheLimitsIsRefused() {
    TtlOutOfRange refusal = new TtlOutOfRange(1_000, 86_400_000);
    assertEquals(refusal, cluster.apply(new LeaseGrant(999, 1)));
    assertEquals(refusal, cluster.apply(new LeaseGrant(86_400_001, 1)));
    assertEquals(refusal, cluster.apply(TestMachine.acquireOwn("l", 999, 0)));
    LeaseGranted least = cluster.apply(LeaseGranted.class, new LeaseGrant(1_000, 1));
    assertEquals(1_000, least.ttlMillis());
    LeaseGranted most = cluster.apply(LeaseGranted.class, new LeaseGrant(86_400_000, 1));
    assertEquals(86_400_000, most.expiresInMillis());
  }

  @Test
  void namedLeaseLastsAYearFromTheFourthLevelOn() {
    long year = 366 * 86_400_000L;
    TtlOutOfRange aboveADay = new TtlOutOfRange(1_000, 86_400_000);
    cluster.apply(new RaiseLevel(Level.THIRD));
    assertEquals(aboveADay, cluster.apply(new NamedLeaseGrant(year, 7)));
    cluster.apply(new RaiseLevel(Level.FOURTH));
    assertEquals(aboveADay, cluster.apply(new LeaseGrant(year, 7)));
    assertEquals(new TtlOutOfRange(1_000, year), cluster.apply(new NamedLeaseGrant(year + 1, 7)));
    LeaseId lease = cluster.apply(LeaseGranted.class, new NamedLeaseGrant(year, 7)).lease();
    cluster.apply(TestMachine.put("k", "v", lease));
    cluster.after(year).tick();
    assertEquals("v", cluster.value("k"));
    cluster.after(1).tick();
    assertNull(cluster.value("k"));
  }

  @Test
  void loweredTtlLimitAppliesToNamedLeases() {
    cluster.apply(new RaiseLevel(Level.FOURTH));
    cluster.setLimit(Limit.LEASE_TTL_MAX, 60_000);
    assertEquals(new TtlOutOfRange(1_000, 60_000), cluster.apply(new NamedLeaseGrant(60_001, 7)));
  }

  @Test
  void leaseEndsAfterItsDeadlineAndNotBefore() {
    LeaseId lease = cluster.lease(5_000);
    cluster.apply(put("a", "1", lease));
    cluster.after(5_000).tick();
    assertEquals("1", cluster.value("a"));
    assertNotNull(cluster.view().lease(lease, 0));
    cluster.after(1).tick();
    assertNull(cluster.value("a"));
    assertNull(cluster.view().lease(lease, 0));
  }

  @Test
  void renewalStartsTheTtlAgain() {
    LeaseId lease = cluster.lease(5_000);
    cluster.after(5_000);
    assertEquals(new Alive(lease, 5_000, 5_000), cluster.renewLease(lease));
    cluster.after(5_000).tick();
    assertEquals(0, cluster.view().lease(lease, 0).expiresInMillis());
    cluster.after(1);
    assertInstanceOf(Refused.class, cluster.renewLease(lease));
  }

  /** Applying an entry first ends all expired leases. */
  @Test
  void lateRenewalEndsTheLease() {
    LeaseId lease = cluster.lease(5_000);
    cluster.apply(put("a", "1", lease));
    cluster.after(5_001);
    assertEquals(new Refused(new LeaseEnded(lease, 3)), cluster.renewLease(lease));
    assertNull(cluster.value("a"));
  }

  @Test
  void everythingOnALeaseEndsInOneRevision() {
    LeaseId other = cluster.lease(60_000);
    LeaseId lease = cluster.lease(5_000);
    cluster.apply(put("b", "1", lease));
    cluster.apply(put("a", "1", lease));
    long token = cluster.lock("held", lease).token();
    cluster.lock("wanted", other);
    cluster.apply(LockQueued.class, acquireKept("wanted", lease, 60_000));
    long before = cluster.revision();
    cluster.after(5_001).tick();
    assertEquals(before + 1, cluster.revision());
    List<Event> events = cluster.events(before + 1);
    assertEquals(new Event.OfLease(before + 1, 0, LeaseEnd.EXPIRED, lease), events.get(0));
    assertEquals(KeyChange.EXPIRE, ((Event.OfKey) events.get(1)).change());
    assertEquals(b("a"), ((Event.OfKey) events.get(1)).key());
    assertEquals(b("b"), ((Event.OfKey) events.get(2)).key());
    assertEquals(
        new Event.OfLock(
            before + 1,
            3,
            LockChange.EXPIRED,
            b("held"),
            LockMode.EXCLUSIVE,
            token,
            "owner",
            lease,
            0,
            "",
            null),
        events.get(3));
    Event.OfLock queue = (Event.OfLock) events.get(4);
    assertEquals(LockChange.QUEUE, queue.change());
    assertEquals(0, queue.queueLength());
    assertEquals(5, events.size());
  }

  /** Each lease ends in its own revision. */
  @Test
  void dueLeasesEndInTheOrderOfDeadlineAndId() {
    LeaseId later = cluster.lease(6_000);
    LeaseId first = cluster.lease(5_000);
    LeaseId second = cluster.lease(5_000);
    cluster.apply(put("later", "1", later));
    cluster.apply(put("second", "1", second));
    cluster.apply(put("first", "1", first));
    long before = cluster.revision();
    cluster.after(10_000).tick();
    assertEquals(before + 3, cluster.revision());
    assertEquals(
        List.of(first, second, later),
        List.of(ended(before + 1), ended(before + 2), ended(before + 3)));
    assertEquals(4_000, cluster.view().metrics().expiryLagMillis(), "lag of the last expiry");
  }

  /** The last 10,000 ended leases are remembered. */
  @Test
  void lastEndedLeasesAreRememberedIfManyEndTogether() {
    LeaseId early = cluster.lease(1_000);
    cluster.after(1_001).tick();
    assertEquals(new LeaseEnded(early, 1), cluster.view().missingLeaseFailure(early));
    List<LeaseId> leases = new ArrayList<>();
    for (int i = 0; i < 10_003; i++) {
      LeaseId lease = cluster.lease(5_000);
      cluster.apply(put("key/" + i, "1", lease));
      leases.add(lease);
    }
    long before = cluster.revision();
    cluster.after(5_001).tick();
    assertEquals(before + 10_003, cluster.revision());
    assertEquals(new LeaseEnded(early, 0), cluster.view().missingLeaseFailure(early));
    for (int i = 0; i < leases.size(); i++) {
      long revision = i < 3 ? 0 : before + 1 + i;
      LeaseId lease = leases.get(i);
      assertEquals(new LeaseEnded(lease, revision), cluster.view().missingLeaseFailure(lease));
    }
  }

  private LeaseId ended(long revision) {
    return ((Event.OfLease) cluster.events(revision).getFirst()).lease();
  }

  @Test
  void endedLeaseIsDistinguishedFromAnUnknownOne() {
    LeaseId lease = cluster.lease(5_000);
    cluster.apply(new LeaseRevoke(lease));
    assertEquals(new Refused(new LeaseEnded(lease, 1)), cluster.renewLease(lease));
    assertEquals(new LeaseEnded(lease, 1), cluster.apply(new LeaseRevoke(lease)));
    LeaseId unknown = new LeaseId(cluster.nextIndex() + 5, 3);
    assertEquals(new Refused(new LeaseNotFound(unknown)), cluster.renewLease(unknown));
    assertEquals(new LeaseNotFound(unknown), cluster.view().missingLeaseFailure(unknown));
    assertEquals(new LeaseEnded(lease, 1), cluster.view().missingLeaseFailure(lease));
  }

  @Test
  void eachRenewalOfACommandHasItsOwnResult() {
    LeaseId lease = cluster.lease(5_000);
    LockGranted held = cluster.lock("l", lease);
    LeaseId unknown = new LeaseId(1_000_000, 3);
    cluster.after(1_000);
    Renewed renewed =
        cluster.apply(
            Renewed.class,
            new Renew(
                List.of(
                    new Renewal.OfLease(unknown),
                    new Renewal.OfGrant(b("l"), held.token()),
                    new Renewal.OfLease(lease))));
    assertEquals(
        List.of(
            new Refused(new LeaseNotFound(unknown)),
            new Held(held),
            new Alive(lease, 5_000, 5_000)),
        renewed.results());
  }

  /** The leader appends an entry at the next due time, so leases expire in an idle cluster too. */
  @Test
  void nextDueTimeIsTheEarliestDeadline() {
    assertEquals(Long.MAX_VALUE, cluster.machine.nextDueMillis());
    LeaseId lease = cluster.lease(5_000);
    cluster.lease(3_000);
    assertEquals(cluster.now + 3_000, cluster.machine.nextDueMillis());
    cluster.after(3_001).tick();
    assertEquals(cluster.now + 1_999, cluster.machine.nextDueMillis());
    cluster.apply(new LeaseRevoke(lease));
    assertEquals(Long.MAX_VALUE, cluster.machine.nextDueMillis());
  }
}
