package io.lockstep.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.fixture.RawHttpClient.Response;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.testing.RecordCopy;
import io.lockstep.testing.Waiting;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

/** Tests which requests are logged, and that the log lines contain their trace and no secret. */
@Isolated("the nodes of all tests write to the same logger")
class RequestLinesTest {
  private static final String TRACE = "4bf92f3577b34da6a3ce929d0e0e4736";
  private static final String PARENT = "traceparent: 00-" + TRACE + "-00f067aa0ba902b7-01";
  private static final Logger LOGGER = (Logger) LoggerFactory.getLogger(Exchange.class);

  private final Lines lines = new Lines();
  private HttpTestNode node;

  private static final class Lines extends AppenderBase<ILoggingEvent> {
    private final List<String> all = new CopyOnWriteArrayList<>();

    @Override
    protected void append(ILoggingEvent event) {
      all.add(event.getLevel() + " " + event.getFormattedMessage());
    }
  }

  private RawHttpClient serve(long slowWriteMillis) {
    node =
        HttpTestNode.lone(
            new HttpOptions(
                "127.0.0.1",
                0,
                1,
                HttpOptions.Sizes.DEFAULT,
                RecordCopy.of(HttpOptions.Times.DEFAULT)
                    .with(HttpOptions.Times::slowWriteMillis, slowWriteMillis)
                    .build(),
                List.of()));
    lines.start();
    LOGGER.addAppender(lines);
    return node.client();
  }

  @AfterEach
  void stop() {
    LOGGER.detachAppender(lines);
    node.close();
  }

  @Test
  void writeWithAnUnknownOutcomeIsLoggedWithItsIds() throws Exception {
    RawHttpClient http = serve(60_000);
    Runnable resume = node.pauseApplying();
    Response unknown =
        http.put(
            "/v1/kv/hidden-key",
            "hidden-value",
            "Request-Timeout: 200ms",
            "Request-Id: mine-7",
            "Idempotency-Key: hidden-idempotency",
            PARENT);
    resume.run();
    assertEquals(504, unknown.status());
    assertEquals(
        "mine-7", unknown.header("Request-Id"), "the trace does not replace the request id");
    assertEquals(1, lines.all.size(), lines.all.toString());
    String line = lines.all.getFirst();
    assertTrue(line.startsWith("WARN request answered 504 after "), line);
    assertTrue(
        line.endsWith(
            " ms: code=outcome-unknown outcome=unknown route=\"PUT /v1/kv\" request_id=mine-7"
                + " trace_id="
                + TRACE),
        line);
    assertFalse(line.contains("hidden"), line);
  }

  @Test
  void slowWriteIsLoggedWithItsTimings() throws Exception {
    RawHttpClient http = serve(20);
    // The node's own proposals must not be mistaken for the write.
    Waiting.until("the quota is set", () -> node.coordinator.view().limits().quotaBytes() > 0);
    Waiting.until("no proposal is in progress", () -> node.raft.stats().proposalsInflight() == 0);
    Runnable resume = node.pauseApplying();
    try (RawHttpClient.Connection connection = http.connect()) {
      byte[] body = "hidden".getBytes(StandardCharsets.UTF_8);
      long sentNanos = System.nanoTime();
      connection.send("PUT", "/v1/kv/hidden", body, "Request-Id: mine-8", PARENT);
      Waiting.until(
          "25 ms have passed",
          () -> System.nanoTime() - sentNanos > TimeUnit.MILLISECONDS.toNanos(25));
      Waiting.until("the write is proposed", () -> node.raft.stats().proposalsInflight() > 0);
      Waiting.until("the write is committed", () -> node.raft.stats().proposalsQueued() == 0);
      long committedNanos = System.nanoTime();
      Waiting.until(
          "25 more ms have passed",
          () -> System.nanoTime() - committedNanos > TimeUnit.MILLISECONDS.toNanos(25));
      resume.run();
      Response written = connection.answer(false);
      assertEquals(201, written.status());
      Waiting.until("the write is logged", () -> !lines.all.isEmpty());
      String line = lines.all.getFirst();
      assertTrue(line.startsWith("WARN slow write, "), line);
      String timings = "timing=[" + written.header("Server-Timing") + "]";
      assertTrue(
          line.endsWith(
              " ms: status=201 "
                  + timings
                  + " route=\"PUT /v1/kv\" request_id=mine-8 trace_id="
                  + TRACE),
          line);
    }
  }

  @Test
  void timeThatAClientCausesOrRequestsIsNotLoggedAsSlow() throws Exception {
    RawHttpClient http = serve(2_000);
    http.post("/v1/locks/l:acquire", "{\"ttl\":\"60s\"}");
    try (RawHttpClient.Connection slowBody = http.connect()) {
      slowBody.write("PUT /v1/kv/a HTTP/1.1\r\nHost: localhost\r\nContent-Length: 2\r\n\r\nx");
      assertEquals(423, http.post("/v1/locks/l:acquire", "{\"wait\":\"2100ms\"}").status());
      slowBody.write("y");
      assertEquals(201, slowBody.answer(false).status());
    }
    node.close();
    assertEquals(List.of(), lines.all);
  }

  @Test
  void invalidTraceIsIgnored() throws Exception {
    RawHttpClient http = serve(60_000);
    Runnable resume = node.pauseApplying();
    String[] headers = {
      "Request-Timeout: 200ms", "traceparent: 00-" + "0".repeat(32) + "-00f067aa0ba902b7-01"
    };
    Response zeroTrace = http.put("/v1/kv/a", "x", headers);
    Response twoTraces = http.put("/v1/kv/a", "x", "Request-Timeout: 200ms", PARENT, PARENT);
    resume.run();
    for (Response response : List.of(zeroTrace, twoTraces)) {
      assertEquals(504, response.status());
      assertTrue(response.header("Request-Id").startsWith("n1-"), response.headers().toString());
    }
    assertEquals(2, lines.all.size(), lines.all.toString());
    lines.all.forEach(line -> assertFalse(line.contains("trace_id"), line));
  }

  @Test
  void readsAndInvalidRequestsAreNotLogged() throws Exception {
    RawHttpClient http = serve(60_000);
    assertEquals(201, http.put("/v1/kv/a", "x", PARENT).status());
    assertEquals(404, http.get("/v1/kv/none", PARENT).status());
    assertEquals(400, http.put("/v1/kv/a", "x", "If-Match: nonsense", PARENT).status());
    assertEquals(404, http.get("/nothing", PARENT).status());
    assertEquals(List.of(), lines.all);
  }
}
