package io.lockstep.frontend.auth;

import io.lockstep.kv.KvView;
import io.lockstep.kv.apply.Authorization;
import io.lockstep.kv.command.AuthMode;
import io.lockstep.kv.command.Need;
import io.lockstep.kv.command.Principal;
import io.lockstep.service.Coordinator;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a client's token is valid, and whether the client has a permission. Identifies
 * the client only if the decision needs it. Thread-safe.
 */
public final class Permissions {
  private final Coordinator coordinator;

  public Permissions(Coordinator coordinator) {
    this.coordinator = coordinator;
  }

  /** Whether {@code check} is enforced, and the client is unknown or lacks a permission. */
  public boolean isRefused(Supplier<Caller> client, KvView view, AccessCheck check) {
    return isEnforced(client, view, check)
        && (missing(client, view, check) != null || !isKnown(client, view));
  }

  /** The mode that applies to the client: off, observe or enforce. */
  public static AuthMode modeOf(Supplier<Caller> client, KvView view) {
    AuthMode mode = view.access().mode();
    return mode == AuthMode.TRUST_LOOPBACK
        ? view.access().modeFor(client.get().principal().text())
        : mode;
  }

  public boolean isEnforced(Supplier<Caller> client, KvView view, AccessCheck check) {
    return modeOf(client, view) == AuthMode.ENFORCE
        || check.isAlwaysEnforced() && !isTrusted(client, view);
  }

  /** Whether the client may do everything, because it could also open the node's admin socket. */
  public static boolean isTrusted(Supplier<Caller> client, KvView view) {
    return view.access().mode() == AuthMode.TRUST_LOOPBACK && client.get().equals(Caller.LOOPBACK);
  }

  /** The first permission that the client lacks; null if it lacks none or checks are off. */
  public @Nullable Need missing(Supplier<Caller> client, KvView view, AccessCheck check) {
    return modeOf(client, view) == AuthMode.OFF && !isEnforced(client, view, check)
        ? null
        : check.missing(authorization(client, view));
  }

  /** Whether the client's user exists, and its token is valid if it sent one. */
  public boolean isKnown(Supplier<Caller> client, KvView view) {
    return tokenRefusal(client, view) == null && authorization(client, view).isKnown();
  }

  /** Why the client's token is not valid at this moment; null if it is valid or there is none. */
  public @Nullable String tokenRefusal(Supplier<Caller> client, KvView view) {
    Caller caller = client.get();
    if (caller.hasUnknownToken()) {
      return caller.tokenRefusal();
    }
    if (caller.untilMillis() != Long.MAX_VALUE && caller.isExpiredAt(coordinator.wallMillis())) {
      return "the auth token has expired: get a new one from its issuer";
    }
    Principal principal = caller.principal();
    return principal.token().isEmpty()
            || principal.isAnonymous()
            || TokenExpiry.isValid(coordinator, view, principal)
        ? null
        : Caller.UNKNOWN.tokenRefusal();
  }

  /**
   * Returns the client's permissions, for filtering a response. Returns null if permissions are not
   * enforced, so that the client may see everything.
   */
  public @Nullable Authorization reader(Supplier<Caller> client, KvView view) {
    return modeOf(client, view) == AuthMode.ENFORCE ? authorization(client, view) : null;
  }

  private static Authorization authorization(Supplier<Caller> client, KvView view) {
    return view.authorization(client.get().principal().text());
  }
}
