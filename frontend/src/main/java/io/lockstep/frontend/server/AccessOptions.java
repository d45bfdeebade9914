package io.lockstep.frontend.server;

import io.lockstep.frontend.audit.AuditLog;
import io.lockstep.frontend.auth.TokenVerifier;
import org.jspecify.annotations.Nullable;

/**
 * The optional audit log and external token verifier of a node.
 *
 * @param audit receives a line for each write and each refused request; null for none
 * @param tokens verifies tokens from an external issuer; null if there is none
 */
public record AccessOptions(@Nullable AuditLog audit, @Nullable TokenVerifier tokens) {
  /** No audit log, and no external issuer. */
  public static final AccessOptions NONE = new AccessOptions(null, null);
}
