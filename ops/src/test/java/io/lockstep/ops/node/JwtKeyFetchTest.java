package io.lockstep.ops.node;

import static java.lang.System.currentTimeMillis;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.frontend.auth.TokenVerifier.KeysMissing;
import io.lockstep.frontend.auth.TokenVerifier.Refused;
import io.lockstep.frontend.auth.TokenVerifier.Verified;
import io.lockstep.ops.node.MockIssuer.TokenKey;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** How a node fetches the keys of an issuer over HTTP. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class JwtKeyFetchTest {
  private static final Duration NO_TIMEOUT = Duration.ofHours(1);

  private final AtomicLong nanos = new AtomicLong();
  private MockIssuer issuer;
  private TokenKey key;
  private String token;

  @BeforeEach
  void startIssuer() throws Exception {
    issuer = new MockIssuer();
    key = TokenKey.generate("first");
    token = key.sign(issuer.claims("\"alice\""));
    issuer.publish(key.json());
  }

  @AfterEach
  void stopIssuer() {
    issuer.close();
  }

  private JwtVerifier verifierWithKeys() throws Exception {
    JwtVerifier verifier = JwtVerifier.open(issuer.options(), nanos::get, NO_TIMEOUT);
    verifier.fetch().get();
    issuer.fetches.set(0);
    return verifier;
  }

  @Test
  void startDoesNotWaitForAStalledIssuer() throws Exception {
    issuer.stall();
    JwtVerifier verifier = JwtVerifier.open(issuer.options(), nanos::get, NO_TIMEOUT);
    assertInstanceOf(KeysMissing.class, verifier.verify(token, currentTimeMillis()));
    CompletableFuture<?> fetch = verifier.fetchMissingKey(token);
    assertFalse(fetch.isDone());
    issuer.resume();
    fetch.get();
    assertInstanceOf(Verified.class, verifier.verify(token, currentTimeMillis()));
    assertEquals(1, issuer.fetches.get(), "the request joins the fetch of the start");
  }

  @Test
  void halfAResponseEndsAtTheDeadline() {
    issuer.stall();
    String message =
        assertThrows(
                IOException.class, () -> IssuerKeys.read(issuer.options(), Duration.ofSeconds(1)))
            .getMessage();
    assertTrue(message.contains("did not send its whole response in time"), message);
  }

  @Test
  void failedFetchKeepsTheKeysAndDoesNotStopLaterFetches() throws Exception {
    JwtVerifier verifier = verifierWithKeys();
    issuer.publish("\"" + "x".repeat(5 << 20) + "\"");
    verifier.fetch().get();
    assertInstanceOf(Verified.class, verifier.verify(token, currentTimeMillis()));
    issuer.publish();
    verifier.fetch().get();
    assertInstanceOf(
        Refused.class,
        verifier.verify(token, currentTimeMillis()),
        "the issuer has removed the key");
  }

  @Test
  void unknownKeyIdCausesAFetch() throws Exception {
    JwtVerifier verifier = verifierWithKeys();
    TokenKey next = TokenKey.generate("second");
    issuer.publish(key.json(), next.json());
    assertNull(verifier.fetchMissingKey(token), "a known key");
    assertNull(verifier.fetchMissingKey("nonsense"));
    String rotated = next.sign(issuer.claims("\"alice\""));
    verifier.fetchMissingKey(rotated).get();
    assertInstanceOf(Verified.class, verifier.verify(rotated, currentTimeMillis()));
    assertEquals(1, issuer.fetches.get());
  }

  @Test
  void unknownKeyIdsCauseOneFetchInFiveSeconds() throws Exception {
    JwtVerifier verifier = verifierWithKeys();
    String claims = issuer.claims("\"alice\"");
    verifier.fetchMissingKey(TokenKey.generate("unknown").sign(claims)).get();
    nanos.addAndGet(JwtVerifier.MISSING_KEY_PAUSE_NANOS - 1);
    for (int i = 0; i < 20; i++) {
      assertNull(verifier.fetchMissingKey(TokenKey.generate("unknown" + i).sign(claims)));
    }
    nanos.incrementAndGet();
    CompletableFuture<?> second = verifier.fetchMissingKey(TokenKey.generate("late").sign(claims));
    assertNotNull(second);
    second.get();
    assertEquals(2, issuer.fetches.get());
  }

  @Test
  void keysThatTheNodeCannotUseAreSkipped() throws Exception {
    issuer.publish(
        "{\"kty\":\"AKP\",\"alg\":\"ML-DSA-44\",\"pub\":\"AAAA\"}",
        "{\"kty\":\"EC\",\"crv\":\"brainpoolP256r1\",\"x\":\"AA\",\"y\":\"AA\"}",
        "{\"kty\":\"OKP\",\"crv\":\"new\\nline\",\"x\":\"AA\"}",
        "{\"kty\":\"RSA\"}",
        "{}",
        "null",
        "7",
        key.json());
    IssuerKeys keys = IssuerKeys.read(issuer.options(), NO_TIMEOUT);
    assertEquals(7, keys.skipped().size(), keys.skipped().toString());
    assertEquals(1, keys.skipped().toString().lines().count());
    assertInstanceOf(Verified.class, verifierWithKeys().verify(token, currentTimeMillis()));
  }
}
