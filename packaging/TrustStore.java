import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.util.stream.Stream;

/**
 * Writes the certificates of a folder to a trust store: {@code TrustStore FOLDER FILE}.
 *
 * <p>jlink copies the trust store of its JDK. That is often a link to the store of the build
 * machine, with private authorities that a release must not trust.
 */
final class TrustStore {
  private TrustStore() {}

  public static void main(String[] arguments) throws GeneralSecurityException, IOException {
    // Without a password, the file has no random salt, and so the same bytes in each build.
    System.setProperty("keystore.pkcs12.certProtectionAlgorithm", "NONE");
    System.setProperty("keystore.pkcs12.macAlgorithm", "NONE");
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    CertificateFactory factory = CertificateFactory.getInstance("X.509");
    try (Stream<Path> files = Files.list(Path.of(arguments[0]))) {
      for (Path file : files.sorted().toList()) {
        try (InputStream in = Files.newInputStream(file)) {
          store.setCertificateEntry(file.getFileName().toString(), factory.generateCertificate(in));
        }
      }
    }
    try (OutputStream out = Files.newOutputStream(Path.of(arguments[1]))) {
      store.store(out, null);
    }
  }
}
