package io.lockstep.zookeeper.sasl;

import java.util.Map;
import java.util.Set;
import javax.security.auth.Subject;
import javax.security.auth.kerberos.KerberosPrincipal;
import javax.security.auth.kerberos.KeyTab;
import org.jspecify.annotations.Nullable;

/**
 * The secrets with which a node checks logins.
 *
 * @param passwords by the user names of DIGEST-MD5
 * @param kerberos null without Kerberos
 */
public record SaslSecrets(Map<String, String> passwords, @Nullable Kerberos kerberos) {
  /** The principal of this node, and its keys. The JDK reads the keytab again after a change. */
  public record Kerberos(KerberosPrincipal principal, KeyTab keys) {
    Subject subject() {
      return new Subject(false, Set.of(principal), Set.of(), Set.of(keys));
    }

    /** The first part of the principal, usually {@code zookeeper}. */
    String service() {
      return principal.getName().split("[/@]", 2)[0];
    }
  }

  @Override
  public String toString() {
    return "secrets of " + passwords.size() + " users";
  }
}
