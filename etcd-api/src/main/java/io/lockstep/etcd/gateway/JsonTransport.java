package io.lockstep.etcd.gateway;

import com.google.protobuf.Message;
import io.lockstep.etcd.EtcdError;
import io.lockstep.etcd.EtcdMethod;
import io.lockstep.etcd.EtcdService;
import io.lockstep.etcd.RequestStream;
import io.lockstep.etcd.Transport;
import io.lockstep.etcd.proto.AlarmResponse;
import io.lockstep.frontend.request.HeaderNames;
import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.frontend.server.ResponseStream;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * One call of the JSON gateway. The body has all requests, so a client cannot send more of them
 * later. Each response of a stream is a single line of JSON in its own HTTP chunk, because clients
 * parse the stream chunk by chunk. Runs only on the call's event loop.
 */
final class JsonTransport implements Transport {
  private final Exchange exchange;
  private final EtcdMethod method;
  private final boolean isStream;

  /** The requests that the operation has not received yet. */
  private final Queue<Message> requests;

  /** The receiver of the requests; null once it has received all. */
  private @Nullable RequestStream receiver;

  private boolean paused;
  private @Nullable ResponseStream out;

  /** The writer of the message that is being sent in parts; null if there is none. */
  private ProtoJsonWriter.@Nullable Parts parts;

  JsonTransport(Exchange exchange, EtcdMethod method, List<Message> requests) {
    this.exchange = exchange;
    this.method = method;
    this.isStream = method.kind() != EtcdMethod.Kind.UNARY;
    this.requests = new ArrayDeque<>(requests);
  }

  void start(EtcdService service) {
    receiver = service.start(method, exchange, this);
    passRequests();
  }

  private void passRequests() {
    while (!paused && receiver != null) {
      RequestStream current = receiver;
      Message request = requests.poll();
      if (request == null) {
        receiver = null;
        current.end();
      } else {
        current.accept(request);
      }
    }
  }

  @Override
  public boolean prefersWholeMessages() {
    return true;
  }

  @Override
  public void pauseRequests() {
    paused = true;
  }

  @Override
  public void resumeRequests() {
    if (paused) {
      paused = false;
      exchange.later(this::passRequests);
    }
  }

  @Override
  public void respond(long revision, Message response) {
    JsonWriter json = exchange.json();
    // The gateway follows etcd 3.4, which sends no header with alarms.
    ProtoJsonWriter.write(
        json,
        response instanceof AlarmResponse alarms
            ? alarms.toBuilder().clearHeader().build()
            : response);
    exchange.answer(200, revision, json);
  }

  @Override
  public void fail(EtcdError error) {
    if (out == null) {
      refuse(exchange, error);
    } else if (!isStream || parts != null) {
      exchange.channel().cut();
    } else {
      JsonWriter json = exchange.json();
      writeStreamError(json, error);
      out.write(json);
      out.end();
    }
  }

  @Override
  public ResponseStream begin(long revision, Runnable drained) {
    ResponseStream stream = new ResponseStream(exchange, drained);
    if (isStream) {
      stream.onDenied((json, reason) -> writeStreamError(json, EtcdError.of(reason)));
    }
    stream.begin(200, revision, HeaderNames.JSON);
    out = stream;
    return stream;
  }

  @Override
  public int send(Message message) {
    JsonWriter json = exchange.json().begin().name("result");
    ProtoJsonWriter.write(json, message);
    return write(json.end().plain("\n"));
  }

  @Override
  public void beginParts(int size) {
    parts = new ProtoJsonWriter.Parts();
    if (isStream) {
      write(exchange.json().begin().name("result"));
    }
  }

  @Override
  public int sendPart(Message part) {
    JsonWriter json = exchange.json();
    Objects.requireNonNull(parts).write(json, part);
    return write(json);
  }

  @Override
  public void endParts() {
    JsonWriter json = exchange.json();
    Objects.requireNonNull(parts).end(json);
    parts = null;
    write(isStream ? json.end().plain("\n") : json);
  }

  @Override
  public void end() {
    Objects.requireNonNull(out).end();
  }

  private int write(JsonWriter json) {
    int size = json.size();
    Objects.requireNonNull(out).write(json);
    return size;
  }

  /** Responds with an error, before any other response. */
  static void refuse(Exchange exchange, EtcdError error) {
    JsonWriter json = exchange.json();
    writeError(json, error);
    exchange.answer(error.status(), json);
  }

  /**
   * Writes the body of an error response. The message appears twice, because some client versions
   * read the field {@code error} and others read {@code message}.
   */
  static void writeError(JsonWriter json, EtcdError error) {
    json.begin()
        .field("error", error.message())
        .field("message", error.message())
        .field("code", error.code())
        .end();
  }

  /** Writes an error as the last message of a stream. */
  private static void writeStreamError(JsonWriter json, EtcdError error) {
    json.begin()
        .name("error")
        .begin()
        .field("grpc_code", error.code())
        .field("http_code", error.status())
        .field("message", error.message())
        .field("http_status", HttpResponseStatus.valueOf(error.status()).reasonPhrase())
        .end()
        .end()
        .plain("\n");
  }

  @Override
  public boolean hasRetryingClients() {
    return false;
  }
}
