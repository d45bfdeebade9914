package io.lockstep.ops.node;

import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSet;
import io.lockstep.frontend.auth.TokenVerifier;
import io.lockstep.ops.config.ErrorMessage;
import io.lockstep.ops.config.ExitCode;
import io.lockstep.ops.config.StartupException;
import io.lockstep.ops.config.TokenIssuer;
import java.io.IOException;
import java.text.ParseException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Verifies the JSON Web Tokens of one issuer with its public keys. Issuers rotate their keys, so
 * the node fetches them periodically, and when a token names an unknown key. One fetch runs at a
 * time, on a thread of its own.
 */
final class JwtVerifier implements TokenVerifier {
  /** How often to {@link #refresh}. A key that the issuer has removed is accepted until then. */
  static final long PERIOD_MILLIS = 60_000;

  /** Tokens with unknown keys cause at most one fetch in this time. */
  static final long MISSING_KEY_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(5);

  private static final Logger LOG = LoggerFactory.getLogger(JwtVerifier.class);
  private static final Duration FETCH_TIMEOUT = Duration.ofSeconds(10);
  private static final int VERIFIED_MAX = 10_000;

  /** The accepted values of the header {@code typ}, in lower case. */
  private static final Set<String> TYPES =
      Set.of("jwt", "application/jwt", "at+jwt", "application/at+jwt");

  /**
   * One version of the issuer's key set.
   *
   * @param verified a cache of the tokens that were verified with these keys
   */
  private record Keys(IssuerKeys published, Map<String, Verified> verified) {}

  private final TokenIssuer issuer;
  private final LongSupplier nanoClock;
  private final Duration fetchTimeout;
  private volatile long nextMissingKeyFetchNanos;
  private final AtomicReference<CompletableFuture<?>> lastFetch =
      new AtomicReference<>(CompletableFuture.completedFuture(true));

  /** Null until the first fetch succeeds. */
  private volatile @Nullable Keys keys;

  private JwtVerifier(TokenIssuer issuer, LongSupplier nanoClock, Duration fetchTimeout) {
    this.issuer = issuer;
    this.nanoClock = nanoClock;
    this.fetchTimeout = fetchTimeout;
    this.nextMissingKeyFetchNanos = nanoClock.getAsLong();
  }

  /**
   * Creates a verifier. Throws if the keys are in a file that cannot be used. If they are at a URL,
   * starts to fetch them and returns at once.
   */
  static JwtVerifier open(TokenIssuer issuer) throws StartupException {
    return open(issuer, System::nanoTime, FETCH_TIMEOUT);
  }

  static JwtVerifier open(TokenIssuer issuer, LongSupplier nanoClock, Duration fetchTimeout)
      throws StartupException {
    JwtVerifier verifier = new JwtVerifier(issuer, nanoClock, fetchTimeout);
    if (!issuer.hasKeyFile()) {
      verifier.refresh();
      return verifier;
    }
    try {
      IssuerKeys published = IssuerKeys.read(issuer, fetchTimeout);
      if (published.usable().isEmpty() && !published.skipped().isEmpty()) {
        throw new IOException(issuer.keys() + " has no usable key: " + published.skipped());
      }
      verifier.use(published);
      return verifier;
    } catch (IOException e) {
      throw new StartupException(ExitCode.USAGE, verifier.failure(e) + ". Check --jwt-keys", e);
    }
  }

  /** Starts to read the keys again. If that fails, the current keys stay in use. */
  void refresh() {
    var _ = fetch();
  }

  /** Starts a fetch unless one is running. The result completes when that fetch has ended. */
  @SuppressWarnings("ReferenceEquality") // A future stands for one fetch.
  CompletableFuture<?> fetch() {
    CompletableFuture<Boolean> next = new CompletableFuture<>();
    CompletableFuture<?> running = lastFetch.updateAndGet(last -> last.isDone() ? next : last);
    if (running == next && !ThreadLimit.tryStart("issuer-keys", () -> readKeys(next))) {
      next.complete(false);
    }
    return running;
  }

  private void readKeys(CompletableFuture<Boolean> ended) {
    try {
      use(IssuerKeys.read(issuer, fetchTimeout));
    } catch (IOException | RuntimeException e) {
      LOG.warn("{}. The node tries again within a minute", failure(e));
    } finally {
      ended.complete(true);
    }
  }

  private String failure(Exception cause) {
    return "cannot read the public keys of the token issuer "
        + issuer.issuer()
        + ": "
        + ErrorMessage.of(cause);
  }

  private void use(IssuerKeys published) {
    Keys present = keys;
    if (present == null || !present.published().equals(published)) {
      keys = new Keys(published, new ConcurrentHashMap<>());
      if (!published.skipped().isEmpty()) {
        LOG.warn("skipped keys of the token issuer {}: {}", issuer.issuer(), published.skipped());
      }
    }
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // A future stands for one fetch.
  public @Nullable CompletableFuture<?> fetchMissingKey(String token) {
    Keys present = keys;
    JWSObject signed =
        present != null && present.verified().containsKey(token) ? null : parse(token);
    if (signed == null || check(signed.getHeader()) != null) {
      return null;
    }
    // Read the fetch before the keys: a fetch that has ended has also published its keys.
    CompletableFuture<?> last = lastFetch.get();
    boolean isRunning = !last.isDone();
    Keys newest = keys;
    JWKSet usable = newest == null ? new JWKSet() : newest.published().usable();
    if (!JwtSignatures.candidates(signed.getHeader(), usable).isEmpty()) {
      return null;
    }
    if (isRunning) {
      return last;
    }
    long now = nanoClock.getAsLong();
    if (now - nextMissingKeyFetchNanos >= 0) {
      // Start the fetch first, so that a request on another loop finds it and waits for it too.
      CompletableFuture<?> started = fetch();
      nextMissingKeyFetchNanos = now + MISSING_KEY_PAUSE_NANOS;
      return started;
    }
    CompletableFuture<?> latest = lastFetch.get();
    return latest == last ? null : latest;
  }

  @Override
  public @Nullable Verdict verify(String token, long wallMillis) {
    Keys present = keys;
    Verified known = present == null ? null : present.verified().get(token);
    if (known != null && known.untilMillis() > wallMillis) {
      return known;
    }
    JWSObject signed = parse(token);
    if (signed == null) {
      return null;
    }
    if (present == null) {
      return new KeysMissing();
    }
    Verdict verdict = verify(signed, present.published().usable(), wallMillis);
    if (verdict instanceof Verified fresh) {
      if (present.verified().size() >= VERIFIED_MAX) {
        present.verified().clear();
      }
      present.verified().put(token, fresh);
    }
    return verdict;
  }

  private Verdict verify(JWSObject token, JWKSet usable, long nowMillis) {
    Refused wrongHeader = check(token.getHeader());
    if (wrongHeader != null) {
      return wrongHeader;
    }
    List<JWK> candidates = JwtSignatures.candidates(token.getHeader(), usable);
    if (candidates.isEmpty()) {
      return new Refused(
          "no key of the issuer matches the auth token's headers 'kid' and 'alg': get an auth token"
              + " from "
              + issuer.issuer());
    }
    if (candidates.stream().noneMatch(key -> JwtSignatures.isSignedBy(token, key))) {
      return new Refused("the auth token's signature is wrong: send it as it was issued");
    }
    Map<String, Object> claims = token.getPayload().toJSONObject();
    return claims == null
        ? new Refused("the auth token's payload is not a JSON object: send a JSON Web Token")
        : JwtClaims.check(claims, issuer, nowMillis);
  }

  private static @Nullable JWSObject parse(String token) {
    try {
      return JWSObject.parse(token);
    } catch (ParseException | RuntimeException malformed) {
      // The library throws unchecked exceptions for some malformed headers.
      return null;
    }
  }

  /** Returns null if a token with this header can be valid. */
  private static @Nullable Refused check(JWSHeader header) {
    if (!JwtSignatures.ALGORITHMS.contains(header.getAlgorithm())) {
      return new Refused(
          "the auth token's header 'alg' must be one of " + JwtSignatures.ALGORITHMS);
    }
    JOSEObjectType type = header.getType();
    if (type != null && !TYPES.contains(type.getType().toLowerCase(Locale.ROOT))) {
      return new Refused(
          "the auth token's header 'typ' must be JWT or at+jwt: send an access token or an ID"
              + " token");
    }
    if (header.getCriticalParams() != null && !header.getCriticalParams().isEmpty()) {
      return new Refused(
          "the auth token's header 'crit' is not supported: get an auth token without it");
    }
    return null;
  }
}
