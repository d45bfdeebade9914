package io.lockstep.client.internal;

import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;

/** Sends single HTTP requests with {@code java.net.http}. */
final class Transport implements AutoCloseable {
  private final HttpClient http;
  private final ThreadGroup creators = Thread.currentThread().getThreadGroup();
  private final AtomicInteger sending = new AtomicInteger();
  private volatile boolean closed;

  Transport(Settings settings, @Nullable SSLContext context) {
    HttpClient.Builder builder = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1);
    boolean tls = false;
    for (String endpoint : settings.endpoints()) {
      tls |= endpoint.startsWith("https:");
    }
    if (!tls) {
      builder.sslContext(new NoTls()).sslParameters(new SSLParameters());
    } else if (context != null) {
      builder.sslContext(context);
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
    sending.incrementAndGet();
    try {
      if (closed) {
        throw new ConnectException("the client is closed");
      }
      return new ResponseStream(endpoint, http.send(builder.build(), head -> new BodyQueue()));
    } finally {
      if (sending.decrementAndGet() == 0 && closed) {
        stopSelector();
      }
    }
  }

  /** Stops the HTTP client. Its selector thread would delay the exit of the JVM by 300 ms. */
  @Override
  public void close() {
    closed = true;
    if (Runtime.version().feature() >= 21) {
      try {
        HttpClient.class.getMethod("shutdownNow").invoke(http);
      } catch (ReflectiveOperationException e) {
        throw new LinkageError("HttpClient.shutdownNow failed", e);
      }
    } else if (sending.get() == 0) {
      stopSelector();
    }
  }

  /**
   * Before Java 21, only an interrupt of the selector thread stops an HTTP client. That thread also
   * runs the timeouts, so no request may be open. If the JDK names the thread differently, the
   * garbage collector stops it later.
   */
  private void stopSelector() {
    String description = http.toString();
    String id = description.substring(description.lastIndexOf('(') + 1, description.length() - 1);
    Thread[] threads = new Thread[creators.activeCount() + 16];
    int count = creators.enumerate(threads, false);
    for (int i = 0; i < count; i++) {
      if (threads[i].getName().equals("HttpClient-" + id + "-SelectorManager")) {
        threads[i].interrupt();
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
