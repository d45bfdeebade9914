package io.lockstep.client;

import java.time.Duration;
import java.util.Map;

/** Grants leases. */
public interface Leases {
  /** Grants a lease with a ttl of 1 s to 24 h, which the client renews. */
  default Lease grant(Duration ttl) {
    return grant(ttl, Map.of());
  }

  /** Grants a lease with up to 16 labels, by which operators can find it. */
  Lease grant(Duration ttl, Map<String, String> labels);
}
