package io.lockstep.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LockstepExceptionTest {
  @ParameterizedTest
  @CsvSource({
    "lock-held, 423, BusyException",
    "stale-token, 412, GrantLostException",
    "grant-in-doubt, 0, GrantLostException",
    "revision-mismatch, 412, ConflictException",
    "unreachable, 0, UnavailableException",
    "bad-response, 502, UnavailableException",
    "outcome-unknown, 504, UnavailableException",
    "user-quota-exceeded, 429, LockstepException",
    "internal, 500, LockstepException"
  })
  void codeAndStatusSelectTheSubclass(String code, int status, String type) {
    LockstepException exception = LockstepException.of(code, Outcome.UNKNOWN, status, "", null);

    assertEquals(type, exception.getClass().getSimpleName());
  }
}
