package io.lockstep.http.server;

import io.lockstep.kv.command.Principal;

/**
 * The client of a request, identified by its credentials.
 *
 * @param credential how the client was identified, in human-readable form: {@code token t4f1},
 *     {@code certificate}, {@code admin.sock}, or {@code none}
 * @param hasUnknownToken whether the request has a token that this node does not know
 * @param untilMillis when the credentials expire, in milliseconds since 1970. Not used for the
 *     cluster's own tokens, whose expiry is in the replicated state
 */
record Caller(Principal principal, String credential, boolean hasUnknownToken, long untilMillis) {
  /** A client without credentials. */
  static final Caller ANONYMOUS = new Caller(Principal.ANONYMOUS, "none", false, Long.MAX_VALUE);

  /** A client with a token that this node does not know. */
  static final Caller UNKNOWN =
      new Caller(Principal.ANONYMOUS, "unknown token", true, Long.MAX_VALUE);

  /** Whether the credentials have expired since the request began. */
  boolean isExpiredAt(long wallMillis) {
    return wallMillis > untilMillis;
  }

  /** Whether the client has valid credentials. */
  boolean isAuthenticated() {
    return !principal.equals(Principal.ANONYMOUS);
  }

  static Caller of(Principal principal, String credential) {
    return new Caller(principal, credential, false, Long.MAX_VALUE);
  }
}
