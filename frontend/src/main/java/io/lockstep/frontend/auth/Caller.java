package io.lockstep.frontend.auth;

import io.lockstep.kv.command.Principal;
import org.jspecify.annotations.Nullable;

/**
 * The client of a request, identified by its credentials.
 *
 * @param credential how the client was identified, in human-readable form: {@code token t4f1},
 *     {@code certificate}, {@code admin.sock}, or {@code none}
 * @param tokenRefusal why this node refuses the token of the request; null if it refuses none
 * @param untilMillis when the credentials expire, in milliseconds since 1970. Not used for the
 *     cluster's own tokens, whose expiry is in the replicated state
 */
public record Caller(
    Principal principal, String credential, @Nullable String tokenRefusal, long untilMillis) {
  /** A client without credentials. */
  public static final Caller ANONYMOUS =
      new Caller(Principal.ANONYMOUS, "none", null, Long.MAX_VALUE);

  /** Root or the node's user, without credentials, at a loopback port without TLS. */
  public static final Caller LOOPBACK =
      new Caller(Principal.LOOPBACK, "none", null, Long.MAX_VALUE);

  /**
   * Stands for each refused token. No token has this id, so the client has no permissions, not even
   * those of the user {@code anonymous}.
   */
  private static final Principal REFUSED = new Principal(Principal.ANONYMOUS.user(), "refused");

  /** A client with a token that this node does not know. */
  public static final Caller UNKNOWN =
      refused("the auth token is unknown, revoked or expired: ask an administrator for a new one");

  /** A client with a token of the external issuer, whose keys this node lacks so far. */
  public static final Caller UNVERIFIED =
      refused("this node has not read the keys of the auth token's issuer yet");

  /** A client whose token this node refuses for {@code reason}. */
  public static Caller refused(String reason) {
    return new Caller(REFUSED, "unknown token", reason, Long.MAX_VALUE);
  }

  /** Whether the request has a token that this node does not know or refuses. */
  public boolean hasUnknownToken() {
    return tokenRefusal != null;
  }

  /** Whether this is {@link #UNVERIFIED}, so that a later attempt may succeed. */
  public boolean isUnverified() {
    return equals(UNVERIFIED);
  }

  /** Whether the credentials have expired since the request began. */
  public boolean isExpiredAt(long wallMillis) {
    return wallMillis > untilMillis;
  }

  /** Whether the client has valid credentials. */
  public boolean isAuthenticated() {
    return !principal.isAnonymous() && !hasUnknownToken();
  }

  public static Caller of(Principal principal, String credential) {
    return new Caller(principal, credential, null, Long.MAX_VALUE);
  }
}
