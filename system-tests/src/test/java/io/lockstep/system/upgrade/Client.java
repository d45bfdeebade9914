package io.lockstep.system.upgrade;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.awaitility.Awaitility;

/** A client of one node. */
final class Client implements AutoCloseable {
  static final ObjectMapper JSON = new ObjectMapper();

  private static final Duration TIMEOUT = Duration.ofSeconds(40);

  private static final Duration PATIENCE = Duration.ofMinutes(1);

  private final HttpClient http;
  private final String address;

  /** Empty for a client without credentials. */
  private final String token;

  Client(int port) {
    this(
        HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build(),
        "http://127.0.0.1:" + port,
        "");
  }

  private Client(HttpClient http, String address, String token) {
    this.http = http;
    this.address = address;
    this.token = token;
  }

  /** A client that sends this token. It shares the connections of this client, and ends with it. */
  Client with(String otherToken) {
    return new Client(http, address, otherToken);
  }

  /**
   * A response.
   *
   * @param body the raw bytes, because the body may be a backup
   */
  record Answer(int status, byte[] body) {
    String text() {
      return new String(body, UTF_8);
    }

    JsonNode json() {
      try {
        return JSON.readTree(body);
      } catch (IOException malformed) {
        throw new UncheckedIOException(text(), malformed);
      }
    }
  }

  private HttpRequest.Builder request(String method, String target, byte[] body) {
    HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(address + target));
    if (!token.isEmpty()) {
      request.header("Authorization", "Bearer " + token);
    }
    return request
        .timeout(TIMEOUT)
        .method(
            method, body.length == 0 ? BodyPublishers.noBody() : BodyPublishers.ofByteArray(body));
  }

  Answer send(String method, String target, String body, String... headers) {
    HttpRequest.Builder request = request(method, target, body.getBytes(UTF_8));
    if (headers.length > 0) {
      request.headers(headers);
    }
    try {
      HttpResponse<byte[]> response = http.send(request.build(), BodyHandlers.ofByteArray());
      return new Answer(response.statusCode(), response.body());
    } catch (IOException failed) {
      throw new UncheckedIOException(method + " " + target, failed);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(interrupted);
    }
  }

  /** Sends a request that must get this status. Repeats it while no leader accepts it. */
  Answer expect(int status, String method, String target, String body, String... headers) {
    Answer answer =
        Awaitility.await(method + " " + target)
            .atMost(PATIENCE)
            .pollDelay(Duration.ZERO)
            .until(() -> send(method, target, body, headers), answered -> !notApplied(answered));
    assertEquals(
        status, answer.status(), () -> method + " " + target + " " + body + ": " + answer.text());
    return answer;
  }

  private static boolean notApplied(Answer answer) {
    return answer.status() >= 500 && answer.text().contains("\"outcome\":\"not_applied\"");
  }

  /** Sends a POST request that must get the status 200. */
  JsonNode post(String target, String body) {
    return expect(200, "POST", target, body).json();
  }

  /** Sends a request without waiting for the response. */
  void leave(String method, String target, String body) {
    HttpRequest request = request(method, target, body.getBytes(UTF_8)).build();
    var _ = http.sendAsync(request, BodyHandlers.discarding());
  }

  /** Reads lines of a stream until {@code end} accepts one, {@code max} at most. */
  List<String> lines(String target, int max, Predicate<String> end) {
    HttpRequest request =
        request("GET", target, new byte[0]).header("Accept", "application/x-ndjson").build();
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
