package io.lockstep.http.etcd;

import io.lockstep.http.request.HeaderNames;
import io.lockstep.http.request.JsonWriter;
import io.lockstep.http.server.ResponseStream;

/**
 * A streamed response. Each message is a single line of JSON in its own HTTP chunk, because clients
 * parse the stream chunk by chunk. Runs only on the request's event loop.
 */
final class EtcdStream {
  private final EtcdCall call;
  private final ResponseStream out;

  /**
   * Creates a stream. It calls {@code drained} when it was {@link #full} and the client has since
   * read enough to receive more messages.
   */
  EtcdStream(EtcdCall call, Runnable drained) {
    this.call = call;
    this.out = new ResponseStream(call.exchange(), drained);
    out.onDenied((json, reason) -> write(json, EtcdError.of(reason)));
  }

  void begin(long revision) {
    out.begin(200, revision, HeaderNames.JSON);
  }

  /** Starts a message with its header. The header has no revision if {@code revision} is 0. */
  JsonWriter message(long revision) {
    JsonWriter json = call.exchange().json().begin().name("result").begin();
    call.node().header(json, revision);
    return json;
  }

  /** Closes and sends a message. Returns its size in bytes. */
  int send(JsonWriter message) {
    out.write(message.end().end().plain("\n"));
    return message.size();
  }

  /** Sends an error and ends the stream. */
  void fail(EtcdError error) {
    JsonWriter json = call.exchange().json();
    write(json, error);
    out.write(json);
    out.end();
  }

  private static void write(JsonWriter json, EtcdError error) {
    error.writeToStream(json);
    json.plain("\n");
  }

  /** Whether the send buffer is full, so that the sender must wait for the client to read. */
  boolean full() {
    return out.full();
  }

  void end() {
    out.end();
  }
}
