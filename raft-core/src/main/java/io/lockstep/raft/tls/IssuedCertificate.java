package io.lockstep.raft.tls;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;

/** A new certificate with its key, and the CAs that its owner should trust. */
public final class IssuedCertificate {
  private final X509Certificate certificate;
  private final PrivateKey key;
  private final List<X509Certificate> authorities;

  IssuedCertificate(
      X509Certificate certificate, PrivateKey key, List<X509Certificate> authorities) {
    this.certificate = certificate;
    this.key = key;
    this.authorities = authorities;
  }

  /** The certificate itself. */
  public X509Certificate certificate() {
    return certificate;
  }

  /**
   * Writes the key, the certificate and the CAs to {@code directory}, as the three files that
   * {@link TlsIdentity#load} expects. Throws {@link FileAlreadyExistsException} if the directory
   * already has a key. Returns the directory.
   */
  public Path writeTo(Path directory) throws IOException {
    Path file = directory.resolve(TlsIdentity.KEY_FILE);
    if (Files.exists(file)) {
      throw new FileAlreadyExistsException(file.toString());
    }
    return replaceIn(directory);
  }

  /** As {@link #writeTo}, but replaces existing files. */
  public Path replaceIn(Path directory) throws IOException {
    Files.createDirectories(directory);
    PemFile.write(directory.resolve(TlsIdentity.AUTHORITIES_FILE), PemFile.pem(authorities));
    PemFile.write(directory.resolve(TlsIdentity.KEY_FILE), PrivateKeyFile.pem(key));
    PemFile.write(
        directory.resolve(TlsIdentity.CERTIFICATE_FILE), PemFile.pem(List.of(certificate)));
    return directory;
  }
}
