package io.lockstep.ops.node;

import io.lockstep.ops.config.HttpUrl;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.identity.ClusterId;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/**
 * Finds the nodes of a cluster that run. It reads only the headers of {@code /livez}, which needs
 * no credentials.
 */
final class MemberProbe {
  private MemberProbe() {}

  /** Returns the nodes that answer at one of the URLs in time, as members of {@code cluster}. */
  static SortedSet<NodeId> findMembers(ClusterId cluster, List<String> urls, Duration timeout)
      throws InterruptedException {
    SortedSet<NodeId> found = new TreeSet<>();
    if (urls.isEmpty()) {
      return found;
    }
    HttpClient client =
        HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).sslContext(tls()).build();
    try {
      List<Future<HttpHeaders>> requests = urls.stream().map(url -> send(client, url)).toList();
      long deadline = System.nanoTime() + timeout.toNanos();
      for (Future<HttpHeaders> request : requests) {
        NodeId member = awaitMember(cluster, request, deadline);
        if (member != null) {
          found.add(member);
        }
      }
      return found;
    } finally {
      client.shutdownNow();
    }
  }

  /** Each request has its own thread, because resolving a host name may block. */
  private static Future<HttpHeaders> send(HttpClient client, String url) {
    FutureTask<HttpHeaders> request =
        new FutureTask<>(() -> {
          URI target = HttpUrl.forRequest(URI.create(url.replaceFirst("/+$", "") + "/livez"));
          return client
              .send(HttpRequest.newBuilder(target).build(), BodyHandlers.discarding())
              .headers();
        });
    Thread.ofPlatform().daemon().name("probe").start(request);
    return request;
  }

  private static @Nullable NodeId awaitMember(
      ClusterId cluster, Future<HttpHeaders> request, long deadline) throws InterruptedException {
    try {
      HttpHeaders headers = request.get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
      return headers.firstValue("Lockstep-Cluster").orElse("").equals(cluster.text())
          ? new NodeId(headers.firstValue("Lockstep-Node").orElse(""))
          : null;
    } catch (ExecutionException | TimeoutException | IllegalArgumentException noMember) {
      return null;
    }
  }

  private static SSLContext tls() {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, new TrustManager[] {new AnyServer()}, null);
      return context;
    } catch (GeneralSecurityException missing) {
      throw new IllegalStateException("every Java platform has TLS", missing);
    }
  }

  /**
   * Accepts every certificate of a server, because the old cluster's CA may be lost or expired. The
   * probe sends no secret, and a forged answer causes only a warning.
   */
  private static final class AnyServer extends X509ExtendedTrustManager {
    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine) {}

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket) {}

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type) {}

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
        throws CertificateException {
      checkClientTrusted(chain, type);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
        throws CertificateException {
      checkClientTrusted(chain, type);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type)
        throws CertificateException {
      throw new CertificateException("the probe accepts no connections");
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
      return new X509Certificate[0];
    }
  }
}
