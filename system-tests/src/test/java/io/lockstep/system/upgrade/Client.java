package io.lockstep.system.upgrade;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.lockstep.system.harness.Http;
import io.lockstep.system.harness.Http.Answer;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/**
 * Sends {@link Http} requests to one node, and fails if one gets no response. Its connections end
 * with it, which also withdraws the requests that wait.
 */
final class Client implements AutoCloseable {
  static final ObjectMapper JSON = new ObjectMapper();

  private static final Duration TIMEOUT = Duration.ofSeconds(40);

  private static final Duration PATIENCE = Duration.ofMinutes(1);

  /** The node's port for ZooKeeper's clients; 0 for none. */
  final int zookeeperPort;

  private final HttpClient http;
  private final String address;

  /** Empty for a client without credentials. */
  private final String token;

  Client(int port) {
    this(port, 0);
  }

  Client(int port, int zookeeperPort) {
    this(
        HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build(),
        "http://127.0.0.1:" + port,
        zookeeperPort,
        "");
  }

  private Client(HttpClient http, String address, int zookeeperPort, String token) {
    this.http = http;
    this.address = address;
    this.zookeeperPort = zookeeperPort;
    this.token = token;
  }

  /** A client that sends this token. It shares the connections of this client, and ends with it. */
  Client with(String otherToken) {
    return new Client(http, address, zookeeperPort, otherToken);
  }

  private URI uri(String target) {
    return URI.create(address + target);
  }

  private String[] withToken(String... headers) {
    Stream<String> own =
        token.isEmpty() ? Stream.empty() : Stream.of("Authorization", "Bearer " + token);
    return Stream.concat(own, Stream.of(headers)).toArray(String[]::new);
  }

  private HttpRequest request(String method, String target, String body, String... headers) {
    return Http.request(method, uri(target), body, TIMEOUT, withToken(headers)).build();
  }

  Answer send(String method, String target, String body, String... headers) {
    Answer answer = Http.send(http, request(method, target, body, headers));
    if (answer.status() == 0) {
      throw new IllegalStateException("no response to " + method + " " + target, answer.failure());
    }
    return answer;
  }

  void saveBackup(Path file, String... headers) throws IOException, InterruptedException {
    Http.download(uri("/v1/backup"), file, TIMEOUT, withToken(headers));
  }

  /** Sends a request that must get this status. Repeats it while no leader accepts it. */
  Answer expect(int status, String method, String target, String body, String... headers) {
    Answer answer =
        Awaitility.await(method + " " + target)
            .atMost(PATIENCE)
            .pollDelay(Duration.ZERO)
            .until(() -> send(method, target, body, headers), answered -> !notApplied(answered));
    assertEquals(
        status, answer.status(), () -> method + " " + target + " " + body + ": " + answer.body());
    return answer;
  }

  private static boolean notApplied(Answer answer) {
    return answer.status() >= 500 && answer.notApplied();
  }

  /** Sends a POST request that must get the status 200. */
  JsonNode post(String target, String body) {
    return expect(200, "POST", target, body).json();
  }

  /** Sends a request without waiting for the response. */
  void leave(String method, String target, String body) {
    var _ = http.sendAsync(request(method, target, body), BodyHandlers.discarding());
  }

  /** Reads lines of a stream until {@code end} accepts one, {@code max} at most. */
  List<String> lines(String target, int max, Predicate<String> end) {
    HttpRequest request = request("GET", target, "", "Accept", "application/x-ndjson");
    List<String> lines = new ArrayList<>();
    try (InputStream body = http.send(request, BodyHandlers.ofInputStream()).body();
        BufferedReader reader = new BufferedReader(new InputStreamReader(body, UTF_8))) {
      while (lines.size() < max) {
        String line = reader.readLine();
        if (line == null || end.test(line)) {
          return lines;
        }
        lines.add(line);
      }
      return lines;
    } catch (IOException failed) {
      throw new UncheckedIOException("GET " + target, failed);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(interrupted);
    }
  }

  @Override
  public void close() {
    http.shutdownNow();
  }
}
