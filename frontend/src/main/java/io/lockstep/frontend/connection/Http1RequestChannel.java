package io.lockstep.frontend.connection;

import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.http.HttpVersion;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A request of HTTP/1.1 or HTTP/1.0, and its response. */
public final class Http1RequestChannel implements RequestChannel {
  private final HttpServerRequest request;
  private final HttpServerResponse response;
  private final ClientSocket socket;

  public Http1RequestChannel(HttpServerRequest request, ClientSocket socket) {
    this.request = request;
    this.response = request.response();
    this.socket = socket;
    socket.received(request);
  }

  @Override
  public boolean isHttp2() {
    return false;
  }

  @Override
  public @Nullable RequestDefect defect() {
    Throwable cause = request.decoderResult().cause();
    if (cause instanceof TooLongHttpLineException) {
      return RequestDefect.TARGET_TOO_LONG;
    }
    if (cause instanceof TooLongHttpHeaderException) {
      return RequestDefect.HEADERS_TOO_LARGE;
    }
    return cause == null && isWellFormed() ? null : RequestDefect.MALFORMED;
  }

  /**
   * Checks two rules that the HTTP decoder does not check: a request with HTTP/1.1 has exactly one
   * Host header, and no request has a transfer coding except chunked.
   */
  private boolean isWellFormed() {
    MultiMap headers = request.headers();
    String coding = headers.get(HttpHeaders.TRANSFER_ENCODING);
    if (coding != null && !coding.trim().equalsIgnoreCase("chunked")) {
      return false;
    }
    return request.version() == HttpVersion.HTTP_1_0
        || request.version() == HttpVersion.HTTP_1_1
            && headers.getAll(HttpHeaders.HOST).size() == 1;
  }

  @Override
  public String method() {
    return request.method().name();
  }

  @Override
  public String uri() {
    return request.uri();
  }

  @Override
  public @Nullable String authority() {
    return header(HttpHeaders.HOST);
  }

  @Override
  public @Nullable String header(CharSequence name) {
    return request.getHeader(name);
  }

  @Override
  public List<String> headers(CharSequence name) {
    return request.headers().getAll(name);
  }

  @Override
  public long bodyLength() {
    String length = header(HttpHeaders.CONTENT_LENGTH);
    if (length == null) {
      return header(HttpHeaders.TRANSFER_ENCODING) == null ? 0 : -1;
    }
    try {
      return Long.parseLong(length.trim());
    } catch (NumberFormatException e) {
      // Only a request that the HTTP decoder has rejected can have such a length.
      return -1;
    }
  }

  @Override
  public boolean isBodyPending() {
    return bodyLength() != 0 && !request.isEnded();
  }

  @Override
  public void read(BodyListener listener) {
    if (HttpHeaders.CONTINUE.toString().equalsIgnoreCase(header(HttpHeaders.EXPECT))) {
      response.writeContinue();
    }
    request
        .handler(listener::chunk)
        .endHandler(_ -> listener.end())
        .exceptionHandler(_ -> listener.failed());
  }

  @Override
  public void pause() {
    request.pause();
  }

  @Override
  public void resume() {
    request.resume();
  }

  @Override
  public void onReset(Runnable action) {
    // A client can cancel this request only by closing the connection.
  }

  @Override
  public void putHeader(CharSequence name, CharSequence value) {
    response.putHeader(name, value);
  }

  @Override
  public @Nullable String responseHeader(CharSequence name) {
    return response.headers().get(name);
  }

  @Override
  public boolean isHeadWritten() {
    return response.headWritten();
  }

  /**
   * Adds {@code Connection: close} to the response. The client may then resend its pipelined
   * requests on another connection, so this node must ignore them on this one.
   */
  @Override
  public void announceClose() {
    socket.announceClose();
    // Set this header last: Vert.x would replace an earlier value if an HTTP/1.0 client requests
    // keep-alive.
    response.headersEndHandler(_ -> response.putHeader(HttpHeaders.CONNECTION, HttpHeaders.CLOSE));
  }

  @Override
  public boolean hasRoom(int bytesMax) {
    return socket.unsentBytes() < bytesMax && socket.takesMore();
  }

  @Override
  public void send(int status, @Nullable Buffer body) {
    response.setStatusCode(status);
    if (body == null) {
      response.end();
    } else if (method().equals("HEAD")) {
      response.putHeader(HttpHeaders.CONTENT_LENGTH, Integer.toString(body.length())).end();
    } else if (body.length() > UnsentLimit.SMALL_BODY_BYTES) {
      count(body.length(), response.end(body), () -> {});
    } else {
      response.end(body);
    }
  }

  @Override
  public void begin(int status) {
    response.setStatusCode(status).setChunked(true);
    if (endsWithConnection()) {
      announceClose();
    } else {
      response.writeHead();
    }
  }

  @Override
  public void write(Buffer data, Runnable sent) {
    count(data.length(), response.write(data), sent);
  }

  private void count(int length, Future<Void> write, Runnable sent) {
    socket.addUnsent(length);
    write.onComplete(done -> {
      socket.removeUnsent(length);
      if (done.succeeded()) {
        sent.run();
      }
    });
  }

  @Override
  public void end() {
    response.end();
    if (endsWithConnection()) {
      socket.close();
    }
  }

  @Override
  public void end(@Nullable Buffer last, Map<String, String> trailers) {
    if (!isHeadWritten()) {
      begin(HttpResponseStatus.OK.code());
    }
    if (last != null) {
      write(last, () -> {});
    }
    trailers.forEach(response::putTrailer);
    end();
  }

  /** Whether only closing the connection can end a stream. HTTP/1.0 has no chunked encoding. */
  private boolean endsWithConnection() {
    return request.version() == HttpVersion.HTTP_1_0;
  }

  @Override
  public void cut() {
    socket.close();
  }
}
