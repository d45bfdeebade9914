package io.lockstep.http;

import io.lockstep.frontend.dispatch.RecoveryGate;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.http.batch.Batch;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The requests that a node serves while it loads a snapshot: those about the node itself, and the
 * renewals, releases and deletes, which the leader answers. Each call in a batch is judged alone.
 */
final class KeylessRequests {
  private static final List<String> VERBS = List.of("renew", "release", "resign", "done");
  private static final List<String> DELETES_THAT_READ =
      List.of("/v1/cluster/", "/v1/tree/nodes", "/v1/tree/subtrees");

  private KeylessRequests() {}

  static boolean contains(Exchange exchange) {
    String path = exchange.target().path();
    if (!path.startsWith("/v1/")) {
      return false;
    }
    return switch (exchange.method()) {
      case "GET", "HEAD" -> RecoveryGate.STATUS_PATHS.contains(path);
      case "DELETE" -> DELETES_THAT_READ.stream().noneMatch(path::startsWith);
      case "POST" ->
          path.equals(Batch.PATH)
              || path.startsWith("/v1/touch")
              || hasVerb(path, exchange.target().rawQuery());
      default -> false;
    };
  }

  private static boolean hasVerb(String path, @Nullable String query) {
    List<String> parameters = List.of(Objects.requireNonNullElse(query, "").split("&"));
    return VERBS.stream()
        .anyMatch(verb -> path.endsWith(":" + verb) || parameters.contains("verb=" + verb));
  }
}
