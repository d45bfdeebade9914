package io.lockstep.ops.upgrade;

import static java.nio.charset.StandardCharsets.UTF_8;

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

/** A client of one node. */
final class Client implements AutoCloseable {
  static final ObjectMapper JSON = new ObjectMapper();

  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final String address;

  Client(int port) {
    this.address = "http://127.0.0.1:" + port;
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
    return HttpRequest.newBuilder(URI.create(address + target))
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
