package io.lockstep.cli.common;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.client.ApiResponse;
import io.lockstep.client.Json;
import io.lockstep.client.LockstepException;
import io.lockstep.client.Outcome;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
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

  @Test
  void causeAndNotTheDetailDecidesWhetherARemedyFollows() {
    assertEquals("run this (unauthenticated)", lineOf("no-users"));
    assertEquals(
        "run this. Give an auth token with --auth-token-file or LOCKSTEP_AUTH_TOKEN"
            + " (unauthenticated)",
        lineOf("no-credentials"));
  }

  private static @Nullable String lineOf(String cause) {
    Json problem = Json.parse("{\"code\":\"unauthenticated\",\"cause\":\"" + cause + "\"}");
    return Failures.of(
            LockstepException.of(
                new Unauthorized(problem), problem, Outcome.NOT_APPLIED, "run this"))
        .getMessage();
  }

  private record Unauthorized(Json json) implements ApiResponse {
    @Override
    public int status() {
      return 401;
    }

    @Override
    public Optional<String> header(String name) {
      return Optional.empty();
    }

    @Override
    public byte[] body() {
      return json.toString().getBytes(StandardCharsets.UTF_8);
    }
  }
}
