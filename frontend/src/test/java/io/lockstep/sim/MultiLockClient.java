package io.lockstep.sim;

import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.GrantReference;
import io.lockstep.kv.command.LeaseSource;
import io.lockstep.kv.command.LockMode;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.LockRequest;
import io.lockstep.kv.command.Renewal;
import io.lockstep.kv.command.RenewalResult;
import io.lockstep.kv.command.RenewalResult.Alive;
import io.lockstep.kv.command.RequestKey;
import io.lockstep.kv.command.Result;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.service.SubmissionResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A client that acquires several locks together, or a lock with a lock delay. It often disappears
 * without a release.
 */
final class MultiLockClient extends ExtraClient {
  /** The other clients use the first of these locks, too. */
  private static final int LOCKS = 5;

  private static final int ATTEMPTS_MAX = 4;

  private final Set<Feature> features;
  private final List<Hold> holds = new ArrayList<>();

  /** An acquire request with all its attempts; its names are in ascending order. */
  private record Acquisition(
      List<LockName> names,
      LeaseSource holder,
      long waitMillis,
      long delayMillis,
      @Nullable RequestKey key,
      long began,
      List<Long> nonces) {}

  MultiLockClient(SystemWorkload workload, int index, Set<Feature> features) {
    super(workload, index);
    this.features = features;
  }

  @Override
  void next() {
    holds.removeIf(hold -> hold.safeUntil() < now());
    if (holds.isEmpty()) {
      acquire();
    } else {
      use();
    }
  }

  private void acquire() {
    boolean together = features.contains(Feature.MULTI_LOCKS);
    TreeSet<LockName> names = new TreeSet<>();
    int count = together ? chance.below(2) + 2 : 1;
    while (names.size() < count) {
      names.add(LockName.lock(Bytes.utf8("lock" + chance.below(LOCKS))));
    }
    boolean delayed = features.contains(Feature.LOCK_DELAYS) && (!together || chance.oneIn(2));
    attempt(
        new Acquisition(
            List.copyOf(names),
            new LeaseSource.OwnLease(chance.between(1_000, 2_000)),
            chance.oneIn(3) ? 0 : chance.between(100, 2_500),
            delayed ? chance.between(200, 1_500) : 0,
            requestKeyOneIn(4),
            now(),
            new ArrayList<>()),
        1);
  }

  private void attempt(Acquisition acquisition, int attempt) {
    long sentAt = now();
    Command.LockAcquire command =
        new Command.LockAcquire(
            acquisition.names(),
            acquisition.holder(),
            LockRequest.of(LockMode.EXCLUSIVE, name)
                .withWait(acquisition.waitMillis())
                .withDelay(acquisition.delayMillis()),
            0,
            calls.server(),
            acquisition.key() != null,
            chance.nextLong(),
            acquisition.waitMillis() > 0);
    acquisition.nonces().add(command.nonce());
    workload.witness().holders().requested(command);
    calls.acquire(
        acquisition.key(), command, answer -> completed(acquisition, attempt, sentAt, answer));
  }

  private void completed(
      Acquisition acquisition, int attempt, long sentAt, SubmissionResult result) {
    switch (result) {
      case SubmissionResult.Done done -> {
        if (done.applied().result() instanceof Result.LockGranted granted) {
          granted(acquisition, sentAt, granted);
        } else if (done.applied().result() instanceof Result.LockQueued) {
          workload.cluster().fail("a result fits its request", acquisition + " got " + done);
        }
        pause();
      }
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

  private void granted(Acquisition acquisition, long sentAt, Result.LockGranted granted) {
    List<LockName> grantedNames = new ArrayList<>(List.of(granted.name()));
    grantedNames.addAll(granted.otherNames());
    if (!grantedNames.equals(acquisition.names())) {
      workload
          .cluster()
          .fail(
              "the locks of one request are granted together",
              acquisition + " got " + grantedNames);
    }
    long safe = workload.safeUntil(sentAt, granted.expiresInMillis());
    workload.history().promised(granted.lease(), safe);
    for (LockName lock : acquisition.names()) {
      Hold hold =
          new Hold(
              HolderWitness.text(lock),
              granted.token(),
              granted.lease(),
              name,
              acquisition.began(),
              now(),
              safe);
      holds.add(hold);
      workload.history().add(hold);
    }
    if (acquisition.names().size() > 1) {
      workload.extraClients().used(Feature.MULTI_LOCKS);
    }
    if (acquisition.delayMillis() > 0) {
      workload.extraClients().used(Feature.LOCK_DELAYS);
    }
  }

  private void use() {
    int dice = chance.below(10);
    Hold hold = holds.get(chance.below(holds.size()));
    if (dice < 4) {
      renew(hold);
    } else if (dice < 7) {
      // The client disappears, and its grants end when their lease expires. It relies on them only
      // for as long as the holder's rule allows.
      holds.clear();
      pause();
    } else {
      GrantReference claim =
          chance.oneIn(2)
              ? new GrantReference.ByToken(hold.token)
              : new GrantReference.ByLease(hold.lease);
      giveUp();
      LockName lock = LockName.lock(Bytes.utf8(hold.lock));
      submit(() -> new Command.LockRelease(lock, claim), (began, sentAt, result) -> pause());
    }
  }

  /** Renews all locks of a grant by the name of one of them. */
  private void renew(Hold hold) {
    LockName lock = LockName.lock(Bytes.utf8(hold.lock));
    Renewal renewal =
        chance.oneIn(2)
            ? new Renewal.OfGrant(lock, hold.token)
            : new Renewal.OfGrant(lock, new GrantReference.ByLease(hold.lease));
    submitOnce(
        new Command.Renew(List.of(renewal)),
        (began, sentAt, result) -> {
          if (result instanceof Result.Renewed renewed) {
            renewed(sentAt, renewed.results().getFirst());
          }
          pause();
        });
  }

  private void renewed(long sentAt, RenewalResult result) {
    Alive alive = Witness.alive(result);
    if (alive != null) {
      long safe = workload.safeUntil(sentAt, alive.expiresInMillis());
      workload.history().promised(alive.lease(), safe);
      holds.stream()
          .filter(hold -> hold.lease.equals(alive.lease()))
          .forEach(hold -> hold.safeUntil(safe));
    } else if (result instanceof RenewalResult.Refused(Failure failure)
        && !(failure instanceof Failure.AmbiguousToken)) {
      giveUp();
    }
  }

  private void giveUp() {
    holds.forEach(hold -> hold.endAt(now()));
    holds.clear();
  }
}
