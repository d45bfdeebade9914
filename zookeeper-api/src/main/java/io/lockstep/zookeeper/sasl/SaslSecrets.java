package io.lockstep.zookeeper.sasl;

import java.util.HashMap;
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
 * @param replaced the last different password of each user
 */
public record SaslSecrets(
    Map<String, String> passwords, @Nullable Kerberos kerberos, Map<String, String> replaced) {
  public SaslSecrets(Map<String, String> passwords, @Nullable Kerberos kerberos) {
    this(passwords, kerberos, Map.of());
  }

  /** Returns these secrets as the successors of {@code earlier}. */
  public SaslSecrets after(SaslSecrets earlier) {
    Map<String, String> old = new HashMap<>();
    passwords.forEach((user, password) -> {
      String before = earlier.passwords.get(user);
      String different = password.equals(before) ? earlier.replaced.get(user) : before;
      if (different != null) {
        old.put(user, different);
      }
    });
    return new SaslSecrets(passwords, kerberos, Map.copyOf(old));
  }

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
