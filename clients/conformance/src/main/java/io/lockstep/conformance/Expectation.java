package io.lockstep.conformance;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.stream.IntStream;

/** Compares a message with the {@code expect} of a step. */
final class Expectation {
  private Expectation() {}

  /** Objects may have more fields than expected. */
  static boolean matches(JsonNode expected, JsonNode actual) {
    if (expected.isObject()) {
      return actual.isObject()
          && expected.properties().stream()
              .allMatch(field -> matches(field.getValue(), actual.path(field.getKey())));
    }
    if (expected.isArray()) {
      return actual.isArray()
          && actual.size() == expected.size()
          && IntStream.range(0, actual.size())
              .allMatch(i -> matches(expected.get(i), actual.get(i)));
    }
    return expected.equals(actual);
  }

  /** Fails unless the message is as the step expects. An error must be expected or allowed. */
  static void check(JsonNode step, JsonNode message) {
    JsonNode expected = step.path("expect");
    boolean allowed =
        step.has("allow") && message.path("error").asText().matches(step.get("allow").asText());
    require(expected.has("error") || allowed || !message.has("error"), "got " + message);
    require(expected.isMissingNode() || matches(expected, message), "got " + message);
  }

  static void require(boolean condition, String failure) {
    if (!condition) {
      throw new AssertionError(failure);
    }
  }
}
