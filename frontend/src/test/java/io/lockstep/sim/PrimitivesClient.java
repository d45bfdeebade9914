package io.lockstep.sim;

import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.Renewal;
import io.lockstep.kv.command.RenewalResult.Alive;
import io.lockstep.kv.command.Result;
import io.lockstep.raft.bytes.Bytes;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A client that uses latches, periods with work that is done once, worker ids and fences. */
final class PrimitivesClient extends ExtraClient {
  private static final int PARTIES = 4;

  /** The number of ids with which each client arrives. Two clients are enough to open a latch. */
  private static final int IDS_PER_CLIENT = 3;

  /** One bit allows two worker ids, so the clients must compete for them. */
  private static final int WORKER_BITS = 1;

  private static final Bytes FENCE = Bytes.utf8("fence");

  private final List<Feature> features;
  private long fence;
  private @Nullable Hold worker;

  PrimitivesClient(SystemWorkload workload, int index, Set<Feature> features) {
    super(workload, index);
    this.features = List.copyOf(features);
  }

  private ExtraClients extraClients() {
    return workload.extraClients();
  }

  private PrimitivesHistory latchesAndPeriods() {
    return workload.history().latchesAndPeriods();
  }

  @Override
  void next() {
    switch (features.get(chance.below(features.size()))) {
      case LATCHES -> arrive();
      case ONCE -> claim();
      case WORKER_IDS -> useWorkerId();
      case FENCES -> useFence();
      case SHARED_LOCKS, TICKETS, FORCE, SEMAPHORES, ELECTIONS, MULTI_LOCKS, LOCK_DELAYS ->
          throw new IllegalStateException("another kind of client uses this feature");
    }
  }

  private void arrive() {
    int number = extraClients().latch();
    String latch = "latch" + number;
    String id = name + "/" + chance.below(IDS_PER_CLIENT);
    latchesAndPeriods().arrives(latch, id);
    submit(
        () -> new Command.ArriveLatch(Bytes.utf8(latch), PARTIES, Bytes.utf8(id)),
        (began, sentAt, result) -> {
          if (result instanceof Result.LatchState state && state.open()) {
            opened(number, latch);
          } else if (chance.oneIn(2)) {
            await(number, latch);
            return;
          }
          pause();
        });
  }

  private void await(int number, String latch) {
    calls.awaitLatch(
        Bytes.utf8(latch),
        chance.between(100, 600) * MILLI,
        open -> {
          if (open) {
            reportViolations(() -> opened(number, latch));
          }
          pause();
        });
  }

  private void opened(int number, String latch) {
    latchesAndPeriods().opened(latch, PARTIES);
    extraClients().opened(number);
    extraClients().used(Feature.LATCHES);
  }

  private void claim() {
    int number = extraClients().period();
    String work = "work/" + number;
    long ttl = chance.between(1_000, 1_500);
    submit(
        () ->
            new Command.ClaimOnce(
                Bytes.utf8("work"), Bytes.utf8("p" + number), ttl, chance.nextLong()),
        (began, sentAt, result) -> {
          if (result instanceof Result.PeriodClaimed claimed) {
            latchesAndPeriods().claimed(work, claimed.token(), began);
            Hold hold =
                hold(
                    work,
                    claimed.token(),
                    claimed.lease(),
                    began,
                    sentAt,
                    claimed.expiresInMillis());
            workload.simulation().after(chance.delay(60 * MILLI), () -> finish(number, work, hold));
            return;
          }
          if (result instanceof Failure.PeriodDone) {
            extraClients().periodDone(number);
          }
          pause();
        });
  }

  /** Finishes the claimed work, or leaves it unfinished. */
  private void finish(int number, String work, Hold hold) {
    hold.endAt(now());
    if (chance.oneIn(4) || workload.isStopped()) {
      pause();
      return;
    }
    submit(
        () -> new Command.FinishOnce(Bytes.utf8("work"), hold.token),
        (began, sentAt, result) -> {
          if (result instanceof Result.PeriodFinished finished) {
            latchesAndPeriods().finished(work, finished.token(), now());
            extraClients().periodDone(number);
            extraClients().used(Feature.ONCE);
          }
          pause();
        });
  }

  private void useWorkerId() {
    Hold current = worker;
    if (current == null || current.safeUntil() < now()) {
      leaseWorker();
    } else if (chance.oneIn(2)) {
      renew(current);
    } else {
      current.endAt(now());
      worker = null;
      if (chance.oneIn(3)) {
        pause();
      } else {
        submit(() -> new Command.LeaseRevoke(current.lease), (b, a, result) -> pause());
      }
    }
  }

  private void leaseWorker() {
    long ttl = chance.between(1_000, 1_500);
    submit(
        () ->
            new Command.LeaseWorkerId(
                Bytes.utf8("workers"),
                WORKER_BITS,
                ttl,
                chance.nextLong(),
                workload.world().millis(now())),
        (began, sentAt, result) -> {
          if (result instanceof Result.WorkerLeased leased) {
            extraClients().used(Feature.WORKER_IDS);
            worker =
                hold(
                    "worker " + leased.number(),
                    leased.lease().index(),
                    leased.lease(),
                    began,
                    sentAt,
                    leased.expiresInMillis());
            workload.history().workers().leased(worker, leased.minTimestampMillis());
          }
          pause();
        });
  }

  private void renew(Hold hold) {
    submitOnce(
        new Command.Renew(List.of(new Renewal.OfLease(hold.lease))),
        (began, sentAt, result) -> {
          Alive alive =
              result instanceof Result.Renewed renewed
                  ? Witness.alive(renewed.results().getFirst())
                  : null;
          if (alive != null) {
            long safe = workload.safeUntil(sentAt, alive.expiresInMillis());
            workload.history().promised(alive.lease(), safe);
            hold.safeUntil(safe);
          }
          pause();
        });
  }

  private Hold hold(
      String lock, long token, LeaseId lease, long began, long sentAt, long expiresInMillis) {
    long safe = workload.safeUntil(sentAt, expiresInMillis);
    workload.history().promised(lease, safe);
    Hold hold = new Hold(lock, token, lease, name, began, now(), safe);
    workload.history().add(hold);
    return hold;
  }

  private void useFence() {
    if (chance.oneIn(3)) {
      long began = now();
      calls.<Long>read(
          view -> view.fence(FENCE),
          (confirmed, found) -> {
            if (confirmed && found != null) {
              noteFence(began, found);
            }
            pause();
          });
      return;
    }
    long token = Math.max(1, fence + chance.below(5) - 2);
    submit(
        () -> new Command.AdvanceFence(FENCE, token),
        (began, sentAt, result) -> {
          if (result instanceof Result.FenceAdvanced advanced) {
            noteFence(began, advanced.token());
            extraClients().used(Feature.FENCES);
          } else if (result instanceof Failure.StaleFence stale) {
            noteFence(began, stale.current());
          }
          pause();
        });
  }

  private void noteFence(long began, long value) {
    fence = Math.max(fence, value);
    latchesAndPeriods().fenceSeen("fence", name, began, now(), value);
  }
}
