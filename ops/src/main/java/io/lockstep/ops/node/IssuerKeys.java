package io.lockstep.ops.node;

import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.util.JSONObjectUtils;
import io.lockstep.ops.config.ErrorMessage;
import io.lockstep.ops.config.TokenIssuer;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.text.ParseException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * The public keys of a {@link TokenIssuer}.
 *
 * @param skipped for each entry of the key set that this node cannot use, the reason
 */
record IssuerKeys(JWKSet usable, List<String> skipped) {
  private static final int OK = 200;
  private static final int DOCUMENT_BYTES_MAX = 4 << 20;

  /**
   * Reads the keys from the issuer's file or URL. Blocks.
   *
   * @param timeout the time for all HTTP requests together, with their response bodies
   */
  static IssuerKeys read(TokenIssuer issuer, Duration timeout) throws IOException {
    if (issuer.hasKeyFile()) {
      return parse(issuer.keys(), readFile(Path.of(issuer.keys())));
    }
    long deadlineNanos = System.nanoTime() + timeout.toNanos();
    HttpClient client = HttpClient.newHttpClient();
    try {
      String url =
          issuer.keys().isEmpty() ? discover(client, issuer, deadlineNanos) : issuer.keys();
      return parse(url, get(client, url, deadlineNanos));
    } finally {
      // close() would wait for a response that never ends.
      client.shutdownNow();
    }
  }

  private static byte[] readFile(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      byte[] bytes = in.readNBytes(DOCUMENT_BYTES_MAX + 1);
      if (bytes.length > DOCUMENT_BYTES_MAX) {
        throw new IOException(file + " has more than " + DOCUMENT_BYTES_MAX + " bytes");
      }
      return bytes;
    }
  }

  /** Returns the URL of the keys from the issuer's OpenID configuration. */
  private static String discover(HttpClient client, TokenIssuer issuer, long deadlineNanos)
      throws IOException {
    String url = issuer.issuer().replaceFirst("/$", "") + "/.well-known/openid-configuration";
    if (!(object(url, get(client, url, deadlineNanos)).get("jwks_uri") instanceof String keys)) {
      throw new IOException(url + " has no jwks_uri");
    }
    if (!TokenIssuer.isSecureUrl(keys)) {
      throw new IOException(
          "the jwks_uri in "
              + url
              + " is not a valid https:// URL: "
              + oneLine(keys)
              + ". Correct it at the issuer, or set --jwt-keys");
    }
    return keys;
  }

  private static byte[] get(HttpClient client, String url, long deadlineNanos) throws IOException {
    HttpResponse<byte[]> response;
    try {
      response =
          client
              .sendAsync(
                  HttpRequest.newBuilder(URI.create(url)).build(),
                  BodyHandlers.limiting(BodyHandlers.ofByteArray(), DOCUMENT_BYTES_MAX))
              .get(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
    } catch (TimeoutException e) {
      throw new IOException(url + " did not send its whole response in time", e);
    } catch (ExecutionException e) {
      Throwable cause = e.getCause();
      throw new IOException(url + ": " + ErrorMessage.of(cause == null ? e : cause), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted while reading " + url, e);
    }
    if (response.statusCode() != OK) {
      throw new IOException(url + " returned status " + response.statusCode());
    }
    return response.body();
  }

  private static Map<String, Object> object(String source, byte[] json) throws IOException {
    try {
      Map<String, Object> object = JSONObjectUtils.parse(new String(json, StandardCharsets.UTF_8));
      if (object != null) {
        return object;
      }
    } catch (ParseException e) {
      throw new IOException(source + " is not a JSON object", e);
    }
    throw new IOException(source + " is not a JSON object");
  }

  private static IssuerKeys parse(String source, byte[] json) throws IOException {
    if (!(object(source, json).get("keys") instanceof List<?> entries)) {
      throw new IOException(source + " is not a JSON Web Key Set: it has no array \"keys\"");
    }
    List<JWK> usable = new ArrayList<>();
    List<String> skipped = new ArrayList<>();
    for (int i = 0; i < entries.size(); i++) {
      Map<String, Object> fields = new HashMap<>();
      if (entries.get(i) instanceof Map<?, ?> entry) {
        entry.forEach((name, value) -> fields.put(name.toString(), value));
      }
      try {
        JWK key = JWK.parse(fields);
        if (key instanceof ECKey ec && !JwtSignatures.EC_CURVES.contains(ec.getCurve())) {
          skipped.add("key " + (i + 1) + ": unsupported curve " + ec.getCurve());
        } else {
          usable.add(key);
        }
      } catch (ParseException | RuntimeException e) {
        // The library throws unchecked exceptions for some malformed keys.
        skipped.add("key " + (i + 1) + ": " + oneLine(ErrorMessage.of(e)));
      }
    }
    return new IssuerKeys(new JWKSet(usable), List.copyOf(skipped));
  }

  /** Keeps a text of the issuer from starting a new line in the log. */
  private static String oneLine(String text) {
    return text.replaceAll("\\p{Cntrl}", " ");
  }
}
