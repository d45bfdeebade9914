package io.lockstep.ops.up;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.util.Optional;
import java.util.regex.Pattern;

/** Asks a node on this machine for its state. */
final class NodeProbe {
  private static final Pattern FAILED_CHECK =
      Pattern.compile("\"ok\" *: *false *, *\"detail\" *: *\"([^\"]+)\"");
  private static final Pattern LEADER = Pattern.compile("\"leader\" *: *\"([^\"]+)\"");

  private NodeProbe() {}

  private record Answer(int status, String body) {
    Optional<String> find(Pattern field) {
      return field.matcher(body).results().map(match -> match.group(1)).findFirst();
    }
  }

  /** Returns the first readiness check that the node fails, or nothing if it is ready. */
  static Optional<String> missingCondition(String address) {
    try {
      Answer answer = get(address + "/readyz", 2_000);
      return answer.status() == 200
          ? Optional.empty()
          : Optional.of(answer.find(FAILED_CHECK).orElse("it is not ready yet"));
    } catch (IOException silent) {
      return Optional.of("it does not answer yet");
    }
  }

  static Optional<String> leader(String address) {
    try {
      return get(address + "/v1/cluster", 5_000).find(LEADER);
    } catch (IOException silent) {
      return Optional.empty();
    }
  }

  private static Answer get(String target, int timeoutMillis) throws IOException {
    var connection =
        (HttpURLConnection) URI.create("http://" + target).toURL().openConnection(Proxy.NO_PROXY);
    connection.setConnectTimeout(timeoutMillis);
    connection.setReadTimeout(timeoutMillis);
    connection.setRequestProperty("Accept", "*/*");
    connection.setRequestProperty("Connection", "close");
    try {
      int status = connection.getResponseCode();
      InputStream body = status < 400 ? connection.getInputStream() : connection.getErrorStream();
      return new Answer(status, body == null ? "" : new String(body.readAllBytes(), UTF_8));
    } finally {
      connection.disconnect();
    }
  }
}
