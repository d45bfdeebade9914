package io.lockstep.conformance;

import static java.nio.charset.StandardCharsets.UTF_8;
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
 * The folders that {@code lockstep certs} writes for the nodes and one user.
 *
 * @param member has the certificate of a node, which may do everything
 */
public record Certificates(Path launcher, Path folder, SSLContext member) {
  /** Creates the certificates of these nodes and of the user {@code alice}. */
  public static Certificates create(Path launcher, Path folder, List<String> nodes)
      throws IOException, InterruptedException {
    run(launcher, folder, "ca", "--cluster=conformance");
    for (String node : nodes) {
      run(launcher, folder, "node", node, "--host=127.0.0.1");
    }
    run(launcher, folder, "user", "alice");
    return new Certificates(launcher, folder, presenting(folder.resolve(nodes.getFirst())));
  }

  Path user() {
    return folder.resolve("alice");
  }

  Path tokenFile() {
    return folder.resolve("token");
  }

  /** Writes a new certificate and key for this name into the folder of the user. */
  void renewUser(String name) throws IOException, InterruptedException {
    run(launcher, folder, "user", name);
    for (String file : List.of("tls.key", "tls.crt")) {
      Files.move(folder.resolve(name).resolve(file), user().resolve(file), ATOMIC_MOVE);
    }
  }

  private static void run(Path launcher, Path folder, String... arguments)
      throws IOException, InterruptedException {
    ProcessBuilder builder = new ProcessBuilder(launcher.toAbsolutePath().toString(), "certs");
    builder.command().addAll(List.of(arguments));
    Process process = builder.directory(folder.toFile()).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    if (process.waitFor() != 0) {
      throw new IOException(builder.command() + " failed: " + output);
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
