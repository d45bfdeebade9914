package io.lockstep.system.clients.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.lockstep.junit.LockstepNode;
import io.lockstep.raft.peer.Ports;
import io.lockstep.system.harness.Http;
import java.io.IOException;
import java.net.URI;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.Callable;
import org.awaitility.Awaitility;

/** Inspects and changes locks over HTTP, as an operator does. */
final class Nodes {
  static final Path HOME = Path.of(System.getProperty("lockstep.home"));

  private Nodes() {}

  static JsonNode lock(LockstepNode node, String name) throws Exception {
    return send(node, "GET", name);
  }

  static void forceRelease(LockstepNode node, String name) throws Exception {
    send(node, "DELETE", name + "?force=true&reason=test");
  }

  /** Enforces permissions. Returns the token of a user that has only leases and locks in shop/. */
  static String enforceRoleOfShop(LockstepNode node) throws IOException {
    atSocket(
        node,
        "PUT /v1/roles/shop",
        "{'permissions':[{'on':'lock','prefix':'shop/','may':['read','write']},"
            + "{'on':'lease','may':['write']}]}");
    atSocket(node, "PUT /v1/users/shop", "{'roles':['shop']}");
    String issued = atSocket(node, "POST /v1/users/shop:issue", "{}");
    atSocket(node, "POST /v1/auth", "{'mode':'enforce'}");
    return issued.replaceFirst("(?s).*\"token\": ?\"([^\"]+)\".*", "$1");
  }

  /** Sends a request to the socket for administrators. The body has single quotes. */
  static String atSocket(LockstepNode node, String line, String body) throws IOException {
    String data = node.log().replaceFirst("(?s).*starts with the data in ([^\n]*/data).*", "$1");
    String head = " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nContent-Length: ";
    try (SocketChannel channel =
        SocketChannel.open(UnixDomainSocketAddress.of(Path.of(data, "admin.sock")))) {
      channel.write(
          UTF_8.encode(line + head + body.length() + "\r\n\r\n" + body.replace('\'', '"')));
      String response = new String(Channels.newInputStream(channel).readAllBytes(), UTF_8);
      assertTrue(response.startsWith("HTTP/1.1 2"), response);
      return response;
    }
  }

  /** Returns a URL at which nothing listens. */
  static String unreachable() {
    return "http://127.0.0.1:" + Ports.free();
  }

  /** Evaluates the condition on this thread, because locks belong to threads. */
  static void until(String expectation, Callable<Boolean> condition) {
    Awaitility.await(expectation)
        .pollInSameThread()
        .pollInterval(Duration.ofMillis(20))
        .atMost(Duration.ofMinutes(2))
        .until(condition);
  }

  private static JsonNode send(LockstepNode node, String method, String target) throws Exception {
    URI uri = URI.create(node.endpoint() + "/v1/locks/" + target);
    Http.Answer response =
        Http.send(
            method,
            uri,
            "",
            Duration.ofMinutes(2),
            "Request-Timeout",
            "60s",
            "Idempotency-Key",
            UUID.randomUUID().toString());
    assertEquals(200, response.status(), response.body());
    return new ObjectMapper().readTree(response.body());
  }
}
