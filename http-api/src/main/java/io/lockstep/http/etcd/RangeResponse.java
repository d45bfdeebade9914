package io.lockstep.http.etcd;

import io.lockstep.http.request.HeaderNames;
import io.lockstep.http.request.JsonWriter;
import io.lockstep.http.server.Exchange;
import io.lockstep.http.server.ResponseStream;
import io.lockstep.kv.command.KeyRecord;
import io.lockstep.kv.command.Result.RecordsFound;
import io.lockstep.raft.bytes.Bytes;
import io.vertx.core.Vertx;
import java.util.Base64;
import java.util.List;

/**
 * The response to a range request. A large response is written in pieces while the client reads it.
 * So it does not block the event loop, and the complete JSON text is never in memory. Runs only on
 * the request's event loop.
 */
final class RangeResponse {
  private static final int PIECE_BYTES = 64 << 10;

  /**
   * The size of the parts into which a large value is split. It is a multiple of three, so that the
   * base64 encodings of the parts have no padding and can be concatenated.
   */
  private static final int VALUE_PART_BYTES = 48 << 10;

  /** The interval between attempts to reserve memory for the response. */
  private static final long RETRY_MILLIS = 20;

  private final EtcdCall call;
  private final long revision;
  private final RecordsFound found;
  private final List<KeyRecord> records;
  private final long bytes;
  private final ResponseStream out;
  private int next;

  /** How many bytes of the next record's value were sent. */
  private int valueSent;

  private RangeResponse(EtcdCall call, long revision, RecordsFound found, long bytes) {
    this.call = call;
    this.bytes = bytes;
    this.revision = revision;
    this.found = found;
    this.records = found.records();
    this.out = new ResponseStream(call.exchange(), this::sendPiece);
  }

  /**
   * The result of a range request.
   *
   * @param bytes the size of the records in memory
   */
  record Found(RecordsFound records, long bytes) {

    static Found of(RecordsFound records) {
      long bytes = 0;
      for (KeyRecord record : records.records()) {
        bytes += record.weightBytes();
      }
      return new Found(records, bytes);
    }
  }

  /** Responds with the keys that were found at {@code revision}. */
  static void send(EtcdCall call, long revision, Found found) {
    if (found.bytes() <= PIECE_BYTES) {
      JsonWriter json = call.begin(revision);
      EtcdRange.write(json, found.records());
      call.end(json, revision);
    } else {
      new RangeResponse(call, revision, found.records(), found.bytes())
          .startBy(call.exchange().deadlineNanos(0));
    }
  }

  /**
   * Starts sending as soon as memory can be reserved. Refuses the request if that does not happen
   * by {@code deadlineNanos}.
   */
  private void startBy(long deadlineNanos) {
    Exchange exchange = call.exchange();
    if (exchange.isOver()) {
      return;
    }
    if (call.node().largeResponses().reserve(bytes)) {
      start();
    } else if (exchange.serverContext().nodeInfo().nanoTime() - deadlineNanos >= 0) {
      call.refuse(EtcdError.TOO_MANY_REQUESTS);
    } else {
      Vertx vertx = exchange.loop().context().owner();
      vertx.setTimer(RETRY_MILLIS, timer -> exchange.run(() -> startBy(deadlineNanos)));
    }
  }

  private void start() {
    call.exchange().onDisconnect(this::release);
    call.exchange().waitForClients();
    out.begin(200, revision, HeaderNames.JSON);
    out.write(call.begin(revision).name("kvs").beginArray());
    sendPiece();
  }

  /** Sends one piece, then lets the event loop serve other clients before it sends the next. */
  private void sendPiece() {
    if (out.full()) {
      return;
    }
    JsonWriter json = call.exchange().json();
    writePiece(json);
    boolean last = next == records.size();
    if (last) {
      EtcdRange.writeCount(json.endArray(), found);
      json.end();
    }
    out.write(json);
    if (last) {
      out.end();
      release();
    } else {
      call.exchange().later(this::sendPiece);
    }
  }

  private void release() {
    call.node().largeResponses().release(bytes);
  }

  private void writePiece(JsonWriter json) {
    while (next < records.size() && json.size() < PIECE_BYTES) {
      KeyRecord record = records.get(next);
      if (valueSent == 0 && next > 0) {
        json.plain(",");
      }
      if (record.value().length() > VALUE_PART_BYTES) {
        writePart(json, record);
      } else {
        ProtoJsonWriter.key(json, record);
        next++;
      }
    }
  }

  /** Writes the next part of a key with a large value. */
  private void writePart(JsonWriter json, KeyRecord record) {
    if (valueSent == 0) {
      ProtoJsonWriter.beginKey(json, record);
      json.name("value").plain("\"");
    }
    Bytes value = record.value();
    int end = Math.min(value.length(), valueSent + VALUE_PART_BYTES);
    byte[] part = value.slice(valueSent, end).toArray();
    json.plain(Base64.getEncoder().encodeToString(part));
    valueSent = end;
    if (end == value.length()) {
      json.plain("\"");
      if (record.meta().lease() != null) {
        ProtoJsonWriter.lease(json.plain(","), record);
      }
      json.end();
      valueSent = 0;
      next++;
    }
  }
}
