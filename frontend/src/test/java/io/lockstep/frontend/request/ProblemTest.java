package io.lockstep.frontend.request;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.Need;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Verb;
import io.lockstep.raft.RecoveryStatus;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.service.RequestRefusal;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class ProblemTest {
  private static final Problem BUSY = Problem.of(ProblemCode.LOCK_HELD, "it is busy").retryAfter(1);

  @Test
  void bodyOmitsAnAbsentCauseAndAbsentAdvice() throws IOException {
    JsonNode body = bodyOf(BUSY);

    assertFalse(body.has("cause"));
    assertFalse(body.has("http_advice"));
  }

  @Test
  void adviceAboutTheIdempotencyKeyFollowsEarlierAdviceAndLeavesTheDetail() throws IOException {
    JsonNode body = bodyOf(Problems.keptUnderKey(BUSY.withHttpAdvice("set wait"), false));

    assertEquals("it is busy", body.get("detail").asText());
    assertEquals(
        "set wait; a new attempt needs a new Idempotency-Key", body.get("http_advice").asText());
  }

  @Test
  void onlyTheRefusalsOfANodeThatLacksStateHaveTheCauseNotReady() throws IOException {
    for (Problem problem :
        List.of(
            RecoveryProblem.loading(),
            RecoveryProblem.of(RecoveryStatus.REPLAYING),
            RecoveryProblem.of(RecoveryStatus.MIGRATING),
            RecoveryProblem.credentialsUnchecked(),
            Problems.of(RequestRefusal.BEHIND))) {
      assertEquals("node-not-ready", bodyOf(problem).path("cause").asText(), problem.detail());
    }
    assertNull(Problems.of(RequestRefusal.NO_LEADER).cause());
    assertNull(Problems.of(RequestRefusal.OVERLOADED).cause());
  }

  @Test
  void detailOfAForbiddenRequestNamesThePermission() {
    Bytes name = Bytes.utf8("app/");
    assertLacks("lock:write for 'app/'", new Need.OnName(ObjectKind.LOCK, Verb.WRITE, name));
    assertLacks(
        "key:read for the prefix 'app/'",
        new Need.OnRange(ObjectKind.KEY, Verb.READ, KeyRange.prefix(name)));
    assertLacks(
        "key:read for '" + "a".repeat(100) + "...'",
        new Need.OnName(ObjectKind.KEY, Verb.READ, Bytes.utf8("a".repeat(1_000))));
  }

  private static void assertLacks(String permission, Need need) {
    assertEquals(
        "your user lacks the permission " + permission + ": ask an administrator to grant it",
        AccessProblems.forbidden(need).detail());
  }

  private static JsonNode bodyOf(Problem problem) throws IOException {
    JsonWriter json = new JsonWriter(256);
    problem.write(json, "request", 1, "n1");
    return new ObjectMapper().readTree(new String(json.toArray(), UTF_8));
  }
}
