package io.lockstep.client.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.lockstep.client.Json;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** An HTTP server that records requests and responds as a test tells it to. */
final class ScriptedNode implements AutoCloseable {
  /** The line has the method and the target, such as {@code GET /v1/kv/a}. */
  record Seen(String line, Headers headers, String body, int clientPort) {
    boolean isBatch() {
      return line.equals("POST /v1/batch");
    }

    String key() {
      return headers.getFirst("Idempotency-Key");
    }
  }

  /** An incomplete reply announces more bytes than it sends, and keeps its connection open. */
  record Reply(int status, String body, boolean complete, boolean foreign) {
    static final Reply DROP = new Reply(0, "", true);

    Reply(int status, String body, boolean complete) {
      this(status, body, complete, false);
    }

    /** Returns the response of a proxy, which lacks the headers of a node. */
    static Reply foreign(int status, String body) {
      return new Reply(status, body.replace('\'', '"'), true, true);
    }

    static Reply ok(String body) {
      return new Reply(200, body.replace('\'', '"'), true);
    }

    /** Returns a grant with a ttl of 120 s. It also serves as the outcome of an applied request. */
    static Reply granted(String lease) {
      String times = "'ttl_ms':120000,'expires_in_ms':120000,'renew_after_ms':40000";
      return ok(
          "{'outcome':'applied','token':7,'id':'%s','lease':'%s',%s}"
              .formatted(lease, lease, times));
    }

    /** Blocks until the node closes. */
    static Reply never() throws InterruptedException {
      new CountDownLatch(1).await();
      return DROP;
    }

    static Reply problem(int status, String code, String outcome) {
      return new Reply(
          status, Json.object().put("code", code).put("outcome", outcome).toString(), true);
    }
  }

  @FunctionalInterface
  interface Script {
    Reply respond(Seen request) throws InterruptedException;
  }

  final List<Seen> seen = new CopyOnWriteArrayList<>();
  volatile Script script = request -> Reply.ok("{}");
  volatile Map<String, String> headers = Map.of();

  /** Otherwise the node refuses batches as the last release does, and the script sees each call. */
  volatile boolean scriptsBatches;

  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final HttpServer server;

  ScriptedNode() {
    try {
      server =
          HttpServer.create(
              new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0, "/", this::handle);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    server.setExecutor(threads);
    server.start();
  }

  String endpoint() {
    return "http://127.0.0.1:" + port();
  }

  int port() {
    return server.getAddress().getPort();
  }

  /** Returns settings for a client of this node, whose timeout no test reaches by accident. */
  Settings.Builder settings() {
    return Settings.builder().endpoints(List.of(endpoint())).timeout(Duration.ofMinutes(10));
  }

  void awaitRequest(String line) {
    Waits.until(() -> lines().contains(line));
  }

  List<String> lines() {
    return seen.stream().map(Seen::line).toList();
  }

  private void handle(HttpExchange exchange) throws IOException {
    Seen request =
        new Seen(
            exchange.getRequestMethod() + " " + exchange.getRequestURI(),
            exchange.getRequestHeaders(),
            new String(exchange.getRequestBody().readAllBytes(), UTF_8),
            exchange.getRemoteAddress().getPort());
    Script present = script;
    if (request.isBatch() && !scriptsBatches) {
      present = _ -> Reply.problem(404, "route-not-found", "not_applied");
    } else {
      seen.add(request);
    }
    Reply reply;
    try {
      reply = present.respond(request);
    } catch (InterruptedException e) {
      reply = Reply.DROP;
    }
    if (reply.status != 0) {
      byte[] body = reply.body.getBytes(UTF_8);
      if (!reply.foreign) {
        exchange.getResponseHeaders().set("Lockstep-Node", "scripted");
      }
      headers.forEach(exchange.getResponseHeaders()::set);
      exchange.sendResponseHeaders(reply.status, body.length + (reply.complete ? 0 : 1));
      exchange.getResponseBody().write(body);
      exchange.getResponseBody().flush();
    }
    if (reply.complete) {
      exchange.close();
    }
  }

  @Override
  public void close() {
    threads.shutdownNow();
    server.stop(0);
  }
}
