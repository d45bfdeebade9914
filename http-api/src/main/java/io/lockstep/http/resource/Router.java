package io.lockstep.http.resource;

import io.lockstep.http.request.Problem;
import io.lockstep.http.request.ProblemCode;
import io.lockstep.http.server.ClusterCheck;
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

  private record Protocol(Predicate<Exchange> accepts, Resource resource) {}

  private final List<Route> routes = new ArrayList<>();
  private final List<Protocol> protocols = new ArrayList<>();

  /** Routes the requests of another protocol, such as gRPC, whatever their path. */
  public Router protocol(Predicate<Exchange> accepts, Resource resource) {
    protocols.add(new Protocol(accepts, resource));
    return this;
  }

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
    for (Protocol protocol : protocols) {
      if (protocol.accepts().test(exchange)) {
        serve(exchange, protocol.resource());
        return;
      }
    }
    ClusterCheck.requireCluster(exchange);
    String path = exchange.target().path();
    for (Route route : routes) {
      if (route.matches(path)) {
        serve(exchange, route.resource());
        return;
      }
    }
    exchange.problem(
        Problem.of(
            ProblemCode.NO_SUCH_ROUTE, "nothing is served at this path; /docs shows what is"));
  }

  private static void serve(Exchange exchange, Resource resource) {
    if (!exchange.isRead()) {
      resource.unsupportedHeaders().check(exchange);
    }
    if (resource.isPublic()) {
      exchange.access().allowAlways();
    }
    resource.serve(exchange);
  }
}
