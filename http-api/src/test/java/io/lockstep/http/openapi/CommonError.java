package io.lockstep.http.openapi;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.http.openapi.Description.Operation;
import java.util.List;
import java.util.function.BiPredicate;

/**
 * Errors that the reference page lists once, for all operations of a scope. An operation that
 * differs from the rule says so in its own section.
 *
 * @param scope the operations, in the words of the page
 * @param covers whether an operation with these parameters is in the scope
 */
record CommonError(String scope, BiPredicate<Operation, List<String>> covers, List<String> codes) {
  static final List<CommonError> ALL =
      List.of(
          of(
              "all",
              (_, _) -> true,
              "malformed-http https-required bad-target unknown-parameter duplicate-parameter"
                  + " bad-parameter bad-header unexpected-body bad-json unknown-field bad-field"
                  + " bad-duration certificate-required target-too-long headers-too-large"
                  + " overloaded shutting-down"),
          of(
              "below `/v1`",
              (operation, _) -> operation.path().startsWith("/v1/"),
              "unauthenticated forbidden not-acceptable too-many-connections user-quota-exceeded"
                  + " rate-limited"),
          of(
              "with a body",
              (operation, _) -> operation.node().has("requestBody"),
              "body-timeout body-too-large value-too-large unsupported-media"),
          of(
              "other than `GET`",
              (operation, _) -> !isGet(operation),
              "cross-origin outcome-unknown"),
          of(
              "`GET` with `Request-Timeout`",
              (operation, parameters) -> isGet(operation) && parameters.contains("Request-Timeout"),
              "not-confirmed"),
          withParameter("Request-Timeout", "duration-out-of-range no-leader diverged"),
          withParameter(
              "Idempotency-Key",
              "request-mismatch request-superseded answers-full prefix-quota-exceeded"),
          withParameter("If-Lock", "stale-token"),
          withParameter("max_staleness", "too-stale"),
          withParameter("min_revision", "revision-not-reached"));

  /** The codes that an operation has according to the rules. */
  static List<String> codesOf(Description description, Operation operation) {
    List<String> parameters =
        description.parameters(operation).stream()
            .map(parameter -> parameter.path("name"))
            .map(JsonNode::asText)
            .toList();
    return ALL.stream()
        .filter(error -> error.covers().test(operation, parameters))
        .flatMap(error -> error.codes().stream())
        .toList();
  }

  private static CommonError withParameter(String name, String codes) {
    return of("with `" + name + "`", (_, parameters) -> parameters.contains(name), codes);
  }

  private static CommonError of(
      String scope, BiPredicate<Operation, List<String>> covers, String codes) {
    return new CommonError(scope, covers, List.of(codes.split(" ")));
  }

  private static boolean isGet(Operation operation) {
    return operation.method().equals("GET");
  }
}
