package io.lockstep.ops.node;

import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.util.JSONObjectUtils;
import io.lockstep.ops.config.TokenIssuer;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.text.ParseException;
import java.time.Duration;

/** Reads the public keys of a {@link TokenIssuer} from its file or URL. The method blocks. */
final class IssuerKeys {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final int OK = 200;

  private IssuerKeys() {}

  static JWKSet read(TokenIssuer issuer) throws IOException, InterruptedException {
    String keys = issuer.keys();
    try {
      if (keys.isEmpty()) {
        String url = issuer.issuer().replaceFirst("/$", "") + "/.well-known/openid-configuration";
        String configuration = get(url);
        keys = JSONObjectUtils.getString(JSONObjectUtils.parse(configuration), "jwks_uri");
        if (keys == null) {
          throw new IOException(url + " has no jwks_uri");
        }
        if (!TokenIssuer.isSecureUrl(keys)) {
          throw new IOException(
              "the jwks_uri in "
                  + url
                  + " is not a valid https:// URL: "
                  + keys
                  + ". Correct it at the issuer, or set --jwt-keys");
        }
      }
      return JWKSet.parse(
          TokenIssuer.isUrl(keys)
              ? get(keys)
              : Files.readString(Path.of(keys), StandardCharsets.UTF_8));
    } catch (ParseException e) {
      throw new IOException(keys + " is not a JSON Web Key Set: " + e.getMessage(), e);
    }
  }

  private static String get(String url) throws IOException, InterruptedException {
    try (HttpClient client = HttpClient.newBuilder().connectTimeout(TIMEOUT).build()) {
      HttpResponse<String> response =
          client.send(
              HttpRequest.newBuilder(URI.create(url)).timeout(TIMEOUT).build(),
              HttpResponse.BodyHandlers.ofString());
      if (response.statusCode() != OK) {
        throw new IOException(url + " returned status " + response.statusCode());
      }
      return response.body();
    }
  }
}
