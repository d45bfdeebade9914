package io.lockstep.cli.common;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lockstep.client.ApiRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The option with credentials for ZooKeeper's ACLs of the scheme {@code digest}. */
public final class DigestOption {
  public static final String NAME = "--zookeeper-digest-file";

  /** The most that Lockstep accepts in a request. */
  private static final int CREDENTIALS_MAX = 8;

  @Option(
      names = NAME,
      paramLabel = "FILE",
      description =
          "A file with logins for ZooKeeper's digest ACLs: up to 8 lines of the form"
              + " user:password.")
  @Nullable Path file;

  /** Each is {@code user:password}. No message quotes them. */
  public List<String> credentials() throws IOException {
    if (file == null) {
      return List.of();
    }
    List<String> lines = SmallFiles.read(file).lines().map(String::strip).toList();
    for (int i = 0; i < lines.size(); i++) {
      if (!lines.get(i).isEmpty() && !lines.get(i).contains(":")) {
        throw CommandException.usage(
            "line " + (i + 1) + " of " + file + " has no colon: write user:password");
      }
    }
    List<String> credentials = lines.stream().filter(line -> !line.isEmpty()).distinct().toList();
    if (credentials.isEmpty() || credentials.size() > CREDENTIALS_MAX) {
      throw CommandException.usage(
          file + " must have 1 to " + CREDENTIALS_MAX + " lines with user:password");
    }
    return credentials;
  }

  /** Adds credentials to a request for Lockstep's tree. */
  public static ApiRequest present(List<String> credentials, ApiRequest request) {
    String header =
        credentials.stream()
            .map(one -> Base64.getEncoder().encodeToString(one.getBytes(UTF_8)))
            .collect(Collectors.joining(","));
    return header.isEmpty() ? request : request.header("Lockstep-Digest", header);
  }

  /** What to do about an ACL that forbids a request. */
  public String advice() {
    return advice(file != null);
  }

  /** As {@link #advice()}, for a request with or without credentials. */
  public static String advice(boolean hasCredentials) {
    return hasCredentials
        ? "give other credentials, or run the command with --socket on a node, which overrides ACLs"
        : "give " + NAME + ", or ask an administrator";
  }
}
