package io.lockstep.client.internal;

import io.lockstep.client.ApiStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.ProtocolException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.hc.core5.http.ClassicHttpResponse;
import org.apache.hc.core5.http.Header;
import org.apache.hc.core5.http.HttpEntity;
import org.apache.hc.core5.http.impl.DefaultConnectionReuseStrategy;
import org.apache.hc.core5.http.protocol.HttpCoreContext;
import org.jspecify.annotations.Nullable;

/**
 * A response whose body may still be arriving. One thread reads it, and any thread may close it.
 * The result of a call in a batch is whole, and has no connection.
 */
public final class ResponseStream implements ApiStream {
  private static final int BODY_BYTES_MAX = 64 << 20;
  private static final int BUFFER_BYTES = 32 << 10;

  @FunctionalInterface
  interface LineReader {
    void read(byte[] line) throws IOException, InterruptedException;
  }

  @FunctionalInterface
  private interface Source {
    /** Returns false at the end of the body. Otherwise the buffer has unread bytes. */
    boolean fill() throws IOException, InterruptedException;
  }

  final Route route;

  /** Empty if the response is not from a node, or if the node has no cluster yet. */
  final String clusterId;

  private final ConnectionPool pool;
  private final KnownCluster cluster;
  private final @Nullable Connection connection;
  private final ClassicHttpResponse response;
  private final BatchJson.@Nullable Result result;
  private final InputStream body;

  /** Whether this response has given up its connection, which may then serve another call. */
  private final AtomicBoolean detached = new AtomicBoolean();

  private ByteBuffer unread = ByteBuffer.allocate(0);
  private byte @Nullable [] wholeBody;
  private boolean complete;

  ResponseStream(Api api, Connection connection, ClassicHttpResponse response) throws IOException {
    HttpEntity entity = response.getEntity();
    this.route = connection.route;
    this.pool = api.connections;
    this.cluster = api.cluster;
    this.connection = connection;
    this.response = response;
    this.result = null;
    this.clusterId = header("Lockstep-Cluster").orElse("");
    this.body = entity == null ? InputStream.nullInputStream() : entity.getContent();
  }

  private ResponseStream(ResponseStream batch, BatchJson.Result result) {
    this.route = batch.route;
    this.pool = batch.pool;
    this.cluster = batch.cluster;
    this.connection = null;
    this.response = batch.response;
    this.result = result;
    this.clusterId = batch.clusterId;
    this.body = InputStream.nullInputStream();
    this.wholeBody = result.body();
    this.detached.set(true);
  }

  /** Returns the response to one call of this batch. */
  ResponseStream resultOfCall(BatchJson.Result own) {
    return new ResponseStream(this, own);
  }

  /** Returns the HTTP status. */
  public int status() {
    return result == null ? response.getCode() : result.status();
  }

  @Override
  public Optional<String> header(String name) {
    Header found = result == null ? null : result.headers().getFirstHeader(name);
    if (found == null && (result == null || !describesBody(name))) {
      found = response.getFirstHeader(name);
    }
    return Optional.ofNullable(found).map(Header::getValue);
  }

  private static boolean describesBody(String header) {
    String prefix = "Content-";
    return header.regionMatches(true, 0, prefix, 0, prefix.length())
        || header.equalsIgnoreCase("Transfer-Encoding");
  }

  @Override
  public String endpoint() {
    return route.endpoint().url;
  }

  @Override
  public byte @Nullable [] read(Duration silence) throws IOException, InterruptedException {
    if (!fill(silence)) {
      return null;
    }
    byte[] bytes = new byte[unread.remaining()];
    unread.get(bytes);
    return bytes;
  }

  @Override
  public byte @Nullable [] readLine(Duration silence) throws IOException, InterruptedException {
    return readLine(silence, () -> {});
  }

  /** Reads a line, and runs {@code beforeWait} each time that it needs more from the connection. */
  byte @Nullable [] readLine(Duration silence, Runnable beforeWait)
      throws IOException, InterruptedException {
    return readLine(() -> {
      if (!unread.hasRemaining()) {
        beforeWait.run();
      }
      return fill(silence);
    });
  }

  /** Reads all lines as they arrive, within the deadline of the attempt. */
  void forEachLine(LineReader reader) throws IOException, InterruptedException {
    long length = contentLength();
    unread = ByteBuffer.allocate(length > 0 && length < BUFFER_BYTES ? (int) length : BUFFER_BYTES);
    unread.limit(0);
    Source source = () -> receive(null);
    for (byte[] line = readLine(source); line != null; line = readLine(source)) {
      reader.read(line);
    }
  }

  private byte @Nullable [] readLine(Source source) throws IOException, InterruptedException {
    ByteArrayOutputStream begun = null;
    while (true) {
      if (!source.fill()) {
        return null;
      }
      byte[] bytes = unread.array();
      int start = unread.position();
      int limit = unread.limit();
      int end = start;
      while (end < limit && bytes[end] != '\n') {
        end++;
      }
      unread.position(Math.min(end + 1, limit));
      if (end < limit && begun == null) {
        return Arrays.copyOfRange(bytes, start, end);
      }
      begun = begun == null ? new ByteArrayOutputStream() : begun;
      begun.write(bytes, start, end - start);
      if (end < limit) {
        return begun.toByteArray();
      }
    }
  }

  /** Reads the whole body, within the deadline of the attempt. */
  byte[] readAll() throws IOException, InterruptedException {
    byte[] bytes = peekAll();
    finish();
    return bytes;
  }

  /** Like {@link #readAll}, but keeps the connection. */
  byte[] peekAll() throws IOException, InterruptedException {
    if (wholeBody != null) {
      return wholeBody;
    }
    long length = contentLength();
    try {
      byte[] bytes =
          body.readNBytes(length < 0 || length > BODY_BYTES_MAX ? BODY_BYTES_MAX : (int) length);
      if (body.read() >= 0) {
        throw new ProtocolException("the response has more than 64 MiB");
      }
      wholeBody = bytes;
      return bytes;
    } catch (IOException e) {
      throw connection().failed(e);
    }
  }

  /** Returns whether this is the problem with this status and code. It keeps the connection. */
  boolean isProblem(int status, String code) throws IOException, InterruptedException {
    return status() == status
        && code.equals(new Response(this, peekAll(), 0).objectOrEmpty().get("code").asText());
  }

  private long contentLength() {
    return response.getEntity() == null ? 0 : response.getEntity().getContentLength();
  }

  private Connection connection() {
    return Objects.requireNonNull(connection, "the result of a batch has no connection");
  }

  /** Lets the body last for any time. Each read then has its own limit on silence. */
  ResponseStream withoutDeadline() {
    connection().clearDeadline();
    unread = ByteBuffer.allocate(BUFFER_BYTES).limit(0);
    return this;
  }

  /** Ends a stream whose cluster was replaced after the stream began. */
  private boolean fill(Duration silence) throws IOException, InterruptedException {
    boolean filled = receive(silence);
    if (cluster.hasReplaced(clusterId)) {
      close();
      throw new ClusterGuard.Replaced();
    }
    return filled;
  }

  private boolean receive(@Nullable Duration silence) throws IOException, InterruptedException {
    if (unread.hasRemaining() || complete) {
      return unread.hasRemaining();
    }
    try {
      if (silence != null) {
        connection()
            .limitSilence(silence.compareTo(Duration.ZERO) > 0 ? silence : Duration.ofMillis(1));
      }
      int count = body.read(unread.array());
      unread.clear().limit(Math.max(count, 0));
      if (count < 0) {
        connection().limitSilence(Duration.ZERO);
        finish();
      }
      return count > 0;
    } catch (SocketTimeoutException e) {
      throw e;
    } catch (IOException e) {
      throw connection().failed(e);
    }
  }

  private boolean keepsAlive() {
    return DefaultConnectionReuseStrategy.INSTANCE.keepAlive(null, response, new HttpCoreContext());
  }

  private void finish() {
    complete = true;
    if (detached.get() || !keepsAlive()) {
      close();
    } else if (detached.compareAndSet(false, true)) {
      pool.giveBack(connection());
    }
  }

  /** Closes the connection if the body is incomplete, and wakes the reader. */
  @Override
  public void close() {
    if (detached.compareAndSet(false, true)) {
      connection().close();
    }
  }
}
