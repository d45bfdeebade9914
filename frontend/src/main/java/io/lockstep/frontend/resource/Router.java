package io.lockstep.frontend.resource;

import io.lockstep.frontend.request.ProblemCode;
import io.lockstep.frontend.request.ProblemException;
import io.lockstep.frontend.resource.PathRules.Option;
import io.lockstep.frontend.server.ClusterCheck;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.raft.Invariant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds the handler of a request. Paths with a parameter are tried in the order of their rows, so
 * add the busiest first. Must not change once it is in use.
 */
public final class Router {
  private static final Pattern ROW =
      Pattern.compile(
          "(?<method>\\S+) (?<start>[^{*:]+)(?<parameter>\\{\\w+}|\\*)?(:(?<verb>.+))?");
  private static final Set<String> NAMES = Set.of("{name}", "{group}");
  private static final Pattern WILDCARD = Pattern.compile("/?\\*$");

  private record Protocol(Predicate<Exchange> accepts, Consumer<Exchange> handler) {}

  private final Map<String, PathOperations> exact = new HashMap<>();
  private final Map<String, PathOperations> prefixes = new LinkedHashMap<>();
  private final List<Protocol> protocols = new ArrayList<>();
  private final List<String> rows = new ArrayList<>();
  private Predicate<Exchange> redirect = _ -> false;

  /** {@code redirect} may send a client to the leader, and returns whether it has done so. */
  public void redirectWith(Predicate<Exchange> redirect) {
    this.redirect = redirect;
  }

  /** Routes the requests of another protocol, such as gRPC, whatever their path. */
  public void protocol(Predicate<Exchange> accepts, Consumer<Exchange> handler) {
    protocols.add(new Protocol(accepts, handler));
  }

  /** As {@link #addBatchable}, for an operation that a batch cannot carry. */
  public Router add(String row, PathRules rules, Consumer<Exchange> handler) {
    return addBatchable(
        row,
        rules,
        exchange -> {
          exchange.refuseInBatch("this operation");
          handler.accept(exchange);
        });
  }

  /**
   * Adds an operation that may also be a call in a batch. If a request would wait, stream, or
   * change something with a large response, its handler calls {@link Exchange#refuseInBatch}.
   *
   * @param row the method, the path and the verb, as in {@code POST /v1/locks/{name}:acquire}. The
   *     row is also the label in metrics and logs. The parameter {@code *} does not appear in the
   *     label. The method {@code *} matches all methods, and sets no label
   * @param rules the same object for all rows of a path
   * @param handler responds now or later, or throws {@link ProblemException}
   */
  public Router addBatchable(String row, PathRules rules, Consumer<Exchange> handler) {
    Matcher parts = ROW.matcher(row);
    Invariant.check(parts.matches(), "a row has a method and a path");
    String method = parts.group("method");
    String start = parts.group("start");
    String verb = parts.group("verb");
    boolean hasParameter = parts.group("parameter") != null;
    Consumer<Exchange> labelled =
        method.equals(PathOperations.ANY_METHOD) ? handler : withLabel(row, handler);
    if (verb == null) {
      path(start, hasParameter, rules).addMethod(method, labelled);
    } else if (hasParameter) {
      path(start, true, rules).addVerb(verb, labelled);
    } else {
      addVerbOfCollection(start, verb, rules, labelled);
    }
    if (NAMES.contains(String.valueOf(parts.group("parameter")))) {
      path(start, true, rules).hasName = true;
    }
    rows.add(row);
    return this;
  }

  /** Serves both {@code /v1/leases:renew} and {@code /v1/leases?verb=renew}. */
  private void addVerbOfCollection(
      String start, String verb, PathRules rules, Consumer<Exchange> handler) {
    PathOperations collection =
        exact.computeIfAbsent(start, _ -> new PathOperations(start, false, rules));
    collection.addVerb(verb, rules.beforeMethod().andThen(handler));
    PathOperations withVerb = path(start + ":" + verb, false, rules);
    if (collection.rules.has(Option.SEPARATE_VERBS)) {
      withVerb.addMethod("POST", handler);
    } else {
      withVerb.addVerb(verb, handler);
    }
  }

  private PathOperations path(String start, boolean hasParameter, PathRules rules) {
    PathOperations path =
        (hasParameter ? prefixes : exact)
            .computeIfAbsent(start, _ -> new PathOperations(start, hasParameter, rules));
    Invariant.check(path.rules.equals(rules), "all rows of a path have the same rules");
    return path;
  }

  private static Consumer<Exchange> withLabel(String row, Consumer<Exchange> handler) {
    String label = WILDCARD.matcher(row).replaceFirst("");
    return exchange -> {
      exchange.record().route(label);
      handler.accept(exchange);
    };
  }

  /** The rows in the order in which they were added. */
  public List<String> rows() {
    return List.copyOf(rows);
  }

  public void serve(Exchange exchange) {
    for (Protocol protocol : protocols) {
      if (!exchange.isInBatch() && protocol.accepts().test(exchange)) {
        UnsupportedHeaders.CONDITIONS.check(exchange);
        protocol.handler().accept(exchange);
        return;
      }
    }
    ClusterCheck.requireCluster(exchange);
    PathOperations path = find(exchange.target().path());
    path.rules.headers().check(exchange);
    if (path.rules.has(Option.PUBLIC)) {
      exchange.access().allowAlways();
    }
    if (path.rules.has(Option.LOCAL) || !redirect.test(exchange)) {
      path.serve(exchange);
    }
  }

  private PathOperations find(String rawPath) {
    PathOperations found = exact.get(rawPath);
    if (found != null) {
      return found;
    }
    for (PathOperations path : prefixes.values()) {
      if (rawPath.startsWith(path.start)) {
        return path;
      }
    }
    throw new ProblemException(
        ProblemCode.NO_SUCH_ROUTE, "nothing is served at this path; /docs shows what is");
  }
}
