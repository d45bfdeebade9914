package io.lockstep.ops.node;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.source.ImmutableJWKSet;
import com.nimbusds.jose.proc.BadJOSEException;
import com.nimbusds.jose.proc.JWSVerificationKeySelector;
import com.nimbusds.jose.proc.SecurityContext;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.proc.DefaultJWTClaimsVerifier;
import com.nimbusds.jwt.proc.DefaultJWTProcessor;
import io.lockstep.http.server.TokenVerifier;
import io.lockstep.ops.config.ErrorMessage;
import io.lockstep.ops.config.ExitCode;
import io.lockstep.ops.config.StartupException;
import io.lockstep.ops.config.TokenIssuer;
import java.io.IOException;
import java.text.ParseException;
import java.time.Instant;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Verifies the JSON Web Tokens of one issuer with its public keys. {@link #refresh} reads the keys
 * again, because issuers rotate them.
 */
final class JwtVerifier implements TokenVerifier {
  /** How often to {@link #refresh}. A token with a new key is refused until then. */
  static final long PERIOD_MILLIS = 60_000;

  private static final Logger LOG = LoggerFactory.getLogger(JwtVerifier.class);

  /**
   * Only public-key algorithms are accepted. A shared secret would let any client create tokens.
   */
  private static final Set<JWSAlgorithm> ALGORITHMS =
      Set.of(
          JWSAlgorithm.RS256,
          JWSAlgorithm.RS384,
          JWSAlgorithm.RS512,
          JWSAlgorithm.PS256,
          JWSAlgorithm.ES256,
          JWSAlgorithm.ES384,
          JWSAlgorithm.ES512);

  private static final int VERIFIED_MAX = 10_000;

  /** How much the clocks of the issuer and of this node may differ. */
  private static final int CLOCK_SKEW_SECONDS = 60;

  /**
   * One version of the issuer's key set.
   *
   * @param verified a cache of the tokens that were verified with these keys
   */
  private record Keys(
      DefaultJWTProcessor<SecurityContext> processor, Map<String, Verified> verified) {}

  private final TokenIssuer issuer;
  private volatile Keys keys;

  private JwtVerifier(TokenIssuer issuer, JWKSet keys) {
    this.issuer = issuer;
    this.keys = new Keys(processor(issuer, keys), new ConcurrentHashMap<>());
  }

  /**
   * Creates a verifier. Throws if the keys are in a file that cannot be read. If they are at a URL
   * that cannot be reached, the verifier rejects all tokens until {@link #refresh} gets the keys.
   */
  static JwtVerifier open(TokenIssuer issuer) throws StartupException {
    try {
      return new JwtVerifier(issuer, IssuerKeys.read(issuer));
    } catch (IOException e) {
      String message =
          "cannot read the public keys of the token issuer "
              + issuer.issuer()
              + ": "
              + ErrorMessage.of(e);
      if (!issuer.keys().isEmpty() && !TokenIssuer.isUrl(issuer.keys())) {
        throw new StartupException(ExitCode.USAGE, message + ". Check --jwt-keys", e);
      }
      LOG.warn("{}. The node tries again every minute", message);
      return new JwtVerifier(issuer, new JWKSet());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new StartupException(ExitCode.USAGE, "interrupted", e);
    }
  }

  private static DefaultJWTProcessor<SecurityContext> processor(TokenIssuer issuer, JWKSet keys) {
    DefaultJWTProcessor<SecurityContext> processor = new DefaultJWTProcessor<>();
    processor.setJWSKeySelector(
        new JWSVerificationKeySelector<>(ALGORITHMS, new ImmutableJWKSet<>(keys)));
    DefaultJWTClaimsVerifier<SecurityContext> claims =
        new DefaultJWTClaimsVerifier<>(
            issuer.audience(),
            new JWTClaimsSet.Builder().issuer(issuer.issuer()).build(),
            Set.of("exp", issuer.claim()));
    claims.setMaxClockSkew(CLOCK_SKEW_SECONDS);
    processor.setJWTClaimsSetVerifier(claims);
    return processor;
  }

  /** Reads the keys again. If that fails, the current keys stay in use. Blocks. */
  void refresh() throws InterruptedException {
    try {
      keys = new Keys(processor(issuer, IssuerKeys.read(issuer)), new ConcurrentHashMap<>());
    } catch (IOException e) {
      LOG.warn(
          "cannot read the public keys of the token issuer {} again: {}",
          issuer.issuer(),
          ErrorMessage.of(e));
    }
  }

  @Override
  public @Nullable Verified verify(String token) {
    Keys present = keys;
    Map<String, Verified> verified = present.verified();
    Verified known = verified.get(token);
    if (known != null) {
      return known.untilMillis() > System.currentTimeMillis() ? known : null;
    }
    try {
      JWTClaimsSet claims = present.processor().process(token, null);
      String user = claims.getStringClaim(issuer.claim());
      Instant end = claims.getExpirationTime().toInstant().plusSeconds(CLOCK_SKEW_SECONDS);
      Verified fresh = new Verified(user, end.toEpochMilli());
      if (verified.size() >= VERIFIED_MAX) {
        verified.clear();
      }
      verified.put(token, fresh);
      return fresh;
    } catch (ParseException | BadJOSEException | JOSEException e) {
      LOG.debug("refused a token", e);
      return null;
    }
  }
}
