package io.lockstep.cli.etcd;

import io.lockstep.cli.common.CommandException;
import io.lockstep.cli.common.SmallFiles;
import io.lockstep.cli.common.SourceTls;
import io.lockstep.client.ClientSettings;
import io.lockstep.client.Json;
import io.lockstep.client.Lockstep;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The address of etcd and the credentials for it. */
final class EtcdOptions {
  @Parameters(paramLabel = "ENDPOINT", description = "A client URL of etcd.")
  String endpoint = "";

  @Option(
      names = "--etcd-cacert",
      paramLabel = "FILE",
      description =
          "The authority that signed etcd's certificate. Default: the authorities that Java"
              + " trusts.")
  @Nullable Path authority;

  @Option(
      names = "--etcd-cert",
      paramLabel = "FILE",
      description = "A client certificate for etcd.")
  @Nullable Path certificate;

  @Option(names = "--etcd-key", paramLabel = "FILE", description = "The key of that certificate.")
  @Nullable Path key;

  @Option(names = "--etcd-user", paramLabel = "NAME", description = "A user of etcd.")
  @Nullable String user;

  @Option(
      names = "--etcd-password-file",
      paramLabel = "FILE",
      description = "A file with the password of that user.")
  @Nullable Path passwordFile;

  Lockstep connect(Duration timeout) throws IOException {
    if ((certificate == null) != (key == null)) {
      throw CommandException.usage("give both --etcd-cert and --etcd-key");
    }
    if (endpoint.contains("@")) {
      throw CommandException.usage(
          "ENDPOINT contains a user: give --etcd-user and --etcd-password-file instead");
    }
    boolean tls = authority != null || certificate != null;
    String url = tls && !endpoint.contains("://") ? "https://" + endpoint.strip() : endpoint;
    if (tls && url.toLowerCase(Locale.ROOT).contains("http://")) {
      throw CommandException.usage("with certificates for etcd, begin ENDPOINT with https://");
    }
    Lockstep.Builder builder = builder(url).timeout(timeout);
    if (user != null) {
      // The password needs the scheme that a token would get.
      builder.endpoints(builder(url).tokenSupplier(() -> "").settings().endpoints());
    }
    ClientSettings checked = builder.settings();
    SourceTls.Settings files =
        new SourceTls.Settings("etcd", authority, certificate, key, null, null);
    return tls ? builder.sslContext(SourceTls.context(files)).build() : checked.connect();
  }

  /** Whether the import needs credentials for etcd. Without them, anybody can read its keys. */
  boolean authenticates() {
    return user != null || certificate != null;
  }

  private static Lockstep.Builder builder(String url) {
    return Lockstep.builder().environment(Map.of()).withoutLogging().endpoints(url);
  }

  /** The body of {@code auth/authenticate}; null without a user. */
  @Nullable Json credentials() throws IOException {
    if ((user == null) != (passwordFile == null)) {
      throw CommandException.usage("give both --etcd-user and --etcd-password-file");
    }
    if (passwordFile == null) {
      return null;
    }
    String password = SmallFiles.read(passwordFile).lines().findFirst().orElse("");
    return Json.object().put("name", user).put("password", password);
  }
}
