package io.lockstep.client.internal;

import io.lockstep.client.LockstepException;
import io.lockstep.client.Outcome;
import java.nio.file.Path;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * A client's token and certificates. While the client makes calls, it reads them again once a
 * second in the background, and at once after a refusal. It keeps the last good ones.
 */
final class Credentials {
  private static final Duration AGE_MAX = Duration.ofSeconds(1);

  /** The credentials of one attempt. */
  record Used(@Nullable String token, @Nullable CertificateFolder certificates) {
    @Override
    public String toString() {
      return "Credentials";
    }
  }

  private final @Nullable String fixedToken;
  private final @Nullable SSLContext fixedContext;
  private final @Nullable CachedValue<String> token;
  private final @Nullable CachedValue<CertificateFolder> certificates;

  private volatile @Nullable Used accepted;

  /** Uses {@code context}, if there is one, in place of the folder of certificates. */
  Credentials(Settings settings, @Nullable SSLContext context, Log log, Workers threads) {
    Supplier<String> source = settings.tokenSource();
    Path folder = settings.certificates();
    this.fixedToken = settings.token();
    this.fixedContext = context;
    this.token =
        source == null
            ? null
            : new CachedValue<>(
                fixedToken,
                previous -> Settings.parseToken(source.get()),
                e ->
                    log.warn(
                        "The client keeps its auth token, because it cannot get a new one. "
                            + e.getMessage()),
                threads);
    this.certificates =
        folder == null || context != null || !settings.usesTls()
            ? null
            : new CachedValue<>(
                CertificateFolder.read(folder, null),
                previous -> CertificateFolder.read(folder, previous),
                e -> log.warn("The client keeps its certificates: " + e.getMessage()),
                threads);
  }

  /** Returns the present credentials. It waits only for the first token of a supplier. */
  Used get(LongSupplier timeLeft) throws InterruptedException {
    CertificateFolder folder = null;
    if (certificates != null) {
      certificates.refreshIfOlder(AGE_MAX);
      folder = certificates.peek();
    }
    if (token == null) {
      return new Used(fixedToken, folder);
    }
    token.refreshIfOlder(AGE_MAX);
    String present = token.get(timeLeft);
    if (present == null) {
      Throwable cause = token.failure();
      String fault =
          cause == null ? "The auth token supplier did not return in time." : cause.getMessage();
      String message = fault + " Check the source of the auth token.";
      throw new LockstepException("unauthenticated", Outcome.NOT_APPLIED, 0, message, cause);
    }
    return new Used(present, folder);
  }

  /** Returns the TLS context for an endpoint, or null if the endpoint uses plain HTTP. */
  @Nullable SSLContext context(Endpoint endpoint, Used used) throws SSLException {
    if (!endpoint.tls) {
      return null;
    } else if (used.certificates != null) {
      return used.certificates.context();
    }
    try {
      return fixedContext == null ? SSLContext.getDefault() : fixedContext;
    } catch (NoSuchAlgorithmException e) {
      throw new SSLException("the JVM has no default TLS context", e);
    }
  }

  /** Records that the cluster has accepted these credentials. */
  void accepted(Used used) {
    accepted = used;
  }

  @Nullable Used lastAccepted() {
    return accepted;
  }

  /** Returns whether the token or the certificates can change. */
  boolean areRenewable() {
    return token != null || certificates != null;
  }

  /** Reads the credentials again after a refusal. Returns whether there are other ones now. */
  boolean renew(Used refused, LongSupplier timeLeft) throws InterruptedException {
    return replace(certificates, refused.certificates, timeLeft)
        || replace(token, refused.token, timeLeft);
  }

  private static <T> boolean replace(
      @Nullable CachedValue<T> cache, @Nullable T refused, LongSupplier timeLeft)
      throws InterruptedException {
    return cache != null && refused != null && cache.replace(refused, timeLeft);
  }
}
