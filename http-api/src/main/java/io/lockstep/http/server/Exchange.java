package io.lockstep.http.server;

import io.lockstep.http.request.Durations;
import io.lockstep.http.request.HeaderNames;
import io.lockstep.http.request.JsonWriter;
import io.lockstep.http.request.Problem;
import io.lockstep.http.request.ProblemCode;
import io.lockstep.http.request.ProblemException;
import io.lockstep.http.request.Problems;
import io.lockstep.http.request.Query;
import io.lockstep.http.request.RequestOutcome;
import io.lockstep.http.request.Target;
import io.lockstep.http.tls.ClientIdentity;
import io.lockstep.raft.bytes.Bytes;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.http.HttpVersion;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One HTTP request and its response. Owned by its loop. When the response is complete or the client
 * has disconnected, the exchange is over: attempts to send more have no effect.
 */
public final class Exchange {
  private static final long TIMEOUT_MILLIS_MIN = 100;
  private static final long TIMEOUT_MILLIS_MAX = 60_000;
  private static final long TIMEOUT_MILLIS_DEFAULT = 5_000;
  private static final int FIRST_BODY_BYTES_MAX = 16 << 10;

  /**
   * Only response bodies above this size count as unsent bytes. Smaller ones need no limit, because
   * a connection has at most one of them unsent.
   */
  private static final int LARGE_BODY_BYTES = 16 << 10;

  private final HttpServerRequest request;
  private final BodyHeaders bodyHeaders;
  private final HttpServerResponse response;
  private final Connection connection;
  private final HttpLoop loop;
  private final ServerContext serverContext;
  private final RequestRecord record;
  private final RequestAccess access;
  private @Nullable Target target;
  private @Nullable Query query;
  private boolean over;
  private boolean waitsForClients;
  private long errorRevision;
  private long timeoutDelayNanos;
  private int leaderLoad;
  private @Nullable Runnable onDisconnect;
  private @Nullable ErrorFormat errorFormat;

  public Exchange(
      HttpServerRequest request, Connection connection, HttpLoop loop, ServerContext parts) {
    this.request = request;
    this.bodyHeaders = new BodyHeaders(request);
    this.response = request.response();
    this.connection = connection;
    this.loop = loop;
    this.serverContext = parts;
    this.record = new RequestRecord(this, parts);
    this.access = new RequestAccess(this, parts.access());
  }

  /** The request's method, in capitals. */
  public String method() {
    return request.method().name();
  }

  public Target target() {
    if (target == null) {
      target = Target.of(request.uri());
    }
    return target;
  }

  public Query query() {
    if (query == null) {
      query = Query.parse(target().rawQuery());
    }
    return query;
  }

  /** Continues as if the client had requested {@code other}. */
  public void retarget(Target other) {
    target = other;
    query = null;
  }

  /** The value of a header, or the first value if it is repeated; null if absent. */
  public @Nullable String header(CharSequence name) {
    return request.getHeader(name);
  }

  /** The value of a header that is a list; null if absent. Joins repeated headers with commas. */
  public @Nullable String list(CharSequence name) {
    String first = request.getHeader(name);
    return first == null ? null : String.join(", ", request.headers().getAll(name));
  }

  /** The value of a header; null if absent. Throws if it is repeated. */
  public @Nullable String single(CharSequence name) {
    String value = request.getHeader(name);
    if (value != null && request.headers().getAll(name).size() > 1) {
      throw new ProblemException(
          Problem.of(ProblemCode.BAD_HEADER, name + " is given twice")
              .with("header", name.toString()));
    }
    return value;
  }

  /** All values of a header, in order. */
  public List<String> headers(CharSequence name) {
    return request.headers().getAll(name);
  }

  public HttpServerRequest request() {
    return request;
  }

  public HttpServerResponse response() {
    return response;
  }

  /** The data that the client has not read yet. */
  UnsentBytes unsent() {
    return connection.unsent();
  }

  public HttpLoop loop() {
    return loop;
  }

  public ServerContext serverContext() {
    return serverContext;
  }

  /** The client, identified by its certificate. */
  public ClientIdentity client() {
    return connection.identity(serverContext.tls());
  }

  /** The client and its permissions. */
  public RequestAccess access() {
    return access;
  }

  /** The address of the client; empty for a Unix socket. */
  public String address() {
    String host = request.remoteAddress().hostAddress();
    return host == null ? "" : host;
  }

  /** The facts about this request that the logs and the metrics report. */
  public RequestRecord record() {
    return record;
  }

  /** Whether this request waits for something that may take long, such as a lock. */
  boolean isWaiting() {
    return waitsForClients || onDisconnect != null;
  }

  /** Runs {@code respond}, and then cancels the wait as if the client had disconnected. */
  void cancel(Runnable respond) {
    Runnable action = onDisconnect;
    respond.run();
    if (action != null) {
      action.run();
    }
  }

  /** Whether the request came over TLS. */
  public boolean isSecure() {
    return connection.isSecure();
  }

  /** The id of the request, which the response contains. */
  public String id() {
    return record.id();
  }

  /** Sets the route name for metrics and the log. It must come from a small fixed set. */
  public void route(String name) {
    record.route(name);
  }

  /** The time at which the request times out, extended by {@code waitMillis}. */
  public long deadlineNanos(long waitMillis) {
    String text = single(HeaderNames.REQUEST_TIMEOUT);
    long millis =
        text == null
            ? TIMEOUT_MILLIS_DEFAULT
            : Durations.millis("Request-Timeout", text, TIMEOUT_MILLIS_MIN, TIMEOUT_MILLIS_MAX);
    record.waitsFor(TimeUnit.MILLISECONDS.toNanos(waitMillis));
    return record.startedNanos()
        + timeoutDelayNanos
        + TimeUnit.MILLISECONDS.toNanos(millis + waitMillis);
  }

  /** Counts the timeout from now on. For a request whose body is a stream of further requests. */
  public void restartTimeout() {
    timeoutDelayNanos = serverContext.nodeInfo().nanoTime() - record.startedNanos();
  }

  /** The time from the arrival of the request until {@code nanos}, rounded down; at least 0. */
  public long millisUntil(long nanos) {
    return Math.max(0, TimeUnit.NANOSECONDS.toMillis(nanos - record.startedNanos()));
  }

  /**
   * Marks this request as waiting for other clients. It is then never logged as slow, and it ends
   * if the client loses a permission.
   */
  public void waitForClients() {
    waitsForClients = true;
    record.waitsFor(Long.MAX_VALUE / 2);
  }

  /** Whether the response is complete, or the client has disconnected. */
  public boolean isOver() {
    return over;
  }

  /**
   * Runs {@code action} if the client disconnects or loses a permission before the response is
   * complete.
   */
  public void onDisconnect(Runnable action) {
    onDisconnect = action;
  }

  /**
   * Runs a step of this request. If it throws, responds with an error. Ends a waiting or streaming
   * request instead, if its client has lost a permission.
   */
  public void run(Runnable step) {
    try {
      if (access.recheck()) {
        step.run();
      }
    } catch (ProblemException e) {
      problem(e.problem());
    } catch (RuntimeException e) {
      record.bug(e);
      writeProblem(
          Problem.of(
                  ProblemCode.INTERNAL,
                  "a bug in Lockstep: search the log of this node for this request's id")
              .withOutcome(RequestOutcome.UNKNOWN));
    }
  }

  /** Runs a step on the loop, unless the exchange is over by then. Callable from any thread. */
  public void runOnLoop(Runnable step) {
    loop.post(
        new LoopTask() {
          @Override
          protected void run() {
            if (!over) {
              Exchange.this.run(step);
            }
          }
        });
  }

  /** Runs a step of a long response in a later loop turn, unless the exchange is over by then. */
  public void later(Runnable step) {
    loop.later(
        () -> {
          if (!over) {
            run(step);
          }
        });
  }

  /** Reads the body, up to the general limit, and passes it to {@code then}. */
  public void body(Consumer<Bytes> then) {
    body(loop.options().sizes().bodyBytesMax(), ProblemCode.BODY_TOO_LARGE, then);
  }

  /**
   * Reads the body, up to {@code bytesMax}, and passes it to {@code then}.
   *
   * @param tooLarge the error code for a larger body
   */
  public void body(int bytesMax, ProblemCode tooLarge, Consumer<Bytes> then) {
    bodyHeaders.requireSupported();
    long declared = bodyHeaders.length();
    if (declared > bytesMax) {
      problemAndClose(tooLarge(tooLarge, bytesMax));
    } else if (declared == 0) {
      then.accept(Bytes.EMPTY);
    } else {
      int hint = (int) Math.min(declared < 0 ? 1024 : declared, FIRST_BODY_BYTES_MAX);
      BodyReader reader =
          new BodyReader(this, bytesMax, tooLarge, hint, serverContext.nodeInfo().nanoTime(), then);
      loop.addBody(reader);
      reader.start(request);
    }
  }

  /** Records that the whole body has arrived. */
  void bodyRead() {
    record.bodyRead();
  }

  /** Throws if the request has a body. */
  public void refuseBody() {
    if (bodyHeaders.hasBody()) {
      throw new ProblemException(ProblemCode.UNEXPECTED_BODY, method() + " takes no body here");
    }
  }

  static Problem tooLarge(ProblemCode code, int bytesMax) {
    return Problem.of(code, "at most " + bytesMax + " bytes are accepted").with("limit", bytesMax);
  }

  /** Clears and returns the loop's shared writer. Send its text before calling this again. */
  public JsonWriter json() {
    return loop.scratch();
  }

  /** Adds a header to the response. */
  public Exchange with(CharSequence name, CharSequence value) {
    response.putHeader(name, value);
    return this;
  }

  /** Adds {@code name} to {@code Vary}, because the response depends on that request header. */
  public void varies(CharSequence name) {
    String others = response.headers().get(HttpHeaders.VARY);
    response.putHeader(HttpHeaders.VARY, others == null ? name : others + ", " + name);
  }

  /** Responds with JSON, at the current revision of this node. */
  public void answer(int status, JsonWriter json) {
    answer(status, serverContext.nodeInfo().revision(), json);
  }

  /** Responds with JSON at {@code revision}. */
  public void answer(int status, long revision, JsonWriter json) {
    send(status, revision, HeaderNames.JSON, endLine(json));
  }

  /**
   * Ends the text with a line break, for terminals and for tools that read lines. Responses of the
   * etcd gateway have none.
   */
  private Buffer endLine(JsonWriter json) {
    if (errorFormat == null) {
      json.plain("\n");
    }
    return Buffer.buffer(json.size()).appendBytes(json.array(), 0, json.size());
  }

  /** Responds without a body. */
  public void answerEmpty(int status, long revision) {
    send(status, revision, null, null);
  }

  /** Responds with {@code body}. */
  public void send(
      int status, long revision, @Nullable CharSequence contentType, @Nullable Buffer body) {
    if (over) {
      return;
    }
    access.requireChecked(status);
    boolean large = body != null && body.length() > LARGE_BODY_BYTES;
    if (large && isRead() && !connection.unsent().hasRoom(Integer.MAX_VALUE)) {
      problem(
          Problem.of(
                  ProblemCode.OVERLOADED,
                  "too many responses of this node are unread: retry later, or use another node")
              .retryAfter(Problems.jittered()));
      return;
    }
    setHeaders(status, revision, contentType);
    if (body == null) {
      response.end();
    } else if (method().equals("HEAD")) {
      response.putHeader(HttpHeaders.CONTENT_LENGTH, Integer.toString(body.length())).end();
    } else if (large) {
      connection.unsent().add(body.length(), response.end(body), () -> {});
    } else {
      response.end(body);
    }
    complete(status);
  }

  /** Begins a streamed response, which {@link #endStream} ends. */
  public void stream(int status, long revision, CharSequence contentType) {
    access.requireChecked(status);
    setHeaders(status, revision, contentType);
    response.putHeader(HeaderNames.ACCEL_BUFFERING, HeaderNames.NO);
    if (endsWithConnection()) {
      announceClose();
    }
    response.setChunked(true);
  }

  /** Ends a streamed response. */
  public void endStream(int status) {
    if (!over) {
      response.end();
      complete(status);
      if (endsWithConnection()) {
        connection.close();
      }
    }
  }

  /** Whether only closing the connection can end a stream. HTTP/1.0 has no chunked encoding. */
  private boolean endsWithConnection() {
    return request.version() == HttpVersion.HTTP_1_0;
  }

  /** Closes the connection after this response. The response announces the close. */
  public void closeAfterAnswer() {
    announceClose();
    connection.closeAfterAnswer();
  }

  /**
   * Adds {@code Connection: close} to the response. The client may then resend its pipelined
   * requests on another connection, so this node must ignore them on this one.
   */
  private void announceClose() {
    connection.announceClose();
    // Set this header last: Vert.x would replace an earlier value if an HTTP/1.0 client requests
    // keep-alive.
    response.headersEndHandler(
        nothing -> response.putHeader(HttpHeaders.CONNECTION, HttpHeaders.CLOSE));
  }

  /** Sets the leader's load, from 0 to 1,000, as derived from this request's commit time. */
  public void leaderLoad(int thousandths) {
    leaderLoad = thousandths;
  }

  public int leaderLoad() {
    return leaderLoad;
  }

  /** Makes later error responses report {@code revision} instead of the current revision. */
  public void errorRevision(long revision) {
    errorRevision = revision;
  }

  /** Makes later error responses use the format of another API, such as etcd's. */
  public void errorsAs(ErrorFormat format) {
    errorFormat = format;
  }

  /** Responds with an error, and logs it if it is the server's fault. */
  public void problem(Problem problem) {
    if (!over) {
      record.failed(problem);
    }
    writeProblem(problem);
  }

  private void writeProblem(Problem problem) {
    if (over) {
      return;
    }
    if (response.headWritten()) {
      connection.close();
      return;
    }
    record.reported(problem.outcome());
    long revision = errorRevision == 0 ? serverContext.nodeInfo().revision() : errorRevision;
    JsonWriter json = json();
    ErrorFormat format = errorFormat;
    int status = problem.status();
    if (format == null) {
      problem.write(json, id(), revision, serverContext.nodeInfo().leader());
    } else {
      status = format.write(json, problem);
    }
    if (problem.retryable()) {
      long seconds = Math.max(1, (problem.retryAfterMillis() + 999) / 1_000);
      response.putHeader(HttpHeaders.RETRY_AFTER, Long.toString(seconds));
    }
    if (problem.code() == ProblemCode.UNAUTHENTICATED) {
      response.putHeader(HttpHeaderNames.WWW_AUTHENTICATE, "Bearer");
    }
    boolean bodyPending = bodyHeaders.hasBody() && !request.isEnded();
    if (bodyPending) {
      announceClose();
    }
    send(
        status,
        revision,
        format == null ? HeaderNames.PROBLEM_JSON : HeaderNames.JSON,
        endLine(json));
    if (bodyPending) {
      connection.linger();
    }
  }

  /**
   * Writes an operation to the audit log.
   *
   * @param operation the operation and its effect
   */
  public void audit(String operation) {
    record.audit(operation);
  }

  /** Responds with an error and closes the connection. The rest of the request is ignored. */
  public void problemAndClose(Problem problem) {
    if (over) {
      return;
    }
    announceClose();
    problem(problem);
    connection.linger();
  }

  /**
   * Closes the connection when everything written has been sent. The client of an unfinished stream
   * can see that it is incomplete.
   */
  public void cut() {
    connection.close();
  }

  /** Called when the client has disconnected. Runs the action of {@link #onDisconnect}. */
  void disconnected() {
    if (!over) {
      over = true;
      record.disconnected();
      Runnable action = onDisconnect;
      onDisconnect = null;
      if (action != null) {
        action.run();
      }
    }
  }

  private void setHeaders(int status, long revision, @Nullable CharSequence contentType) {
    record.revision(revision);
    response.setStatusCode(status);
    if (contentType != null) {
      response.putHeader(HttpHeaders.CONTENT_TYPE, contentType);
    }
    NodeInfo nodeInfo = serverContext.nodeInfo();
    response
        .putHeader(HttpHeaders.CACHE_CONTROL, HeaderNames.NO_STORE)
        .putHeader(HttpHeaders.DATE, loop.date().at(nodeInfo.wallMillis()))
        .putHeader(HeaderNames.REVISION, Long.toString(revision))
        .putHeader(HeaderNames.LEADER, nodeInfo.leader())
        .putHeader(HeaderNames.NODE, nodeInfo.node())
        .putHeader(HeaderNames.REQUEST_ID, id());
    ClusterCheck.addHeaders(response, nodeInfo);
  }

  private void complete(int status) {
    over = true;
    onDisconnect = null;
    long now = serverContext.nodeInfo().nanoTime();
    connection.end(this, now);
    record.answered(status, now);
  }

  /** Whether the method is GET or HEAD, which change nothing. */
  public boolean isRead() {
    return method().equals("GET") || method().equals("HEAD");
  }
}
