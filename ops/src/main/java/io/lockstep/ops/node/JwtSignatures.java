package io.lockstep.ops.node;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.crypto.ECDSAVerifier;
import com.nimbusds.jose.crypto.RSASSAVerifier;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKMatcher;
import com.nimbusds.jose.jwk.JWKSelector;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.KeyType;
import com.nimbusds.jose.jwk.KeyUse;
import com.nimbusds.jose.jwk.OctetKeyPair;
import com.nimbusds.jose.jwk.RSAKey;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.Signature;
import java.security.spec.X509EncodedKeySpec;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Verifies the signatures of JSON Web Tokens. */
final class JwtSignatures {
  /**
   * Only public-key algorithms are accepted. A shared secret would let any client create tokens.
   */
  static final List<JWSAlgorithm> ALGORITHMS =
      List.of(
          JWSAlgorithm.RS256,
          JWSAlgorithm.RS384,
          JWSAlgorithm.RS512,
          JWSAlgorithm.PS256,
          JWSAlgorithm.PS384,
          JWSAlgorithm.PS512,
          JWSAlgorithm.ES256,
          JWSAlgorithm.ES384,
          JWSAlgorithm.ES512,
          JWSAlgorithm.EdDSA,
          JWSAlgorithm.Ed25519,
          JWSAlgorithm.Ed448);

  /** The curves of ES256, ES384 and ES512. Nimbus parses keys on further ones. */
  static final Set<Curve> EC_CURVES = Set.of(Curve.P_256, Curve.P_384, Curve.P_521);

  /** The bytes that precede a raw public key in its X.509 encoding (RFC 8410). */
  private static final Map<Curve, String> X509_PREFIXES =
      Map.of(Curve.Ed25519, "302a300506032b6570032100", Curve.Ed448, "3043300506032b6571033a00");

  private JwtSignatures() {}

  /** The keys that may have signed a token whose header names one of the {@link #ALGORITHMS}. */
  static List<JWK> candidates(JWSHeader header, JWKSet keys) {
    JWKMatcher matcher =
        JWSAlgorithm.Family.ED.contains(header.getAlgorithm())
            ? new JWKMatcher.Builder()
                .keyType(KeyType.OKP)
                .keyID(header.getKeyID())
                .keyUses(KeyUse.SIGNATURE, null)
                .curves(X509_PREFIXES.keySet())
                .build()
            : JWKMatcher.forJWSHeader(header);
    return new JWKSelector(matcher).select(keys);
  }

  /** Whether {@code key}, one of the {@link #candidates}, has signed {@code token}. */
  static boolean isSignedBy(JWSObject token, JWK key) {
    JWSHeader header = token.getHeader();
    byte[] input = token.getSigningInput();
    try {
      if (key instanceof RSAKey rsa) {
        return new RSASSAVerifier(rsa).verify(header, input, token.getSignature());
      }
      if (key instanceof ECKey ec) {
        return new ECDSAVerifier(ec).verify(header, input, token.getSignature());
      }
      return key instanceof OctetKeyPair edwards && isSignedByEdwardsKey(token, edwards);
    } catch (JOSEException | GeneralSecurityException unusable) {
      return false;
    }
  }

  /** Uses the JDK, because Nimbus needs a further library for EdDSA. */
  private static boolean isSignedByEdwardsKey(JWSObject token, OctetKeyPair key)
      throws GeneralSecurityException {
    HexFormat hex = HexFormat.of();
    byte[] encoded =
        hex.parseHex(X509_PREFIXES.get(key.getCurve()) + hex.formatHex(key.getDecodedX()));
    // "EdDSA" accepts both curves; "Ed25519" and "Ed448" accept only their own.
    Signature signature = Signature.getInstance(token.getHeader().getAlgorithm().getName());
    signature.initVerify(
        KeyFactory.getInstance("EdDSA").generatePublic(new X509EncodedKeySpec(encoded)));
    signature.update(token.getSigningInput());
    return signature.verify(token.getSignature().decode());
  }
}
