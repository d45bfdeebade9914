package io.lockstep.frontend.resource;

import io.lockstep.frontend.request.PathParameter;
import io.lockstep.frontend.request.Problem;
import io.lockstep.frontend.request.ProblemCode;
import io.lockstep.frontend.request.ProblemException;
import io.lockstep.frontend.request.Query;
import io.lockstep.frontend.request.Target;
import io.lockstep.frontend.request.Utf8;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.raft.Invariant;
import io.lockstep.raft.bytes.Bytes;
import io.vertx.core.http.HttpHeaders;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The operations at one path. Chooses one by the method and the verb of a request. The verb of a
 * POST follows the last literal colon of the path, or is the parameter {@code verb}, for clients
 * that cannot send colons.
 */
final class PathOperations {
  static final String ANY_METHOD = "*";

  private static final String VERB = "verb";

  /** A script that gets 200 from one of these verbs begins its work. */
  private static final Set<String> GRANTING_VERBS = Set.of("acquire", "campaign", "claim", "join");

  private static final int SHOWN_CHARACTERS_MAX = 32;

  /** The path up to its parameter. */
  final String start;

  final PathRules rules;

  private final boolean hasParameter;
  private final Map<String, Consumer<Exchange>> byMethod = new HashMap<>();
  private final Map<String, Consumer<Exchange>> byVerb = new LinkedHashMap<>();
  private final Set<String> allowed = new LinkedHashSet<>();

  /** Whether the parameter is the name of an object, which may also be in the query. */
  boolean hasName;

  PathOperations(String start, boolean hasParameter, PathRules rules) {
    this.start = start;
    this.hasParameter = hasParameter;
    this.rules = rules;
  }

  void addMethod(String method, Consumer<Exchange> handler) {
    for (String served : rules.methodsFor(method)) {
      Invariant.check(byMethod.put(served, handler) == null, "a method of a path has one row");
      allowed.add(served);
    }
  }

  void addVerb(String verb, Consumer<Exchange> handler) {
    Invariant.check(byVerb.put(verb, handler) == null, "a verb of a path has one row");
    if (!rules.has(PathRules.Option.SEPARATE_VERBS)) {
      allowed.add("POST");
    }
  }

  void serve(Exchange exchange) {
    Target target = exchange.target();
    exchange.parameter(new PathParameter(target, start.length(), target.path().length()));
    if (hasName && target.path().length() == start.length() && !needsVerb(exchange)) {
      takeNameFromQuery(exchange);
    }
    rules.beforeMethod().accept(exchange);
    (needsVerb(exchange) ? chooseByVerb(exchange) : chooseByMethod(exchange)).accept(exchange);
  }

  /** A browser cannot send the names "." and ".." in a path, not even with escapes. */
  private static void takeNameFromQuery(Exchange exchange) {
    Bytes name = exchange.query().base64("name_b64");
    if (name != null) {
      exchange.parameter(exchange.parameter().withValue(name));
    }
  }

  private boolean needsVerb(Exchange exchange) {
    if (byVerb.isEmpty() || !exchange.method().equals("POST")) {
      return false;
    }
    boolean eachPostHasOne = allowed.contains("POST") && !byMethod.containsKey("POST");
    return eachPostHasOne || exchange.query().has(VERB);
  }

  private Consumer<Exchange> chooseByMethod(Exchange exchange) {
    Consumer<Exchange> handler = byMethod.getOrDefault(exchange.method(), byMethod.get(ANY_METHOD));
    if (handler == null) {
      String allow = String.join(", ", allowed);
      throw notAllowed(exchange, allow, "this route supports only " + allow);
    }
    if (hasParameter && (exchange.method().equals("GET") || exchange.method().equals("HEAD"))) {
      refuseGrantingVerb(exchange);
    }
    return handler;
  }

  /**
   * Without a body, curl sends a GET, which would read a name that ends with the verb. The poll of
   * a ticket passes: its {@code Location} spells the name as the acquire did.
   */
  private void refuseGrantingVerb(Exchange exchange) {
    String path = exchange.target().path();
    int colon = path.lastIndexOf(':');
    String verb = colon < 0 ? "" : path.substring(colon + 1);
    if (GRANTING_VERBS.contains(verb)
        && byVerb.containsKey(verb)
        && !exchange.query().has("ticket")) {
      throw notAllowed(
          exchange,
          "POST",
          ":"
              + verb
              + " needs a POST, as curl sends with -X POST or -d;"
              + " a colon in a name is written %3A");
    }
  }

  private static ProblemException notAllowed(Exchange exchange, String allow, String detail) {
    exchange.with(HttpHeaders.ALLOW, allow);
    return new ProblemException(
        Problem.of(ProblemCode.METHOD_NOT_ALLOWED, detail).with("allow", allow));
  }

  private Consumer<Exchange> chooseByVerb(Exchange exchange) {
    String verb = Objects.requireNonNullElse(readVerb(exchange), "");
    rules.beforeVerb().accept(exchange);
    Consumer<Exchange> handler = byVerb.get(verb);
    if (handler == null) {
      throw new ProblemException(ProblemCode.UNKNOWN_VERB, describeUnknown(verb));
    }
    return handler;
  }

  /** Also cuts the verb off the parameter of the path. */
  private @Nullable String readVerb(Exchange exchange) {
    Target target = exchange.target();
    String inQuery = exchange.query().text(VERB);
    int colon = target.path().lastIndexOf(':');
    if (colon >= 0 && inQuery != null) {
      throw Query.bad(
          VERB,
          "and a verb in the path exclude each other: send only one; a colon in a name is written"
              + " %3A");
    }
    if (colon >= 0 && hasParameter) {
      exchange.parameter(new PathParameter(target, start.length(), colon));
    }
    exchange.parameter().bytes(); // Refuses an invalid encoding before an unknown verb.
    return colon < 0 ? inQuery : target.text(colon + 1, target.path().length());
  }

  private String describeUnknown(String verb) {
    if (verb.isEmpty()) {
      return "a POST here ends with a verb: :" + String.join(", :", byVerb.keySet());
    }
    return "there is no verb '"
        + Utf8.printable(verb.substring(0, Math.min(verb.length(), SHOWN_CHARACTERS_MAX)))
        + "' here, only "
        + String.join(", ", byVerb.keySet())
        + "; a colon in a name is written %3A";
  }
}
