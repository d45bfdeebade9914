package io.lockstep.conformance;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/**
 * The TLS files of a cluster.
 *
 * @param folder has the files of the user {@code alice}, in a folder of that name
 */
public record Certificates(Path folder, Issuer issuer) {
  /** Issues certificates that the cluster trusts. */
  public interface Issuer {
    /** Writes {@code ca.crt}, {@code tls.crt} and {@code tls.key} into a new directory. */
    void issueToUser(Path directory, String user) throws IOException;
  }

  Path user() {
    return folder.resolve("alice");
  }

  Path tokenFile() {
    return folder.resolve("token");
  }

  /** Writes a new certificate and key for this name into the folder of the user. */
  void renewUser(String name) throws IOException {
    issuer.issueToUser(folder.resolve(name), name);
    for (String file : List.of("tls.key", "tls.crt")) {
      Files.move(folder.resolve(name).resolve(file), user().resolve(file), ATOMIC_MOVE);
    }
  }

  /** Returns a context that trusts the first certificate of a PEM file. */
  public static SSLContext trusting(Path authority) throws IOException {
    return context(authority, new KeyManager[0]);
  }

  /** Returns a context with the certificate, key and authority in the folder of a node or user. */
  public static SSLContext presenting(Path folder) throws IOException {
    return context(folder.resolve("ca.crt"), keys(folder));
  }

  private static KeyManager[] keys(Path node) throws IOException {
    String pem = Files.readString(node.resolve("tls.key")).replaceAll("-----.*-----", "");
    try (InputStream in = Files.newInputStream(node.resolve("tls.crt"))) {
      Certificate certificate = CertificateFactory.getInstance("X.509").generateCertificate(in);
      PrivateKey key =
          KeyFactory.getInstance(certificate.getPublicKey().getAlgorithm())
              .generatePrivate(new PKCS8EncodedKeySpec(Base64.getMimeDecoder().decode(pem)));
      KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
      store.load(null, null);
      store.setKeyEntry("node", key, new char[0], new Certificate[] {certificate});
      KeyManagerFactory factory = KeyManagerFactory.getInstance("SunX509");
      factory.init(store, new char[0]);
      return factory.getKeyManagers();
    } catch (GeneralSecurityException e) {
      throw new IOException("cannot read the key in " + node, e);
    }
  }

  private static SSLContext context(Path authority, KeyManager[] keys) throws IOException {
    try (InputStream in = Files.newInputStream(authority)) {
      KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
      store.load(null, null);
      store.setCertificateEntry(
          "ca", CertificateFactory.getInstance("X.509").generateCertificate(in));
      TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
      factory.init(store);
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(keys, factory.getTrustManagers(), null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IOException("cannot read " + authority, e);
    }
  }
}
