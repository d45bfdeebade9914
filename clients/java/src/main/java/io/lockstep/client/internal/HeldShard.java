package io.lockstep.client.internal;

import io.lockstep.client.ApiRequest;
import io.lockstep.client.GrantLostException;
import io.lockstep.client.Json;
import io.lockstep.client.Outcome;
import io.lockstep.client.Shard;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** A shard for one run of its task. Until the task ends, it has the state of the worker's lease. */
final class HeldShard implements Shard {
  private final WorkerLease lease;
  private final int number;
  private final long token;
  private final Listeners listeners;
  private final AtomicReference<Optional<StopReason>> stopReason =
      new AtomicReference<>(Optional.empty());
  private volatile @Nullable State finalState;

  HeldShard(WorkerLease lease, int number, long token) {
    this.listeners = new Listeners(lease.api.threads);
    this.lease = lease;
    this.number = number;
    this.token = token;
  }

  /** Returns whether to interrupt the task. Only doubt interrupts one that is already stopping. */
  boolean requestStop(StopReason reason) {
    boolean urgent = reason == StopReason.DOUBT;
    Optional<StopReason> before =
        stopReason.getAndUpdate(old -> urgent || old.isEmpty() ? Optional.of(reason) : old);
    return urgent || before.isEmpty();
  }

  /** Records the end of the task. */
  void finish() {
    finalState = lease.timer.state() == State.LOST ? State.LOST : State.RELEASED;
    lease.timer.remove(listeners);
  }

  @Override
  public String group() {
    return lease.group();
  }

  @Override
  public int number() {
    return number;
  }

  @Override
  public int count() {
    return lease.count;
  }

  @Override
  public String worker() {
    return lease.worker;
  }

  @Override
  public Optional<StopReason> stopReason() {
    return Objects.requireNonNull(stopReason.get());
  }

  @Override
  public Optional<String> signedGrant() {
    check();
    Request request = lease.post("sign", Json.object().put("shard", number));
    return ShardJson.optional(lease.api.call(request.retry(ApiRequest.Retry.READ)).json(), "grant");
  }

  @Override
  public Kind kind() {
    return Kind.SHARD;
  }

  @Override
  public String name() {
    return group() + "/" + number;
  }

  @Override
  public List<String> names() {
    return List.of(name());
  }

  @Override
  public long token() {
    return token;
  }

  @Override
  public String leaseId() {
    return lease.id.lease();
  }

  @Override
  public Duration ttl() {
    return Duration.ofNanos(lease.timer.expiry().ttl());
  }

  @Override
  public State state() {
    return Objects.requireNonNullElseGet(finalState, lease.timer::state);
  }

  @Override
  public boolean isHeld() {
    return state() == State.HELD;
  }

  @Override
  public void check() {
    if (finalState == State.RELEASED) {
      String message = "The task of the shard '" + name() + "' has ended. Stop the work.";
      throw new GrantLostException("grant-lost", Outcome.NOT_APPLIED, 0, message, null);
    }
    lease.timer.check();
  }

  @Override
  public Duration remaining() {
    return finalState == null ? lease.timer.remaining() : Duration.ZERO;
  }

  @Override
  public void onDoubt(Runnable listener) {
    listen(() -> lease.timer.onDoubt(listeners, listener));
  }

  @Override
  public void onLost(Runnable listener) {
    listen(() -> lease.timer.onLost(listeners, listener));
  }

  @Override
  public void onRenewed(Runnable listener) {
    listen(() -> lease.timer.onRenewed(listeners, listener));
  }

  private void listen(Runnable registration) {
    if (finalState != State.RELEASED) {
      registration.run();
    }
    // The task may have ended during the registration.
    if (finalState != null) {
      lease.timer.remove(listeners);
    }
  }

  @Override
  public void close() {
    throw new UnsupportedOperationException(
        "The client releases a shard after its task. To leave the group, interrupt run.");
  }

  @Override
  public String toString() {
    return "Shard[" + name() + ", token " + token + ", " + state() + "]";
  }
}
