package io.lockstep.conformance;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** The folders that {@code lockstep certs} writes for the nodes and one user. */
public record Certificates(Path user, SSLContext trust) {
  static Certificates create(Path launcher, Path folder, int nodes)
      throws IOException, InterruptedException {
    run(launcher, folder, "ca", "--cluster=conformance");
    for (int node = 0; node < nodes; node++) {
      run(launcher, folder, "node", Cluster.id(node), "--host=127.0.0.1");
    }
    run(launcher, folder, "user", "alice");
    return new Certificates(folder.resolve("alice"), trusting(folder.resolve("ca/ca.crt")));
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
    try (InputStream in = Files.newInputStream(authority)) {
      KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
      store.load(null, null);
      store.setCertificateEntry(
          "ca", CertificateFactory.getInstance("X.509").generateCertificate(in));
      TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
      factory.init(store);
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, factory.getTrustManagers(), null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IOException("cannot read " + authority, e);
    }
  }
}
