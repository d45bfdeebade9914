package io.lockstep.http.resource;

import io.lockstep.http.request.Problem;
import io.lockstep.http.request.ProblemCode;
import io.lockstep.http.request.ProblemException;
import io.lockstep.http.request.Query;
import io.lockstep.http.request.Target;
import io.lockstep.http.request.Utf8;
import io.lockstep.http.server.Exchange;
import io.lockstep.raft.bytes.Bytes;

/**
 * The name and the verb of a POST, such as {@code jobs} and {@code acquire} in {@code
 * /v1/locks/jobs:acquire}. The verb follows the last literal colon of the raw path, or is the
 * parameter {@code verb}. The verb is empty if the request has neither.
 *
 * @param name the decoded name
 * @param path the raw path, without the verb
 */
public record PathVerb(Bytes name, String verb, String path) {
  private static final String PARAMETER = "verb";

  /** Splits the path after {@code prefix}. */
  public static PathVerb of(Exchange exchange, String prefix) {
    Target target = exchange.target();
    String parameter = exchange.query().text(PARAMETER);
    int colon = target.path().lastIndexOf(':');
    if (parameter != null) {
      if (colon >= prefix.length()) {
        throw givenTwice();
      }
      return new PathVerb(target.bytesFrom(prefix.length()), parameter, target.path());
    }
    if (colon < prefix.length()) {
      return new PathVerb(target.bytesFrom(prefix.length()), "", target.path());
    }
    return new PathVerb(
        target.bytes(prefix.length(), colon),
        target.text(colon + 1, target.path().length()),
        target.path().substring(0, colon));
  }

  /**
   * Checks the verb on a route whose path contains no name. Throws unless the verb is {@code only}.
   *
   * @param plain the path of the route without a verb
   */
  public static void require(Exchange exchange, String plain, String only) {
    String path = exchange.target().path();
    String parameter = exchange.query().text(PARAMETER);
    boolean inPath = path.length() > plain.length();
    if (inPath && parameter != null) {
      throw givenTwice();
    }
    String verb = inPath ? path.substring(plain.length() + 1) : parameter;
    if (!only.equals(verb)) {
      throw unknown(verb == null ? "" : verb, only);
    }
  }

  private static ProblemException givenTwice() {
    return Query.bad(
        PARAMETER,
        "and a verb in the path exclude each other: send only one; a colon in a name is written"
            + " %3A");
  }

  /** The name after {@code prefix}. Throws unless the verb is {@code only}. */
  public static Bytes name(Exchange exchange, String prefix, String only) {
    PathVerb target = of(exchange, prefix);
    if (!target.verb().equals(only)) {
      throw target.refuse(only);
    }
    return target.name();
  }

  /** The exception for a verb that is not one of {@code known}. */
  public ProblemException refuse(String... known) {
    return unknown(verb, known);
  }

  public static ProblemException unknown(String verb, String... known) {
    String shown = Utf8.printable(verb.length() <= 32 ? verb : verb.substring(0, 32));
    return new ProblemException(
        Problem.of(
            ProblemCode.UNKNOWN_VERB,
            verb.isEmpty()
                ? "a POST here ends with a verb: :" + String.join(", :", known)
                : "there is no verb '"
                    + shown
                    + "' here, only "
                    + String.join(", ", known)
                    + "; a colon in a name is written %3A"));
  }
}
