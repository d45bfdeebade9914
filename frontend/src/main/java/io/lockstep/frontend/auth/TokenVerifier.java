package io.lockstep.frontend.auth;

import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Verifies tokens that another system issued. Callable from all loops; must not block. */
public interface TokenVerifier {
  /** The result of a verification. */
  sealed interface Verdict {}

  /**
   * A valid token.
   *
   * @param user the user for whom it was issued
   * @param untilMillis when it expires, in milliseconds since 1970
   */
  record Verified(String user, long untilMillis) implements Verdict {}

  /**
   * A token that is not valid.
   *
   * @param reason the message for the client: what is wrong, and what to do
   */
  record Refused(String reason) implements Verdict {}

  /** The token may be valid, but this node has not read the issuer's keys since its start. */
  record KeysMissing() implements Verdict {}

  /**
   * Verifies a token; returns null if the text does not have the form of this issuer's tokens.
   *
   * @param wallMillis the cluster's wall time
   */
  @Nullable Verdict verify(String token, long wallMillis);

  /**
   * Fetches the issuer's keys again if the key of {@code token} is unknown.
   *
   * @return completes when the fetch has ended; null if there is no fetch to wait for
   */
  default @Nullable CompletionStage<?> fetchMissingKey(String token) {
    return null;
  }
}
