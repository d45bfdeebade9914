package io.lockstep.sim;

import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.GrantReference;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LeaseSource;
import io.lockstep.kv.command.LockKind;
import io.lockstep.kv.command.LockMode;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.LockRequest;
import io.lockstep.kv.command.Permits;
import io.lockstep.kv.command.Renewal;
import io.lockstep.kv.command.RenewalResult;
import io.lockstep.kv.command.RenewalResult.Alive;
import io.lockstep.kv.command.RequestKey;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.TicketId;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.service.SubmissionResult;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A client that acquires locks in both modes, permits, and elections. It waits for them, or polls a
 * ticket for some time. Sometimes it releases a lock by force.
 */
final class LockKindsClient extends ExtraClient {
  /** The other clients use the first of these locks, too. */
  private static final int LOCKS = 3;

  private static final int PERMITS = 3;
  private static final int POLLS_MAX = 6;
  private static final int ATTEMPTS_MAX = 4;

  private final Set<Feature> features;
  private final List<LockKind> kinds = new ArrayList<>();
  private final List<Held> holds = new ArrayList<>();

  private record Held(LockName name, Hold hold) {}

  /** An acquire request with all its attempts. */
  private record Acquisition(
      LockName name,
      LeaseSource holder,
      LockRequest request,
      long queueTtlMillis,
      @Nullable RequestKey key,
      long began,
      List<Long> nonces) {}

  LockKindsClient(SystemWorkload workload, int index, Set<Feature> features) {
    super(workload, index);
    this.features = features;
    Set<Feature> ofLocks = EnumSet.of(Feature.SHARED_LOCKS, Feature.TICKETS, Feature.FORCE);
    if (features.stream().anyMatch(ofLocks::contains)) {
      kinds.add(LockKind.LOCK);
    }
    if (features.contains(Feature.SEMAPHORES)) {
      kinds.add(LockKind.SEMAPHORE);
    }
    if (features.contains(Feature.ELECTIONS)) {
      kinds.add(LockKind.ELECTION);
    }
  }

  @Override
  void next() {
    holds.removeIf(held -> held.hold().safeUntil() < now());
    if (features.contains(Feature.FORCE) && chance.oneIn(12)) {
      force();
    } else if (holds.isEmpty() || chance.oneIn(5)) {
      acquire();
    } else {
      use(holds.get(chance.below(holds.size())));
    }
  }

  private void force() {
    LockName name = LockName.lock(Bytes.utf8("lock" + chance.below(LOCKS)));
    submit(
        () -> new Command.LockForce(name, 0, "by " + this.name),
        (began, sentAt, result) -> {
          if (result instanceof Result.LockForced) {
            workload.extraClients().used(Feature.FORCE);
          }
          pause();
        });
  }

  private void acquire() {
    LockKind kind = kinds.get(chance.below(kinds.size()));
    boolean shares = features.contains(Feature.SHARED_LOCKS) && !chance.oneIn(3);
    LockName target =
        switch (kind) {
          case LOCK -> LockName.lock(Bytes.utf8("lock" + chance.below(LOCKS)));
          case ELECTION -> LockName.election(Bytes.utf8("office"));
          case SEMAPHORE -> LockName.semaphore(Bytes.utf8("permits"));
        };
    LockRequest request =
        switch (kind) {
          case LOCK -> LockRequest.of(shares ? LockMode.SHARED : LockMode.EXCLUSIVE, name);
          case ELECTION ->
              LockRequest.candidate(name, chance.below(3), Bytes.utf8(uniqueText("v")));
          case SEMAPHORE -> LockRequest.of(new Permits(chance.below(2) + 1, PERMITS), name);
        };
    boolean durable = features.contains(Feature.TICKETS) && chance.oneIn(2);
    attempt(
        new Acquisition(
            target,
            holder(kind),
            request.withWait(durable || chance.oneIn(3) ? 0 : chance.between(100, 1_500)),
            durable ? chance.between(200, 1_000) : 0,
            requestKeyOneIn(4),
            now(),
            new ArrayList<>()),
        1);
  }

  /** An election always gets its own lease, so that the lease identifies the candidate's value. */
  private LeaseSource holder(LockKind kind) {
    return holds.isEmpty() || kind == LockKind.ELECTION || chance.oneIn(2)
        ? new LeaseSource.OwnLease(chance.between(1_000, 2_000))
        : new LeaseSource.ExistingLease(holds.get(chance.below(holds.size())).hold().lease);
  }

  private void attempt(Acquisition acquisition, int attempt) {
    long sentAt = now();
    Command.LockAcquire command =
        new Command.LockAcquire(
            List.of(acquisition.name()),
            acquisition.holder(),
            acquisition.request(),
            acquisition.queueTtlMillis(),
            calls.server(),
            acquisition.key() != null || acquisition.queueTtlMillis() > 0,
            chance.nextLong(),
            acquisition.request().waitMillis() > 0);
    acquisition.nonces().add(command.nonce());
    workload.witness().holders().requested(command);
    calls.acquire(
        acquisition.key(), command, answer -> completed(acquisition, attempt, sentAt, answer));
  }

  private void completed(
      Acquisition acquisition, int attempt, long sentAt, SubmissionResult result) {
    switch (result) {
      case SubmissionResult.Done done ->
          handleResult(acquisition, 0, sentAt, done.applied().result());
      case SubmissionResult.WaitTimedOut passed -> {
        if (passed.remainingTicket() == null) {
          acquisition.nonces().forEach(workload.witness().holders()::waitPassed);
        }
        pause();
      }
      case SubmissionResult.NotApplied refused -> retryOrPause(acquisition, attempt);
      case SubmissionResult.Unknown unknown -> retryOrPause(acquisition, attempt);
    }
  }

  private void retryOrPause(Acquisition acquisition, int attempt) {
    if (acquisition.key() == null || attempt >= ATTEMPTS_MAX || workload.isStopped()) {
      pause();
      return;
    }
    calls.otherNode();
    workload.simulation().after(chance.delay(4 * MILLI), () -> attempt(acquisition, attempt + 1));
  }

  /** Handles the result of an acquire request, or of a poll of its ticket. */
  private void handleResult(Acquisition acquisition, int polls, long sentAt, Result result) {
    if (result instanceof Result.LockGranted granted) {
      if (polls > 0) {
        workload.extraClients().used(Feature.TICKETS);
      }
      granted(acquisition, sentAt, granted);
    } else if (result instanceof Result.LockQueued queued) {
      if (acquisition.queueTtlMillis() == 0) {
        workload.cluster().fail("a result fits its request", acquisition + " got " + result);
      }
      pollLater(acquisition, queued.ticket(), polls);
      return;
    }
    pause();
  }

  /** Polls the ticket again later, or stops polling and lets it expire. */
  private void pollLater(Acquisition acquisition, TicketId ticket, int polls) {
    if (polls >= POLLS_MAX || chance.oneIn(8) || workload.isStopped()) {
      pause();
      return;
    }
    workload
        .simulation()
        .after(chance.delay(60 * MILLI), () -> poll(acquisition, ticket, polls + 1));
  }

  private void poll(Acquisition acquisition, TicketId ticket, int polls) {
    long sentAt = now();
    calls.chooseNode();
    calls.poll(
        acquisition.name(),
        ticket,
        chance.oneIn(2) ? 0 : chance.between(50, 600),
        answer -> {
          if (answer instanceof SubmissionResult.Done done) {
            handleResult(acquisition, polls, sentAt, done.applied().result());
          } else {
            pollLater(acquisition, ticket, polls);
          }
        });
  }

  private void granted(Acquisition acquisition, long sentAt, Result.LockGranted granted) {
    long safe = workload.safeUntil(sentAt, granted.expiresInMillis());
    workload.history().promised(granted.lease(), safe);
    for (Held held : holds) {
      if (held.name().equals(acquisition.name()) && held.hold().lease.equals(granted.lease())) {
        held.hold().safeUntil(safe);
        return;
      }
    }
    boolean shared = acquisition.request().mode() == LockMode.SHARED;
    String text = HolderWitness.text(acquisition.name());
    Hold hold =
        new Hold(
            text, granted.token(), granted.lease(), name, acquisition.began(), now(), safe, shared);
    holds.add(new Held(acquisition.name(), hold));
    Permits permits = acquisition.request().permits();
    switch (acquisition.name().kind()) {
      case LOCK -> {
        workload.history().add(hold);
        if (shared) {
          workload.extraClients().used(Feature.SHARED_LOCKS);
        }
      }
      case ELECTION -> {
        workload.history().add(hold);
        workload.extraClients().used(Feature.ELECTIONS);
      }
      case SEMAPHORE -> {
        workload.history().permits().granted(hold, permits.count(), permits.limit());
        workload.extraClients().used(Feature.SEMAPHORES);
      }
    }
  }

  private void use(Held held) {
    Hold hold = held.hold();
    GrantReference claim =
        chance.oneIn(2)
            ? new GrantReference.ByToken(hold.token)
            : new GrantReference.ByLease(hold.lease);
    int dice = chance.below(12);
    if (dice < 5) {
      renew(held);
    } else if (dice < 8 && held.name().kind() == LockKind.ELECTION) {
      proclaimOrTransfer(held, claim);
    } else {
      giveUp(hold.lease);
      if (dice == 11) {
        pause();
        return;
      }
      submit(() -> new Command.LockRelease(held.name(), claim), (b, a, result) -> pause());
    }
  }

  private void proclaimOrTransfer(Held held, GrantReference claim) {
    if (chance.oneIn(2)) {
      Bytes value = Bytes.utf8(uniqueText("p"));
      submit(
          () -> new Command.Proclaim(held.name(), claim, value),
          (b, a, result) -> {
            if (result instanceof Failure) {
              giveUp(held.hold().lease);
            }
            pause();
          });
    } else {
      giveUp(held.hold().lease);
      String to = ExtraClients.candidate(chance.below(100));
      submit(() -> new Command.Transfer(held.name(), claim, to), (b, a, result) -> pause());
    }
  }

  private void renew(Held held) {
    LeaseId lease = held.hold().lease;
    Renewal renewal =
        chance.oneIn(2)
            ? new Renewal.OfGrant(held.name(), held.hold().token)
            : new Renewal.OfLease(lease);
    submitOnce(
        new Command.Renew(List.of(renewal)),
        (began, sentAt, result) -> {
          if (result instanceof Result.Renewed renewed) {
            renewed(lease, sentAt, renewed.results().getFirst());
          }
          pause();
        });
  }

  private void renewed(LeaseId lease, long sentAt, RenewalResult result) {
    Alive alive = Witness.alive(result);
    if (alive != null) {
      long safe = workload.safeUntil(sentAt, alive.expiresInMillis());
      workload.history().promised(alive.lease(), safe);
      holds.stream()
          .filter(held -> held.hold().lease.equals(alive.lease()))
          .forEach(held -> held.hold().safeUntil(safe));
    } else if (result instanceof RenewalResult.Refused(Failure failure)
        && !(failure instanceof Failure.AmbiguousToken)) {
      giveUp(lease);
    }
  }

  /** The client no longer relies on any grant of this lease. */
  private void giveUp(LeaseId lease) {
    holds.stream()
        .filter(held -> held.hold().lease.equals(lease))
        .forEach(held -> held.hold().endAt(now()));
    holds.removeIf(held -> held.hold().lease.equals(lease));
  }
}
