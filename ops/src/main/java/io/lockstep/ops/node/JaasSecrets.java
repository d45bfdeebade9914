package io.lockstep.ops.node;

import io.lockstep.ops.config.ExitCode;
import io.lockstep.ops.config.StartupException;
import io.lockstep.settings.JaasFile;
import io.lockstep.zookeeper.sasl.SaslSecrets;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import javax.security.auth.kerberos.KerberosPrincipal;
import javax.security.auth.kerberos.KeyTab;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The secrets in the section {@code Server} of a JAAS file. One thread at a time reloads them. */
final class JaasSecrets implements Supplier<SaslSecrets> {
  private static final Logger LOG = LoggerFactory.getLogger(JaasSecrets.class);
  private static final String SECTION = "Server";
  private static final String USER = "user_";

  private final Path file;
  private volatile SaslSecrets secrets;
  private String lastProblem = "";

  private JaasSecrets(Path file) throws IOException {
    this.file = file;
    secrets = read(file);
  }

  static JaasSecrets open(Path file) throws StartupException {
    try {
      return new JaasSecrets(file);
    } catch (IOException e) {
      throw new StartupException(ExitCode.USAGE, "--zookeeper-jaas: " + e.getMessage());
    }
  }

  @Override
  public SaslSecrets get() {
    return secrets;
  }

  String describe() {
    SaslSecrets.Kerberos kerberos = secrets.kerberos();
    return "passwords: "
        + secrets.passwords().size()
        + ", principal: "
        + (kerberos == null ? "none" : kerberos.principal());
  }

  /** Reads the file again. If it is not valid, the earlier secrets stay. */
  void reload() {
    try {
      secrets = read(file).after(secrets);
      lastProblem = "";
    } catch (IOException e) {
      String problem = String.valueOf(e.getMessage());
      if (!problem.equals(lastProblem)) {
        LOG.warn("SASL keeps its earlier secrets: {}", problem);
      }
      lastProblem = problem;
    }
  }

  private static SaslSecrets read(Path file) throws IOException {
    Map<String, String> options = JaasFile.options(JaasFile.read(file, SECTION), SECTION);
    Map<String, String> passwords = new HashMap<>();
    options.forEach((name, value) -> {
      if (name.startsWith(USER)) {
        passwords.put(name.substring(USER.length()), value);
      }
    });
    String principal = options.get("principal");
    if (principal == null && passwords.isEmpty()) {
      throw new IOException(
          "the section Server of " + file + " needs user_NAME, or principal and keyTab");
    }
    return new SaslSecrets(
        Map.copyOf(passwords),
        principal == null ? null : kerberos(principal, options.get("keyTab")));
  }

  private static SaslSecrets.Kerberos kerberos(String name, @Nullable String keytab)
      throws IOException {
    KerberosPrincipal principal;
    try {
      principal = new KerberosPrincipal(name);
    } catch (IllegalArgumentException e) {
      throw new IOException(
          "'" + name + "' is not a principal: write it as zookeeper/HOST@REALM", e);
    }
    KeyTab keys =
        keytab == null
            ? KeyTab.getInstance(principal)
            : KeyTab.getInstance(principal, new File(keytab));
    if (keys.getKeys(principal).length == 0) {
      throw new IOException(
          "the keytab has no key for "
              + principal
              + ": check keyTab, and that this node may read it");
    }
    return new SaslSecrets.Kerberos(principal, keys);
  }
}
