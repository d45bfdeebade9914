package io.lockstep.raft.tls;

import io.lockstep.raft.bytes.Bytes;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.KeyCertOptions;
import io.vertx.core.net.PemTrustOptions;
import io.vertx.core.net.TrustOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import javax.crypto.spec.PBEParameterSpec;
import javax.net.ssl.KeyManagerFactory;
import javax.security.auth.x500.X500Principal;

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

  /**
   * The store stays in memory, so the usual 10,000 rounds for its password would only cost time.
   */
  private static final KeyStore.PasswordProtection NO_PROTECTION =
      new KeyStore.PasswordProtection(
          NO_SECRET, "PBEWithHmacSHA256AndAES_256", new PBEParameterSpec(new byte[20], 1));

  private final CertificatePath path;
  private final PrivateKey key;
  private final List<X509Certificate> authorities;
  private final List<X509Certificate> issuers;

  TlsIdentity(CertificatePath path, PrivateKey key, List<X509Certificate> authorities) {
    this.path = path;
    this.key = key;
    this.authorities = authorities;
    this.issuers = path.issuers();
  }

  /** Reads the three files of a member or a user. The message of the exception says what to do. */
  public static TlsIdentity load(Path directory) throws TlsFilesException {
    return load(directory, Clock.systemUTC());
  }

  /** As {@link #load(Path)}, but takes the current time from {@code clock}. */
  public static TlsIdentity load(Path directory, Clock clock) throws TlsFilesException {
    return new TlsFolder(directory, false).load(clock.instant());
  }

  /**
   * Reads the files for a client port that has its own certificate, separate from the member's.
   * {@link #AUTHORITIES_FILE} is optional, and lists the CAs that issue client certificates. The
   * certificate of the port may come from another CA, and does not need a {@link #name}.
   */
  public static TlsIdentity loadForClients(Path directory, Clock clock) throws TlsFilesException {
    return new TlsFolder(directory, true).load(clock.instant());
  }

  /** Reads only the first certificate in a directory, and checks nothing. */
  public static X509Certificate certificateIn(Path directory) throws TlsFilesException {
    return PemFile.read(directory.resolve(CERTIFICATE_FILE)).certificates().getFirst();
  }

  /** Returns the contents of the three files, or why one cannot be read, to detect a change. */
  public static List<Bytes> contentsOf(Path directory) {
    List<Bytes> contents = new ArrayList<>();
    for (String name : List.of(CERTIFICATE_FILE, KEY_FILE, AUTHORITIES_FILE)) {
      try {
        contents.add(Bytes.wrap(PemFile.bytes(directory.resolve(name))));
      } catch (TlsFilesException unreadable) {
        contents.add(Bytes.utf8(unreadable.toString()));
      }
    }
    return contents;
  }

  /** Returns the subject or issuer of a certificate for a message, without control characters. */
  public static String quoted(X500Principal name) {
    return "'" + name.getName().replaceAll("\\p{C}", "?") + "'";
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
    return path.expires();
  }

  /** The certificate that expires at {@link #expires}: this one, or that of a CA. */
  public X509Certificate firstToExpire() {
    return path.firstToExpire();
  }

  /** The certificate, and those of intermediate CAs. */
  List<X509Certificate> chain() {
    return path.chain();
  }

  /** The certificate itself. */
  public X509Certificate certificate() {
    return chain().getFirst();
  }

  /**
   * The CAs that the certificate depends on: its issuer first, a trusted CA last. For a client port
   * the list lacks CAs that are in none of the files.
   */
  public List<X509Certificate> issuers() {
    return issuers;
  }

  /** The CAs whose certificates are accepted. A client port may have none. */
  public List<X509Certificate> authorities() {
    return authorities;
  }

  /** Returns {@code preferred} if that engine supports the key, and otherwise Java's engine. */
  public TlsEngine engine(TlsEngine preferred) {
    return KeyType.of(certificate().getPublicKey()).support() == KeyType.Support.ALL
        ? preferred
        : TlsEngine.JAVA;
  }

  /** The key and the certificate, in memory. */
  public KeyCertOptions keyCert() {
    return KeyCertOptions.wrap(keyManagers());
  }

  KeyManagerFactory keyManagers() {
    try {
      KeyStore store = KeyStore.getInstance("PKCS12");
      store.load(null, NO_SECRET);
      store.setEntry(
          "own",
          new KeyStore.PrivateKeyEntry(key, chain().toArray(X509Certificate[]::new)),
          NO_PROTECTION);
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
