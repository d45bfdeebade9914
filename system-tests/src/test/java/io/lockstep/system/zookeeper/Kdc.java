package io.lockstep.system.zookeeper;

import com.sun.security.auth.module.Krb5LoginModule;
import io.lockstep.system.harness.LocalCluster;
import io.lockstep.system.harness.Program;
import io.lockstep.system.harness.Tools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.security.auth.Subject;
import javax.security.auth.login.LoginException;

/** MIT's Kerberos server on loopback, with the realm EXAMPLE.TEST. */
final class Kdc implements AutoCloseable {
  /** A server accepts a ticket for this long after its end. */
  static final Duration SKEW = Duration.ofSeconds(15);

  final Path config;
  private final Path folder;
  private final Program server;

  Kdc(Path folder) throws Exception {
    Tools.require("krb5kdc", "krb5-kdc");
    Tools.require("kadmin.local", "krb5-admin-server");
    this.folder = folder;
    config =
        Files.writeString(
            folder.resolve("krb5.conf"),
            """
            [libdefaults]
              default_realm = EXAMPLE.TEST
              dns_lookup_kdc = false
              dns_canonicalize_hostname = false
              udp_preference_limit = 1
              clockskew = %3$s
            [realms]
              EXAMPLE.TEST = {
                kdc = 127.0.0.1:%2$s
                kdc_listen = 127.0.0.1:%2$s
                kdc_tcp_listen = 127.0.0.1:%2$s
                database_name = %1$s/principals
                key_stash_file = %1$s/stash
              }
            [logging]
              default = STDERR
            """
                .formatted(folder, LocalCluster.freePorts(1).getFirst(), SKEW.toSeconds()));
    start("kdb5_util", "create", "-s", "-P", "master").ok();
    server = start("krb5kdc", "-n");
    server.awaitWhileAlive(
        "the KDC serves", () -> server.errors().contains("commencing operation"));
    System.setProperty("java.security.krb5.conf", config.toString());
  }

  void administer(String command) throws Exception {
    start(("kadmin.local " + command).split(" ", -1)).ok();
  }

  /** Gives a principal a new key, and writes it to a new keytab. */
  Path newKeytab(String principal, String name) throws Exception {
    Path file = folder.resolve(name);
    administer("ktadd -k " + file + " " + principal);
    return file;
  }

  Subject logIn(String principal, Path keytab) throws LoginException {
    Subject subject = new Subject();
    Krb5LoginModule module = new Krb5LoginModule();
    module.initialize(
        subject,
        null,
        new HashMap<>(),
        Map.of(
            "useKeyTab",
            "true",
            "keyTab",
            keytab.toString(),
            "principal",
            principal,
            "refreshKrb5Config",
            "true"));
    module.login();
    module.commit();
    return subject;
  }

  private Program start(String... command) throws IOException {
    List<String> words =
        new ArrayList<>(List.of("KRB5_CONFIG=" + config, "KRB5_KDC_PROFILE=" + config));
    words.addAll(List.of(command));
    return new Program(folder, Path.of("env"), words);
  }

  @Override
  public void close() {
    System.clearProperty("java.security.krb5.conf");
    server.close();
  }
}
