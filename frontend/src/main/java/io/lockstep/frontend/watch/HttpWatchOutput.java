package io.lockstep.frontend.watch;

import io.lockstep.frontend.request.HeaderNames;
import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.frontend.server.ResponseStream;

/** Sends a watch as the streamed response to a request. */
final class HttpWatchOutput implements WatchOutput {
  private final Exchange exchange;
  private final ResponseStream out;
  private Runnable onDrained = () -> {};

  HttpWatchOutput(Exchange exchange) {
    this.exchange = exchange;
    this.out = new ResponseStream(exchange, () -> onDrained.run());
  }

  @Override
  public void attach(Runnable drained, Runnable gone) {
    onDrained = drained;
    exchange.onDisconnect(gone);
  }

  @Override
  public void begin(WatchFormat format, long revision) {
    out.onDenied((text, reason) -> WatchFrameWriter.denied(text, format, reason));
    out.begin(
        200,
        revision,
        switch (format.kind()) {
          case EVENTS -> HeaderNames.EVENT_STREAM;
          case LINES -> HeaderNames.NDJSON;
        });
  }

  @Override
  public boolean full() {
    return out.full();
  }

  @Override
  public JsonWriter json() {
    return exchange.json();
  }

  @Override
  public void write(JsonWriter text) {
    out.write(text);
  }

  @Override
  public void write(byte[] bytes) {
    out.write(bytes);
  }

  @Override
  public void hold(long revision) {
    out.readsFrom(revision, () -> {});
    out.beginPieces();
  }

  @Override
  public void release() {
    out.readsNoState();
    out.endPieces();
  }

  @Override
  public void end() {
    out.end();
  }

  @Override
  public void abort() {
    exchange.channel().cut();
  }

  @Override
  public long nanoTime() {
    return exchange.serverContext().nodeInfo().nanoTime();
  }
}
