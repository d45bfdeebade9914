package io.lockstep.frontend.server;

import io.lockstep.frontend.connection.RequestChannel;
import io.lockstep.frontend.connection.UnsentLimit;
import io.lockstep.frontend.request.HeaderNames;
import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.frontend.request.Problem;
import io.lockstep.frontend.request.ProblemCode;
import io.lockstep.frontend.request.Problems;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Writes the response of an exchange. When the exchange is over, the methods have no effect. */
public final class Response {
  private static final int OK = 200;

  private final Exchange exchange;
  private final RequestChannel channel;
  private final NodeInfo node;
  private long errorRevision;
  private @Nullable ErrorFormat errorFormat;
  private @Nullable Consumer<Problem> problemDelegate;

  Response(Exchange exchange, RequestChannel channel, NodeInfo node) {
    this.exchange = exchange;
    this.channel = channel;
    this.node = node;
  }

  /**
   * Leaves all errors to another protocol, such as gRPC, also after the head is written. The head
   * then has none of the headers of the native API.
   *
   * @param delegate ends the response
   */
  public void delegateProblems(Consumer<Problem> delegate) {
    problemDelegate = delegate;
  }

  boolean delegatesProblems() {
    return problemDelegate != null;
  }

  /** Makes later errors report {@code revision} instead of the current revision. */
  public void errorRevision(long revision) {
    errorRevision = revision;
  }

  /** Makes later errors use the format of another API, such as etcd's. */
  public void errorsAs(ErrorFormat format) {
    errorFormat = format;
  }

  /** Adds {@code name} to {@code Vary}, because the response depends on that request header. */
  public void varies(CharSequence name) {
    String others = channel.responseHeader(HttpHeaders.VARY);
    channel.putHeader(HttpHeaders.VARY, others == null ? name : others + ", " + name);
  }

  /**
   * Ends the text with a line break, for terminals and for tools that read lines. Responses of the
   * etcd gateway have none.
   */
  Buffer endLine(JsonWriter json) {
    if (errorFormat == null) {
      json.plain("\n");
    }
    return Buffer.buffer(json.size()).appendBytes(json.array(), 0, json.size());
  }

  void send(int status, long revision, @Nullable CharSequence contentType, @Nullable Buffer body) {
    if (exchange.isOver()) {
      return;
    }
    exchange.access().requireChecked(status);
    Problem noRoom =
        body != null && exchange.isRead() ? refusalOfRead(status, body.length()) : null;
    if (noRoom != null) {
      exchange.problem(noRoom);
      return;
    }
    closeIfCutOff(status);
    askToMove(status);
    setHeaders(revision, contentType);
    channel.send(status, body);
    exchange.complete(status);
  }

  /** The error if there is no room for the response to a read; null if there is. */
  private @Nullable Problem refusalOfRead(int status, int bytes) {
    BatchCalls carrier = exchange.carrier();
    if (carrier != null) {
      return status == OK ? carrier.reserveResult(bytes) : null;
    }
    return bytes <= UnsentLimit.SMALL_BODY_BYTES || channel.hasRoom(Integer.MAX_VALUE)
        ? null
        : Problem.of(
                ProblemCode.OVERLOADED,
                "too many responses of this node are unread: retry later, or use another node")
            .retryAfter(Problems.jittered());
  }

  /** Begins a streamed response, which {@link #end} or {@link #endWithTrailers} ends. */
  public void begin(int status, long revision, CharSequence contentType) {
    exchange.access().requireChecked(status);
    setHeaders(revision, contentType);
    if (problemDelegate == null) {
      channel.putHeader(HeaderNames.ACCEL_BUFFERING, HeaderNames.NO);
    }
    askToMove(status);
    channel.begin(status);
  }

  public void end(int status) {
    if (!exchange.isOver()) {
      channel.end();
      exchange.complete(status);
    }
  }

  /**
   * Ends the response with trailers. Sends the head first, with status 200, unless it is written.
   *
   * @param recordedStatus the status for the metrics and the logs
   * @param last the last part of the body; null for none
   */
  public void endWithTrailers(
      int recordedStatus,
      long revision,
      CharSequence contentType,
      @Nullable Buffer last,
      Map<String, String> trailers) {
    if (exchange.isOver()) {
      return;
    }
    exchange.access().requireChecked(recordedStatus);
    if (!channel.isHeadWritten()) {
      setHeaders(revision, contentType);
    }
    closeIfCutOff(recordedStatus);
    channel.end(last, trailers);
    exchange.complete(recordedStatus);
  }

  /** Responds with an error. Cuts the response instead, if it has begun. */
  void problem(Problem problem) {
    if (exchange.isOver()) {
      return;
    }
    boolean begun = channel.isHeadWritten();
    if (!begun) {
      exchange.record().reported(problem.outcome());
      if (channel.isBodyPending()) {
        exchange.ignoreRestOfRequest();
      }
    }
    if (problemDelegate != null) {
      problemDelegate.accept(problem);
    } else if (begun) {
      channel.cut();
    } else {
      sendProblem(problem);
    }
  }

  private void sendProblem(Problem problem) {
    long revision = errorRevision == 0 ? node.revision() : errorRevision;
    JsonWriter json = exchange.json();
    ErrorFormat format = errorFormat;
    int status = problem.status();
    if (format == null) {
      problem.write(json, exchange.record().id(), revision, node.leader());
    } else {
      status = format.write(json, problem, exchange.identity().authorization() != null);
    }
    if (problem.retryable()) {
      long seconds = Math.max(1, (problem.retryAfterMillis() + 999) / 1_000);
      channel.putHeader(HttpHeaders.RETRY_AFTER, Long.toString(seconds));
    }
    if (problem.code() == ProblemCode.UNAUTHENTICATED) {
      channel.putHeader(HttpHeaderNames.WWW_AUTHENTICATE, "Bearer");
    }
    CharSequence contentType = format == null ? HeaderNames.PROBLEM_JSON : HeaderNames.JSON;
    send(status, revision, contentType, endLine(json));
  }

  private void askToMove(int status) {
    boolean mayAsk = status < 300 && "true".equalsIgnoreCase(channel.header(HeaderNames.MOVABLE));
    String targets = mayAsk ? node.takeMove() : null;
    if (targets != null) {
      channel.putHeader(HeaderNames.MOVE, targets);
    }
  }

  /** Behind a load balancer, only a new connection takes the retry to another node. */
  private void closeIfCutOff(int status) {
    if (status == 503 && node.hasLostLeader()) {
      exchange.closeAfterAnswer();
    }
  }

  private void setHeaders(long revision, @Nullable CharSequence contentType) {
    exchange.record().revision(revision);
    if (contentType != null) {
      channel.putHeader(HttpHeaders.CONTENT_TYPE, contentType);
    }
    if (exchange.isInBatch()) {
      // The other headers are the same for all calls, so the response of the batch has them.
      channel.putHeader(HeaderNames.REVISION, Long.toString(revision));
      channel.putHeader(HeaderNames.REQUEST_ID, exchange.record().id());
    } else if (problemDelegate == null) {
      channel.putHeader(HttpHeaders.CACHE_CONTROL, HeaderNames.NO_STORE);
      channel.putHeader(HttpHeaders.DATE, exchange.loop().date().at(node.wallMillis()));
      channel.putHeader(HeaderNames.REVISION, Long.toString(revision));
      channel.putHeader(HeaderNames.LEADER, node.leader());
      channel.putHeader(HeaderNames.NODE, node.node());
      channel.putHeader(HeaderNames.REQUEST_ID, exchange.record().id());
      ClusterCheck.addHeaders(channel, node);
    }
  }
}
