package io.lockstep.system.harness;

import io.lockstep.conformance.Certificates;
import io.lockstep.raft.tls.CertificateAuthority;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import javax.net.ssl.SSLContext;

/** The CA of all TLS clusters of a test run, and the client certificate of the test. */
public final class ProcessCertificates {
  /** The user of {@link #client}. */
  public static final String USER = "test";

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

  public static SSLContext context() {
    return Holder.INSTANCE.context;
  }

  private static ProcessCertificates create() {
    try {
      Path directory = Files.createTempDirectory("lockstep-certificates");
      CertificateAuthority authority = CertificateAuthority.create(directory.resolve("ca"), "test");
      Path user = authority.user(USER).writeTo(directory.resolve("user"));
      SSLContext context = Certificates.presenting(user);
      Folders.delete(directory);
      return new ProcessCertificates(authority, context);
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }
}
