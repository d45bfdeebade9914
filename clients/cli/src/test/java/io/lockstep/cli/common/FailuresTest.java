package io.lockstep.cli.common;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.client.LockstepException;
import io.lockstep.client.Outcome;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FailuresTest {
  @ParameterizedTest
  @CsvSource({
    "unreachable, UNKNOWN, 69, true",
    "bad-response, UNKNOWN, 69, true",
    "bad-response, NOT_APPLIED, 69, false",
    "no-resources, NOT_APPLIED, 75, false"
  })
  void failureHasItsStatusAndTellsOfAnUnknownOutcome(
      String code, Outcome outcome, int status, boolean warns) {
    CommandException failure = Failures.of(new LockstepException(code, outcome, "It failed."));

    assertEquals(status, failure.status());
    assertEquals(warns, String.valueOf(failure.getMessage()).contains("may have been applied"));
  }

  @ParameterizedTest
  @CsvSource({
    "no-leader, retry",
    "not-confirmed, retry",
    "no-leader, see 'lockstep recover --help'"
  })
  void failureWithoutALeaderNamesRecoverOnce(String code, String detail) {
    String message =
        Failures.of(new LockstepException(code, Outcome.NOT_APPLIED, detail)).getMessage();

    assertEquals(2, String.valueOf(message).split("lockstep recover", -1).length, message);
  }
}
