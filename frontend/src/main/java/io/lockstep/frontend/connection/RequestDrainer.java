package io.lockstep.frontend.connection;

import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;
import java.util.concurrent.TimeUnit;

/**
 * Reads and drops the rest of a request that has already been answered. Many clients read the
 * response only after they have sent everything. If the connection closed earlier, it would be
 * reset, and the response lost. The drainer stops at the end of the request, or earlier if the
 * client sends too much, takes too long, or sends nothing.
 */
final class RequestDrainer {
  static final long BYTES_MAX = 128L << 20;
  private static final long CHECK_MILLIS = 1_000;
  private static final long CHECKS_MAX = TimeUnit.SECONDS.toMillis(30) / CHECK_MILLIS;
  private static final int SILENT_CHECKS_MAX = 2;

  private final Vertx vertx;
  private final HttpServerRequest request;
  private final Runnable whenDone;
  private long bytes;
  private long bytesAtCheck;
  private int checks;
  private int silentChecks;
  private boolean done;

  /**
   * Creates a drainer.
   *
   * @param whenDone called once, at the end
   */
  RequestDrainer(Vertx vertx, HttpServerRequest request, Runnable whenDone) {
    this.vertx = vertx;
    this.request = request;
    this.whenDone = whenDone;
  }

  void start() {
    request
        .handler(chunk -> {
          bytes += chunk.length();
          if (bytes > BYTES_MAX) {
            end();
          }
        })
        .endHandler(nothing -> end())
        .exceptionHandler(broken -> end());
    vertx.setTimer(CHECK_MILLIS, timer -> check());
  }

  private void check() {
    if (done) {
      return;
    }
    checks++;
    silentChecks = bytes == bytesAtCheck ? silentChecks + 1 : 0;
    bytesAtCheck = bytes;
    if (checks == CHECKS_MAX || silentChecks == SILENT_CHECKS_MAX) {
      end();
    } else {
      vertx.setTimer(CHECK_MILLIS, timer -> check());
    }
  }

  private void end() {
    if (!done) {
      done = true;
      whenDone.run();
    }
  }
}
