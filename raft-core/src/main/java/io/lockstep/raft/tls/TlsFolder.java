package io.lockstep.raft.tls;

import static io.lockstep.raft.tls.TlsIdentity.AUTHORITIES_FILE;
import static io.lockstep.raft.tls.TlsIdentity.CERTIFICATE_FILE;
import static io.lockstep.raft.tls.TlsIdentity.KEY_FILE;
import static io.lockstep.raft.tls.TlsIdentity.quoted;

import io.lockstep.raft.Invariant;
import io.vertx.core.net.OpenSSLEngineOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;

/** Reads and checks the files of a {@link TlsIdentity}. Each refusal names the file and cause. */
final class TlsFolder {
  private static final int NAMES_SHOWN_MAX = 8;

  private final Path directory;
  private final Path certificateFile;
  private final Path keyFile;
  private final Path authoritiesFile;
  private final boolean forClients;

  /**
   * Reads nothing yet.
   *
   * @param forClients whether the folder is for the client port only
   */
  TlsFolder(Path directory, boolean forClients) {
    this.directory = directory;
    this.certificateFile = directory.resolve(CERTIFICATE_FILE);
    this.keyFile = directory.resolve(KEY_FILE);
    this.authoritiesFile = directory.resolve(AUTHORITIES_FILE);
    this.forClients = forClients;
  }

  TlsIdentity load(Instant now) throws TlsFilesException {
    requireFiles();
    List<X509Certificate> certificates = PemFile.read(certificateFile).certificates();
    requireUsableKey(
        certificates.stream()
            .filter(each -> each.getBasicConstraints() < 0)
            .findFirst()
            .orElse(null));
    PrivateKeyFile keys = PrivateKeyFile.read(keyFile);
    List<X509Certificate> authorities = authorities();
    List<X509Certificate> own = new ArrayList<>();
    for (X509Certificate certificate : certificates) {
      if (keys.keyOf(certificate) != null) {
        own.add(certificate);
      }
    }
    if (own.isEmpty()) {
      throw wrongKey(keys, certificates, authorities);
    }
    CertificatePath path = CertificatePath.best(own, certificates, authorities, now);
    X509Certificate certificate = path.chain().getFirst();
    requireUsableKey(certificate);
    requireValid(path, now);
    PrivateKey key = Invariant.present(keys.keyOf(certificate), "the certificate has a key");
    TlsIdentity identity = new TlsIdentity(path, key, authorities);
    if (!forClients) {
      requireAcceptedByMembers(identity, path);
    }
    return identity;
  }

  private void requireFiles() throws TlsFilesException {
    if (Files.isRegularFile(directory)) {
      throw new TlsFilesException(
          directory + " is a file. Name the folder that holds tls.crt and tls.key");
    }
    List<Path> required =
        forClients
            ? List.of(certificateFile, keyFile)
            : List.of(certificateFile, keyFile, authoritiesFile);
    for (Path file : required) {
      if (Files.notExists(file, LinkOption.NOFOLLOW_LINKS)) {
        throw new TlsFilesException(file + " is missing" + adviceForMissingFile());
      }
    }
  }

  private String adviceForMissingFile() {
    if (Files.notExists(directory)) {
      return ", because there is no folder " + directory + ". " + remedy(null);
    }
    List<String> others = otherCertificateFiles();
    if (others.isEmpty()) {
      return ". " + remedy(null);
    }
    return ". The folder has "
        + String.join(", ", others)
        + ", but the node reads only tls.crt (the certificate with its intermediate CAs), tls.key"
        + " and ca.crt. Rename the files, or create links with these names";
  }

  private List<String> otherCertificateFiles() {
    try (Stream<Path> files = Files.list(directory)) {
      return files
          .map(file -> file.getFileName().toString())
          .filter(name -> name.matches("(?i)[\\w.*-]+\\.(pem|crt|cer|der|key|p12|pfx)"))
          .filter(name -> !List.of(CERTIFICATE_FILE, KEY_FILE, AUTHORITIES_FILE).contains(name))
          .sorted()
          .limit(NAMES_SHOWN_MAX)
          .toList();
    } catch (IOException unreadable) {
      return List.of();
    }
  }

  /** The secret of an ACME issuer has no {@code ca.crt}, or an empty one. */
  private List<X509Certificate> authorities() throws TlsFilesException {
    if (forClients && Files.notExists(authoritiesFile)) {
      return List.of();
    }
    PemFile file = PemFile.read(authoritiesFile);
    return forClients && file.isEmpty() ? List.of() : file.certificates();
  }

  private void requireUsableKey(@Nullable X509Certificate certificate) throws TlsFilesException {
    if (certificate == null) {
      return;
    }
    KeyType type = KeyType.of(certificate.getPublicKey());
    String start = certificateFile + " has a key of type " + type.name();
    if (type.support() == KeyType.Support.NONE) {
      throw new TlsFilesException(start + ", which the node cannot use. " + KeyType.ADVICE);
    }
    // A member with BoringSSL rejects such a key, whichever engine the other member uses.
    if (type.support() == KeyType.Support.JAVA
        && !forClients
        && OpenSSLEngineOptions.isAvailable()) {
      throw new TlsFilesException(
          start + ", which members cannot use for their connections. " + KeyType.ADVICE);
    }
  }

  private TlsFilesException wrongKey(
      PrivateKeyFile keys, List<X509Certificate> certificates, List<X509Certificate> authorities)
      throws TlsFilesException {
    String advice = "It may be damaged. Copy both files again from the same source";
    if (certificates.stream().allMatch(each -> each.getBasicConstraints() >= 0)) {
      advice = certificateFile + " holds only CA certificates: put the node's certificate into it";
    }
    for (X509Certificate authority : authorities) {
      if (keys.keyOf(authority) != null) {
        advice =
            authority.getBasicConstraints() >= 0
                ? "It is the key of the CA: keep that off the nodes, and copy the node's key"
                : "Its certificate is in " + authoritiesFile + ": swap tls.crt and ca.crt";
      }
    }
    return new TlsFilesException(
        keyFile + " is not the key of the certificate beside it. " + advice);
  }

  private void requireValid(CertificatePath path, Instant now) throws TlsFilesException {
    X509Certificate invalid = path.invalidAt(now);
    if (invalid == null) {
      return;
    }
    X509Certificate own = path.chain().getFirst();
    Path file = path.chain().contains(invalid) ? certificateFile : authoritiesFile;
    String subject =
        invalid.equals(own)
            ? certificateFile.toString()
            : "the CA certificate " + quoted(invalid.getSubjectX500Principal()) + " in " + file;
    Instant until = invalid.getNotAfter().toInstant();
    if (now.isAfter(until)) {
      throw new TlsFilesException(
          subject
              + " expired at "
              + until
              + ". "
              + (invalid.equals(own)
                  ? remedy(CertificateName.of(own))
                  : "Put its renewal into that file, or get a certificate from a valid CA"));
    }
    throw new TlsFilesException(
        subject
            + " is not valid before "
            + invalid.getNotBefore().toInstant()
            + ", and the clock of this host says "
            + now
            + ". Set the clock, or create a new certificate");
  }

  private void requireAcceptedByMembers(TlsIdentity identity, CertificatePath path)
      throws TlsFilesException {
    CertificateName name = CertificateName.of(identity.certificate());
    if (name == null) {
      throw new TlsFilesException(
          certificateFile
              + " names no member or user of a Lockstep cluster: its alternative names need the URI"
              + " urn:lockstep:CLUSTER:node:ID. "
              + remedy(null)
              + ". A certificate for the client port alone belongs in --tls-clients");
    }
    if (path.authority() == null) {
      throw unknownIssuer(identity, name);
    }
    try {
      MemberSslContext.check(identity);
    } catch (CertificateException rejected) {
      // This check uses the system clock. requireValid has checked the dates at the given time.
      if (!isAboutDates(rejected)) {
        throw new TlsFilesException(
            certificateFile
                + " is not accepted by members: "
                + rejected.getMessage()
                + ". "
                + remedy(name),
            rejected);
      }
    }
  }

  private TlsFilesException unknownIssuer(TlsIdentity identity, CertificateName name) {
    X500Principal issuer = identity.chain().getLast().getIssuerX500Principal();
    boolean sameName =
        identity.authorities().stream()
            .anyMatch(authority -> authority.getSubjectX500Principal().equals(issuer));
    return new TlsFilesException(
        certificateFile
            + " was issued by a CA that is not in "
            + authoritiesFile
            + ": "
            + quoted(issuer)
            + (sameName
                ? ". The CA with this name in ca.crt has another key"
                : ". If that is an intermediate CA, append its certificate to tls.crt")
            + ". If ca.crt is wrong, copy the right one. If tls.crt is wrong: "
            + remedy(name));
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

  /** Tells the operator how to get the right files into the folder. */
  private String remedy(@Nullable CertificateName name) {
    if (name == null && forClients) {
      return "Get a certificate for the client port from its CA, and copy the files to "
          + directory;
    }
    String owner =
        name == null ? "node ID" : name.kind().name().toLowerCase(Locale.ROOT) + " " + name.name();
    return "Run 'lockstep certs "
        + owner
        + " --renew' where the CA is, and copy the new files to "
        + directory;
  }
}
