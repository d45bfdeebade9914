package io.lockstep.kv;

import static io.lockstep.kv.TestMachine.SERVER;
import static io.lockstep.kv.TestMachine.acquire;
import static io.lockstep.kv.TestMachine.b;
import static io.lockstep.kv.TestMachine.release;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.lockstep.kv.command.Command.CancelWait;
import io.lockstep.kv.command.Command.LeaseRevoke;
import io.lockstep.kv.command.Command.LockAcquire;
import io.lockstep.kv.command.Command.Renew;
import io.lockstep.kv.command.Failure.TicketEnded;
import io.lockstep.kv.command.Failure.TicketNotFound;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LeaseSource;
import io.lockstep.kv.command.LeaseSource.ExistingLease;
import io.lockstep.kv.command.LeaseSource.OwnLease;
import io.lockstep.kv.command.LockMode;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.LockRequest;
import io.lockstep.kv.command.Renewal.OfTicket;
import io.lockstep.kv.command.RenewalResult;
import io.lockstep.kv.command.RenewalResult.Polled;
import io.lockstep.kv.command.RenewalResult.Refused;
import io.lockstep.kv.command.Result.LockGranted;
import io.lockstep.kv.command.Result.LockQueued;
import io.lockstep.kv.command.Result.Renewed;
import io.lockstep.kv.command.Result.WaitCancelled;
import io.lockstep.kv.command.TicketId;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Contract (Locks): tickets with {@code keep}. */
class ContractTicketsTest {
  private static final long QUEUE_TTL = 5_000;
  private final TestMachine cluster = new TestMachine();
  private long holderToken;

  @BeforeEach
  void holdTheLock() {
    holderToken = cluster.lock("l", cluster.lease(600_000)).token();
  }

  private static LockAcquire request(LeaseSource holder) {
    return new LockAcquire(
        List.of(LockName.lock(b("l"))),
        holder,
        LockRequest.of(LockMode.EXCLUSIVE, "kept"),
        QUEUE_TTL,
        SERVER,
        true,
        11,
        false);
  }

  private TicketId enqueue() {
    return cluster.apply(LockQueued.class, request(new OwnLease(10_000))).ticket();
  }

  private RenewalResult poll(String lock, TicketId ticket) {
    Renew poll = new Renew(List.of(new OfTicket(LockName.lock(b(lock)), ticket)));
    return cluster.apply(Renewed.class, poll).results().getFirst();
  }

  private long remainingWaitMillisOf(TicketId ticket) {
    LockQueued queued = (LockQueued) assertInstanceOf(Polled.class, poll("l", ticket)).state();
    return queued.remainingWaitMillis();
  }

  @Test
  void ticketOutlivesTheNodeThatReceivedTheRequest() {
    TicketId ticket = enqueue();
    cluster.after(4_000).tick();
    assertInstanceOf(LockQueued.class, cluster.view().ticket(ticket));
    cluster.apply(release("l", holderToken));
    assertInstanceOf(LockGranted.class, cluster.view().ticket(ticket));
  }

  @Test
  void ticketEndsWhenItIsNotPolled() {
    TicketId ticket = enqueue();
    cluster.after(QUEUE_TTL).tick();
    assertInstanceOf(
        LockQueued.class, cluster.view().ticket(ticket), "the ticket has not ended yet");
    cluster.after(1).tick();
    assertEquals(new TicketEnded(ticket), cluster.view().ticket(ticket));
    assertEquals(new Refused(new TicketEnded(ticket)), poll("l", ticket));
    cluster.apply(release("l", holderToken));
    assertEquals(0, cluster.holderToken("l"), "the ended ticket is not granted the lock");
  }

  @Test
  void pollKeepsTheTicketAndRaisesNoRevision() {
    TicketId ticket = enqueue();
    long revision = cluster.revision();
    for (int i = 0; i < 4; i++) {
      cluster.after(4_000);
      assertEquals(QUEUE_TTL, remainingWaitMillisOf(ticket));
    }
    assertEquals(revision, cluster.revision(), "polls raise no revision");
    cluster.after(QUEUE_TTL + 1).tick();
    assertEquals(new TicketEnded(ticket), cluster.view().ticket(ticket));
  }

  @Test
  void latePollDoesNotRestoreTheTicket() {
    TicketId ticket = enqueue();
    cluster.after(QUEUE_TTL + 1);
    assertEquals(new Refused(new TicketEnded(ticket)), poll("l", ticket));
    assertEquals(0, cluster.view().lock(LockName.lock(b("l")), 9).queueLength());
  }

  @Test
  void ticketEndsWithItsLease() {
    LeaseId lease = cluster.lease(60_000);
    TicketId ticket = cluster.apply(LockQueued.class, request(new ExistingLease(lease))).ticket();
    cluster.apply(new LeaseRevoke(lease));
    assertEquals(new TicketEnded(ticket), cluster.view().ticket(ticket));
  }

  @Test
  void pollOfAGrantedTicketDoesNotRenewItsLease() {
    TicketId ticket = enqueue();
    cluster.apply(release("l", holderToken));
    cluster.after(3_000);
    LockGranted granted = (LockGranted) assertInstanceOf(Polled.class, poll("l", ticket)).state();
    assertEquals(7_000, granted.expiresInMillis(), "the remaining time of the lease");
    cluster.after(7_001).tick();
    assertEquals(new Refused(new TicketEnded(ticket)), poll("l", ticket));
  }

  @Test
  void ticketIsValidOnlyForItsOwnLock() {
    TicketId ticket = enqueue();
    assertEquals(new Refused(new TicketNotFound(ticket)), poll("other", ticket));
    TicketId unknown = new TicketId(1_000_000, 5);
    assertEquals(new Refused(new TicketNotFound(unknown)), poll("l", unknown));
    assertEquals(
        new TicketNotFound(ticket),
        cluster.apply(new CancelWait(LockName.lock(b("other")), ticket)));
  }

  @Test
  void cancelEndsTheTicketOrReleasesItsGrant() {
    TicketId ticket = enqueue();
    assertEquals(
        new WaitCancelled(false), cluster.apply(new CancelWait(LockName.lock(b("l")), ticket)));
    assertEquals(
        new TicketEnded(ticket), cluster.apply(new CancelWait(LockName.lock(b("l")), ticket)));
    TicketId next = enqueue();
    cluster.apply(release("l", holderToken));
    assertEquals(
        new WaitCancelled(true), cluster.apply(new CancelWait(LockName.lock(b("l")), next)));
    assertEquals(0, cluster.holderToken("l"));
  }

  @Test
  void pollDoesNotProlongAWaitWithoutKeep() {
    LeaseId lease = cluster.lease(60_000);
    TicketId ticket = cluster.apply(LockQueued.class, acquire("l", lease, 2_000)).ticket();
    cluster.after(1_500);
    assertEquals(500, remainingWaitMillisOf(ticket));
    cluster.after(501).tick();
    assertEquals(new TicketEnded(ticket), cluster.view().ticket(ticket));
  }

  /** The lease waits already, so the second request gets the same ticket. */
  @Test
  void laterRequestWithKeepProlongsTheTicket() {
    LeaseId lease = cluster.lease(60_000);
    TicketId ticket = cluster.apply(LockQueued.class, acquire("l", lease, 2_000)).ticket();
    LockQueued repeated = cluster.apply(LockQueued.class, request(new ExistingLease(lease)));
    assertEquals(ticket, repeated.ticket());
    cluster.after(4_500);
    assertEquals(QUEUE_TTL, remainingWaitMillisOf(ticket));
    cluster.after(4_500);
    assertEquals(QUEUE_TTL, remainingWaitMillisOf(ticket));
  }

  /** Contract (Idempotent requests): a replayed acquire returns the present state of its ticket. */
  @Test
  void retryReportsThePresentStateOfItsTicket() {
    LockAcquire acquire = request(new OwnLease(10_000));
    TicketId ticket = ((LockQueued) cluster.submit("k", acquire).result()).ticket();
    cluster.apply(release("l", holderToken));
    LockGranted granted = (LockGranted) cluster.submit("k", acquire).result();
    assertEquals(ticket, granted.ticket(), "never a second ticket");
    cluster.after(10_001).tick();
    assertEquals(new TicketEnded(ticket), cluster.submit("k", acquire).result());
  }
}
