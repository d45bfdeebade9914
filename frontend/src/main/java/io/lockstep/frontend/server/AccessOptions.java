package io.lockstep.frontend.server;

import io.lockstep.frontend.audit.AuditLog;
import io.lockstep.frontend.auth.TokenVerifier;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a node's access control.
 *
 * @param audit receives a line for each write and each refused request; null for none
 * @param tokens verifies tokens from an external issuer; null if there is none
 * @param removedMayJoin whether the certificate of a removed member lets that member join again
 */
public record AccessOptions(
    @Nullable AuditLog audit, @Nullable TokenVerifier tokens, boolean removedMayJoin) {
  /** No audit log, and no external issuer. */
  public static final AccessOptions NONE =
      new AccessOptions(null, null, /* removedMayJoin= */ false);
}
