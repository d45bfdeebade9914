package io.lockstep.system.harness;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Reading fields from the body of a response. */
class HttpAnswerTest {
  @Test
  void nestedAndEscapedFieldsAreDecoded() {
    Http.Answer answer =
        new Http.Answer(200, "{\"kvs\":[{\"value\":\"a\\\"b\",\"version\":7}]}", null, null);
    assertEquals("a\"b", answer.text("value"));
    assertEquals(7, answer.number("version"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "{}", "connection refused", "{\"value\":1,\"version\":\"7\"}"})
  void missingFieldFailsUnlessItHasADefault(String body) {
    Http.Answer answer = new Http.Answer(200, body, null, null);
    assertThrows(AssertionError.class, () -> answer.text("value"));
    assertThrows(AssertionError.class, () -> answer.number("version"));
    assertEquals("none", answer.textOr("value", "none"));
    assertEquals(-1, answer.numberOr("version", -1));
  }
}
