package io.lockstep.http.tree;

import io.lockstep.frontend.request.JsonBody;
import io.lockstep.frontend.request.Problem;
import io.lockstep.frontend.request.ProblemCode;
import io.lockstep.frontend.request.ProblemException;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.kv.command.TreeLimits;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.service.Coordinator;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Reads the bodies that carry nodes, within the limit of {@code --zookeeper-request-max}. */
record TreeBodies(Coordinator coordinator) {
  int dataBytesMax() {
    return coordinator.ports().requestBytesMax();
  }

  boolean isTooLarge(@Nullable Bytes data) {
    return data != null && data.length() > dataBytesMax();
  }

  /** The general limit has room for the default size of data in Base64. */
  void read(Exchange exchange, Consumer<JsonBody> then) {
    int extra = (dataBytesMax() - TreeLimits.DATA_BYTES_MAX) / 3 * 4;
    exchange.body(
        exchange.loop().options().sizes().bodyBytesMax() + extra,
        ProblemCode.BODY_TOO_LARGE,
        body -> parse(exchange, body, then));
  }

  /**
   * A body above the general limit would hold the event loop for too long, so a worker parses it.
   */
  private static void parse(Exchange exchange, Bytes body, Consumer<JsonBody> then) {
    if (body.length() <= exchange.loop().options().sizes().bodyBytesMax()) {
      then.accept(JsonBody.parse(body));
      return;
    }
    exchange
        .loop()
        .context()
        .executeBlocking(() -> JsonBody.parse(body).decodeAhead("data_base64"))
        .onComplete(parsed ->
            exchange.runOnLoop(() -> {
              if (parsed.failed()) {
                throw parsed.cause() instanceof ProblemException problem
                    ? problem
                    : new IllegalStateException(parsed.cause());
              }
              then.accept(parsed.result());
            }));
  }

  /** The field {@code data} or {@code data_base64}; null if both are absent. */
  @Nullable Bytes data(JsonBody json) {
    Bytes data = json.bytes("data", "data_base64");
    if (isTooLarge(data)) {
      throw new ProblemException(
          Problem.of(
                  ProblemCode.VALUE_TOO_LARGE,
                  "the data has more than "
                      + dataBytesMax()
                      + " bytes: raise --zookeeper-request-max")
              .with("limit", dataBytesMax()));
    }
    return data;
  }
}
