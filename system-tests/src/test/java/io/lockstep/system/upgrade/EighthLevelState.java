package io.lockstep.system.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.system.harness.Http;
import java.util.List;

/**
 * The state that the eighth level added: schedules, due times, runs by hand, failed starts, pauses,
 * reopened periods, and a waiter with a schedule.
 */
final class EighthLevelState extends LevelState {
  private static final String CRON = "0 3 1 1 *";
  private static final String OTHER_CRON = "0 4 1 1 *";
  private static final String DONE = "2020-01-01T03:00:00+01:00";
  private static final String REOPENED = "2021-01-01T03:00:00+01:00";
  private static final String FAILED = "2022-01-01T03:00:00+01:00";
  private static final String PAUSE_END = "2099-01-01T00:00:00Z";
  private static final String RESULT = "Lockstep-Result";

  private final String root;

  EighthLevelState(Client administrator, Team team) {
    super(administrator, team);
    root = prefix + "eighth/";
  }

  /** Returns no job with a schedule, because its response depends on the date. */
  @Override
  List<String> write() {
    finish("yearly", schedule(CRON, DONE));
    finish("yearly", schedule(CRON, REOPENED));
    administrator.post(once("yearly") + ":reopen", "{\"due\":\"" + REOPENED + "\"}");
    String failed = "{" + schedule(CRON, FAILED) + "}";
    administrator.expect(200, "POST", job("yearly") + ":fail", failed, RESULT, "failure; missing");
    administrator.post(job("yearly") + ":pause", "{\"until\":\"" + PAUSE_END + "\"}");

    for (String cron : List.of(CRON, OTHER_CRON, CRON, OTHER_CRON)) {
      release("conflict", acquire(200, "conflict", "," + schedule(cron)));
    }
    release("conflict", acquire(200, "conflict", ""));

    finish("paused", "\"period\":\"monday\"");
    administrator.post(job("paused") + ":pause", "");
    finish("resumed", "\"period\":\"monday\"");
    administrator.post(job("resumed") + ":pause", "");
    administrator.post(job("resumed") + ":resume", "");

    acquire(200, "busy", "," + schedule(CRON));
    acquire(423, "busy", "," + schedule(CRON));
    acquire(202, "busy", ",\"keep\":true,\"queue_ttl\":\"24h\"," + schedule(CRON));
    return List.of(job("paused"), job("resumed"), lock("busy"), lock("conflict") + "?history");
  }

  @Override
  void assertWorks() {
    JsonNode yearly = read(job("yearly"));
    assertEquals(
        "{\"cron\":\"" + CRON + "\",\"zone\":\"Europe/Berlin\",\"grace_ms\":3600000}",
        yearly.get("schedule").toString());
    assertTrue(yearly.get("paused_until").asText().startsWith("2099-01-01T"), yearly::toString);
    List<String> dueTimes = yearly.get("runs").findValuesAsText("due");
    assertEquals(List.of(FAILED, REOPENED, DONE), dueTimes);
    assertEquals(List.of("missing"), yearly.get("runs").findValuesAsText("result_detail"));
    assertCode("period-done", claim(409, "yearly", schedule(CRON, DONE)));
    administrator.expect(404, "POST", once("yearly") + ":reopen", "{\"due\":\"" + REOPENED + "\"}");

    JsonNode conflict = read(job("conflict"));
    assertEquals(OTHER_CRON, conflict.at("/schedule/cron").asText());
    assertTrue(conflict.at("/runs/0/manual").asBoolean(), conflict::toString);
    assertEquals("true", read(job("paused")).path("paused").asText());
    assertEquals("ok", read(job("resumed")).get("state").asText());
  }

  @Override
  void assertGrantsWork() {
    JsonNode run = read(job("busy")).get("run");
    assertEquals("running", run.get("result").asText());
    assertEquals(1, run.get("refused").asInt());
    assertTrue(run.get("due").asText().endsWith("-01-01T03:00:00+01:00"), run::toString);
    assertEquals(1, read(lock("busy")).get("queue_length").asInt());
  }

  private static String schedule(String cron) {
    return "\"cron\":\"" + cron + "\",\"zone\":\"Europe/Berlin\",\"grace\":\"1h\"";
  }

  private static String schedule(String cron, String due) {
    return schedule(cron) + ",\"due\":\"" + due + "\"";
  }

  private void finish(String name, String fields) {
    long token = claim(200, name, fields).number("token");
    administrator.post(once(name) + ":done", "{\"token\":" + token + "}");
  }

  private Http.Answer claim(int status, String name, String fields) {
    return administrator.expect(
        status, "POST", once(name) + ":claim", "{" + DAY + "," + fields + "}");
  }

  private Http.Answer acquire(int status, String name, String options) {
    return administrator.expect(status, "POST", lock(name) + ":acquire", "{" + DAY + options + "}");
  }

  private void release(String name, Http.Answer grant) {
    String body = "{\"token\":" + grant.number("token") + "}";
    administrator.expect(200, "POST", lock(name) + ":release", body, RESULT, "success");
  }

  private JsonNode read(String target) {
    return administrator.expect(200, "GET", target, "").json();
  }

  private String job(String name) {
    return "/v1/jobs/" + root + name;
  }

  private String lock(String name) {
    return "/v1/locks/" + root + name;
  }

  private String once(String name) {
    return "/v1/once/" + root + name;
  }
}
