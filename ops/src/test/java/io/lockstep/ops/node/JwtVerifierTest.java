package io.lockstep.ops.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.sun.net.httpserver.HttpServer;
import io.lockstep.http.server.TokenVerifier.Verified;
import io.lockstep.ops.config.StartupException;
import io.lockstep.ops.config.TokenIssuer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tokens of another issuer, such as those of Kubernetes' service accounts. */
class JwtVerifierTest {
  private static final String ISSUER = "https://kubernetes.default.svc";
  private static final Duration HOUR = Duration.ofHours(1);
  private static final String POD = "system:serviceaccount:billing:api";

  @TempDir private Path directory;
  private Path file;
  private ECKey key;

  @BeforeEach
  void createKey() throws Exception {
    key = newKey("first");
    file = directory.resolve("keys.json");
    publish(key);
  }

  private static ECKey newKey(String id) throws JOSEException {
    return new ECKeyGenerator(Curve.P_256).keyID(id).generate();
  }

  private void publish(ECKey published) throws Exception {
    Files.writeString(file, new JWKSet(published.toPublicJWK()).toString());
  }

  private JwtVerifier verifier() throws StartupException {
    return JwtVerifier.open(new TokenIssuer(ISSUER, "lockstep", file.toString(), "sub"));
  }

  private static JWTClaimsSet.Builder claims() {
    return new JWTClaimsSet.Builder()
        .issuer(ISSUER)
        .audience("lockstep")
        .subject(POD)
        .expirationTime(Date.from(Instant.now().plus(HOUR)));
  }

  private static String signed(ECKey by, JWTClaimsSet claims) throws JOSEException {
    JWSHeader header = new JWSHeader.Builder(JWSAlgorithm.ES256).keyID(by.getKeyID()).build();
    SignedJWT token = new SignedJWT(header, claims);
    token.sign(new ECDSASigner(by));
    return token.serialize();
  }

  @Test
  void validTokenNamesItsUser() throws Exception {
    JwtVerifier verifier = verifier();
    String token = signed(key, claims().build());
    for (int i = 0; i < 2; i++) {
      Verified verified = verifier.verify(token);
      assertNotNull(verified);
      assertEquals(POD, verified.user());
      assertTrue(verified.untilMillis() > System.currentTimeMillis());
    }
  }

  @Test
  void clocksMayDifferByAMinute() throws Exception {
    JwtVerifier verifier = verifier();
    Date justNow = Date.from(Instant.now().minusSeconds(30));
    String token = signed(key, claims().expirationTime(justNow).build());
    assertNotNull(verifier.verify(token));
    assertNotNull(verifier.verify(token), "also when the verifier remembers it");
  }

  @Test
  void tokenForAnotherPurposeIsRefused() throws Exception {
    JwtVerifier verifier = verifier();
    assertNull(verifier.verify(signed(key, claims().issuer("https://evil.example").build())));
    assertNull(verifier.verify(signed(key, claims().audience("vault").build())));
    assertNull(verifier.verify(signed(key, claims().subject(null).build())));
    assertNull(verifier.verify(signed(key, claims().expirationTime(null).build())));
    Date past = Date.from(Instant.now().minus(HOUR));
    assertNull(verifier.verify(signed(key, claims().expirationTime(past).build())));
    assertNull(verifier.verify(signed(newKey("first"), claims().build())), "another key");
    assertNull(verifier.verify("a.b.c"));
    assertNull(verifier.verify("nonsense"));
  }

  /** Anyone knows the public key, so a token that uses it as a shared secret is forged. */
  @Test
  void tokenWithASharedSecretIsRefused() throws Exception {
    byte[] secret = key.toPublicJWK().toJSONString().getBytes(StandardCharsets.UTF_8);
    JWSHeader header = new JWSHeader.Builder(JWSAlgorithm.HS256).keyID("first").build();
    SignedJWT forged = new SignedJWT(header, claims().build());
    forged.sign(new MACSigner(secret));
    assertNull(verifier().verify(forged.serialize()));
  }

  @Test
  void replacedKeysApplyAfterARefresh() throws Exception {
    JwtVerifier verifier = verifier();
    ECKey next = newKey("second");
    String token = signed(next, claims().build());
    assertNull(verifier.verify(token));
    publish(next);
    verifier.refresh();
    assertNotNull(verifier.verify(token));
    Files.writeString(file, "damaged");
    verifier.refresh();
    assertNotNull(verifier.verify(token), "the present keys stay in use");
  }

  @Test
  void unreadableFileStopsTheStart() {
    TokenIssuer missing = new TokenIssuer(ISSUER, "lockstep", directory + "/none", "sub");
    String message =
        assertThrows(StartupException.class, () -> JwtVerifier.open(missing)).getMessage();
    assertTrue(message.contains("none") && message.contains("--jwt-keys"), message);
  }

  @Test
  void keysAreNotReadOverPlainHttp() {
    for (String url : List.of("http://issuer.example", "http://127.0.0.1.example/")) {
      assertThrows(
          IllegalArgumentException.class, () -> new TokenIssuer(url, "lockstep", "", "sub"));
      assertThrows(
          IllegalArgumentException.class, () -> new TokenIssuer(ISSUER, "lockstep", url, "sub"));
    }
  }

  @Test
  void keysAreReadFromThePublishedConfiguration() throws Exception {
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    String url = "http://127.0.0.1:" + server.getAddress().getPort();
    serve(server, "/.well-known/openid-configuration", "{\"jwks_uri\":\"" + url + "/keys\"}");
    serve(server, "/keys", Files.readString(file));
    server.start();
    try {
      JwtVerifier verifier = JwtVerifier.open(new TokenIssuer(url, "lockstep", "", "sub"));
      assertNotNull(verifier.verify(signed(key, claims().issuer(url).build())));
    } finally {
      server.stop(0);
    }
    JwtVerifier later = JwtVerifier.open(new TokenIssuer(url, "lockstep", "", "sub"));
    assertNull(later.verify(signed(key, claims().issuer(url).build())), "it has no keys yet");
  }

  private static void serve(HttpServer server, String path, String body) {
    byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
    server.createContext(
        path,
        exchange -> {
          exchange.sendResponseHeaders(200, bytes.length);
          exchange.getResponseBody().write(bytes);
          exchange.close();
        });
  }
}
