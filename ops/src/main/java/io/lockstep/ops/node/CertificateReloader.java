package io.lockstep.ops.node;

import io.lockstep.ops.config.ErrorMessage;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.tls.CertificateName;
import io.lockstep.raft.tls.TlsFilesException;
import io.lockstep.raft.tls.TlsIdentity;
import io.lockstep.raft.tls.TlsSource;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads the certificate of one folder, and loads it again when its files change. The methods block;
 * only one thread at a time may call them.
 */
final class CertificateReloader {
  /** The node warns if the certificate expires within this time. */
  static final Duration WARNING = Duration.ofDays(30);

  private static final Logger LOG = LoggerFactory.getLogger(CertificateReloader.class);
  private static final Duration DAY = Duration.ofDays(1);

  private final Path directory;
  private final Loading loading;
  private final Clock clock;
  private final TlsSource source;

  /** The contents of the files that were last loaded successfully. */
  private List<Bytes> loaded;

  /** The contents of the files at the last check. */
  private List<Bytes> seen;

  /** The contents of the files that were last reported as invalid. */
  private List<Bytes> reported;

  /** When the node last warned that the certificate expires. */
  private Instant warned = Instant.MIN;

  /** Reads and checks the files. */
  @FunctionalInterface
  interface Loading {
    TlsIdentity load(Path directory, Clock clock) throws TlsFilesException;
  }

  private CertificateReloader(Path directory, Loading loading, Clock clock)
      throws TlsFilesException {
    this.directory = directory;
    this.loading = loading;
    this.clock = clock;
    this.loaded = TlsIdentity.contentsOf(directory);
    this.seen = loaded;
    this.reported = loaded;
    this.source = TlsSource.of(loading.load(directory, clock));
    LOG.info("loaded the certificate in {}: {}", directory, summary(source.current()));
  }

  /** Loads the files for the first time. */
  static CertificateReloader open(Path directory, Loading loading, Clock clock)
      throws TlsFilesException {
    return new CertificateReloader(directory, loading, clock);
  }

  /** The current certificate. */
  TlsSource source() {
    return source;
  }

  /**
   * Loads changed files. Reports invalid files only if they are still the same at the next check,
   * because an operator may be copying the new files one by one.
   */
  void check() {
    List<Bytes> found = TlsIdentity.contentsOf(directory);
    boolean settled = found.equals(seen);
    seen = found;
    // When a certificate expires, unchanged files may still have another valid path.
    if (!found.equals(loaded) || clock.instant().isAfter(source.current().expires())) {
      try {
        reload(found, settled);
      } catch (TlsFilesException | IllegalStateException refused) {
        if (settled && !found.equals(reported) && !found.equals(loaded)) {
          reported = found;
          LOG.warn(
              "cannot load the changed files in {}. The node keeps the old certificate, which"
                  + " expires at {}: {}",
              directory,
              source.current().expires(),
              ErrorMessage.of(refused));
        }
      }
    }
    warnOfExpiry();
  }

  private void reload(List<Bytes> found, boolean settled) throws TlsFilesException {
    TlsIdentity next = loading.load(directory, clock);
    if (!settled && next.authorities().isEmpty() && !source.current().authorities().isEmpty()) {
      return; // A copy may be replacing ca.crt just now. Without it, clients would be refused.
    }
    source.replace(next);
    loaded = found;
    reported = found;
    LOG.info("loaded the new certificate in {}: {}", directory, summary(next));
  }

  private static String summary(TlsIdentity identity) {
    X509Certificate certificate = identity.certificate();
    return "serial "
        + certificate.getSerialNumber().toString(16).toUpperCase(Locale.ROOT)
        + ", issued by "
        + TlsIdentity.quoted(certificate.getIssuerX500Principal())
        + ", expires at "
        + identity.expires();
  }

  private void warnOfExpiry() {
    Instant now = clock.instant();
    TlsIdentity identity = source.current();
    Instant expires = identity.expires();
    if (now.isBefore(expires.minus(WARNING)) || now.isBefore(warned.plus(DAY))) {
      return;
    }
    warned = now;
    X509Certificate first = identity.firstToExpire();
    String subject =
        first.equals(identity.certificate())
            ? "the certificate"
            : "the CA certificate " + TlsIdentity.quoted(first.getSubjectX500Principal());
    String advice =
        "Renew it"
            + (CertificateName.of(first) == null
                ? ""
                : " with 'lockstep certs node ID --renew' on the machine with the CA")
            + ", and copy the new files to this folder; no restart is needed";
    if (now.isBefore(expires)) {
      long days = Duration.between(now, expires).toDays();
      LOG.warn("{} in {} expires at {}, in {} days. {}", subject, directory, expires, days, advice);
    } else {
      LOG.error(
          "{} in {} expired at {}, so members and clients reject this node. {}",
          subject,
          directory,
          expires,
          advice);
    }
  }
}
