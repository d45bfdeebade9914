package io.lockstep.http.resource;

import io.lockstep.http.request.Problem;
import io.lockstep.http.request.ProblemCode;
import io.lockstep.http.server.Exchange;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * Finds the resource of a raw path. Prefixes are tried in the order in which they were added: add
 * the busiest first. Must not change once it is in use.
 */
public final class Router {
  private record Route(String path, boolean prefix, Resource resource) {
    boolean matches(String rawPath) {
      return prefix ? rawPath.startsWith(path) : rawPath.equals(path);
    }
  }

  private final List<Route> routes = new ArrayList<>();

  /** Routes all paths that start with {@code prefix} to {@code resource}. */
  public Router prefix(String prefix, Resource resource) {
    routes.add(new Route(prefix, true, resource));
    return this;
  }

  /** Routes exactly {@code path} to {@code resource}. */
  public Router exact(String path, Resource resource) {
    routes.add(new Route(path, false, resource));
    return this;
  }

  /** Replaces the resource of each existing route whose path matches {@code chosen}. */
  public void wrap(Predicate<String> chosen, UnaryOperator<Resource> wrapper) {
    routes.replaceAll(
        route ->
            chosen.test(route.path())
                ? new Route(route.path(), route.prefix(), wrapper.apply(route.resource()))
                : route);
  }

  public void serve(Exchange exchange) {
    String path = exchange.target().path();
    for (Route route : routes) {
      if (route.matches(path)) {
        if (!exchange.isRead()) {
          route.resource().unsupportedHeaders().check(exchange);
        }
        if (route.resource().isPublic()) {
          exchange.access().allowAlways();
        }
        route.resource().serve(exchange);
        return;
      }
    }
    exchange.problem(
        Problem.of(
            ProblemCode.NO_SUCH_ROUTE, "nothing is served at this path; /docs shows what is"));
  }
}
