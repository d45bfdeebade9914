package io.lockstep.client.internal;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.StandardSocketOptions;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.channels.UnsupportedAddressTypeException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.apache.hc.core5.http.ClassicHttpRequest;
import org.apache.hc.core5.http.ClassicHttpResponse;
import org.apache.hc.core5.http.HttpException;
import org.apache.hc.core5.http.config.Http1Config;
import org.apache.hc.core5.http.impl.io.DefaultBHttpClientConnection;
import org.apache.hc.core5.http.io.entity.ByteArrayEntity;
import org.apache.hc.core5.http.message.BasicClassicHttpRequest;
import org.apache.hc.core5.http.message.MessageSupport;
import org.apache.hc.core5.io.CloseMode;
import org.jspecify.annotations.Nullable;

/**
 * One HTTP/1.1 connection. One thread at a time uses it, and blocks in it. The socket belongs to a
 * channel, so an interrupt ends each blocking step, on platform and on virtual threads. So does a
 * {@link #close} by another thread, which is how the pool enforces the deadline.
 */
final class Connection {
  /** Two states of {@link #deadline}. Only their identity matters. */
  private static final Deadline NO_DEADLINE = Deadline.after(0, Deadline.REAL_TIME);

  private static final Deadline EXPIRED = Deadline.after(0, Deadline.REAL_TIME);

  /** A request up to the size of the buffer leaves in one write. */
  private static final Http1Config HTTP =
      Http1Config.custom()
          .setChunkSizeHint(8 << 10)
          .setMaxLineLength(64 << 10)
          .setMaxHeaderCount(200)
          .build();

  final Route route;
  final @Nullable SSLContext tls;

  /** The {@link System#nanoTime} of its last return to the pool. */
  volatile long idleSince;

  /** The pool keeps this stale connection for renewals until it has a newer one. */
  volatile boolean suspect;

  private final SocketChannel channel;
  private final Sockets sockets;
  private final Socket socket;
  private final DefaultBHttpClientConnection http =
      new DefaultBHttpClientConnection(HTTP) {
        // HttpCore calls this when a write fails, but the node's refusal may still be unread.
        @Override
        public void close(CloseMode mode) {}
      };
  private final AtomicReference<Deadline> deadline = new AtomicReference<>(NO_DEADLINE);

  Connection(Route route, @Nullable SSLContext tls, SocketChannel channel, Sockets sockets)
      throws IOException {
    this.sockets = sockets;
    this.route = route;
    this.tls = tls;
    this.channel = channel;
    this.socket = route.endpoint().socket != null ? new UnixSocket(channel) : channel.socket();
  }

  /** Opens the TCP connection, or the Unix socket. */
  void connect() throws IOException {
    Path file = route.endpoint().socket;
    if (file != null) {
      channel.connect(UnixDomainSocketAddress.of(file));
      return;
    }
    InetSocketAddress proxy = route.endpoint().proxy;
    int port = proxy == null ? route.endpoint().port : proxy.getPort();
    channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
    try {
      channel.connect(new InetSocketAddress(route.address(), port));
    } catch (UnsupportedAddressTypeException e) {
      throw new ConnectException("this JVM does not use IPv6");
    }
  }

  /** Sets up the tunnel through a proxy and TLS, if the endpoint needs them. */
  void handshake() throws IOException {
    Endpoint endpoint = route.endpoint();
    http.bind(socket);
    if (tls == null) {
      return;
    }
    if (endpoint.proxy != null) {
      openTunnel(endpoint);
    }
    SSLSocket secure =
        (SSLSocket) tls.getSocketFactory().createSocket(socket, endpoint.host, endpoint.port, true);
    SSLParameters parameters = secure.getSSLParameters();
    parameters.setEndpointIdentificationAlgorithm("HTTPS");
    secure.setSSLParameters(parameters);
    secure.startHandshake();
    http.bind(secure);
  }

  private void openTunnel(Endpoint endpoint) throws IOException {
    String host = endpoint.host.contains(":") ? "[" + endpoint.host + "]" : endpoint.host;
    String target = host + ":" + endpoint.port;
    ClassicHttpRequest request = new BasicClassicHttpRequest("CONNECT", null, null, target);
    request.addHeader("Host", target);
    int status = exchange(request).getCode();
    if (status >= 300) {
      throw new ProtocolException("the JVM's proxy refused the connection with status " + status);
    }
  }

  /** Sends the request once, and returns when the headers of the response have arrived. */
  ClassicHttpResponse send(Request request, String target, Map<String, String> headers)
      throws IOException {
    Endpoint endpoint = route.endpoint();
    String origin = endpoint.proxy != null && tls == null ? endpoint.url : "";
    ClassicHttpRequest message =
        new BasicClassicHttpRequest(request.method, null, null, origin + target);
    message.addHeader("Host", endpoint.authority);
    message.addHeader("User-Agent", "lockstep-java/0.11.0");
    // Without this header, a proxy may compress the response (RFC 9110, section 12.5.3).
    message.addHeader("Accept-Encoding", "identity");
    headers.forEach(message::addHeader);
    if (!request.method.equals("GET")) {
      message.addHeader("Content-Length", request.body.length);
      message.setEntity(new ByteArrayEntity(request.body, null));
    }
    // After a plain close the kernel would go on sending, so a write could arrive after its
    // timeout.
    channel.setOption(StandardSocketOptions.SO_LINGER, 0);
    ClassicHttpResponse response = exchange(message);
    channel.setOption(StandardSocketOptions.SO_LINGER, -1);
    return response;
  }

  private ClassicHttpResponse exchange(ClassicHttpRequest request) throws IOException {
    try {
      try {
        http.sendRequestHeader(request);
        http.sendRequestEntity(request);
        http.flush();
      } catch (IOException e) {
        // A node may refuse a large request and close the connection before it has read the body.
        if (!channel.isOpen()) {
          throw e;
        }
      }
      ClassicHttpResponse response = http.receiveResponseHeader();
      while (response.getCode() < 200 && response.getCode() != 101) {
        response = http.receiveResponseHeader();
      }
      if (MessageSupport.canResponseHaveBody(request.getMethod(), response)) {
        http.receiveResponseEntity(response);
      }
      return response;
    } catch (HttpException e) {
      throw new ProtocolException("the response is not HTTP; the node may use https");
    }
  }

  /** Limits each read. A read that times out leaves the connection usable. Zero is no limit. */
  void limitSilence(Duration silence) throws IOException {
    long millis = silence.isZero() ? 0 : Math.max(1, silence.toMillis());
    socket.setSoTimeout((int) Math.min(millis, Integer.MAX_VALUE));
  }

  /** Returns false if the other side has closed this idle connection, or has sent something. */
  boolean isUsable() {
    try {
      channel.configureBlocking(false);
      int count = channel.read(ByteBuffer.allocate(1));
      channel.configureBlocking(true);
      return count == 0;
    } catch (IOException e) {
      return false;
    }
  }

  /** Sets the time at which the pool closes the connection. */
  void closeAt(Deadline time) {
    deadline.updateAndGet(present -> present == EXPIRED ? EXPIRED : time);
  }

  void clearDeadline() {
    closeAt(NO_DEADLINE);
  }

  /** Closes the connection if its deadline has passed. Returns the time until the deadline. */
  long expireIfDue(long now) {
    Deadline time = deadline.get();
    if (time == NO_DEADLINE || time == EXPIRED) {
      return Long.MAX_VALUE;
    }
    long left = time.leftAtLeast(now);
    if (left <= 0 && deadline.compareAndSet(time, EXPIRED)) {
      close();
    }
    return left;
  }

  /** Closes the connection after a failed step. Returns or throws the real cause. */
  IOException failed(IOException failure) throws InterruptedException {
    close();
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    return deadline.get() == EXPIRED ? new SocketTimeoutException("timed out") : failure;
  }

  boolean isOpen() {
    return deadline.get() != EXPIRED && channel.isOpen();
  }

  /** Closes the channel and not the TLS socket, whose last message could block. */
  void close() {
    sockets.close(channel);
  }
}
