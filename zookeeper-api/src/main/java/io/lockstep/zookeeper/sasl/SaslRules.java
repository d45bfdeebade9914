package io.lockstep.zookeeper.sasl;

import java.util.Map;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The settings of a node for SASL.
 *
 * @param secrets returns the present secrets at once, on any thread
 * @param isRequired whether a client must log in before its first request
 * @param users the user of Lockstep for each id of the scheme {@code sasl} that has one
 */
public record SaslRules(
    Supplier<SaslSecrets> secrets,
    boolean isRequired,
    boolean removesHost,
    boolean removesRealm,
    Map<String, String> users) {
  private static final Pattern PRINCIPAL = Pattern.compile("([^/@]*)(/[^/@]*)?@([^/@]*)");

  /** The id in ACLs. A principal of another realm stays whole, so it cannot pass as a local one. */
  String idOf(String principal, String ownRealm) {
    Matcher parts = PRINCIPAL.matcher(principal);
    if (!parts.matches() || !parts.group(3).equals(ownRealm)) {
      return principal;
    }
    return parts.group(1)
        + (removesHost || parts.group(2) == null ? "" : parts.group(2))
        + (removesRealm ? "" : "@" + ownRealm);
  }
}
