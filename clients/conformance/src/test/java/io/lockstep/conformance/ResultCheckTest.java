package io.lockstep.conformance;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ResultCheckTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          {'value':1}                           | 1 | true
          {'value':1}                           | 0 | false
          {'value':2}                           | 1 | false
          {'error':'e','outcome':'not_applied'} | 0 | true
          {'error':'e','outcome':'not_applied'} | 1 | false
          {'error':'e','outcome':'unknown'}     | 1 | true
          {'error':'e','outcome':'unknown'}     | 2 | false
          {'error':'own'}                       | 0 | true
          """)
  void counterMustAgreeWithTheOutcome(String result, long value, boolean passes) throws Exception {
    assertEquals(passes, ResultCheck.counterFault(json(result), value).isEmpty());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          {'token':5,'work_done':true}             | {'state':'done','token':5} | true
          {'token':5,'work_done':false}            | {'state':'done','token':5} | false
          {'token':5,'work_done':false}            | {'state':'done','token':6} | true
          {'token':5,'work_done':true}             | {'state':'free'}           | false
          {'token':5,'work_done':true,'error':'e'} | {'state':'free'}           | true
          """)
  void periodIsDoneOnlyAfterFinishedWork(String result, String period, boolean passes)
      throws Exception {
    assertEquals(passes, ResultCheck.claimFault(json(result), json(period)).isEmpty());
  }

  private static JsonNode json(String text) throws IOException {
    return new ObjectMapper().readTree(text.replace('\'', '"'));
  }
}
