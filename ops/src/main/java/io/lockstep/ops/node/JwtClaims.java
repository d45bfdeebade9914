package io.lockstep.ops.node;

import io.lockstep.frontend.auth.TokenVerifier.Refused;
import io.lockstep.frontend.auth.TokenVerifier.Verdict;
import io.lockstep.frontend.auth.TokenVerifier.Verified;
import io.lockstep.kv.command.Principal;
import io.lockstep.kv.command.User;
import io.lockstep.ops.config.TokenIssuer;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Checks the claims of a JSON Web Token whose signature is valid. */
final class JwtClaims {
  /** How much the clocks of the issuer and of this node may differ. */
  private static final int CLOCK_SKEW_SECONDS = 60;

  private JwtClaims() {}

  /** Returns the user of the token, or a refusal that names the first wrong claim. */
  static Verdict check(Map<String, Object> claims, TokenIssuer issuer, long nowMillis) {
    if (!issuer.issuer().equals(claims.get("iss"))) {
      return wrong("iss", "must be '" + issuer.issuer() + "': get an auth token from that issuer");
    }
    Object audience = claims.get("aud");
    if (!issuer.audience().equals(audience)
        && !(audience instanceof List<?> several && several.contains(issuer.audience()))) {
      return wrong(
          "aud", "must contain '" + issuer.audience() + "': get an auth token for that audience");
    }
    if (!(claims.get("exp") instanceof Number expiry)) {
      return wrong("exp", "is missing or not a number: get an auth token that expires");
    }
    long untilMillis = millis(expiry, CLOCK_SKEW_SECONDS);
    if (untilMillis <= nowMillis) {
      return wrong("exp", "is in the past: get a new auth token");
    }
    Object start = claims.get("nbf");
    if (start != null
        && !(start instanceof Number from && millis(from, -CLOCK_SKEW_SECONDS) <= nowMillis)) {
      return wrong(
          "nbf", "is in the future or not a number: compare the clocks of issuer and node");
    }
    return user(issuer.claim(), claims.get(issuer.claim()), untilMillis);
  }

  private static Verdict user(String claim, @Nullable Object value, long untilMillis) {
    if (!(value instanceof String || value instanceof Long)) {
      return wrong(
          claim, "is missing or not a string: set --jwt-claim to the claim that names the user");
    }
    String user = value.toString();
    if (user.equals(Principal.NODES)) {
      return wrong(
          claim, "is the reserved name '" + user + "': get an auth token for another user");
    }
    if (!Principal.isValidName(user)) {
      return wrong(
          claim,
          "is not a user name, which has 1 to "
              + User.NAME_BYTES_MAX
              + " bytes and no spaces, slashes or question marks: set --jwt-claim to another"
              + " claim");
    }
    return new Verified(user, untilMillis);
  }

  /** Converts a time in seconds. The cast limits a huge value to the range of a long. */
  private static long millis(Number seconds, int addedSeconds) {
    return (long) ((seconds.doubleValue() + addedSeconds) * 1_000);
  }

  private static Refused wrong(String claim, String fault) {
    return new Refused("the auth token's claim '" + claim + "' " + fault);
  }
}
