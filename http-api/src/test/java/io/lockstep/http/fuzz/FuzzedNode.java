package io.lockstep.http.fuzz;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.AppenderBase;
import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.fixture.RawHttpClient.Response;
import io.lockstep.frontend.fixture.TestUsers;
import io.lockstep.frontend.fuzz.CheckedApplier;
import io.lockstep.frontend.request.Utf8;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.kv.apply.State;
import io.lockstep.raft.Entry;
import io.lockstep.raft.bytes.Bytes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * The fuzz target for whole requests. It sends them over loopback to a node in this process, as an
 * administrator. The node has no real peers, so no address in a request is contacted.
 *
 * <p>In a request, {@code $L} stands for a lease, and {@code "$T"}, {@code "$E"} and {@code "$S"}
 * for the tokens of the lock, the election and the semaphore with the name {@code held}. {@code $W}
 * is the lease of a worker, and {@code "$G"} the token of its shards.
 */
public final class FuzzedNode {
  private static final int REQUESTS_PER_NODE = 3_000;
  private static final int REQUESTS_PER_LEASE = 100;
  private static final int UNANSWERED_MAX = 50;
  private static final int ENGINE_WAIT_MILLIS = 40;

  private static final Queue<String> LOGGED_ERRORS = new ConcurrentLinkedQueue<>();
  private static boolean underEngine;
  private static @Nullable FuzzedNode running;

  private final HttpTestNode node = HttpTestNode.lone(HttpOptions.listen("127.0.0.1", 0));
  private final String administrator = new TestUsers(node).administrator();
  private final Map<String, String> placeholders = new HashMap<>();
  private RawHttpClient.@Nullable Connection connection;
  private int requests;
  private int unanswered;

  private FuzzedNode() {}

  /**
   * Makes later checks give up on requests that wait, and fail on errors in the log. A test cannot
   * do the second, because other tests write to the same log.
   */
  static void prepareForEngine() {
    underEngine = true;
    AppenderBase<ILoggingEvent> errors =
        new AppenderBase<>() {
          @Override
          protected void append(ILoggingEvent event) {
            LOGGED_ERRORS.add(
                ThrowableProxyUtil.asString(event.getThrowableProxy())
                    + event.getFormattedMessage());
          }
        };
    errors.start();
    Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
    root.detachAndStopAllAppenders();
    root.setLevel(Level.ERROR);
    root.addAppender(errors);
  }

  static void check(byte[] input) {
    String text = new String(input, ISO_8859_1);
    boolean isUsable;
    try {
      if (running == null) {
        running = new FuzzedNode();
        assertTrue(running.createObjects(), "a new node creates the objects");
      }
      isUsable = running.serve(text);
    } catch (IOException e) {
      throw new UncheckedIOException(text, e);
    } catch (AssertionError e) {
      AssertionError failure = new AssertionError(e.getMessage() + "\nRequest:\n" + text, e);
      try {
        stop();
      } catch (AssertionError | RuntimeException also) {
        failure.addSuppressed(also);
      }
      throw failure;
    }
    if (!isUsable) {
      stop();
    }
  }

  /** Stops the node, and applies its log again with the checks of {@link CheckedApplier}. */
  public static void stop() {
    FuzzedNode last = running;
    running = null;
    if (last != null) {
      last.disconnect();
      try {
        last.node.close();
      } finally {
        // A node that stops logs the requests that it can no longer answer.
        LOGGED_ERRORS.clear();
      }
      State state = State.EMPTY;
      for (Entry entry : last.node.log.tail(Integer.MAX_VALUE)) {
        state = CheckedApplier.apply(state, entry).state();
      }
      CheckedApplier.finish(state);
    }
  }

  /** Sends a request and checks the response. Returns whether the node can serve further ones. */
  private boolean serve(String text) throws IOException {
    String filled = text;
    for (Map.Entry<String, String> placeholder : placeholders.entrySet()) {
      filled = filled.replace(placeholder.getKey(), placeholder.getValue());
    }
    TextRequest request = TextRequest.parse(filled);
    Response response = send(request);
    unanswered = response == null ? unanswered + 1 : 0;
    String error = node.fatal.isEmpty() ? LOGGED_ERRORS.poll() : node.fatal.peek();
    if (error != null) {
      throw new AssertionError(error);
    }
    node.responses.clear();
    node.audit.clear();
    if (response != null) {
      checkResponse(response);
    }
    requests++;
    return unanswered < UNANSWERED_MAX
        && requests < REQUESTS_PER_NODE
        && (requests % REQUESTS_PER_LEASE != 0 || createObjects());
  }

  private static void checkResponse(Response response) throws IOException {
    // etcd also reports the errors of its elections with status 500.
    if (response.status() == 500 && !response.text().endsWith("\"code\":2}")) {
      throw new AssertionError(response.text());
    }
    String type = String.valueOf(response.header("content-type"));
    // A value has the content type that its client gave it, and comes with an entity tag.
    boolean isJson =
        type.matches("application/(problem\\+)?json") && response.header("etag") == null;
    if (isJson && response.body().length > 0) {
      assertTrue(Utf8.valid(Bytes.wrap(response.body())), response::text);
      assertTrue(response.json().isObject(), response::text);
      for (JsonNode resultOfCall : response.json().path("results")) {
        assertNotEquals(500, resultOfCall.path("status").asInt(), response::text);
      }
    }
  }

  /** Returns null if there is no response, which only the engine tolerates. */
  private @Nullable Response send(TextRequest request) throws IOException {
    List<String> headers = new ArrayList<>(request.headers());
    if (!request.hasHeader("authorization")) {
      headers.add(administrator);
    }
    RawHttpClient.Connection open = connection == null ? node.client().connect() : connection;
    connection = open;
    if (underEngine) {
      open.timeout(ENGINE_WAIT_MILLIS);
    }
    Response response;
    try {
      byte[] body = request.body().getBytes(ISO_8859_1);
      open.send(request.method(), request.target(), body, headers.toArray(String[]::new));
      response = read(open, request);
    } catch (IOException e) {
      disconnect();
      if (underEngine) {
        return null;
      }
      throw e;
    }
    if (!underEngine
        || isStream(response)
        || response.header("connection") != null
        || request.hasHeader("content-length")
        || request.hasHeader("expect")) {
      disconnect();
    }
    return response;
  }

  private static Response read(RawHttpClient.Connection open, TextRequest request)
      throws IOException {
    Response head = open.head();
    String length = head.header("content-length");
    if (length == null || request.method().strip().equals("HEAD")) {
      return head;
    }
    return new Response(head.status(), head.headers(), open.read(Integer.parseInt(length)));
  }

  private static boolean isStream(Response response) {
    return response.header("transfer-encoding") != null;
  }

  /**
   * Creates the objects behind the placeholders. Returns false if earlier requests prevent that.
   */
  private boolean createObjects() throws IOException {
    for (String kind : List.of("locks", "elections", "semaphores")) {
      node.client().delete("/v1/" + kind + "/held?force=true", administrator);
    }
    node.client().delete("/v1/leases/" + placeholders.get("$L"), administrator);
    post("/v3/lease/grant", "{\"ID\":7,\"TTL\":600}");
    node.client().put("/v1/kv/a", "1", administrator);
    String lease = post("/v1/leases", "{\"ttl\":\"10m\"}").path("id").asText();
    String body = "{\"lease\":\"" + lease + "\"";
    placeholders.put("$L", lease);
    placeholders.put("\"$T\"", token("/v1/locks/held:acquire", body + "}"));
    placeholders.put("\"$E\"", token("/v1/elections/held:campaign", body + "}"));
    placeholders.put("\"$S\"", token("/v1/semaphores/held:acquire", body + ",\"limit\":3}"));
    joinGroup();
    return !placeholders.containsValue("");
  }

  /**
   * Creates the group {@code orders}, in which the worker {@code $W} must release shards 4 to 7.
   */
  private void joinGroup() throws IOException {
    String group = "/v1/shards/orders";
    for (String lease : node.client().get(group, administrator).json().findValuesAsText("lease")) {
      node.client().delete("/v1/leases/" + lease, administrator);
    }
    node.client().delete(group, administrator);
    String body = "{\"count\":8,\"ttl\":\"10m\",\"worker\":";
    placeholders.put("$W", post(group + ":join", body + "\"w1\"}").path("lease").asText());
    post(group + ":join", body + "\"w2\"}");
    placeholders.put(
        "\"$G\"", node.client().get(group, administrator).json().at("/shards/7/token").asText());
  }

  private String token(String target, String body) throws IOException {
    return post(target, body).path("token").asText();
  }

  private JsonNode post(String target, String body) throws IOException {
    return node.client().post(target, body, administrator).json();
  }

  private void disconnect() {
    try {
      if (connection != null) {
        connection.close();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    connection = null;
  }
}
