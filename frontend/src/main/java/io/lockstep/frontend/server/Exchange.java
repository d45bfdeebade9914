package io.lockstep.frontend.server;

import io.lockstep.frontend.auth.AccessCheck;
import io.lockstep.frontend.connection.ClientSocket;
import io.lockstep.frontend.connection.RequestChannel;
import io.lockstep.frontend.request.Durations;
import io.lockstep.frontend.request.HeaderNames;
import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.frontend.request.PathParameter;
import io.lockstep.frontend.request.Problem;
import io.lockstep.frontend.request.ProblemCode;
import io.lockstep.frontend.request.ProblemException;
import io.lockstep.frontend.request.Problems;
import io.lockstep.frontend.request.Query;
import io.lockstep.frontend.request.RecoveryProblem;
import io.lockstep.frontend.request.RequestOutcome;
import io.lockstep.frontend.request.Target;
import io.lockstep.frontend.tls.ClientIdentity;
import io.lockstep.kv.map.UnloadedException;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.service.Coordinator;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One HTTP request and its response. Owned by its loop. When the response is complete or the client
 * has disconnected, the exchange is over: attempts to send more have no effect.
 */
public final class Exchange {
  /** A body up to this size, such as that of a renewal, is always parsed at once. */
  private static final int SMALL_BODY_BYTES = 8 << 10;

  private static final long TIMEOUT_MILLIS_MIN = 100;
  private static final long TIMEOUT_MILLIS_MAX = 60_000;

  private final RequestChannel channel;
  private final Response response;
  private final Connection connection;
  private final HttpLoop loop;
  private final ServerContext serverContext;
  private final RequestRecord record;
  private final RequestIdentity identity;
  private final RequestAccess access;

  /** The batch that carries this request; null if it has come alone. */
  private final @Nullable BatchCalls carrier;

  /** The calls of this request; null unless it is a batch. */
  private @Nullable BatchCalls calls;

  private @Nullable RequestQuota quota;
  private @Nullable StreamAccess streamAccess;
  private @Nullable AuditRecord auditRecord;
  private @Nullable Target target;
  private @Nullable Query query;
  private @Nullable PathParameter parameter;
  private boolean over;
  private boolean waitsForClients;
  private long timeoutDelayNanos;
  private int bodyPauses;
  private long commitMillis;
  private @Nullable Runnable onDisconnect;
  private @Nullable Runnable onDismissal;

  Exchange(
      RequestChannel channel,
      Connection connection,
      HttpLoop loop,
      ServerContext parts,
      @Nullable BatchCalls carrier) {
    this.channel = channel;
    this.response = new Response(this, channel, parts.nodeInfo());
    this.connection = connection;
    this.loop = loop;
    this.serverContext = parts;
    this.carrier = carrier;
    this.record = new RequestRecord(this, parts, carrier == null ? null : carrier.batch().record());
    this.identity = new RequestIdentity(this);
    this.access = new RequestAccess(this, identity);
  }

  /** The request's method, in capitals. */
  public String method() {
    return channel.method();
  }

  public Target target() {
    if (target == null) {
      target = Target.of(channel.uri());
    }
    return target;
  }

  public Query query() {
    if (query == null) {
      query = Query.parse(target().rawQuery());
    }
    return query;
  }

  /** The variable part of the path; empty if the operation has none. */
  public PathParameter parameter() {
    return Objects.requireNonNull(parameter);
  }

  /** The router calls this before it calls the handler. */
  public void parameter(PathParameter ofPath) {
    parameter = ofPath;
  }

  /** Continues as if the client had requested {@code other}. */
  public void retarget(Target other) {
    target = other;
    query = null;
  }

  /** The value of a header, or the first value if it is repeated; null if absent. */
  public @Nullable String header(CharSequence name) {
    return channel.header(name);
  }

  /** The value of a header that is a list; null if absent. Joins repeated headers with commas. */
  public @Nullable String list(CharSequence name) {
    String first = channel.header(name);
    return first == null ? null : String.join(", ", channel.headers(name));
  }

  /** The value of a header; null if absent. Throws if it is repeated. */
  public @Nullable String single(CharSequence name) {
    String value = channel.header(name);
    if (value != null && channel.headers(name).size() > 1) {
      throw new ProblemException(
          Problem.of(ProblemCode.BAD_HEADER, name + " is given twice")
              .with("header", name.toString()));
    }
    return value;
  }

  /** All values of a header, in order. */
  public List<String> headers(CharSequence name) {
    return channel.headers(name);
  }

  /** The stream or connection that carries this request. */
  public RequestChannel channel() {
    return channel;
  }

  /** Makes this request a batch. Call this before the body is read. */
  public BatchCalls carryCalls() {
    calls = new BatchCalls(this, connection);
    return calls;
  }

  boolean isBatch() {
    return calls != null;
  }

  /** Whether this request is a call in a batch. */
  public boolean isInBatch() {
    return carrier != null;
  }

  @Nullable BatchCalls carrier() {
    return carrier;
  }

  /** Throws if this request is a call in a batch, which cannot carry {@code what}. */
  public void refuseInBatch(String what) {
    if (carrier != null) {
      throw new ProblemException(Problems.notBatchable("a batch cannot carry " + what));
    }
  }

  public Response response() {
    return response;
  }

  public HttpLoop loop() {
    return loop;
  }

  public ServerContext serverContext() {
    return serverContext;
  }

  /** The client, identified by its certificate. */
  public ClientIdentity client() {
    ClientIdentity client = connection.identity(serverContext.tls());
    AccessControl access = serverContext.access();
    return access == null ? client : access.removedMembers().check(client, this::target);
  }

  /** The user who sends this request. */
  public RequestIdentity identity() {
    return identity;
  }

  /** The permission checks of this request. */
  public RequestAccess access() {
    return access;
  }

  /** The share of this request in the quota of its user. */
  public RequestQuota quota() {
    if (quota == null) {
      quota = new RequestQuota(this, serverContext.requireAccess());
    }
    return quota;
  }

  /** The checks that this request repeats while it streams or waits. */
  public StreamAccess streamAccess() {
    if (streamAccess == null) {
      streamAccess = new StreamAccess(this);
    }
    return streamAccess;
  }

  /** The checks of the watches that the client has added to this stream. */
  Set<AccessCheck> watchChecks() {
    return streamAccess == null ? Set.of() : streamAccess.watchChecks();
  }

  /** The facts about this request that only the audit log reports. */
  public AuditRecord auditRecord() {
    if (auditRecord == null) {
      auditRecord = new AuditRecord(this);
    }
    return auditRecord;
  }

  /** The address of the client; empty for a Unix socket. */
  public String address() {
    return connection.socket().address();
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
  public void cancel(Runnable respond) {
    Runnable action = onDisconnect;
    onDisconnect = null;
    respond.run();
    if (action != null) {
      action.run();
    }
  }

  /** Holds back the body until each call of this method has its {@link #resumeBody}. */
  public void pauseBody() {
    if (bodyPauses++ == 0) {
      channel().pause();
    }
  }

  public void resumeBody() {
    if (--bodyPauses == 0) {
      channel().resume();
    }
  }

  ClientSocket socket() {
    return connection.socket();
  }

  /** Whether the request came over TLS. */
  public boolean isSecure() {
    return connection.socket().isSecure();
  }

  /** Whether the request has a timeout. A client without one may not retry at another node. */
  public boolean namesTimeout() {
    return header(HeaderNames.REQUEST_TIMEOUT) != null;
  }

  /** The time at which the request times out, extended by {@code waitMillis}. */
  public long deadlineNanos(long waitMillis) {
    String text = single(HeaderNames.REQUEST_TIMEOUT);
    long millis =
        text == null
            ? Coordinator.TIMEOUT_MILLIS_DEFAULT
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
    RequestRecord outer = loop.swapRequest(record);
    try {
      if (isStillAllowed()) {
        step.run();
      }
    } catch (ProblemException e) {
      problem(e.problem());
    } catch (UnloadedException _) {
      problem(RecoveryProblem.loading());
    } catch (RuntimeException e) {
      record.bug(e);
      response.problem(
          Problem.of(
                  ProblemCode.INTERNAL,
                  "a bug in Lockstep: search the log of this node for this request's id")
              .withOutcome(RequestOutcome.UNKNOWN));
    } finally {
      loop.swapRequest(outer);
    }
  }

  /** Sets the action that ends this stream when a stopping node sends its client elsewhere. */
  public void onDismissal(Runnable action) {
    onDismissal = action;
  }

  void renewed() {
    connection.renewed(serverContext().nodeInfo().nanoTime());
  }

  void dismiss() {
    if (!over && onDismissal != null) {
      run(onDismissal);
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
    loop.later(() -> {
      if (!over) {
        run(step);
      }
    });
  }

  /**
   * Ends a waiting or streaming request, and returns false, if the client has lost its token or a
   * required permission. Other requests continue, because they get their result soon.
   *
   * <p>Call this after reading the state and before sending it. The check then sees each revocation
   * that the log has before that state.
   */
  public boolean isStillAllowed() {
    return !mayStayOpen() || streamAccess().recheck();
  }

  boolean mayStayOpen() {
    return streamAccess != null || isWaiting();
  }

  /** Runs a step that can take milliseconds: at once, or later if the loop has many of them. */
  public void runFairly(Runnable step) {
    runFairly(loop.fairSteps(), step);
  }

  private void runFairly(FairSteps<Object> steps, Runnable step) {
    if (!steps.tryRun(step)) {
      steps.defer(connection, this::isOver, () -> run(step));
    }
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
    BodyReader.read(
        this,
        bytesMax,
        tooLarge,
        body -> {
          if (body.length() > SMALL_BODY_BYTES) {
            runFairly(loop.bodySteps(), () -> then.accept(body));
          } else {
            then.accept(body);
          }
        });
  }

  /** Throws if the request has a body. */
  public void refuseBody() {
    if (channel.bodyLength() != 0) {
      throw new ProblemException(ProblemCode.UNEXPECTED_BODY, method() + " takes no body here");
    }
  }

  /** Clears and returns the loop's shared writer. Send its text before calling this again. */
  public JsonWriter json() {
    return loop.scratch();
  }

  /** Adds a header to the response. */
  public Exchange with(CharSequence name, CharSequence value) {
    channel.putHeader(name, value);
    return this;
  }

  /** Responds with JSON, at the current revision of this node. */
  public void answer(int status, JsonWriter json) {
    answer(status, serverContext.nodeInfo().revision(), json);
  }

  /** Responds with JSON at {@code revision}. */
  public void answer(int status, long revision, JsonWriter json) {
    send(status, revision, HeaderNames.JSON, response.endLine(json));
  }

  /** Responds with {@code body}. */
  public void send(int status, long revision, CharSequence contentType, @Nullable Buffer body) {
    response.send(status, revision, contentType, body);
  }

  /** Responds without a body. */
  public void sendEmpty(int status, long revision) {
    response.send(status, revision, null, null);
  }

  /** Closes the connection after its open requests. The response announces the close. */
  public void closeAfterAnswer() {
    if (carrier == null || !carrier.batch().channel.isHeadWritten()) {
      channel.announceClose();
      connection.closeAfterAnswer();
    }
  }

  /** Ignores the unread part of the request. With HTTP/1.1, no other request can follow then. */
  void ignoreRestOfRequest() {
    if (!channel.isHttp2() && carrier == null) {
      closeAfterAnswer();
    }
  }

  /** Sets how long the leader took to commit and apply this request. */
  public void commitMillis(long millis) {
    commitMillis = millis;
  }

  public long commitMillis() {
    return commitMillis;
  }

  /** Responds with an error, and logs it if it is the server's fault. */
  public void problem(Problem problem) {
    if (!over) {
      record.failed(problem);
    }
    response.problem(problem);
  }

  /**
   * Responds with an error and ignores the rest of the request. Closes a connection of HTTP/1.1,
   * but only the stream of HTTP/2.
   */
  public void problemAndClose(Problem problem) {
    if (!over) {
      ignoreRestOfRequest();
      problem(problem);
    }
  }

  /** Called when the client has disconnected. Runs the action of {@link #onDisconnect}. */
  void disconnected() {
    if (!over) {
      over = true;
      releaseShares();
      record.disconnected();
      if (calls != null) {
        calls.disconnected();
      }
      Runnable action = onDisconnect;
      onDisconnect = null;
      if (action != null) {
        action.run();
      }
    }
  }

  /** Called when the response is complete. */
  void complete(int status) {
    over = true;
    onDisconnect = null;
    releaseShares();
    long now = serverContext.nodeInfo().nanoTime();
    connection.end(this, now);
    record.answered(status, now);
  }

  /** Gives back this request's memory, and its share in the quota of its user. */
  private void releaseShares() {
    serverContext.requestMemory().release(this);
    if (quota != null) {
      quota.requestEnded();
    }
  }

  /** Whether the method is GET or HEAD, which change nothing. */
  public boolean isRead() {
    return method().equals("GET") || method().equals("HEAD");
  }
}
