package io.lockstep.ops.config;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.regex.Pattern;

/**
 * An external system that issues JSON Web Tokens for users, such as an OpenID provider or
 * Kubernetes.
 *
 * @param issuer the value of the claim {@code iss}
 * @param audience a value that the claim {@code aud} must contain
 * @param keys the file or URL with the issuer's public keys; empty for the URL that the issuer
 *     publishes
 * @param claim the claim with the name of the user
 */
public record TokenIssuer(String issuer, String audience, String keys, String claim) {
  private static final Pattern URL = Pattern.compile("https?://", Pattern.CASE_INSENSITIVE);
  private static final Pattern LOOPBACK_HOST =
      Pattern.compile("localhost|127(\\.[0-9]{1,3}){3}|\\[::1]", Pattern.CASE_INSENSITIVE);
  private static final int PORT_MAX = 65_535;

  public TokenIssuer {
    if (audience.isBlank()) {
      throw new IllegalArgumentException(
          "--jwt-issuer needs --jwt-audience: a name that only the auth tokens for this cluster"
              + " contain");
    }
    if (keys.isBlank() && !isUrl(issuer)) {
      throw new IllegalArgumentException(
          "--jwt-issuer is not a URL, so set --jwt-keys to the file with its public keys");
    }
    String source = keys.isBlank() ? issuer : keys;
    if (isUrl(source) && !isSecureUrl(source)) {
      throw new IllegalArgumentException(
          "the node must read the issuer's keys from a file or from a valid https:// URL, because"
              + " an attacker who replaces the keys can act as any user");
    }
  }

  /** Whether the keys are in a file, and not at a URL. */
  public boolean hasKeyFile() {
    return !keys.isEmpty() && !isUrl(keys);
  }

  /** Whether a text is a valid URL that is safe from tampering: HTTPS, or HTTP on loopback. */
  public static boolean isSecureUrl(String text) {
    URI url;
    try {
      url = new URI(text);
    } catch (URISyntaxException malformed) {
      return false;
    }
    String host = url.getHost();
    if (host == null || url.getPort() > PORT_MAX) {
      return false;
    }
    return "https".equalsIgnoreCase(url.getScheme())
        || ("http".equalsIgnoreCase(url.getScheme()) && LOOPBACK_HOST.matcher(host).matches());
  }

  /** Whether a text is a URL, and not a file. */
  private static boolean isUrl(String text) {
    return URL.matcher(text).lookingAt();
  }
}
