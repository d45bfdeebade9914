package io.lockstep.frontend.resource;

import io.lockstep.frontend.server.Exchange;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The rules for all operations at a path. The router applies them before it calls a handler.
 *
 * @param beforeMethod a check whose refusal precedes that of an unknown method
 * @param beforeVerb a check whose refusal precedes that of an unknown verb
 */
public record PathRules(
    Set<Option> options,
    UnsupportedHeaders headers,
    Consumer<Exchange> beforeMethod,
    Consumer<Exchange> beforeVerb) {
  /** The handlers check the header {@code Accept}. */
  public static final PathRules DEFAULT =
      new PathRules(Set.of(), UnsupportedHeaders.CONDITIONS, _ -> {}, _ -> {});

  /** The client must accept JSON. */
  public static final PathRules JSON = DEFAULT.beforeMethod(AcceptHeader::json);

  /** For the paths of another protocol, whose handler makes all checks. */
  public static final PathRules NONE =
      DEFAULT.with(Option.LOCAL).refusing(UnsupportedHeaders.NOTHING);

  /** A difference from the usual rules. */
  public enum Option {
    /** Every client may use the path, even without credentials. */
    PUBLIC,
    /**
     * The path has no parameter {@code redirect}: it does not need the leader, or would burden it,
     * as watches and backups do.
     */
    LOCAL,
    /** The row for GET does not serve HEAD. */
    NO_HEAD,
    /** The row for GET also serves OPTIONS, which HAProxy sends for its health checks. */
    HEALTH_CHECK,
    /**
     * Each verb is a path of its own. The path without a verb accepts {@code ?verb}, but does not
     * list POST among its methods.
     */
    SEPARATE_VERBS
  }

  public PathRules with(Option first, Option... others) {
    Set<Option> all = EnumSet.of(first, others);
    all.addAll(options);
    return new PathRules(all, headers, beforeMethod, beforeVerb);
  }

  public PathRules refusing(UnsupportedHeaders unsupported) {
    return new PathRules(options, unsupported, beforeMethod, beforeVerb);
  }

  /** Adds a check after the present ones. */
  public PathRules beforeMethod(Consumer<Exchange> check) {
    return new PathRules(options, headers, beforeMethod.andThen(check), beforeVerb);
  }

  /** Adds a check after the present ones. */
  public PathRules beforeVerb(Consumer<Exchange> check) {
    return new PathRules(options, headers, beforeMethod, beforeVerb.andThen(check));
  }

  boolean has(Option option) {
    return options.contains(option);
  }

  /** The methods that a row with {@code method} serves. */
  List<String> methodsFor(String method) {
    if (!method.equals("GET") || has(Option.NO_HEAD)) {
      return List.of(method);
    }
    return has(Option.HEALTH_CHECK) ? List.of("GET", "HEAD", "OPTIONS") : List.of("GET", "HEAD");
  }
}
