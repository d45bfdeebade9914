package io.lockstep.system.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.system.harness.Http;
import java.util.List;

/**
 * The state that the ninth level added: the spans between pauses, a start that found its period
 * done, and a withdrawn schedule.
 */
final class NinthLevelState extends LevelState {
  private static final String SCHEDULE = ",\"cron\":\"0 3 1 1 *\",\"zone\":\"Europe/Berlin\"";

  private final String root;

  NinthLevelState(Client administrator, Team team) {
    super(administrator, team);
    root = prefix + "ninth/";
  }

  @Override
  List<String> write() {
    finish("skipped");
    claim(409, "skipped", "Lockstep-Owner", "second-host");

    finish("paused-twice");
    for (String action : List.of(":pause", ":resume", ":pause")) {
      administrator.post(job("paused-twice") + action, "");
    }

    runUnderLock("withdrawn", SCHEDULE);
    runUnderLock("withdrawn", "", "Lockstep-Job", "true", "Lockstep-Schedule", "none");
    return List.of(job("skipped"), job("paused-twice"), job("withdrawn"));
  }

  @Override
  void assertWorks() {
    JsonNode skipped = read(job("skipped")).path("last_skipped_start");
    assertEquals("second-host", skipped.path("owner").asText());
    assertEquals("monday", skipped.path("period").asText());
    assertEquals("true", read(job("paused-twice")).path("paused").asText());
    JsonNode withdrawn = read(job("withdrawn"));
    assertFalse(withdrawn.has("schedule"), withdrawn::toString);
    assertEquals(List.of("success", "success"), withdrawn.get("runs").findValuesAsText("result"));
  }

  private void finish(String name) {
    long token = claim(200, name).number("token");
    administrator.post("/v1/once/" + root + name + ":done", "{\"token\":" + token + "}");
  }

  private Http.Answer claim(int status, String name, String... headers) {
    String body = "{" + DAY + ",\"period\":\"monday\"}";
    return administrator.expect(
        status, "POST", "/v1/once/" + root + name + ":claim", body, headers);
  }

  private void runUnderLock(String name, String options, String... headers) {
    String lock = "/v1/locks/" + root + name;
    Http.Answer grant =
        administrator.expect(200, "POST", lock + ":acquire", "{" + DAY + options + "}", headers);
    String body = "{\"token\":" + grant.number("token") + "}";
    administrator.expect(200, "POST", lock + ":release", body, "Lockstep-Result", "success");
  }

  private JsonNode read(String target) {
    return administrator.expect(200, "GET", target, "").json();
  }

  private String job(String name) {
    return "/v1/jobs/" + root + name;
  }
}
