package io.lockstep.kv.random;

import io.lockstep.kv.command.AcquireRequests;
import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Command.CancelWait;
import io.lockstep.kv.command.Command.ConfirmWaiter;
import io.lockstep.kv.command.Command.LockAcquire;
import io.lockstep.kv.command.Command.LockForce;
import io.lockstep.kv.command.Command.LockRelease;
import io.lockstep.kv.command.Command.Proclaim;
import io.lockstep.kv.command.Command.Transfer;
import io.lockstep.kv.command.GrantReference;
import io.lockstep.kv.command.GrantReference.ByLease;
import io.lockstep.kv.command.GrantReference.ByToken;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LeaseSource;
import io.lockstep.kv.command.LeaseSource.ExistingLease;
import io.lockstep.kv.command.LeaseSource.OwnLease;
import io.lockstep.kv.command.LockKind;
import io.lockstep.kv.command.LockMode;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.LockRequest;
import io.lockstep.kv.command.Result.LockForced;
import io.lockstep.kv.command.Result.LockGranted;
import io.lockstep.kv.command.Result.LockQueued;
import io.lockstep.kv.command.Result.LockReleased;
import io.lockstep.kv.command.Server;
import io.lockstep.kv.command.TicketId;
import io.lockstep.raft.bytes.Bytes;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Generates random requests for locks, several locks together, elections and semaphores. */
final class LockGenerator {
  /** The values that lock requests share with all other requests. */
  interface Names {
    /** Whether the next value should be invalid. */
    boolean invalid();

    boolean hasLeases();

    LeaseId lease();

    Bytes lock();

    Bytes value();

    long ttl();

    Server server();
  }

  private final SplittableRandom random;
  private final Profile profile;
  private final Names names;
  private final SemaphoreGenerator semaphores;
  private final Remembered<LockGranted> grants;
  private final Remembered<LockQueued> queuedRequests;

  /** The nonces of requests whose lease already had a grant or a ticket. */
  private final Remembered<Long> repeatNonces;

  /** Releases, each with the token that the next waiter got if there was one. */
  private final Remembered<LockReleased> releases;

  private boolean forcesLeases;

  LockGenerator(SplittableRandom random, Profile profile, Names names) {
    this.random = random;
    this.profile = profile;
    this.names = names;
    semaphores = new SemaphoreGenerator(random);
    grants = new Remembered<>(random);
    queuedRequests = new Remembered<>(random);
    repeatNonces = new Remembered<>(random);
    releases = new Remembered<>(random);
  }

  void learn(AppliedResult applied) {
    switch (applied.result()) {
      case LockGranted granted -> {
        semaphores.learn(granted);
        grants.add(granted);
      }
      case LockQueued queued -> queuedRequests.add(queued);
      case LockReleased released -> {
        if (released.name().kind() == LockKind.LOCK) {
          releases.add(new LockReleased(released.name(), applied.revision()));
        }
      }
      case LockForced forced -> {
        if (forced.name().kind() == LockKind.LOCK) {
          releases.add(new LockReleased(forced.name(), applied.revision()));
        }
      }
      default -> {}
    }
  }

  /** A recent grant; null if there is none. */
  @Nullable LockGranted recentGrant() {
    return grants.isEmpty() ? null : grants.recent();
  }

  /** A recent request that was queued; null if there is none. */
  @Nullable LockQueued recentQueued() {
    return queuedRequests.isEmpty() ? null : queuedRequests.recent();
  }

  LockAcquire acquire() {
    LockAcquire acquire = withoutDelay();
    boolean delayed = acquire.name().kind() != LockKind.SEMAPHORE && random.nextInt(5) == 0;
    LockAcquire request =
        delayed ? AcquireRequests.delayed(acquire, random.nextInt(1, 4_000)) : acquire;
    // Waiters that need a confirmation get a shared lock one by one. Others get it together.
    boolean confirmable =
        request.request().mode() == LockMode.SHARED ? random.nextInt(4) == 0 : random.nextBoolean();
    return request.confirmable(confirmable);
  }

  private LockAcquire withoutDelay() {
    if (random.nextInt(4) == 0) {
      return acquireTogether();
    }
    LockQueued queued =
        queuedRequests.isEmpty() || random.nextInt(4) > 0 ? null : queuedRequests.recent();
    if (queued != null && queued.lease() != null && queued.name().kind() == LockKind.LOCK) {
      return repeat(queued, queued.lease());
    }
    boolean existing = names.hasLeases() && random.nextInt(3) > 0;
    LeaseSource holder = existing ? new ExistingLease(names.lease()) : new OwnLease(names.ttl());
    long wait = random.nextInt(5) == 0 ? 0 : random.nextInt(1, 6_000);
    if (random.nextInt(6) == 0) {
      return semaphores.acquire(holder, wait, queueTtl(), names.server());
    }
    boolean isCandidate = random.nextInt(3) == 0;
    String owner = "owner-" + random.nextInt(isCandidate ? 3 : 5);
    boolean shared = !isCandidate && random.nextInt(5) < 3;
    return new LockAcquire(
        List.of(
            isCandidate
                ? LockName.election(Bytes.utf8("lock-1"))
                : LockName.lock(shared ? Bytes.utf8("lock-0") : names.lock())),
        holder,
        (isCandidate
                ? LockRequest.candidate(owner, random.nextInt(-1, 2), names.value())
                : LockRequest.of(shared ? LockMode.SHARED : LockMode.EXCLUSIVE, owner))
            .withWait(wait),
        queueTtl(),
        names.server(),
        random.nextInt(4) == 0,
        random.nextLong(),
        false);
  }

  /** Requests several locks, sometimes by a lease that already has some of them. */
  private LockAcquire acquireTogether() {
    TreeSet<LockName> together = new TreeSet<>();
    if (names.invalid()) {
      together.add(LockName.lock(names.lock()));
    }
    int count = random.nextInt(2, 4);
    for (int i = 0; i < 8 && together.size() < count; i++) {
      together.add(LockName.lock(Bytes.utf8("lock-" + random.nextInt(profile.locks()))));
    }
    boolean existing = names.hasLeases() && random.nextInt(3) > 0;
    return new LockAcquire(
        List.copyOf(together),
        existing ? new ExistingLease(names.lease()) : new OwnLease(names.ttl()),
        LockRequest.of(LockMode.EXCLUSIVE, "several")
            .withWait(random.nextInt(3) == 0 ? 0 : random.nextInt(1, 6_000)),
        queueTtl(),
        names.server(),
        random.nextInt(4) == 0,
        random.nextLong(),
        false);
  }

  /** Repeats the request of a lease that waits. */
  private LockAcquire repeat(LockQueued queued, LeaseId lease) {
    long nonce = random.nextLong();
    repeatNonces.add(nonce);
    boolean together = !queued.otherNames().isEmpty() && random.nextInt(4) > 0;
    boolean shared = !together && random.nextInt(4) > 0;
    return new LockAcquire(
        AcquireRequests.names(queued.name(), together ? queued.otherNames() : List.of()),
        new ExistingLease(lease),
        LockRequest.of(shared ? LockMode.SHARED : LockMode.EXCLUSIVE, "again")
            .withWait(random.nextInt(1, 6_000)),
        queueTtl(),
        names.server(),
        random.nextInt(4) == 0,
        nonce,
        false);
  }

  /** Builds a report on whether a waiter's client is connected. Most reports say that it is. */
  ConfirmWaiter confirm() {
    boolean connected = random.nextInt(5) > 0;
    if (queuedRequests.isEmpty() || names.invalid()) {
      TicketId unknown = new TicketId(random.nextInt(2_000), random.nextLong());
      return new ConfirmWaiter(LockName.lock(names.lock()), unknown, names.server(), connected);
    }
    LockQueued queued = queuedRequests.recent();
    return new ConfirmWaiter(queued.name(), queued.ticket(), names.server(), connected);
  }

  LockForce force() {
    String reason = "reason-" + random.nextInt(3);
    if (grants.isEmpty() || names.invalid()) {
      return new LockForce(LockName.lock(names.lock()), random.nextInt(100), reason);
    }
    LockGranted grant = grants.recent();
    long token = random.nextInt(3) == 0 ? grant.token() : 0;
    if (!forcesLeases || random.nextBoolean()) {
      return new LockForce(grant.name(), token, reason);
    }
    LeaseId lease = random.nextInt(5) == 0 ? grants.any().lease() : grant.lease();
    return new LockForce(grant.name(), token, lease, reason);
  }

  void addTenthLevel() {
    forcesLeases = true;
  }

  private long queueTtl() {
    return random.nextInt(3) > 0 ? 0 : random.nextInt(1, 8_000);
  }

  LockRelease release() {
    if (grants.isEmpty() || names.invalid()) {
      return new LockRelease(names.lock(), new ByToken(random.nextInt(100)));
    }
    if (!releases.isEmpty() && random.nextInt(3) > 0) {
      // The token may belong to one waiter, to several or to none.
      LockReleased released = releases.recent();
      return new LockRelease(released.name(), new ByToken(released.token()));
    }
    LockGranted grant = semaphores.shouldRelease() ? semaphores.removeOldest() : grants.recent();
    return new LockRelease(grant.name(), claim(grant));
  }

  /** Gives a grant a new TTL, or releases it after a delay. */
  Command moveEnd(long millis) {
    LockGranted grant = grants.isEmpty() ? null : grants.recent();
    LockRelease of = grant == null ? release() : new LockRelease(grant.name(), claim(grant));
    return random.nextBoolean()
        ? new Command.RenewWithTtl(of.name(), of.grant(), millis)
        : new Command.ReleaseAfter(of.name(), of.grant(), millis / 4);
  }

  private GrantReference claim(LockGranted grant) {
    return random.nextBoolean() ? new ByToken(grant.token()) : new ByLease(grant.lease());
  }

  /** A command of the winner of an election. */
  Command electionCommand() {
    List<LockGranted> won =
        grants.all().stream().filter(grant -> grant.name().kind() == LockKind.ELECTION).toList();
    LockGranted grant = won.isEmpty() ? null : won.getLast();
    LockName name = grant == null ? LockName.election(names.lock()) : grant.name();
    GrantReference claim =
        grant == null || names.invalid() ? new ByToken(random.nextInt(100)) : claim(grant);
    return random.nextInt(3) == 0
        ? new Proclaim(name, claim, names.value())
        : new Transfer(name, claim, "owner-" + random.nextInt(3));
  }

  CancelWait cancel() {
    if (queuedRequests.isEmpty() || names.invalid()) {
      return new CancelWait(
          LockName.lock(names.lock()), new TicketId(random.nextInt(2_000), random.nextLong()));
    }
    LockQueued queued = queuedRequests.recent();
    Long nonce =
        switch (random.nextInt(4)) {
          case 0 -> null;
          case 1 -> queued.ticket().nonce();
          default -> repeatNonces.isEmpty() ? random.nextLong() : repeatNonces.recent();
        };
    return new CancelWait(
        queued.name(), queued.ticket(), random.nextBoolean() && nonce != null, nonce);
  }
}
