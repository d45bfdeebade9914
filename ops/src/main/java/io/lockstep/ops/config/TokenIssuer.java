package io.lockstep.ops.config;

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
  private static final Pattern LOOPBACK =
      Pattern.compile("^http://(localhost|127\\.[0-9.]+|\\[::1])(:|/|$)");

  public TokenIssuer {
    if (audience.isBlank()) {
      throw new IllegalArgumentException(
          "--jwt-issuer needs --jwt-audience: a name that only the tokens for this cluster"
              + " contain");
    }
    if (keys.isBlank() && !isUrl(issuer)) {
      throw new IllegalArgumentException(
          "--jwt-issuer is not a URL, so set --jwt-keys to the file with its public keys");
    }
    if (!isSecure(keys.isBlank() ? issuer : keys)) {
      throw new IllegalArgumentException(
          "the node must read the issuer's keys from a file or from an https:// URL, because an"
              + " attacker who replaces the keys can act as any user");
    }
  }

  /** Whether the source is safe from tampering in transit: a file, HTTPS, or HTTP on loopback. */
  public static boolean isSecure(String urlOrFile) {
    return !urlOrFile.startsWith("http://") || LOOPBACK.matcher(urlOrFile).find();
  }

  /** Whether a text is a URL, and not a file. */
  public static boolean isUrl(String text) {
    return text.startsWith("https://") || text.startsWith("http://");
  }
}
