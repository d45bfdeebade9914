package io.lockstep.system.production;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.system.harness.Http;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.util.Set;

/** Values as keys of the HTTP API. Each open request has a connection of its own. */
record HttpStore(HttpClient client, Endpoint endpoint, Duration deadline) implements Store {
  static final Duration DEFAULT_DEADLINE = Duration.ofSeconds(5);

  @Override
  public Outcome put(String name, byte[] value) {
    return outcome(send("PUT", name, value));
  }

  @Override
  public Outcome get(String name) {
    return outcome(send("GET", name, new byte[0]));
  }

  Http.Answer send(String method, String name, byte[] body) {
    return Http.send(
        client,
        HttpRequest.newBuilder(endpoint.uri("/v1/kv/app/" + name))
            .timeout(TestBed.BOUND)
            .header("Request-Timeout", deadline.toMillis() + "ms")
            .method(method, HttpRequest.BodyPublishers.ofByteArray(body))
            .build());
  }

  private static Outcome outcome(Http.Answer answer) {
    if (answer.status() / 100 == 2) {
      return Outcome.DONE;
    }
    assertTrue(Set.of(0, 408, 429, 503, 504, 507).contains(answer.status()), answer::toString);
    return answer.notApplied() ? Outcome.NOT_APPLIED : Outcome.UNKNOWN;
  }

  @Override
  public void close() {
    client.shutdownNow();
  }
}
