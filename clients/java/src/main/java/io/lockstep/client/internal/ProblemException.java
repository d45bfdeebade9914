package io.lockstep.client.internal;

import io.lockstep.client.ApiException;
import io.lockstep.client.Json;
import io.lockstep.client.Outcome;
import java.util.StringJoiner;

/** An error response, with the fields of its body. */
public final class ProblemException extends ApiException {
  private static final long serialVersionUID = 1;

  private final transient Response response;
  private final transient Json problem;

  private ProblemException(Response response, Json problem, Outcome outcome, String message) {
    super(problem.text("code", "bad-response"), outcome, response.status(), message);
    this.response = response;
    this.problem = problem;
  }

  static ProblemException of(Response response) {
    Json problem;
    try {
      problem = Json.parse(response.body());
    } catch (IllegalArgumentException e) {
      problem = Json.NULL;
    }
    if (!problem.get("code").isText()) {
      String message =
          response.endpoint()
              + " responded with status "
              + response.status()
              + " and no error code. Check that it is a Lockstep node.";
      Outcome outcome = response.status() >= 500 ? Outcome.UNKNOWN : Outcome.NOT_APPLIED;
      return new ProblemException(response, Json.object(), outcome, message);
    }
    Outcome outcome =
        switch (problem.text("outcome", "unknown")) {
          case "applied" -> Outcome.APPLIED;
          case "not_applied" -> Outcome.NOT_APPLIED;
          default -> Outcome.UNKNOWN;
        };
    return new ProblemException(response, problem, outcome, describe(problem));
  }

  /** Returns the text of a problem for a caller that sees none of its other fields. */
  static String describe(Json problem) {
    Json needs = problem.get("needs");
    if (needs.isObject()) {
      StringJoiner names = new StringJoiner(" ", " for the ", "").setEmptyValue("");
      needs
          .fields()
          .forEach(
              (field, value) -> {
                if (!field.equals("on") && !field.equals("may")) {
                  names.add(field + " '" + value.asText() + "'");
                }
              });
      return "your user lacks the permission %s:%s%s: ask an administrator to grant it"
          .formatted(needs.text("on", ""), needs.text("may", ""), names);
    }
    // The client manages the keys, so this advice means nothing to its user.
    return problem
        .text("detail", problem.text("title", problem.text("code")))
        .replace("; a new attempt needs a new Idempotency-Key", "");
  }

  ProblemException withOutcome(Outcome outcome) {
    return outcome == outcome()
        ? this
        : new ProblemException(response, problem, outcome, getMessage());
  }

  @Override
  public Json problem() {
    return problem;
  }

  @Override
  public Response response() {
    return response;
  }
}
