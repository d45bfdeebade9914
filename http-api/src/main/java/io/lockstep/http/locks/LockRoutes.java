package io.lockstep.http.locks;

import io.lockstep.http.server.Exchange;
import io.lockstep.kv.command.LockName;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;

/** The routes of one kind of lock, each with its handler. */
final class LockRoutes {
  private final Map<String, Handler> handlers = new LinkedHashMap<>();

  /** Serves the requests of one route. */
  interface Handler {
    /** Serves a request. {@code path} is the raw path of the request without the verb. */
    void serve(Exchange exchange, LockName name, String path);
  }

  /**
   * Adds a route.
   *
   * @param route the method and the path, with a placeholder for the name. It is also the route's
   *     label in the metrics
   */
  LockRoutes route(String route, Handler handler) {
    handlers.put(route, handler);
    return this;
  }

  /** Adds a route whose handler does not need the path. */
  LockRoutes route(String route, BiConsumer<Exchange, LockName> handler) {
    return route(route, (exchange, name, path) -> handler.accept(exchange, name));
  }

  boolean has(String route) {
    return handlers.containsKey(route);
  }

  /** Records {@code route} as the request's metrics label, and returns the route's handler. */
  Handler select(Exchange exchange, String route) {
    exchange.route(route);
    return Objects.requireNonNull(handlers.get(route), route);
  }

  /** The verbs of all POST routes, in the order in which they were added. */
  String[] verbs() {
    return handlers.keySet().stream()
        .filter(route -> route.startsWith("POST "))
        .map(route -> route.substring(route.lastIndexOf(':') + 1))
        .toArray(String[]::new);
  }
}
