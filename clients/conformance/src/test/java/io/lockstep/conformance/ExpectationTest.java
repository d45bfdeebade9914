package io.lockstep.conformance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.fasterxml.jackson.databind.ObjectMapper;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ExpectationTest {
  private final ObjectMapper json = new ObjectMapper();

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {"a":1}         | {"a":1,"b":2}         | true
          {"a":1}         | {"a":"1"}             | false
          {"a":[]}        | {}                    | false
          {"a":[{"b":1}]} | {"a":[{"b":1,"c":2}]} | true
          {"a":[1]}       | {"a":[1,1]}           | false
          {"a":[1,2]}     | {"a":[2,1]}           | false
          """)
  void onlyObjectsMayHaveMoreThanExpected(String expected, String actual, boolean matches)
      throws Exception {
    assertEquals(matches, Expectation.matches(json.readTree(expected), json.readTree(actual)));
  }

  @ParameterizedTest
  @ValueSource(strings = {"{}", "{\"expect\":{\"id\":1}}"})
  void unexpectedErrorFails(String step) {
    assertThrows(
        AssertionError.class,
        () -> Expectation.check(json.readTree(step), json.readTree("{\"id\":1,\"error\":\"x\"}")));
  }
}
