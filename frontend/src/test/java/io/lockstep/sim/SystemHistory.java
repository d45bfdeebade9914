package io.lockstep.sim;

import io.lockstep.kv.command.LeaseId;
import io.lockstep.linearizability.Linearizability;
import io.lockstep.linearizability.Operation;
import io.lockstep.linearizability.Verdict;
import io.lockstep.linearizability.VersionedModel;
import io.lockstep.linearizability.VersionedModel.Call;
import io.lockstep.linearizability.VersionedModel.Response;
import io.lockstep.raft.sim.check.ExactlyOnce;
import io.lockstep.raft.sim.check.LockSafety;
import io.lockstep.raft.sim.check.Violation;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Records the calls of all clients in a run with their results, and checks them. */
final class SystemHistory {
  private final Witness witness;
  private final IdHistory ids;
  private final List<Mutation> mutations = new ArrayList<>();
  private final List<Operation<Call, Response>> reads = new ArrayList<>();
  private final List<Promise> promises = new ArrayList<>();
  private final List<Hold> holds = new ArrayList<>();
  private final LockSafety locks = new LockSafety();
  private final PermitSafety permits = new PermitSafety();
  private final PrimitivesHistory latchesAndPeriods = new PrimitivesHistory();
  private final WorkerTimes workers;

  /** A lease on which its holder may rely until {@code safeUntil}, in true time. */
  private record Promise(LeaseId lease, long safeUntil) {}

  SystemHistory(Witness witness, WorldClock world) {
    workers = new WorkerTimes(world);
    this.witness = witness;
    ids = witness.ids();
  }

  IdHistory ids() {
    return ids;
  }

  PermitSafety permits() {
    return permits;
  }

  WorkerTimes workers() {
    return workers;
  }

  PrimitivesHistory latchesAndPeriods() {
    return latchesAndPeriods;
  }

  void add(Mutation mutation) {
    mutations.add(mutation);
  }

  void read(Operation<Call, Response> read) {
    reads.add(read);
  }

  void promised(LeaseId lease, long safeUntil) {
    promises.add(new Promise(lease, safeUntil));
  }

  void add(Hold hold) {
    holds.add(hold);
  }

  void guarded(String lock, long token, long revision) {
    locks.wrote(new LockSafety.GuardedWrite(lock, token, revision));
  }

  /** Throws {@link Violation} if the history breaks the contract. */
  void check() {
    ExactlyOnce exactlyOnce = new ExactlyOnce();
    witness.effects(exactlyOnce);
    mutations.forEach(mutation -> mutation.addTo(exactlyOnce));
    exactlyOnce.check();
    for (Promise promise : promises) {
      Long ended = witness.expiredAt(promise.lease());
      if (ended != null && ended < promise.safeUntil()) {
        throw new Violation(
            "a lease lasts as long as its response promises", promise + " ended at " + ended);
      }
    }
    Stream.concat(holds.stream(), permits.holds().stream()).forEach(this::endIfForced);
    holds.forEach(hold -> locks.granted(hold.grant()));
    locks.check();
    permits.check();
    latchesAndPeriods.check();
    workers.check();
    ids.check();
    checkLinearizability();
  }

  /** The holder does not know of a forced release, but its grant ends with it. */
  private void endIfForced(Hold hold) {
    Long forced = witness.holders().forcedAt(hold.lock, hold.lease);
    if (forced != null) {
      hold.endAt(forced);
    }
  }

  private void checkLinearizability() {
    List<Operation<Call, Response>> history = new ArrayList<>(reads);
    for (Mutation mutation : mutations) {
      Operation<Call, Response> operation = mutation.inHistory ? mutation.operation() : null;
      if (operation != null) {
        history.add(operation);
      }
    }
    Verdict verdict = Linearizability.checkEach(new VersionedModel(), history, Call::key);
    if (!verdict.isLegal()) {
      throw new Violation("histories are linearizable", verdict.toString());
    }
  }
}
