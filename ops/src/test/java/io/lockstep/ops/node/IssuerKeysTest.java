package io.lockstep.ops.node;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import io.lockstep.ops.config.TokenIssuer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The location of the keys that an issuer publishes. */
class IssuerKeysTest {
  @Test
  void publishedLocationThatIsNoSecureUrlIsRefused(@TempDir Path directory) throws IOException {
    Path file = Files.writeString(directory.resolve("keys.json"), "{\"keys\":[]}");
    for (String location : List.of(file.toString(), file.toUri().toString(), "", "https://")) {
      String message = failureWithPublished(location);
      assertTrue(message.contains("is not a valid https:// URL"), message);
    }
  }

  private static String failureWithPublished(String location) throws IOException {
    byte[] body = ("{\"jwks_uri\":\"" + location + "\"}").getBytes(StandardCharsets.UTF_8);
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/.well-known/openid-configuration",
        exchange -> {
          exchange.sendResponseHeaders(200, body.length);
          exchange.getResponseBody().write(body);
          exchange.close();
        });
    server.start();
    try {
      String url = "http://127.0.0.1:" + server.getAddress().getPort();
      TokenIssuer issuer = new TokenIssuer(url, "lockstep", "", "sub");
      return assertThrows(IOException.class, () -> IssuerKeys.read(issuer, Duration.ofMinutes(1)))
          .toString();
    } finally {
      server.stop(0);
    }
  }
}
