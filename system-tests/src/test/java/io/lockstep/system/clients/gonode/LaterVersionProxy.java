package io.lockstep.system.clients.gonode;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.lockstep.system.harness.Http;
import io.lockstep.system.harness.Program;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;

/** Responds as a later version might: each object has a new field, and enumerations new values. */
final class LaterVersionProxy implements AutoCloseable {
  private static final List<String> HEADERS = List.of("Authorization", "Content-Type", "If-Lock");
  private static final List<String> ENUMERATIONS = List.of("state", "mode", "outcome", "role");

  private final String node;
  private final HttpServer server;

  LaterVersionProxy(String node) throws IOException {
    this.node = node;
    server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    server.createContext("/", this::forward);
    server.start();
  }

  String endpoint() {
    return "http://127.0.0.1:" + server.getAddress().getPort();
  }

  private void forward(HttpExchange exchange) throws IOException {
    try (exchange) {
      List<String> headers = new ArrayList<>();
      for (String name : HEADERS) {
        if (exchange.getRequestHeaders().containsKey(name)) {
          headers.addAll(List.of(name, exchange.getRequestHeaders().getFirst(name)));
        }
      }
      Http.Answer answer =
          Http.send(
              exchange.getRequestMethod(),
              URI.create(node + exchange.getRequestURI()),
              new String(exchange.getRequestBody().readAllBytes(), UTF_8),
              Program.BOUND,
              headers.toArray(String[]::new));
      JsonNode json = answer.json();
      extend(json);
      byte[] body = json.toString().getBytes(UTF_8);
      String type = answer.status() < 400 ? "application/json" : "application/problem+json";
      exchange.getResponseHeaders().set("Content-Type", type);
      exchange.sendResponseHeaders(answer.status(), body.length);
      exchange.getResponseBody().write(body);
    }
  }

  private static void extend(JsonNode json) {
    json.forEach(LaterVersionProxy::extend);
    if (json instanceof ObjectNode object) {
      object.put("later_field", "new");
      for (String name : ENUMERATIONS) {
        if (object.path(name).isTextual()) {
          object.put(name, "later-value");
        }
      }
    }
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
