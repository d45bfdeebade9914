package io.lockstep.ops.node;

import io.lockstep.ops.config.ErrorMessage;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.tls.TlsFilesException;
import io.lockstep.raft.tls.TlsIdentity;
import io.lockstep.raft.tls.TlsSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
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
  private static final List<String> NAMES =
      List.of(TlsIdentity.CERTIFICATE_FILE, TlsIdentity.KEY_FILE, TlsIdentity.AUTHORITIES_FILE);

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
    this.loaded = contents();
    this.seen = loaded;
    this.reported = loaded;
    this.source = TlsSource.of(loading.load(directory, clock));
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
    List<Bytes> found = contents();
    if (!found.equals(loaded)) {
      try {
        TlsIdentity next = loading.load(directory, clock);
        loaded = found;
        source.replace(next);
        LOG.info("loaded the new certificate in {}", directory);
      } catch (TlsFilesException refused) {
        if (found.equals(seen) && !found.equals(reported)) {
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
    seen = found;
    warnOfExpiry();
  }

  private List<Bytes> contents() {
    List<Bytes> contents = new ArrayList<>();
    for (String name : NAMES) {
      try {
        contents.add(Bytes.wrap(Files.readAllBytes(directory.resolve(name))));
      } catch (IOException unreadable) {
        contents.add(Bytes.utf8(unreadable.toString()));
      }
    }
    return contents;
  }

  private void warnOfExpiry() {
    Instant now = clock.instant();
    Instant expires = source.current().expires();
    if (now.isBefore(expires.minus(WARNING)) || now.isBefore(warned.plus(DAY))) {
      return;
    }
    warned = now;
    if (now.isBefore(expires)) {
      LOG.warn(
          "the certificate in {} expires at {}, in {} days. Renew it with 'lockstep certs node ID"
              + " --renew' on the machine with the CA, and copy the new files to this folder; no"
              + " restart is needed",
          directory,
          expires,
          Duration.between(now, expires).toDays());
    } else {
      LOG.error(
          "the certificate in {} expired at {}, so members and clients reject this node. Renew it"
              + " with 'lockstep certs node ID --renew' on the machine with the CA, and copy the"
              + " new files to this folder; no restart is needed",
          directory,
          expires);
    }
  }
}
