package io.lockstep.http;

import io.lockstep.frontend.request.Problem;
import io.lockstep.frontend.request.ProblemCode;
import io.lockstep.frontend.request.RequestOutcome;
import io.lockstep.frontend.server.Exchange;
import io.vertx.core.buffer.Buffer;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/**
 * A file that is read at its first request, on a worker thread, and then kept in memory. Owned by
 * one event loop.
 */
final class StaticFile {
  private final String contentType;
  private final Callable<byte[]> source;
  private @Nullable Buffer content;

  StaticFile(String contentType, Callable<byte[]> source) {
    this.contentType = contentType;
    this.source = source;
  }

  void send(Exchange exchange) {
    Buffer cached = content;
    if (cached != null) {
      respond(exchange, cached);
      return;
    }
    exchange
        .loop()
        .context()
        .executeBlocking(source, false)
        .onSuccess(bytes -> {
          Buffer buffer = Buffer.buffer(bytes);
          content = buffer;
          respond(exchange, buffer);
        })
        .onFailure(failure ->
            exchange.problem(
                Problem.of(ProblemCode.INTERNAL, "the page could not be read")
                    .withOutcome(RequestOutcome.NOT_APPLIED)));
  }

  private void respond(Exchange exchange, Buffer bytes) {
    exchange.send(200, exchange.serverContext().nodeInfo().revision(), contentType, bytes);
  }
}
