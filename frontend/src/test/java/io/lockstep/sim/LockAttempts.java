package io.lockstep.sim;

import io.lockstep.kv.command.AcquireRequests;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LeaseSource;
import io.lockstep.kv.command.RequestKey;
import io.lockstep.kv.command.Result;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.sim.Chance;
import io.lockstep.service.RequestRefusal;
import io.lockstep.service.SubmissionResult;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Acquires a lock for a client. With an idempotency key, a request with an unknown outcome is
 * repeated through another node, and must return the waiter or the grant of the first attempt.
 */
final class LockAttempts {
  private static final long MILLI = 1_000_000;
  private static final int ATTEMPTS_MAX = 4;

  private final SystemWorkload workload;
  private final ClientCalls calls;
  private final Chance chance;
  private final String client;
  private final String lock;
  private final LeaseSource holder;
  private final long waitMillis;
  private final @Nullable RequestKey key;
  private final Consumer<Hold> onGrant;
  private final Consumer<Boolean> onEnd;
  private final List<Long> nonces = new ArrayList<>();
  private final long firstSentAt;
  private BooleanSupplier mayContinue = () -> true;
  private int attempts;

  /**
   * Prepares an acquire.
   *
   * @param lease the client's lease, which the request may use
   * @param key the idempotency key; null for a request that is not repeated
   * @param onGrant receives the grant
   * @param onEnd called at the end, with true if there was a response
   */
  LockAttempts(
      SystemWorkload workload,
      ClientCalls calls,
      String client,
      String lock,
      @Nullable LeaseId lease,
      @Nullable RequestKey key,
      Consumer<Hold> onGrant,
      Consumer<Boolean> onEnd) {
    this.workload = workload;
    this.calls = calls;
    this.chance = workload.chance();
    this.client = client;
    this.lock = lock;
    this.holder =
        lease != null && chance.oneIn(2)
            ? new LeaseSource.ExistingLease(lease)
            : new LeaseSource.OwnLease(chance.between(1_000, 2_000));
    this.waitMillis = chance.oneIn(3) ? 0 : chance.between(100, 2_500);
    this.key = key;
    this.onGrant = onGrant;
    this.onEnd = onEnd;
    firstSentAt = now();
  }

  private long now() {
    return workload.simulation().now();
  }

  /** Sends the request, and repeats it as long as {@code condition} holds. */
  void begin(BooleanSupplier condition) {
    mayContinue = condition;
    attempt();
  }

  private void attempt() {
    attempts++;
    long sentAt = now();
    // As with HTTP, the node creates a new command for each attempt; only the key stays the same.
    Command.LockAcquire command =
        AcquireRequests.exclusive(
                Bytes.utf8(lock),
                holder,
                client,
                waitMillis,
                calls.server(),
                key != null,
                chance.nextLong())
            .confirmable(waitMillis > 0);
    nonces.add(command.nonce());
    calls.acquire(key, command, answer -> completed(sentAt, answer));
  }

  private void completed(long sentAt, SubmissionResult answer) {
    switch (answer) {
      case SubmissionResult.Done done -> {
        handleResult(sentAt, done.applied().result());
        onEnd.accept(true);
      }
      case SubmissionResult.WaitTimedOut passed -> {
        if (passed.remainingTicket() == null) {
          nonces.forEach(workload.witness().holders()::waitPassed);
        }
        onEnd.accept(true);
      }
      case SubmissionResult.NotApplied refused ->
          retryOrEnd(refused.refusal() != RequestRefusal.NO_LEADER);
      case SubmissionResult.Unknown unknown -> retryOrEnd(false);
    }
  }

  private void retryOrEnd(boolean responded) {
    if (key == null || attempts >= ATTEMPTS_MAX || !mayContinue.getAsBoolean()) {
      onEnd.accept(responded);
      return;
    }
    calls.otherNode();
    workload.simulation().after(chance.delay(4 * MILLI), this::attempt);
  }

  private void handleResult(long sentAt, Result result) {
    if (result instanceof Result.LockQueued) {
      workload.cluster().fail("a result fits its request", lock + " got " + result);
    }
    if (!(result instanceof Result.LockGranted granted)) {
      return;
    }
    long safe = workload.safeUntil(sentAt, granted.expiresInMillis());
    Hold hold = new Hold(lock, granted.token(), granted.lease(), client, firstSentAt, now(), safe);
    workload.history().promised(granted.lease(), safe);
    workload.history().add(hold);
    onGrant.accept(hold);
  }
}
