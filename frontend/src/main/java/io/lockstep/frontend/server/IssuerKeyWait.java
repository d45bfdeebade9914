package io.lockstep.frontend.server;

import io.lockstep.frontend.auth.BearerToken;
import io.lockstep.frontend.auth.TokenVerifier;
import io.vertx.core.Future;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Delays a request while the node fetches the key that signed its token. So the first request after
 * a start of the node, or after a rotation of the issuer's keys, is not refused.
 */
final class IssuerKeyWait {
  private IssuerKeyWait() {}

  /**
   * Runs {@code then} at once, or when the fetch has ended, or after half of the request's timeout.
   * Call this before the body is read.
   *
   * @param tokens null if there is no external issuer
   */
  static void run(Exchange exchange, @Nullable TokenVerifier tokens, Runnable then) {
    String header = tokens == null ? null : exchange.identity().authorization();
    String token = header == null ? null : BearerToken.textOf(header);
    CompletionStage<?> fetch =
        tokens == null || token == null ? null : tokens.fetchMissingKey(token);
    if (fetch == null) {
      then.run();
      return;
    }
    long leftNanos = exchange.deadlineNanos(0) - exchange.serverContext().nodeInfo().nanoTime();
    exchange.pauseBody();
    Future.fromCompletionStage(fetch, exchange.loop().context())
        .timeout(Math.max(1, TimeUnit.NANOSECONDS.toMillis(leftNanos / 2)), TimeUnit.MILLISECONDS)
        .onComplete(_ -> {
          if (!exchange.isOver()) {
            exchange.run(then);
          }
          exchange.resumeBody();
        });
  }
}
