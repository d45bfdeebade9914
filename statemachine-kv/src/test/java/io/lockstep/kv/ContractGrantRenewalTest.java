package io.lockstep.kv;

import static io.lockstep.kv.TestMachine.acquire;
import static io.lockstep.kv.TestMachine.b;
import static io.lockstep.kv.TestMachine.release;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Command.LeaseRevoke;
import io.lockstep.kv.command.Command.LockForce;
import io.lockstep.kv.command.Command.LockRelease;
import io.lockstep.kv.command.Command.Proclaim;
import io.lockstep.kv.command.Command.Renew;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Failure.GrantLost;
import io.lockstep.kv.command.Failure.LeaseEnded;
import io.lockstep.kv.command.Failure.NotHolder;
import io.lockstep.kv.command.FirstOutcome;
import io.lockstep.kv.command.GrantReference.ByLease;
import io.lockstep.kv.command.GrantReference.ByToken;
import io.lockstep.kv.command.HolderInfo;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LeaseSource.ExistingLease;
import io.lockstep.kv.command.LockKind;
import io.lockstep.kv.command.LockMode;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.LockRequest;
import io.lockstep.kv.command.Renewal.OfGrant;
import io.lockstep.kv.command.RenewalResult;
import io.lockstep.kv.command.RenewalResult.Held;
import io.lockstep.kv.command.RenewalResult.Refused;
import io.lockstep.kv.command.Result.LockForced;
import io.lockstep.kv.command.Result.LockGranted;
import io.lockstep.kv.command.Result.Proclaimed;
import io.lockstep.kv.command.Result.Renewed;
import io.lockstep.kv.lock.GrantEnd;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Contract (Locks): a holder that lost the lock gets {@code grant-lost}. Contract (Idempotent
 * requests): a replayed answer states the time that is left now.
 */
class ContractGrantRenewalTest {
  private static final LockName LOCK = LockName.lock(b("l"));

  private final TestMachine cluster = new TestMachine();
  private final LeaseId lease = cluster.lease(60_000);
  private final LeaseId otherLease = cluster.lease(60_000);

  private static Renew byLease(LeaseId lease) {
    return new Renew(List.of(new OfGrant(LOCK, new ByLease(lease))));
  }

  private static Renew byToken(long token) {
    return new Renew(List.of(new OfGrant(LOCK, token)));
  }

  private static RenewalResult onlyResult(AppliedResult applied) {
    return assertInstanceOf(Renewed.class, applied.result()).results().getFirst();
  }

  private Failure refusal(Renew renew) {
    return ((Refused) cluster.apply(Renewed.class, renew).results().getFirst()).failure();
  }

  /**
   * Shared holders and holders of permits renew by lease. They must learn when they have lost the
   * grant.
   */
  @Test
  void renewalByLeaseIsRefusedUnlessTheLeaseHoldsTheLock() {
    assertEquals(new NotHolder(null), refusal(byLease(lease)), "the lock was never held");
    LockGranted held = cluster.lock("l", lease);
    HolderInfo holder = new HolderInfo("owner", held.token(), lease, held.token(), 60_000);
    assertEquals(new NotHolder(holder), refusal(byLease(otherLease)));
    cluster.after(10_000);
    Held renewed =
        assertInstanceOf(
            Held.class, cluster.apply(Renewed.class, byLease(lease)).results().getFirst());
    assertEquals(held.token(), renewed.grant().token());
    assertEquals(60_000, renewed.grant().expiresInMillis());
    cluster.apply(new LockForce(LOCK, 0, "stuck"));
    assertEquals(new GrantLost(held.token()), refusal(byLease(lease)));
    assertEquals(new GrantLost(held.token()), refusal(byToken(held.token())));
  }

  @Test
  void renewalByAnEndedLeaseThatHeldNothingGetsLeaseEnded() {
    cluster.apply(new LeaseRevoke(lease));
    assertInstanceOf(LeaseEnded.class, refusal(byLease(lease)));
  }

  /**
   * The lease is still alive, but another lease holds the lock. A retry must not tell the client
   * that it holds the lock.
   */
  @Test
  void replayedRenewalReportsALostGrant() {
    for (boolean useToken : new boolean[] {true, false}) {
      LockGranted held = cluster.lock("l", lease);
      Renew renew = useToken ? byToken(held.token()) : byLease(lease);
      String key = "renew-" + useToken;
      assertInstanceOf(Held.class, onlyResult(cluster.submit(key, renew)));
      cluster.after(1_000);
      Held replayed = assertInstanceOf(Held.class, onlyResult(cluster.submit(key, renew)));
      assertEquals(
          59_000, replayed.grant().expiresInMillis(), "the remaining time, not the whole TTL");
      cluster.apply(new LockForce(LOCK, 0, "stuck"));
      long nextToken = cluster.lock("l", otherLease).token();
      AppliedResult replay = cluster.submit(key, renew);
      assertEquals(new Refused(new GrantLost(held.token())), onlyResult(replay));
      assertEquals(FirstOutcome.APPLIED, replay.first());
      cluster.apply(release("l", nextToken));
    }
  }

  @Test
  void replayedProclaimAfterTheReleaseGetsNotHolder() {
    LockName election = new LockName(LockKind.ELECTION, b("election"));
    Command campaign =
        new Command.LockAcquire(
            List.of(election),
            new ExistingLease(lease),
            LockRequest.candidate("me", 0, b("v1")),
            0,
            TestMachine.SERVER,
            false,
            7,
            false);
    long token = cluster.apply(LockGranted.class, campaign).token();
    Proclaim proclaim = new Proclaim(election, new ByToken(token), b("v2"));
    assertEquals(new Proclaimed(election, token), cluster.submit("p", proclaim).result());
    assertEquals(new Proclaimed(election, token), cluster.submit("p", proclaim).result());
    cluster.apply(new LockRelease(election, new ByToken(token)));
    AppliedResult replay = cluster.submit("p", proclaim);
    assertEquals(new NotHolder(null), replay.result());
    assertEquals(FirstOutcome.APPLIED, replay.first());
  }

  @Test
  void holderWhoseLeaseWasRevokedGetsGrantLost() {
    LockGranted held = cluster.lock("l", lease);
    cluster.apply(new LeaseRevoke(lease));
    assertEquals(
        new GrantLost(held.token()), cluster.apply(new LockRelease(LOCK, new ByLease(lease))));
    assertEquals(new GrantLost(held.token()), refusal(byLease(lease)));
    assertEquals(
        GrantEnd.REVOKED, cluster.view().lock(LockName.lock(b("l")), 9).past().getLast().end());
  }

  @Test
  void forceByTokenReleasesOnlyOneSharedHolder() {
    long first = cluster.apply(LockGranted.class, sharedRequest(lease)).token();
    final long second = cluster.apply(LockGranted.class, sharedRequest(otherLease)).token();
    assertEquals(
        new LockForced(LOCK, first, 1), cluster.apply(new LockForce(LOCK, first, "stuck")));
    assertEquals(new GrantLost(first), refusal(byToken(first)));
    assertInstanceOf(
        Held.class, cluster.apply(Renewed.class, byToken(second)).results().getFirst());
  }

  private static Command.LockAcquire sharedRequest(LeaseId lease) {
    Command.LockAcquire exclusive = acquire("l", lease, 0);
    return new Command.LockAcquire(
        List.of(exclusive.name()),
        exclusive.leaseSource(),
        LockRequest.of(LockMode.SHARED, exclusive.request().owner()),
        0,
        TestMachine.SERVER,
        false,
        7,
        false);
  }
}
