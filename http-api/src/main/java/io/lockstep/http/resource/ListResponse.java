package io.lockstep.http.resource;

import io.lockstep.frontend.request.HeaderNames;
import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.frontend.server.ResponseStream;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import java.util.Queue;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * A JSON response with lists that have no pages. A large one is written in pieces while the client
 * reads it, so it neither holds the event loop nor is ever in memory as a whole. Owned by the
 * exchange's loop.
 */
public final class ListResponse {
  private static final int PIECE_BYTES = 64 << 10;

  private final Exchange exchange;
  private final long revision;
  private final JsonWriter json = new JsonWriter(512);
  private final ResponseStream out;

  /** Each part writes a little with each call, and returns whether it has more to write. */
  private final Queue<Predicate<JsonWriter>> parts = new ArrayDeque<>();

  /** Creates a response with status 200 that was read at {@code revision}. */
  public ListResponse(Exchange exchange, long revision) {
    this.exchange = exchange;
    this.revision = revision;
    this.out = new ResponseStream(exchange, this::sendPiece);
  }

  /** Appends a short text. */
  public ListResponse then(Consumer<JsonWriter> text) {
    parts.add(writer -> {
      text.accept(writer);
      return false;
    });
    return this;
  }

  /** Appends a field with an array of {@code items}. */
  public <T> ListResponse list(String name, List<T> items, BiConsumer<JsonWriter, T> item) {
    Iterator<T> remaining = items.iterator();
    then(writer -> writer.name(name).beginArray());
    parts.add(writer -> {
      if (remaining.hasNext()) {
        item.accept(writer, remaining.next());
      }
      return remaining.hasNext();
    });
    return then(JsonWriter::endArray);
  }

  /** Sends the response. The parts must form one JSON value. */
  public void send() {
    fill();
    if (parts.isEmpty()) {
      exchange.answer(200, revision, json);
      return;
    }
    out.begin(200, revision, HeaderNames.JSON);
    if (exchange.method().equals("HEAD")) {
      out.end();
    } else {
      out.readsFrom(revision, () -> {});
      sendPiece();
    }
  }

  private void fill() {
    while (!parts.isEmpty() && json.size() < PIECE_BYTES) {
      if (!parts.element().test(json)) {
        parts.remove();
      }
    }
  }

  private void sendPiece() {
    if (out.full()) {
      return;
    }
    fill();
    out.write(parts.isEmpty() ? json.plain("\n") : json);
    json.removeWritten();
    if (parts.isEmpty()) {
      out.end();
    } else {
      exchange.later(this::sendPiece);
    }
  }
}
