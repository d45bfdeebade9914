package io.lockstep.ops.node;

import static java.lang.System.currentTimeMillis;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.Payload;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jose.jwk.gen.RSAKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import io.lockstep.frontend.auth.TokenVerifier.Refused;
import io.lockstep.frontend.auth.TokenVerifier.Verified;
import io.lockstep.kv.command.Principal;
import io.lockstep.ops.config.StartupException;
import io.lockstep.ops.config.TokenIssuer;
import io.lockstep.ops.node.MockIssuer.TokenKey;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Map;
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
      Verified verified =
          assertInstanceOf(Verified.class, verifier.verify(token, currentTimeMillis()));
      assertEquals(POD, verified.user());
      assertTrue(verified.untilMillis() > System.currentTimeMillis());
    }
  }

  @Test
  void clocksMayDifferByAMinute() throws Exception {
    JwtVerifier verifier = verifier();
    Date justNow = Date.from(Instant.now().minusSeconds(30));
    String token = signed(key, claims().expirationTime(justNow).build());
    assertInstanceOf(Verified.class, verifier.verify(token, currentTimeMillis()));
    assertInstanceOf(
        Verified.class,
        verifier.verify(token, currentTimeMillis()),
        "also when the verifier remembers it");
  }

  @Test
  void tokenForAnotherPurposeIsRefused() throws Exception {
    JwtVerifier verifier = verifier();
    assertRefused("'iss'", signed(key, claims().issuer("https://evil.example").build()), verifier);
    assertRefused("'aud'", signed(key, claims().audience("vault").build()), verifier);
    assertRefused("'sub'", signed(key, claims().subject(null).build()), verifier);
    assertRefused("'exp'", signed(key, claims().expirationTime(null).build()), verifier);
    Date past = Date.from(Instant.now().minus(HOUR));
    assertRefused("'exp'", signed(key, claims().expirationTime(past).build()), verifier);
    assertRefused("signature", signed(newKey("first"), claims().build()), verifier);
    assertNull(verifier.verify("a.b.c", currentTimeMillis()));
    assertNull(verifier.verify("nonsense", currentTimeMillis()));
  }

  /** Anyone knows the public key, so a token that uses it as a shared secret is forged. */
  @Test
  void tokenWithASharedSecretIsRefused() throws Exception {
    byte[] secret = key.toPublicJWK().toJSONString().getBytes(StandardCharsets.UTF_8);
    JWSHeader header = new JWSHeader.Builder(JWSAlgorithm.HS256).keyID("first").build();
    SignedJWT forged = new SignedJWT(header, claims().build());
    forged.sign(new MACSigner(secret));
    assertRefused("'alg'", forged.serialize(), verifier());
  }

  @Test
  void replacedKeysApplyAfterARefresh() throws Exception {
    JwtVerifier verifier = verifier();
    ECKey next = newKey("second");
    String token = signed(next, claims().build());
    assertRefused("'kid'", token, verifier);
    publish(next);
    verifier.fetch().get();
    assertInstanceOf(Verified.class, verifier.verify(token, currentTimeMillis()));
    Files.writeString(file, "damaged");
    verifier.fetch().get();
    assertInstanceOf(
        Verified.class,
        verifier.verify(token, currentTimeMillis()),
        "the present keys stay in use");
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
  void refusalNamesTheClaimWithAWrongValue() throws Exception {
    JwtVerifier verifier = verifier();
    Map<String, List<String>> wrong =
        Map.of(
            "iss", List.of("null", "7", "[]"),
            "aud", List.of("null", "7", "[]", "[null]", "{}"),
            "exp", List.of("null", "\"soon\"", "-1e300", "[]"),
            "nbf", List.of("\"now\"", "1e300", "9223372036854775807"),
            "sub", List.of("null", "\"\"", "\"a b\"", "\"a/b\"", "true", "1.5", "[]", "{}"));
    for (String claim : wrong.keySet()) {
      for (String value : wrong.get(claim)) {
        assertRefused("'" + claim + "'", withClaim(claim, value), verifier);
      }
    }
    assertRefused("reserved", withClaim("sub", '"' + Principal.NODES + '"'), verifier);
  }

  @Test
  void otherFormsOfValidClaimsAreAccepted() throws Exception {
    JwtVerifier verifier = verifier();
    for (String token :
        List.of(
            withClaim("aud", "[\"vault\",\"lockstep\"]"),
            withClaim("exp", "9223372036854775807"),
            withClaim("exp", "1e300"),
            withClaim("nbf", "null"),
            withClaim("nbf", Long.toString(Instant.now().getEpochSecond() + 30)))) {
      assertInstanceOf(Verified.class, verifier.verify(token, currentTimeMillis()));
    }
    Verified numeric =
        assertInstanceOf(
            Verified.class, verifier.verify(withClaim("sub", "42"), currentTimeMillis()));
    assertEquals("42", numeric.user());
  }

  /** A token whose claims are valid, except that {@code name} has this JSON value. */
  private String withClaim(String name, String value) throws JOSEException {
    String others = claims().claim(name, null).build().toString();
    String json = "{\"" + name + "\":" + value + "," + others.substring(1);
    JWSObject token = new JWSObject(new JWSHeader(JWSAlgorithm.ES256), new Payload(json));
    token.sign(new ECDSASigner(key));
    return token.serialize();
  }

  @Test
  void eachRsaAlgorithmIsAccepted() throws Exception {
    RSAKey rsa = new RSAKeyGenerator(2048).generate();
    Files.writeString(file, new JWKSet(rsa.toPublicJWK()).toString());
    JwtVerifier verifier = verifier();
    for (String name : List.of("RS256", "RS384", "RS512", "PS256", "PS384", "PS512")) {
      SignedJWT token = new SignedJWT(new JWSHeader(JWSAlgorithm.parse(name)), claims().build());
      token.sign(new RSASSASigner(rsa));
      assertInstanceOf(
          Verified.class, verifier.verify(token.serialize(), currentTimeMillis()), name);
    }
  }

  @Test
  void edwardsKeysVerifyOnlyTheirOwnSignatures() throws Exception {
    String claims = claims().build().toString();
    for (String curve : List.of("Ed25519", "Ed448")) {
      TokenKey edwards = TokenKey.generate("e", curve);
      JwtVerifier verifier = verifierOf(edwards);
      assertInstanceOf(Verified.class, verifier.verify(edwards.sign(claims), currentTimeMillis()));
      String named = edwards.sign("{\"alg\":\"" + curve + "\"}", claims);
      assertInstanceOf(Verified.class, verifier.verify(named, currentTimeMillis()));
      assertRefused("signature", TokenKey.generate("e", curve).sign(claims), verifier);
      assertRefused("signature", named.substring(0, named.length() - 8), verifier);
      assertRefused("payload", edwards.sign("text"), verifier);
      assertRefused("payload", edwards.sign("null"), verifier);
    }
  }

  @Test
  void accessTokensAreAcceptedAndOtherTypesAreRefused() throws Exception {
    TokenKey edwards = TokenKey.generate("e");
    JwtVerifier verifier = verifierOf(edwards);
    String claims = claims().build().toString();
    String header = "{\"alg\":\"EdDSA\",\"typ\":\"TYPE\"}";
    for (String type : List.of("JWT", "jwt", "at+jwt", "at+JWT", "application/at+jwt")) {
      String token = edwards.sign(header.replace("TYPE", type), claims);
      assertInstanceOf(Verified.class, verifier.verify(token, currentTimeMillis()), type);
    }
    assertRefused("'typ'", edwards.sign(header.replace("TYPE", "logout+jwt"), claims), verifier);
    String critical = "{\"alg\":\"EdDSA\",\"crit\":[\"x\"],\"x\":1}";
    assertRefused("'crit'", edwards.sign(critical, claims), verifier);
  }

  @Test
  void malformedHeaderIsNoToken() throws Exception {
    TokenKey edwards = TokenKey.generate("e");
    JwtVerifier verifier = verifierOf(edwards);
    for (String header :
        List.of("null", "[]", "{}", "{\"alg\":null}", "{\"alg\":\"none\"}", "[".repeat(5_000))) {
      String token = edwards.sign(header, claims().build().toString());
      assertNull(verifier.verify(token, currentTimeMillis()), header);
      assertNull(verifier.fetchMissingKey(token), header);
    }
  }

  @Test
  void keyFileMayBeginWithAByteOrderMark() throws Exception {
    Files.writeString(file, "\uFEFF" + Files.readString(file) + "\r\n");
    assertInstanceOf(
        Verified.class, verifier().verify(signed(key, claims().build()), currentTimeMillis()));
  }

  @Test
  void keyFileWithoutAUsableKeyStopsTheStart() throws Exception {
    for (String text : List.of("", "null", "{}", "{\"keys\":[{\"kty\":\"RSA\"}]}")) {
      Files.writeString(file, text);
      String message = assertThrows(StartupException.class, this::verifier).getMessage();
      assertTrue(message.contains("keys.json") && message.contains("--jwt-keys"), message);
    }
  }

  private JwtVerifier verifierOf(TokenKey edwards) throws Exception {
    Files.writeString(file, "{\"keys\":[" + edwards.json() + "]}");
    return verifier();
  }

  private static void assertRefused(String cause, String token, JwtVerifier verifier) {
    String reason =
        assertInstanceOf(Refused.class, verifier.verify(token, currentTimeMillis()), cause)
            .reason();
    assertTrue(reason.contains(cause), cause + " in: " + reason);
  }
}
