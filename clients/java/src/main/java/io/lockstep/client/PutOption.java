package io.lockstep.client;

import io.lockstep.client.internal.RequestOption;
import java.time.Duration;

/**
 * An option of a put. Every {@link Condition} is one too. Without {@link #ttl}, {@link #lease} or
 * {@link #keepLease}, a put makes the key permanent. Do not implement this interface.
 */
public interface PutOption {
  /** Deletes the key after this time (1 s to 24 h), unless {@link KeyValues#touch} restarts it. */
  static PutOption ttl(Duration ttl) {
    return RequestOption.parameter("ttl", ttl);
  }

  /** Deletes the key when the lease with this id ends. */
  static PutOption lease(String leaseId) {
    return RequestOption.parameter("lease", leaseId);
  }

  /** Leaves the key on its present lease. The key must exist. */
  static PutOption keepLease() {
    return RequestOption.parameter("keep_lease", true);
  }

  /** Stores a media type with the value. By default a UTF-8 value counts as plain text. */
  static PutOption contentType(String type) {
    return RequestOption.contentType(type);
  }
}
