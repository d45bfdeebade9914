package io.lockstep.cli.zookeeper;

import io.lockstep.cli.common.CommandException;
import io.lockstep.cli.common.DigestOption;
import io.lockstep.cli.common.SourceTls;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The address of ZooKeeper and the credentials for it. */
final class ZooKeeperOptions {
  @Parameters(
      paramLabel = "CONNECT-STRING",
      description = "ZooKeeper's servers, separated by commas. A chroot may follow.")
  String connectString = "";

  @Mixin DigestOption digests = new DigestOption();

  @Option(
      names = "--zookeeper-jaas",
      paramLabel = "FILE",
      description =
          "Log in to ZooKeeper with DIGEST-MD5 or Kerberos, as the section Client of this JAAS"
              + " file says.")
  @Nullable Path jaas;

  @Option(
      names = "--zookeeper-service",
      paramLabel = "NAME",
      description = "The first part of the servers' Kerberos principals (default: zookeeper).")
  String service = "zookeeper";

  @Option(
      names = "--zookeeper-tls",
      description = "Use TLS. Each option for a certificate or a store implies it.")
  boolean tls;

  @Option(
      names = "--zookeeper-cacert",
      paramLabel = "FILE",
      description =
          "The authority that signed ZooKeeper's certificate. Default: the authorities that"
              + " Java trusts.")
  @Nullable Path authority;

  @Option(
      names = "--zookeeper-cert",
      paramLabel = "FILE",
      description = "A client certificate for ZooKeeper, in PEM.")
  @Nullable Path certificate;

  @Option(
      names = "--zookeeper-key",
      paramLabel = "FILE",
      description = "The key of that certificate.")
  @Nullable Path key;

  @Option(
      names = "--zookeeper-truststore",
      paramLabel = "FILE",
      description =
          "A trust store with the authorities that signed ZooKeeper's certificates, in JKS or"
              + " PKCS #12.")
  @Nullable Path trustStore;

  @Option(
      names = "--zookeeper-truststore-password-file",
      paramLabel = "FILE",
      description = "A file with the password of the trust store.")
  @Nullable Path trustStorePassword;

  @Option(
      names = "--zookeeper-keystore",
      paramLabel = "FILE",
      description = "The client certificate and its key, in JKS or PKCS #12.")
  @Nullable Path keyStore;

  @Option(
      names = "--zookeeper-keystore-password-file",
      paramLabel = "FILE",
      description = "A file with the password of the key store.")
  @Nullable Path keyStorePassword;

  /** Null without TLS. */
  @Nullable SSLContext tlsContext() throws IOException {
    if ((certificate == null) != (key == null)) {
      throw CommandException.usage("give both --zookeeper-cert and --zookeeper-key");
    }
    if (authority != null && trustStore != null) {
      throw CommandException.usage("give either --zookeeper-cacert or --zookeeper-truststore");
    }
    if (certificate != null && keyStore != null) {
      throw CommandException.usage("give either --zookeeper-cert or --zookeeper-keystore");
    }
    SourceTls.Store trusted = store("--zookeeper-truststore", trustStore, trustStorePassword);
    SourceTls.Store own = store("--zookeeper-keystore", keyStore, keyStorePassword);
    if (!tls && Stream.of(authority, certificate, trustStore, keyStore).allMatch(Objects::isNull)) {
      return null;
    }
    return SourceTls.context(
        new SourceTls.Settings("ZooKeeper", authority, certificate, key, trusted, own));
  }

  private static SourceTls.@Nullable Store store(
      String option, @Nullable Path file, @Nullable Path passwordFile) {
    if (file == null && passwordFile != null) {
      throw CommandException.usage(option + "-password-file needs " + option);
    }
    return file == null ? null : new SourceTls.Store(file, passwordFile);
  }
}
