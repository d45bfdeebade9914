package io.lockstep.client.internal;

import java.time.Duration;

/**
 * A lease that the client has created in order to wait in a queue. A release does not end it, so it
 * can serve one grant after another.
 */
final class WaiterLease {
  final String id;
  final Duration ttl;
  private volatile boolean reusable = true;

  WaiterLease(String id, Duration ttl) {
    this.id = id;
    this.ttl = ttl;
  }

  boolean isReusable() {
    return reusable;
  }

  /** Lets the lease end with its present grant. */
  void preventReuse() {
    reusable = false;
  }
}
