package io.lockstep.cli.common;

import io.lockstep.client.Lockstep;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * The options of all commands that talk to a cluster. An option has priority over its environment
 * variable, and the variable over the file of settings.
 */
public final class CommonOptions {
  enum Format {
    TABLE,
    JSON
  }

  @Option(
      names = "--endpoints",
      paramLabel = "URLS",
      order = 901,
      description =
          "The URLs of the nodes, separated by commas. Default: the three nodes of 'lockstep up'.")
  @Nullable String endpoints;

  @Option(
      names = "--socket",
      paramLabel = "FILE",
      order = 900,
      description =
          "Connect through the file admin.sock in a node's data directory, instead of the"
              + " endpoints. This needs no credentials.")
  @Nullable Path socket;

  @Option(
      names = "--certs",
      paramLabel = "DIR",
      order = 902,
      description =
          "The folder with your certificates, as 'lockstep certs user' writes it. If you use an"
              + " auth token, the folder needs only ca.crt.")
  @Nullable Path certs;

  @Option(
      names = "--auth-token-file",
      paramLabel = "FILE",
      order = 903,
      description =
          "A file with the auth token of a user. A running command reads the file again when it"
              + " changes.")
  @Nullable Path tokenFile;

  @Option(
      names = "--timeout",
      paramLabel = "DURATION",
      order = 904,
      description = "The time limit for one request, including all its retries. Default: 10s.")
  @Nullable Duration timeout;

  @Option(
      names = "--client-config",
      paramLabel = "FILE",
      order = 905,
      description = "The file of settings. Default: ~/.config/lockstep/client.properties.")
  @Nullable Path configFile;

  @Option(
      names = {"-o", "--output"},
      paramLabel = "FORMAT",
      order = 906,
      description = "table (default) or json.")
  Format format = Format.TABLE;

  /** Sets an option for {@link PlainArguments}. Returns false if picocli must read it. */
  boolean set(String name, String value) {
    if (!CallerBytes.isAscii(value)) {
      return false;
    }
    try {
      switch (name) {
        case "--endpoints" -> endpoints = value;
        case "--socket" -> socket = CallerBytes.path(value);
        case "--certs" -> certs = CallerBytes.path(value);
        case "--auth-token-file" -> tokenFile = CallerBytes.path(value);
        case "--timeout" -> timeout = Durations.parse(value);
        case "--client-config" -> configFile = CallerBytes.path(value);
        case "--output" -> format = Format.valueOf(value.toUpperCase(Locale.ROOT));
        default -> {
          return false;
        }
      }
      return true;
    } catch (IllegalArgumentException invalid) {
      return false;
    }
  }

  Lockstep.Builder settings(Invocation invocation) {
    SettingsFile file = SettingsFile.find(configFile, invocation);
    String keepOrder = invocation.variable("LOCKSTEP_KEEP_ORDER");
    Lockstep.Builder builder =
        Lockstep.builder()
            .environment(keepOrder == null ? Map.of() : Map.of("LOCKSTEP_KEEP_ORDER", keepOrder))
            .withoutLogging();
    String urls =
        first(endpoints, invocation.variable("LOCKSTEP_ENDPOINTS"), file.get("endpoints"));
    if (urls != null) {
      builder.endpoints(List.of(urls));
    }
    Path folder = first(certs, invocation.path("LOCKSTEP_CERTS"), file.path("certs"));
    if (folder != null) {
      builder.certificates(folder);
    }
    String token = invocation.variable("LOCKSTEP_AUTH_TOKEN");
    Path tokenPath =
        first(tokenFile, invocation.path("LOCKSTEP_AUTH_TOKEN_FILE"), file.path("auth-token-file"));
    if (token != null && tokenFile == null) {
      builder.token(token);
    } else if (tokenPath != null) {
      builder.tokenFile(tokenPath);
    }
    Duration limit = timeout(invocation, file);
    if (limit != null) {
      builder.timeout(limit);
    }
    return builder;
  }

  private @Nullable Duration timeout(Invocation invocation, SettingsFile file) {
    String variable = invocation.variable("LOCKSTEP_TIMEOUT");
    String text = variable != null ? variable : file.get("timeout");
    try {
      return timeout != null || text == null ? timeout : Durations.parse(text);
    } catch (IllegalArgumentException e) {
      String origin = variable != null ? "LOCKSTEP_TIMEOUT" : "timeout in " + file;
      throw CommandException.usage(origin + ": " + e.getMessage());
    }
  }

  private static <T> @Nullable T first(@Nullable T a, @Nullable T b, @Nullable T c) {
    if (a != null) {
      return a;
    }
    return b != null ? b : c;
  }
}
