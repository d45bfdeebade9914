package io.lockstep.system.harness;

import io.lockstep.raft.tls.CertificateAuthority;
import io.lockstep.raft.tls.TlsIdentity;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Duration;
import java.util.Base64;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** The CA of all TLS clusters of a test run, and the client certificate of the test. */
public final class ProcessCertificates {
  /** The user of {@link #client}. */
  public static final String USER = "test";

  private static final char[] PASSWORD = new char[0];

  private final CertificateAuthority authority;
  private final SSLContext context;
  private final HttpClient client;

  private ProcessCertificates(CertificateAuthority authority, SSLContext context) {
    this.authority = authority;
    this.context = context;
    this.client =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(Duration.ofSeconds(2))
            .sslContext(context)
            .build();
  }

  private static final class Holder {
    static final ProcessCertificates INSTANCE = create();
  }

  /** Writes the TLS files of a member into a directory. */
  public static void issue(Path directory, String member, String... hosts) throws IOException {
    Holder.INSTANCE.authority.node(member, hosts).writeTo(directory);
  }

  /** Writes the TLS files of a user into a directory. */
  public static void issueToUser(Path directory, String user) throws IOException {
    Holder.INSTANCE.authority.user(user).writeTo(directory);
  }

  /** A client with TLS and the test's certificate. */
  static HttpClient client() {
    return Holder.INSTANCE.client;
  }

  static SSLContext context() {
    return Holder.INSTANCE.context;
  }

  private static ProcessCertificates create() {
    try {
      Path directory = Files.createTempDirectory("lockstep-certificates");
      CertificateAuthority authority = CertificateAuthority.create(directory.resolve("ca"), "test");
      Path user = authority.user(USER).writeTo(directory.resolve("user"));
      SSLContext context = context(user);
      Folders.delete(directory);
      return new ProcessCertificates(authority, context);
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    } catch (GeneralSecurityException impossible) {
      throw new IllegalStateException(impossible);
    }
  }

  private static SSLContext context(Path user) throws IOException, GeneralSecurityException {
    KeyStore keys = KeyStore.getInstance("PKCS12");
    keys.load(null, PASSWORD);
    String pem = Files.readString(user.resolve(TlsIdentity.KEY_FILE));
    byte[] key = Base64.getMimeDecoder().decode(pem.replaceAll("-----[A-Z ]+-----", ""));
    keys.setKeyEntry(
        "user",
        KeyFactory.getInstance("EC").generatePrivate(new PKCS8EncodedKeySpec(key)),
        PASSWORD,
        new Certificate[] {certificate(user.resolve(TlsIdentity.CERTIFICATE_FILE))});
    keys.setCertificateEntry("ca", certificate(user.resolve(TlsIdentity.AUTHORITIES_FILE)));
    KeyManagerFactory own = KeyManagerFactory.getInstance("PKIX");
    own.init(keys, PASSWORD);
    TrustManagerFactory trusted = TrustManagerFactory.getInstance("PKIX");
    trusted.init(keys);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(own.getKeyManagers(), trusted.getTrustManagers(), null);
    return context;
  }

  private static Certificate certificate(Path file) throws IOException, GeneralSecurityException {
    try (InputStream in = Files.newInputStream(file)) {
      return CertificateFactory.getInstance("X.509").generateCertificate(in);
    }
  }
}
