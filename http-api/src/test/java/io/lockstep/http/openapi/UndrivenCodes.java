package io.lockstep.http.openapi;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.http.openapi.Description.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;

/**
 * Lists the documented problem codes that the contract test does not produce, each with the reason.
 * The test fails if a listed code does occur.
 */
final class UndrivenCodes {
  private record Exemption(
      String code, BiPredicate<Description, Operation> condition, String reason) {
    boolean covers(Contract contract, Operation operation) {
      return condition.test(contract.description, operation);
    }
  }

  private static final List<Exemption> EXEMPTIONS =
      List.of(
          new Exemption(
              "overloaded", (document, operation) -> true, "thousands of requests: SubmittingTest"),
          new Exemption(
              "diverged", (document, operation) -> true, "states that differ: DivergenceIT"),
          new Exemption(
              "unknown-field", (document, operation) -> !takesJson(operation), "takes no JSON"),
          new Exemption(
              "bad-json", (document, operation) -> !takesJson(operation), "takes no JSON"),
          new Exemption(
              "bad-field", (document, operation) -> !hasFields(operation), "has no fields"),
          new Exemption(
              "unexpected-body", (document, operation) -> takesBody(operation), "takes a body"),
          new Exemption(
              "duplicate-parameter",
              (document, operation) -> !takes(document, operation, "query"),
              "no parameters"),
          new Exemption(
              "bad-parameter",
              (document, operation) -> !takes(document, operation, "query"),
              "no parameters"),
          new Exemption(
              "bad-header",
              (document, operation) -> !takes(document, operation, "header"),
              "reads no header"),
          new Exemption(
              "bad-duration",
              (document, operation) -> !takes(document, operation, "header"),
              "no durations"),
          new Exemption(
              "value-too-large",
              (document, operation) ->
                  !operation.path().matches("/v1/(kv.*|txn|tree/(nodes|restore)/.*)"),
              "carries no value"),
          new Exemption(
              "body-too-large",
              (document, operation) -> isPut(operation),
              "its body is a value, so the code is value-too-large"),
          new Exemption(
              "ambiguous-token",
              (document, operation) -> true,
              "grants from below level 11: ContractSharedLocksTest"),
          new Exemption(
              "prefix-quota-exceeded", (document, operation) -> true, "a quota: QuotasTest"),
          new Exemption(
              "user-quota-exceeded", (document, operation) -> true, "a quota: QuotasTest"),
          new Exemption("rate-limited", (document, operation) -> true, "a quota: QuotasTest"),
          new Exemption(
              "quota-exceeded",
              (document, operation) -> operation.id().equals("failJobStart"),
              "the table of jobs has a limit of its own"),
          new Exemption(
              "too-many-workers",
              (document, operation) -> true,
              "1,000 workers: LargestRequestsIT"),
          new Exemption(
              "too-many-items",
              (document, operation) -> operation.id().equals("revertNodes"),
              "millions of changes between the plan of a step and its entry"),
          new Exemption(
              "node-not-empty",
              (document, operation) -> operation.id().equals("deleteSubtree"),
              "a new child between the plan of a step and its entry"),
          new Exemption(
              "not-batchable", (document, operation) -> true, "no memory: BatchLifetimeTest"),
          new Exemption("too-many-members", (document, operation) -> true, "23 members"),
          new Exemption(
              "outcome-unknown",
              (document, operation) -> isConfirmedFirst(operation),
              "a change that is not committed in time"),
          new Exemption(
              "not-caught-up", (document, operation) -> true, "a learner that lags for long"),
          new Exemption(
              "quorum-would-be-lost",
              (document, operation) -> operation.path().endsWith(":promote"),
              "a disconnected voter: MembersTest"));

  private UndrivenCodes() {}

  private static JsonNode bodyOf(Operation operation) {
    return operation.node().at("/requestBody/content");
  }

  private static boolean takesBody(Operation operation) {
    return operation.node().has("requestBody");
  }

  private static boolean takesJson(Operation operation) {
    return bodyOf(operation).has("application/json");
  }

  private static boolean hasFields(Operation operation) {
    JsonNode schema = bodyOf(operation).at("/application~1json/schema");
    return schema.has("$ref") || schema.path("properties").size() > 0;
  }

  /** Whether the node confirms that its state is current before it submits the command. */
  private static boolean isConfirmedFirst(Operation operation) {
    return operation.id().equals("upgradeCluster")
        || isOnUsers(operation) && !operation.method().equals("GET");
  }

  private static boolean isOnUsers(Operation operation) {
    return operation.node().at("/tags/0").asText().equals("users");
  }

  private static boolean isPut(Operation operation) {
    return operation.method().equals("PUT") && operation.path().startsWith("/v1/kv");
  }

  private static boolean takes(Description description, Operation operation, String location) {
    return description.parameters(operation).stream()
        .anyMatch(parameter -> parameter.path("in").asText().equals(location));
  }

  /**
   * Returns an error for each documented code that neither occurred nor has an exemption, and for
   * each exemption that is not needed.
   */
  static List<String> faults(Contract contract) {
    List<String> faults = new ArrayList<>();
    for (Operation operation : contract.description.operations()) {
      for (String code : documentedCodes(contract, operation)) {
        boolean exempt =
            EXEMPTIONS.stream()
                .anyMatch(exemption ->
                    exemption.code().equals(code) && exemption.covers(contract, operation));
        boolean seen = contract.hasSeen(operation, code);
        if (!seen && !exempt) {
          faults.add(operation + " never returned " + code);
        } else if (seen && exempt) {
          faults.add(operation + " returned " + code + " in spite of an exemption");
        }
      }
    }
    for (Exemption exemption : EXEMPTIONS) {
      boolean needed =
          contract.description.operations().stream()
              .anyMatch(operation ->
                  exemption.covers(contract, operation)
                      && documentedCodes(contract, operation).contains(exemption.code()));
      if (!needed) {
        faults.add(
            "no operation needs the exemption for " + exemption.code() + ": " + exemption.reason());
      }
    }
    return faults;
  }

  private static List<String> documentedCodes(Contract contract, Operation operation) {
    List<String> codes = new ArrayList<>();
    operation
        .node()
        .path("responses")
        .forEach(
            response -> codes.addAll(Description.codes(contract.description.resolve(response))));
    return codes;
  }
}
