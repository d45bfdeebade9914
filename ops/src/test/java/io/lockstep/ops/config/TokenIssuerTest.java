package io.lockstep.ops.config;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

/** The sources from which a node may read the keys of an issuer. No URL here is contacted. */
class TokenIssuerTest {
  private static final String ISSUER = "https://issuer.invalid";

  @Test
  void plainHttpUrlThatResemblesLoopbackIsRefused() {
    assertRefused("http://localhost:x@other.invalid/");
    assertRefused("http://127.0.0.1:80@other.invalid/");
    assertRefused("http://127.0.0.1.example/");
    assertRefused("http://localhost.invalid/");
    assertRefused("http://127.0.0.999/");
  }

  @Test
  void plainHttpUrlInUpperCaseIsRefused() {
    assertRefused("HTTP://other.invalid/");
  }

  @Test
  void malformedUrlIsRefused() {
    assertRefused("https://");
    assertRefused("https://issuer.invalid/a b");
    assertRefused("https://issuer.invalid:65536/");
  }

  @Test
  void httpsAndLoopbackUrlsAreAccepted() {
    for (String url :
        List.of(
            ISSUER,
            "HTTPS://issuer.invalid/keys",
            "http://localhost",
            "http://127.0.0.2:8080/keys",
            "http://[::1]:8080/")) {
      TokenIssuer issuer = new TokenIssuer(url, "lockstep", "", "sub");
      assertTrue(TokenIssuer.isSecureUrl(issuer.issuer()), url);
    }
  }

  private static void assertRefused(String url) {
    assertThrows(
        IllegalArgumentException.class, () -> new TokenIssuer(url, "lockstep", "", "sub"), url);
    assertThrows(
        IllegalArgumentException.class, () -> new TokenIssuer(ISSUER, "lockstep", url, "sub"), url);
  }
}
