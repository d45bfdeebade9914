package io.lockstep.service;

import io.lockstep.kv.KvView;
import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.Command.Renew;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Renewal;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.RequestCodec;
import io.lockstep.kv.command.Result.Renewed;
import io.lockstep.raft.Outcome;
import io.lockstep.raft.node.Loop;
import io.lockstep.raft.node.NodeClock;
import io.lockstep.raft.node.ProposalCompletion;
import io.lockstep.raft.node.RaftHandle;
import io.lockstep.raft.node.Timing;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Proposes renewals, and lets them share log entries under load. Runs on the service loop.
 *
 * <p>A renewal is proposed at once if no entry with renewals is in flight. Otherwise it waits until
 * those entries have an outcome, for at most {@code renewalWindowMillis}. All waiting renewals then
 * share one entry. A renewal never waits if its lease might expire meanwhile.
 *
 * <p>With thousands of mostly idle clients, few renewals arrive while an entry is in flight. So
 * when {@link RenewalLoad} reports a high rate, renewals that come at their normal time wait for
 * the whole window. Any other renewal ends that wait for the whole batch.
 */
final class RenewalBatcher {
  /** Requests share an entry up to this total size. A larger request has an entry of its own. */
  static final int BATCH_BYTES_MAX = 256 << 10;

  /** A request with more renewals is worth an entry of its own. */
  private static final int WAITING_RENEWALS_MAX = 16;

  private record PendingRenewal(Proposal proposal, Renew renew, long sinceNanos) {}

  private final RaftHandle<AppliedResult> raft;
  private final LevelGate gate;
  private final Supplier<KvView> views;
  private final Loop service;
  private final NodeClock clock;
  private final CoordinatorOptions options;
  private final String principal;
  private final RenewalLoad load;
  private List<PendingRenewal> batch = new ArrayList<>();

  /** The number of renewals in the batch; a command may contain several. */
  private int count;

  /** The total size of the batch's requests. The entry that they share is no larger. */
  private int bytes;

  /** Whether all requests of the batch can wait for the whole window. */
  private boolean waitsForWindow;

  /** The number of proposed entries that have no outcome yet. */
  private int entriesInFlight;

  /** Increases with each flush, so that the timer of an earlier batch has no effect. */
  private long batchNumber;

  RenewalBatcher(
      CoordinatorParts parts, CoordinatorOptions options, LevelGate gate, String principal) {
    this.raft = parts.raft();
    this.gate = gate;
    this.views = parts.views();
    this.service = parts.service();
    this.clock = parts.clock();
    this.options = options;
    this.principal = principal;
    this.load = new RenewalLoad(clock.nanoTime());
  }

  /**
   * Callable from any thread. The permission check runs on the service loop, because a forwarded
   * request arrives on the Raft loop, which must not do work that depends on the state.
   */
  void add(Proposal proposal, Request request, Renew renew) {
    proposal.queued();
    PendingRenewal pending = new PendingRenewal(proposal, renew, clock.nanoTime());
    service.execute(() -> {
      if (isCertainlyAllowed(request)) {
        addToBatch(pending);
      } else if (proposal.begin()) {
        gate.propose(proposal.payload, proposal);
      }
    });
  }

  /**
   * Whether this node is certain that the client may make this renewal. Only then may the renewal
   * share an entry, because the state machine does not check the clients' permissions for a shared
   * entry.
   */
  private boolean isCertainlyAllowed(Request request) {
    KvView view = views.get();
    long firstOfTerm = raft.status().firstIndexOfTerm();
    boolean isCurrent = firstOfTerm > 0 && view.appliedIndex() >= firstOfTerm;
    return isCurrent
        && (!view.access().isEnforcedFor(request.principal())
            || view.authorization(request.principal()).missing(request.command()) == null);
  }

  private void addToBatch(PendingRenewal pending) {
    int more = pending.renew().renewals().size();
    int moreBytes = pending.proposal().payload.length();
    if (count + more > options.renewalsMax() || bytes + moreBytes > BATCH_BYTES_MAX) {
      flush();
    }
    load.recordArrival(clock.nanoTime());
    waitsForWindow =
        (batch.isEmpty() || waitsForWindow)
            && load.isWorthWaiting()
            && canWaitForWindow(pending.renew());
    batch.add(pending);
    count += more;
    bytes += moreBytes;
    boolean isDue = !waitsForWindow && (entriesInFlight == 0 || isUrgent(pending.renew()));
    if (isDue || count >= options.renewalsMax()) {
      flush();
    } else if (batch.size() == 1) {
      long number = batchNumber;
      long windowNanos = TimeUnit.MILLISECONDS.toNanos(options.renewalWindowMillis());
      service.executeAfter(
          windowNanos,
          () -> {
            if (batchNumber == number) {
              load.recordWindowEnd(clock.nanoTime(), windowNanos);
              flush();
            }
          });
    }
  }

  private boolean canWaitForWindow(Renew renew) {
    KvView view = views.get();
    return renew.renewals().size() <= WAITING_RENEWALS_MAX
        && renew.renewals().stream().allMatch(one -> RenewalTimes.isNormal(view, one));
  }

  private boolean isUrgent(Renew renew) {
    for (Renewal renewal : renew.renewals()) {
      // Twice the window, because the entry also needs time to be committed.
      if (RenewalTimes.endsWithin(views.get(), renewal, 2 * options.renewalWindowMillis())) {
        return true;
      }
    }
    return false;
  }

  private void flush() {
    batchNumber++;
    List<PendingRenewal> begun = new ArrayList<>(batch.size());
    List<Renewal> renewals = new ArrayList<>(count);
    for (PendingRenewal pending : batch) {
      if (pending.proposal().begin()) {
        begun.add(pending);
        renewals.addAll(pending.renew().renewals());
      }
    }
    batch = new ArrayList<>();
    count = 0;
    bytes = 0;
    if (!begun.isEmpty()) {
      entriesInFlight++;
      Request request = new Request(principal, null, new Renew(renewals));
      gate.propose(
          RequestCodec.encode(request),
          new BatchCompletion(
              gate, begun, clock.nanoTime(), () -> service.execute(this::entryCompleted)));
    }
  }

  private void entryCompleted() {
    entriesInFlight--;
    if (entriesInFlight == 0 && !batch.isEmpty() && !waitsForWindow) {
      flush();
    }
  }

  /**
   * Gives each proposal its part of the result. Adds the time that the proposal waited in the batch
   * to its queue time. Calls {@code done} last.
   */
  private record BatchCompletion(
      LevelGate gate, List<PendingRenewal> batch, long proposedNanos, Runnable done)
      implements ProposalCompletion<AppliedResult> {
    @Override
    public void applied(long index, AppliedResult result, Timing timing) {
      if (batch.size() > 1 && result.result() instanceof Failure) {
        // One expensive request must not cost the other clients their leases.
        batch.forEach(pending -> gate.propose(pending.proposal().payload, pending.proposal()));
        done.run();
        return;
      }
      int from = 0;
      for (PendingRenewal pending : batch) {
        int to = from + pending.renew().renewals().size();
        Timing own = timing.afterWaiting(proposedNanos - pending.sinceNanos());
        pending.proposal().applied(index, part(result, from, to), own);
        from = to;
      }
      done.run();
    }

    private static AppliedResult part(AppliedResult whole, int from, int to) {
      return whole.result() instanceof Renewed renewed
          ? new AppliedResult(
              whole.index(),
              whole.revision(),
              whole.replayed(),
              new Renewed(renewed.results().subList(from, to)))
          : whole;
    }

    @Override
    public void failed(Outcome outcome) {
      for (PendingRenewal pending : batch) {
        pending.proposal().failed(outcome);
      }
      done.run();
    }
  }
}
