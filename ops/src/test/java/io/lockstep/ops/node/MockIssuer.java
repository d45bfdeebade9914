package io.lockstep.ops.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.lockstep.ops.config.TokenIssuer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.util.Arrays;
import java.util.Base64;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;

/** An OpenID provider on loopback. */
public final class MockIssuer implements AutoCloseable {
  private static final int X509_PREFIX_BYTES = 12;

  /** The number of requests for the key set. */
  public final AtomicInteger fetches = new AtomicInteger();

  private final HttpServer server;
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private volatile String keySet = "{\"keys\":[]}";
  private volatile CompletableFuture<Boolean> secondHalf = CompletableFuture.completedFuture(true);

  /** An Ed25519 or Ed448 key that signs any header and claims. */
  public record TokenKey(String id, String curve, KeyPair pair) {
    public static TokenKey generate(String id) throws GeneralSecurityException {
      return generate(id, "Ed25519");
    }

    static TokenKey generate(String id, String curve) throws GeneralSecurityException {
      return new TokenKey(id, curve, KeyPairGenerator.getInstance(curve).generateKeyPair());
    }

    /** The public key as a JSON Web Key. */
    public String json() {
      byte[] encoded = pair.getPublic().getEncoded();
      String x = base64(Arrays.copyOfRange(encoded, X509_PREFIX_BYTES, encoded.length));
      return "{\"kty\":\"OKP\",\"crv\":\"%s\",\"kid\":\"%s\",\"x\":\"%s\"}".formatted(curve, id, x);
    }

    public String sign(String claims) throws GeneralSecurityException {
      return sign("{\"alg\":\"EdDSA\",\"kid\":\"" + id + "\"}", claims);
    }

    String sign(String header, String claims) throws GeneralSecurityException {
      String input = base64(header.getBytes(UTF_8)) + "." + base64(claims.getBytes(UTF_8));
      Signature signature = Signature.getInstance(curve);
      signature.initSign(pair.getPrivate());
      signature.update(input.getBytes(UTF_8));
      return input + "." + base64(signature.sign());
    }

    private static String base64(byte[] bytes) {
      return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }
  }

  public MockIssuer() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.setExecutor(threads);
    server.createContext(
        "/.well-known/openid-configuration",
        exchange -> respond(exchange, "{\"jwks_uri\":\"" + url() + "/keys\"}", () -> {}));
    server.createContext(
        "/keys",
        exchange -> {
          CompletableFuture<Boolean> allowed = secondHalf;
          String body = keySet;
          fetches.incrementAndGet();
          respond(exchange, body, allowed::join);
        });
    server.start();
  }

  private static void respond(HttpExchange exchange, String text, Runnable inTheMiddle)
      throws IOException {
    byte[] body = text.getBytes(UTF_8);
    int half = body.length / 2;
    try (exchange) {
      exchange.sendResponseHeaders(200, body.length);
      exchange.getResponseBody().write(body, 0, half);
      exchange.getResponseBody().flush();
      inTheMiddle.run();
      exchange.getResponseBody().write(body, half, body.length - half);
    }
  }

  public String url() {
    return "http://127.0.0.1:" + server.getAddress().getPort();
  }

  TokenIssuer options() {
    return new TokenIssuer(url(), "lockstep", "", "sub");
  }

  /** Replaces the key set by these JSON values. */
  public void publish(String... keys) {
    keySet = "{\"keys\":[" + String.join(",", keys) + "]}";
  }

  /** Valid claims whose {@code sub} is this JSON value. */
  public String claims(String subject) {
    return "{\"iss\":\"%s\",\"aud\":\"lockstep\",\"exp\":%d,\"sub\":%s}"
        .formatted(url(), System.currentTimeMillis() / 1_000 + 3_600, subject);
  }

  /** Stops each response with the key set in the middle, until {@link #resume}. */
  public void stall() {
    secondHalf = new CompletableFuture<>();
  }

  public void resume() {
    secondHalf.complete(true);
  }

  @Override
  public void close() {
    resume();
    server.stop(0);
    threads.close();
  }
}
