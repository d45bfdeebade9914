package io.lockstep.client.internal;

import io.lockstep.client.Grant.State;
import java.time.Duration;

/** The methods that leases and grants have in common. The public interfaces describe them. */
abstract class Held {
  final LeaseTimer timer;

  Held(LeaseTimer timer) {
    this.timer = timer;
    timer.warnIfUnreachable(this);
  }

  public Duration ttl() {
    return Duration.ofNanos(timer.expiry().ttl());
  }

  public State state() {
    return timer.state();
  }

  public boolean isHeld() {
    return timer.state() == State.HELD;
  }

  public void check() {
    timer.check();
  }

  public Duration remaining() {
    return timer.remaining();
  }

  public void onDoubt(Runnable listener) {
    timer.onDoubt(listener);
  }

  public void onLost(Runnable listener) {
    timer.onLost(listener);
  }

  public void onRenewed(Runnable listener) {
    timer.onRenewed(listener);
  }
}
