package io.lockstep.raft.tls;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.KeyCertOptions;
import io.vertx.core.net.PemTrustOptions;
import io.vertx.core.net.TrustOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import javax.net.ssl.KeyManagerFactory;
import org.jspecify.annotations.Nullable;

/**
 * The private key, the certificate and the trusted CAs from one directory. Loading checks that they
 * match each other.
 */
public final class TlsIdentity {
  /** The file with the certificate, followed by the certificates of any intermediate CAs. */
  public static final String CERTIFICATE_FILE = "tls.crt";

  /** The file with the private key of the certificate. */
  public static final String KEY_FILE = "tls.key";

  /** The file with the trusted CAs. */
  public static final String AUTHORITIES_FILE = "ca.crt";

  /** Java requires a password for each key store. These key stores exist in memory only. */
  private static final char[] NO_SECRET = "in memory only".toCharArray();

  private final List<X509Certificate> chain;
  private final PrivateKey key;
  private final List<X509Certificate> authorities;
  private final @Nullable X509Certificate issuer;

  private TlsIdentity(
      List<X509Certificate> chain, PrivateKey key, List<X509Certificate> authorities) {
    this.chain = chain;
    this.key = key;
    this.authorities = authorities;
    this.issuer = issuer(chain, authorities);
  }

  /** Reads the three files of a member or a user. The message of the exception says what to do. */
  public static TlsIdentity load(Path directory) throws TlsFilesException {
    return load(directory, Clock.systemUTC());
  }

  /** As {@link #load(Path)}, but takes the current time from {@code clock}. */
  public static TlsIdentity load(Path directory, Clock clock) throws TlsFilesException {
    TlsIdentity identity = loadForClients(directory, clock);
    Path file = directory.resolve(CERTIFICATE_FILE);
    CertificateName name = CertificateName.of(identity.certificate());
    if (name == null) {
      throw new TlsFilesException(
          file
              + " names no member or user of a Lockstep cluster (urn:lockstep:CLUSTER:node:ID). "
              + remedy(null, directory));
    }
    if (identity.issuer == null) {
      throw new TlsFilesException(
          file
              + " was issued by a CA that is not in "
              + directory.resolve(AUTHORITIES_FILE)
              + ". If that is the right CA, create the certificate again: "
              + remedy(name, directory)
              + ". Otherwise copy the right ca.crt");
    }
    try {
      MemberSslContext.check(identity);
    } catch (CertificateException rejected) {
      // Ignore errors about the validity period. This check uses the system clock, and
      // loadForClients has already checked the period against the given clock.
      if (!isAboutDates(rejected)) {
        throw new TlsFilesException(
            file
                + " is not accepted by members: "
                + rejected.getMessage()
                + ". "
                + remedy(name, directory),
            rejected);
      }
    }
    return identity;
  }

  private static boolean isAboutDates(Throwable rejected) {
    for (Throwable cause = rejected; cause != null; cause = cause.getCause()) {
      if (cause instanceof CertificateExpiredException
          || cause instanceof CertificateNotYetValidException) {
        return true;
      }
    }
    return false;
  }

  /**
   * Reads the files for a client port that has its own certificate, separate from the member's.
   * {@link #AUTHORITIES_FILE} lists the CAs that issue client certificates. The certificate of the
   * port may come from another CA, and does not need a {@link #name}.
   */
  public static TlsIdentity loadForClients(Path directory, Clock clock) throws TlsFilesException {
    for (String name : List.of(CERTIFICATE_FILE, KEY_FILE, AUTHORITIES_FILE)) {
      if (Files.notExists(directory.resolve(name))) {
        throw new TlsFilesException(
            directory.resolve(name) + " is missing. " + remedy(null, directory));
      }
    }
    Path file = directory.resolve(CERTIFICATE_FILE);
    List<X509Certificate> chain = PemFile.read(file).certificates();
    TlsIdentity identity =
        new TlsIdentity(
            chain,
            PrivateKeyFile.read(directory.resolve(KEY_FILE), chain.getFirst().getPublicKey()),
            PemFile.read(directory.resolve(AUTHORITIES_FILE)).certificates());
    Instant now = clock.instant();
    if (now.isAfter(identity.expires())) {
      throw new TlsFilesException(
          file
              + " expired at "
              + identity.expires()
              + ". "
              + remedy(CertificateName.of(identity.certificate()), directory));
    }
    Instant from = identity.certificate().getNotBefore().toInstant();
    if (now.isBefore(from)) {
      throw new TlsFilesException(
          file
              + " is not valid before "
              + from
              + ", and the clock of this host says "
              + now
              + ". Set the clock, or create a new certificate");
    }
    return identity;
  }

  /** Reads only the certificate in a directory, and checks nothing. */
  public static X509Certificate certificateIn(Path directory) throws TlsFilesException {
    return PemFile.read(directory.resolve(CERTIFICATE_FILE)).certificates().getFirst();
  }

  /** Tells the operator how to get the right files into a directory. */
  private static String remedy(@Nullable CertificateName name, Path directory) {
    String owner =
        name == null ? "node ID" : name.kind().name().toLowerCase(Locale.ROOT) + " " + name.name();
    return "Run 'lockstep certs "
        + owner
        + " --renew' where the CA is, and copy the new files to "
        + directory;
  }

  /**
   * The trusted CA that has issued the first certificate of {@code chain}, directly or through
   * intermediate CAs in the chain; null if there is none.
   */
  private static @Nullable X509Certificate issuer(
      List<X509Certificate> chain, List<X509Certificate> authorities) {
    for (int i = 0; i < chain.size(); i++) {
      for (X509Certificate authority : authorities) {
        if (signed(authority, chain.get(i))) {
          return authority;
        }
      }
      if (i + 1 < chain.size() && !signed(chain.get(i + 1), chain.get(i))) {
        return null;
      }
    }
    return null;
  }

  private static boolean signed(X509Certificate issuer, X509Certificate certificate) {
    if (!issuer.getSubjectX500Principal().equals(certificate.getIssuerX500Principal())) {
      return false;
    }
    try {
      certificate.verify(issuer.getPublicKey());
      return true;
    } catch (GeneralSecurityException otherIssuer) {
      return false;
    }
  }

  /**
   * The member or user of the certificate.
   *
   * @throws IllegalStateException if it names none, which {@link #loadForClients} allows
   */
  public CertificateName name() {
    CertificateName name = CertificateName.of(certificate());
    if (name == null) {
      throw new IllegalStateException("the certificate names no member or user");
    }
    return name;
  }

  /** The earliest expiry time among the certificate and the CA certificates that it depends on. */
  public Instant expires() {
    return Stream.concat(chain.stream(), Stream.ofNullable(issuer))
        .map(certificate -> certificate.getNotAfter().toInstant())
        .min(Instant::compareTo)
        .orElseThrow();
  }

  /** The certificate, and those of intermediate CAs. */
  List<X509Certificate> chain() {
    return chain;
  }

  /** The certificate itself. */
  public X509Certificate certificate() {
    return chain.getFirst();
  }

  /** The CAs whose certificates are accepted. */
  public List<X509Certificate> authorities() {
    return authorities;
  }

  /** The key and the certificate, in memory. */
  public KeyCertOptions keyCert() {
    return KeyCertOptions.wrap(keyManagers());
  }

  KeyManagerFactory keyManagers() {
    try {
      KeyStore store = KeyStore.getInstance("PKCS12");
      store.load(null, NO_SECRET);
      store.setKeyEntry("own", key, NO_SECRET, chain.toArray(X509Certificate[]::new));
      KeyManagerFactory managers =
          KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
      managers.init(store, NO_SECRET);
      return managers;
    } catch (GeneralSecurityException | IOException impossible) {
      throw new IllegalStateException("a key that was checked cannot be used", impossible);
    }
  }

  /** The trusted CAs, in memory. */
  public TrustOptions trust() {
    return new PemTrustOptions().addCertValue(Buffer.buffer(PemFile.pem(authorities)));
  }
}
