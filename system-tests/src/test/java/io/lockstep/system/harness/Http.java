package io.lockstep.system.harness;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Sends HTTP requests. Without a response, the status is 0. */
public final class Http {
  private static final HttpClient CLIENT =
      HttpClient.newBuilder()
          .version(HttpClient.Version.HTTP_1_1)
          .connectTimeout(Duration.ofSeconds(2))
          .build();

  private static final ObjectMapper JSON = new ObjectMapper();

  private Http() {}

  /**
   * A response.
   *
   * @param status the HTTP status, or 0 if no response arrived
   * @param failure why no response arrived, or null if one did
   */
  public record Answer(
      int status, String body, @Nullable HttpResponse<String> raw, @Nullable IOException failure) {
    /** The whole body. Fails if it is not JSON. */
    public JsonNode json() {
      try {
        return JSON.readTree(body);
      } catch (JsonProcessingException notJson) {
        throw new AssertionError("no JSON in " + this, notJson);
      }
    }

    /** The first integer field with this name, at any depth. Fails if there is none. */
    public long number(String name) {
      return Long.parseLong(require(name, JsonToken.VALUE_NUMBER_INT));
    }

    /** Like {@link #number}, for a field or a response that may be absent. */
    public long numberOr(String name, long absent) {
      return find(name, JsonToken.VALUE_NUMBER_INT).map(Long::parseLong).orElse(absent);
    }

    /** The first string field with this name, at any depth. Fails if there is none. */
    public String text(String name) {
      return require(name, JsonToken.VALUE_STRING);
    }

    /** Like {@link #text}, for a field or a response that may be absent. */
    public String textOr(String name, String absent) {
      return find(name, JsonToken.VALUE_STRING).orElse(absent);
    }

    private String require(String name, JsonToken type) {
      return find(name, type)
          .orElseThrow(() -> new AssertionError("no field " + name + " (" + type + ") in " + this));
    }

    private Optional<String> find(String name, JsonToken type) {
      try (JsonParser parser = JSON.createParser(body)) {
        while (parser.nextToken() != null) {
          if (parser.hasToken(type) && name.equals(parser.currentName())) {
            return Optional.of(parser.getText());
          }
        }
        return Optional.empty();
      } catch (IOException notJson) {
        return Optional.empty();
      }
    }

    /** The number in this header; -1 if there is none. */
    public long header(String name) {
      String value = raw == null ? "" : raw.headers().firstValue(name).orElse("");
      return value.matches("[0-9]{1,18}") ? Long.parseLong(value) : -1;
    }

    /** Whether the service guarantees that nothing was done. */
    public boolean notApplied() {
      return "not_applied".equals(textOr("outcome", ""));
    }

    /** Whether the service was overloaded and did not start the request. */
    public boolean overloaded() {
      return notApplied() && textOr("code", "").equals("overloaded");
    }
  }

  /**
   * Like {@link #send}, but retries for up to {@code timeout} while the service is overloaded.
   * Before each retry, it waits for as long as the response asks.
   */
  public static Answer comeAgain(
      String method, URI uri, String body, Duration timeout, String... headers) {
    long endNanos = System.nanoTime() + timeout.toNanos();
    Answer answer = send(method, uri, body, timeout, headers);
    while (answer.overloaded() && pause(answer.numberOr("retry_after_ms", -1), endNanos)) {
      answer = send(method, uri, body, timeout, headers);
    }
    return answer;
  }

  /** Pauses. Returns false if that would pass the deadline. */
  private static boolean pause(long millis, long endNanos) {
    try {
      long leftMillis = TimeUnit.NANOSECONDS.toMillis(endNanos - System.nanoTime());
      if (millis >= leftMillis) {
        return false;
      }
      Pause.ofMillis(millis);
      return true;
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  public static Answer get(URI uri, Duration timeout) {
    return send("GET", uri, "", timeout);
  }

  /** Prepares a request. The headers are pairs of name and value. */
  public static HttpRequest.Builder request(
      String method, URI uri, String body, Duration timeout, String... headers) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(uri)
            .timeout(timeout)
            .method(
                method, body.isEmpty() ? BodyPublishers.noBody() : BodyPublishers.ofString(body));
    for (int i = 0; i < headers.length; i += 2) {
      request.header(headers[i], headers[i + 1]);
    }
    return request;
  }

  /** Saves the body of a response, which must have the status 200, in a file. */
  public static void download(URI uri, Path file, Duration timeout, String... headers)
      throws IOException, InterruptedException {
    HttpRequest request = request("GET", uri, "", timeout, headers).build();
    HttpResponse<byte[]> response = clientFor(uri).send(request, BodyHandlers.ofByteArray());
    assertEquals(200, response.statusCode(), () -> new String(response.body(), UTF_8));
    Files.write(file, response.body());
  }

  private static HttpClient clientFor(URI uri) {
    return "https".equals(uri.getScheme()) ? ProcessCertificates.client() : CLIENT;
  }

  public static Answer send(
      String method, URI uri, String body, Duration timeout, String... headers) {
    return send(clientFor(uri), request(method, uri, body, timeout, headers).build());
  }

  /** Sends a request on the connections of another client. */
  public static Answer send(HttpClient client, HttpRequest request) {
    try {
      HttpResponse<String> response = client.send(request, BodyHandlers.ofString());
      return new Answer(response.statusCode(), response.body(), response, null);
    } catch (IOException none) {
      return new Answer(0, String.valueOf(none.getMessage()), null, none);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return new Answer(0, "interrupted", null, null);
    }
  }
}
