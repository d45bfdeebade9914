package io.lockstep.client.internal;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.util.Map;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;

/** Sends single HTTP requests with {@code java.net.http}. */
final class Transport implements AutoCloseable {
  private final HttpClient http;

  Transport(Settings settings) {
    HttpClient.Builder builder = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1);
    boolean tls = false;
    for (String endpoint : settings.endpoints()) {
      tls |= endpoint.startsWith("https:");
    }
    if (!tls) {
      builder.sslContext(new NoTls()).sslParameters(new SSLParameters());
    } else if (settings.certificates() != null) {
      builder.sslContext(CertificateFolder.load(settings.certificates()));
    }
    this.http = builder.build();
  }

  /** Returns when the headers of the response have arrived. */
  ResponseStream send(String endpoint, Request request, Map<String, String> headers, Duration limit)
      throws IOException, InterruptedException {
    HttpRequest.Builder builder =
        HttpRequest.newBuilder(URI.create(endpoint + request.target()))
            .timeout(limit)
            .method(
                request.method,
                request.body.length == 0
                    ? HttpRequest.BodyPublishers.noBody()
                    : HttpRequest.BodyPublishers.ofByteArray(request.body));
    for (Map.Entry<String, String> header : headers.entrySet()) {
      builder.header(header.getKey(), header.getValue());
    }
    return new ResponseStream(endpoint, http.send(builder.build(), head -> new BodyQueue()));
  }

  /** Stops the client on Java 21 and newer. On Java 17 the garbage collector stops it. */
  @Override
  public void close() {
    if (Runtime.version().feature() >= 21) {
      try {
        HttpClient.class.getMethod("shutdownNow").invoke(http);
      } catch (ReflectiveOperationException e) {
        throw new LinkageError("HttpClient.shutdownNow failed", e);
      }
    }
  }

  /** Keeps the HTTP client from loading the default TLS context, which slows down the start. */
  private static final class NoTls extends SSLContext {
    NoTls() {
      super(null, null, "none");
    }
  }
}
