package io.lockstep.client.internal;

import io.lockstep.client.Json;
import io.lockstep.client.LockstepException;
import io.lockstep.client.Outcome;
import java.util.StringJoiner;

/** Turns error responses into exceptions. */
final class Problems {
  private Problems() {}

  static LockstepException toException(Response response) throws ForeignResponse {
    if (ForeignResponse.isRedirectionOfNode(response)) {
      String message =
          response.status() == 304
              ? "The resource has not changed. Omit If-None-Match to read it."
              : "The node does not lead. Omit the parameter redirect, or follow Location.";
      return LockstepException.of(response, Json.object(), Outcome.NOT_APPLIED, message);
    }
    if (response.status() == 503 && ForeignResponse.isNotReady(response)) {
      String message = response.endpoint() + " is not ready. Check its log.";
      return LockstepException.of(response, Json.object(), Outcome.UNKNOWN, message);
    }
    Json problem = ForeignResponse.requireProblem(response);
    Outcome outcome =
        switch (problem.text("outcome", "unknown")) {
          case "applied" -> Outcome.APPLIED;
          case "not_applied" -> Outcome.NOT_APPLIED;
          default -> Outcome.UNKNOWN;
        };
    return LockstepException.of(response, problem, outcome, describe(problem));
  }

  /** The caller reads the error of etcd's gateway from the response. */
  static LockstepException ofEtcd(Request request, Response response) throws ForeignResponse {
    try {
      return toException(response);
    } catch (ForeignResponse e) {
      ForeignResponse.requireOfEtcd(request, response);
      String message = response.endpoint() + " responded with status " + response.status() + ".";
      Outcome outcome = response.status() >= 500 ? Outcome.UNKNOWN : Outcome.NOT_APPLIED;
      return LockstepException.of(response, Json.object(), outcome, message);
    }
  }

  /** Returns the error response that caused a failure with this code, or throws the failure. */
  static Response responseWithCode(LockstepException failure, String code) {
    if (failure.code().equals(code) && failure.response().orElse(null) instanceof Response own) {
      return own;
    }
    throw failure;
  }

  /** Returns the text of a problem for a caller that sees none of its other fields. */
  static String describe(Json problem) {
    Json needs = problem.get("needs");
    if (needs.isObject()) {
      StringJoiner names = new StringJoiner(" ", " for the ", "").setEmptyValue("");
      needs
          .fields()
          .forEach((field, value) -> {
            if (!field.equals("on") && !field.equals("may")) {
              names.add(field + " '" + value.asText() + "'");
            }
          });
      return "your user lacks the permission %s:%s%s: ask an administrator to grant it"
          .formatted(needs.text("on", ""), needs.text("may", ""), names);
    }
    return problem.text("detail", problem.text("title", problem.text("code")));
  }
}
