package io.lockstep.http.jobs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.http.fixture.HttpTestNode;
import java.io.IOException;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Jobs on a node whose wall clock the test sets. */
class ScheduledJobsTest {
  private static final String NIGHTLY = schedule("0 3 * * *");
  private static final String FAILED = "Lockstep-Result: failure; exit status 1";
  private static final String JOB = "Lockstep-Job: true";
  private static final String NO_SCHEDULE = "Lockstep-Schedule: none";

  @AutoClose
  private final HttpTestNode node = HttpTestNode.lone(HttpOptions.listen("127.0.0.1", 0));

  private final RawHttpClient http = node.client();

  private static String schedule(String cron) {
    return "'cron':'" + cron + "','zone':'Europe/Berlin'";
  }

  private void at(String time) {
    node.wallMillis = OffsetDateTime.parse(time).toInstant().toEpochMilli();
  }

  private JsonNode post(int status, String path, String fields, String... headers)
      throws IOException {
    var response = http.post("/v1/" + path, "{" + fields.replace('\'', '"') + "}", headers);
    assertEquals(status, response.status(), response.text());
    return response.json();
  }

  private JsonNode claim(int status, String fields, String... headers) throws IOException {
    return post(status, "once/a:claim", fields + ",'ttl':'1h'", headers);
  }

  /** Returns the due time of the run. */
  private String succeed(String fields, String... headers) throws IOException {
    JsonNode claim = claim(200, fields, headers);
    post(200, "once/a:done", "'token':" + claim.get("token"));
    return claim.path("due").asText();
  }

  private void fail(String fields) throws IOException {
    http.delete("/v1/leases/" + claim(200, fields).get("lease").asText(), FAILED);
  }

  private JsonNode acquire(String name, String fields, String... headers) throws IOException {
    return post(200, "locks/" + name + ":acquire", fields, headers);
  }

  private void release(String name, JsonNode grant, String... headers) throws IOException {
    post(200, "locks/" + name + ":release", "'token':" + grant.get("token"), headers);
  }

  private JsonNode job() throws IOException {
    return http.get("/v1/jobs/a").json();
  }

  private String stateAt(String time) throws IOException {
    at(time);
    return job().get("state").asText();
  }

  private List<String> problems() throws IOException {
    return http.get("/v1/lock-reports/problems").json().findValuesAsText("problem");
  }

  private String warning() throws IOException {
    return http.get("/v1/lock-reports/problems").json().at("/items/0/text").asText();
  }

  @Test
  void twoRunsWithinOneDayOfUtcBothHappen() throws IOException {
    at("2026-03-29T01:30+01:00");
    assertEquals("2026-03-29T01:30:00+01:00", succeed(schedule("30 1 * * *")));
    at("2026-03-30T01:30+02:00");
    assertEquals("2026-03-30T01:30:00+02:00", succeed(schedule("30 1 * * *")));
  }

  @Test
  void monthlyJobRunsAfterFebruary() throws IOException {
    at("2027-02-01T00:00+01:00");
    succeed(schedule("@monthly"));
    at("2027-03-01T00:00+01:00");
    assertEquals("2027-03-01T00:00:00+01:00", succeed(schedule("@monthly")));
  }

  @Test
  void timerThatFiresEarlyRunsItsHour() throws IOException {
    at("2027-01-04T09:00+01:00");
    succeed(schedule("@hourly"));
    at("2027-01-04T09:59:59.998+01:00");
    assertEquals("2027-01-04T10:00:00+01:00", succeed(schedule("@hourly")));
  }

  @Test
  void hostWhoseClockIsADayAheadCannotTakeTomorrow() throws IOException {
    at("2027-01-04T03:00+01:00");
    succeed(NIGHTLY);
    at("2027-01-04T05:50+01:00");
    assertEquals("2027-01-04T02:00:00Z", claim(409, NIGHTLY).get("due").asText());
    assertEquals("due", claim(422, NIGHTLY + ",'due':'2027-01-05T03:00'").get("field").asText());
    at("2027-01-05T03:00+01:00");
    assertEquals("2027-01-05T03:00:00+01:00", succeed(NIGHTLY));
  }

  @Test
  void runThatNobodyStartsIsLateAfterItsGraceUntilItIsCaughtUp() throws IOException {
    at("2027-01-04T03:00+01:00");
    succeed(NIGHTLY);
    assertEquals("ok", stateAt("2027-01-05T03:09:59+01:00"));
    assertEquals("late", stateAt("2027-01-05T03:10+01:00"));
    assertEquals(List.of("late"), problems());
    at("2027-01-06T03:20+01:00");
    succeed(NIGHTLY);
    assertEquals("ok", job().get("state").asText());
    assertEquals("[\"2027-01-05T03:00:00+01:00\"]", job().get("missed").toString());
    assertEquals("2027-01-07T03:00:00+01:00", job().get("next_due").asText());

    assertEquals("2027-01-05T03:00:00+01:00", succeed(NIGHTLY + ",'due':'2027-01-05 03:00'"));
    assertTrue(job().get("missed").isEmpty());
  }

  @Test
  void weekdayJobIsNotLateOnSunday() throws IOException {
    at("2027-01-08T03:00+01:00");
    succeed(schedule("0 3 * * MON-FRI"));
    assertEquals("ok", stateAt("2027-01-10T23:00+01:00"));
    assertEquals("late", stateAt("2027-01-11T03:10+01:00"));
  }

  @Test
  void namedPeriodWithAnIntervalIsLateOnlyAfterAWholeOne() throws IOException {
    at("2027-01-04T03:00Z");
    succeed("'period':'x'", "Lockstep-Job: 24h");
    assertEquals("ok", stateAt("2027-01-05T23:59Z"));
    assertEquals("late", stateAt("2027-01-06T00:00Z"));
  }

  @Test
  void retryAfterTheNextDueTimeKeepsTheFirstOne() throws IOException {
    at("2027-01-04T09:59+01:00");
    claim(200, schedule("@hourly"), "Idempotency-Key: k");
    acquire("l", schedule("@hourly"), "Idempotency-Key: l");
    at("2027-01-04T10:00+01:00");
    String first = "2027-01-04T09:00:00+01:00";
    assertEquals(first, claim(200, schedule("@hourly"), "Idempotency-Key: k").get("due").asText());
    assertEquals(
        first, acquire("l", schedule("@hourly"), "Idempotency-Key: l").get("due").asText());
  }

  @Test
  void changedScheduleRepeatsNoRunAndMissesNothing() throws IOException {
    at("2027-01-04T03:00+01:00");
    succeed("'period':'2027-01-04T00:00:00Z'", "Lockstep-Job: 24h");
    at("2027-01-04T03:10+01:00");
    claim(409, NIGHTLY);
    at("2027-01-05T03:00+01:00");
    succeed(NIGHTLY);
    at("2027-01-05T12:00+01:00");
    claim(409, schedule("0 2 * * *"));
    assertFalse(job().get("problem").asBoolean());
    assertTrue(job().get("missed").isEmpty());
    at("2027-01-06T02:00+01:00");
    succeed(schedule("0 2 * * *"));
  }

  @Test
  void hostsThatAlternateBetweenSchedulesGetAWarning() throws IOException {
    at("2027-01-04T03:00+01:00");
    succeed(NIGHTLY);
    claim(409, schedule("0 2 * * *"));
    claim(409, NIGHTLY);
    assertEquals(List.of(), problems());
    claim(409, schedule("0 2 * * *"));
    assertEquals(List.of("conflicting"), problems());
    assertEquals("conflicting", job().get("state").asText());
    assertTrue(job().get("conflicting").asBoolean());
    assertEquals("0 3 * * *", job().at("/other_schedule/cron").asText());
    at("2027-01-06T02:00+01:00");
    succeed(schedule("0 2 * * *"));
    assertEquals(List.of(), problems());
  }

  @Test
  void runThatOutlastsTheNextDueTimeIsAProblem() throws IOException {
    at("2027-01-04T03:00+01:00");
    claim(200, NIGHTLY);
    assertEquals("running", stateAt("2027-01-05T02:59+01:00"));
    assertEquals("overrunning", stateAt("2027-01-05T03:01+01:00"));
    assertEquals(List.of("overrunning"), problems());
  }

  @Test
  void runThatRefusesTwoLaterStartsIsAProblemButHostsThatStartTogetherAreNot() throws IOException {
    at("2027-01-04T03:00Z");
    acquire("a", "'ttl':'1h'", JOB);
    for (String day : List.of("04", "05", "06")) {
      assertEquals("running", stateAt("2027-01-" + day + "T03:00Z"));
      post(423, "locks/a:acquire", "", JOB);
      post(423, "locks/a:acquire", "", JOB);
    }
    assertEquals(List.of("overrunning"), problems());
  }

  @Test
  void longCatchUpDoesNotClearTodaysFailure() throws IOException {
    at("2027-03-20T03:00+01:00");
    fail(NIGHTLY);
    for (int day = 1; day <= 60; day++) {
      succeed(NIGHTLY + ",'due':'" + LocalDate.ofYearDay(2027, day) + "T03:00'");
    }
    assertEquals("failing", job().get("state").asText());
    succeed(NIGHTLY);
    assertEquals("ok", job().get("state").asText());
  }

  @Test
  void earlierDateDoesNotClearAFailureButAnUnorderedPeriodDoes() throws IOException {
    at("2027-01-04T03:00Z");
    fail("'period':'2027-01-04'");
    succeed("'period':'2027-01-02'");
    assertEquals("failing", job().get("state").asText());
    succeed("'period':'batch-1'");
    assertEquals("ok", job().get("state").asText());
  }

  @Test
  void failureCountsWhateverItsPeriodAndOnlyTheDateOrdersPeriods() throws IOException {
    at("2027-01-04T03:00Z");
    succeed("'period':'2027-01-03'");
    fail("'period':'2026-12-01'");
    assertEquals("failing", job().get("state").asText());
    succeed("'period':'2026-12-01'");
    assertEquals("ok", job().get("state").asText());
    fail("'period':'2027-01-04/us'");
    fail("'period':'2026-12-02'");
    succeed("'period':'2026-12-02'");
    assertEquals("failing", job().get("state").asText());
    succeed("'period':'2027-01-04/eu'");
    assertEquals("ok", job().get("state").asText());
  }

  @Test
  void firstRunMayRefuseStartsForAnHour() throws IOException {
    at("2027-01-04T03:00Z");
    acquire("a", "'ttl':'1h'", JOB);
    for (String minute : List.of("10", "20", "59")) {
      at("2027-01-04T03:" + minute + "Z");
      post(423, "locks/a:acquire", "", JOB);
    }
    assertEquals(List.of(), problems());
    assertEquals("overrunning", stateAt("2027-01-04T04:01Z"));
  }

  @Test
  void twoSpellingsOfAScheduleAreNoConflict() throws IOException {
    at("2027-01-04T03:00Z");
    succeed("'cron':'0 3 * * *','zone':'UTC'");
    for (int i = 0; i < 3; i++) {
      claim(409, "'cron':'00 03 * * *','zone':'Etc/UTC'");
      claim(409, "'cron':'0 3 * * *','zone':'UTC'");
    }
    assertEquals(List.of(), problems());
  }

  @Test
  void startThatFailsWhileAnotherHostHoldsTheLockIsNoFailure() throws IOException {
    JsonNode run = acquire("a", "", JOB);
    post(200, "jobs/a:fail?kind=lock", "", JOB, FAILED);
    release("a", run, "Lockstep-Result: success");
    assertEquals("ok", job().get("state").asText());
    post(200, "jobs/a:fail?kind=lock", "", JOB, FAILED);
    assertEquals("failing", job().get("state").asText());
  }

  @Test
  void fullTableDropsAFailingJobLastAndThenWarns() throws IOException {
    post(200, "cluster/limits", "'quota_bytes':33554432");
    release("a", acquire("a", "", JOB), FAILED);
    for (int i = 0; i < 120; i++) {
      release("file" + i / 2, acquire("file" + i / 2, "", JOB));
    }
    assertEquals("failing", job().get("state").asText());
    assertFalse(http.get("/v1/lock-reports/problems").json().get("jobs_omitted").asBoolean());
    for (int i = 0; i < 60; i++) {
      release("broken" + i, acquire("broken" + i, "", JOB), FAILED);
    }
    assertEquals(200, http.get("/v1/jobs/broken59").status());
    assertTrue(http.get("/v1/jobs").json().get("full").asBoolean(), "the list lacks a failure");
    assertTrue(http.get("/v1/lock-reports/problems").json().get("jobs_omitted").asBoolean());
  }

  @Test
  void lockThatIsHeldByHandClearsNoFailureAlsoAfterAWait() throws IOException {
    JsonNode run = acquire("a", "", JOB);
    JsonNode queued = post(202, "locks/a:acquire", "'keep':true");
    release("a", run, FAILED);
    JsonNode byHand = http.get("/v1/locks/a?ticket=" + queued.get("ticket").asText()).json();
    release("a", byHand, "Lockstep-Result: success");
    release("a", acquire("a", ""), "Lockstep-Result: success");

    assertEquals("failing", job().get("state").asText());
    assertEquals(2, job().get("runs").findValues("manual").size());
  }

  @Test
  void failureCountsAfterTheLeadersClockWasAYearAhead() throws IOException {
    at("2028-01-04T03:00+01:00");
    succeed(NIGHTLY);
    at("2027-01-05T03:00+01:00");
    fail(NIGHTLY);
    at("2027-01-06T03:10+01:00");
    assertEquals(List.of("failing", "late"), problems());
  }

  @Test
  void pauseSilencesAJobAndItsDueTimesAreNotMissed() throws IOException {
    at("2027-01-04T03:00+01:00");
    fail(NIGHTLY);
    post(200, "jobs/a:pause", "'for':'3d'");
    assertEquals("paused", stateAt("2027-01-07T02:00+01:00"));
    assertEquals(List.of(), problems());
    at("2027-01-07T12:00+01:00");
    assertEquals(List.of("failing"), problems());
    post(200, "jobs/a:pause", "");
    assertEquals("paused", stateAt("2028-01-07T12:00+01:00"));
    post(200, "jobs/a:resume", "");
    assertTrue(job().get("missed").isEmpty());
    at("2028-01-08T03:10+01:00");
    assertEquals(List.of("failing", "late"), problems());
  }

  @Test
  void pauseExcusesOnlyTheDueTimesInsideIt() throws IOException {
    at("2027-01-04T03:00+01:00");
    succeed(schedule("@hourly"));
    assertEquals("late", stateAt("2027-01-04T04:30+01:00"));
    post(200, "jobs/a:pause", "'for':'5h'");
    assertEquals("late", stateAt("2027-01-04T09:31+01:00"));
    assertTrue(warning().contains("begun for 2027-01-04T04:00:00+01:00"), warning());

    post(200, "jobs/a:pause", "'for':'1h'");
    at("2027-01-04T10:20+01:00");
    post(200, "jobs/a:pause", "");
    at("2027-01-04T12:00+01:00");
    succeed(schedule("@hourly"));
    at("2027-01-04T13:30+01:00");
    post(200, "jobs/a:resume", "");

    assertEquals("ok", stateAt("2027-01-04T13:31+01:00"));
    assertEquals("[\"2027-01-04T04:00:00+01:00\"]", job().get("missed").toString());
  }

  @Test
  void pauseExcusesNoIntervalThatEndedBeforeIt() throws IOException {
    at("2027-01-04T03:00Z");
    succeed("'period':'x'", "Lockstep-Job: 1h");
    post(200, "jobs/a:pause", "'for':'5h'");
    assertEquals("ok", stateAt("2027-01-04T08:01Z"));
    assertEquals("late", stateAt("2027-01-04T10:00Z"));
    post(200, "jobs/a:pause", "'for':'5h'");
    assertEquals("late", stateAt("2027-01-04T15:01Z"));
    succeed("'period':'y'", "Lockstep-Job: 1h");
    assertEquals(List.of(), problems());
  }

  @Test
  void lateJobNamesTheLastStartThatFoundItsPeriodDoneAndHowToRetireIt() throws IOException {
    at("2027-01-04T03:00+01:00");
    succeed(NIGHTLY);
    assertFalse(job().has("last_skipped_start"));
    at("2027-01-04T09:00+01:00");
    claim(409, NIGHTLY);
    at("2027-01-05T02:59+01:00");
    claim(409, NIGHTLY, "Lockstep-Owner: db1");

    assertEquals("late", stateAt("2027-01-05T03:10+01:00"));
    assertEquals("db1", job().at("/last_skipped_start/owner").asText());
    assertEquals("2027-01-04T02:00:00Z", job().at("/last_skipped_start/period").asText());
    assertEquals(
        "Late: no run of the job a has begun for 2027-01-05T03:00:00+01:00. The last start that"
            + " found its period done was at 2027-01-05T02:59:00+01:00, by db1. To retire the job,"
            + " use 'lockstep jobs forget', which needs the permission once:admin",
        warning());
  }

  @Test
  void onlyARunThatSaysSoWithdrawsTheSchedule() throws IOException {
    at("2027-01-04T03:00+01:00");
    release("a", acquire("a", NIGHTLY, JOB, NO_SCHEDULE));
    release("a", acquire("a", "", JOB));
    release("a", acquire("a", "", NO_SCHEDULE));
    post(400, "locks/a:acquire", "", JOB, "Lockstep-Schedule: @daily");
    assertEquals("late", stateAt("2027-01-06T12:00+01:00"));

    release("a", acquire("a", "", JOB, NO_SCHEDULE));

    assertEquals("unknown", stateAt("2027-01-09T12:00+01:00"));
    assertFalse(job().has("schedule"));
  }

  @Test
  void successClearsOnlyAFailureThatEndedBeforeItBegan() throws IOException {
    at("2027-01-04T03:00Z");
    JsonNode first = claim(200, "'period':'2027-01-03'");
    at("2027-01-04T03:01Z");
    fail("'period':'2027-01-04'");
    succeed("'period':'2027-01-04'");
    at("2027-01-04T03:02Z");
    http.delete("/v1/leases/" + first.get("lease").asText(), FAILED);

    assertEquals(List.of("failing"), problems());
    assertEquals(first.get("token"), job().at("/run/token"));
    succeed("'period':'2027-01-02'");
    assertEquals("failing", job().get("state").asText());
    succeed("'period':'2027-01-03'");
    assertEquals("ok", job().get("state").asText());
  }

  @Test
  void failureUnderASharedLockOutlastsTheSuccessBesideIt() throws IOException {
    at("2027-01-04T03:00Z");
    JsonNode first = acquire("a", "'mode':'shared','ttl':'1h'", JOB);
    JsonNode second = acquire("a", "'mode':'shared','ttl':'1h'", JOB);
    at("2027-01-04T03:01Z");
    post(200, "locks/a:release", "'lease':" + second.get("lease"), "Lockstep-Result: success");
    post(200, "locks/a:release", "'lease':" + first.get("lease"), FAILED);

    assertEquals("failing", job().get("state").asText());
    release("a", acquire("a", "", JOB));
    assertEquals(List.of(), problems());
  }

  @Test
  void successClearsAFailureThatEndedWhileTheLeadersClockWasAhead() throws IOException {
    at("2027-01-04T03:00Z");
    JsonNode run = acquire("a", "'ttl':'1h'", JOB);
    at("2028-01-04T03:00Z");
    release("a", run, FAILED);
    at("2027-01-04T04:00Z");
    release("a", acquire("a", "", JOB));
    assertEquals(List.of(), problems());
  }

  @ParameterizedTest
  @CsvSource({", 02T00:00", "00:01, 01T06:00", "03:00, 01T12:00"})
  void monthlyRunOverrunsLongBeforeItsNextDueTime(String endOfGoodRun, String limit)
      throws IOException {
    if (endOfGoodRun != null) {
      at("2027-01-01T00:00+01:00");
      JsonNode good = claim(200, schedule("@monthly"));
      at("2027-01-01T" + endOfGoodRun + "+01:00");
      post(200, "once/a:done", "'token':" + good.get("token"));
    }
    at("2027-02-01T00:00+01:00");
    claim(200, schedule("@monthly"));

    OffsetDateTime end = OffsetDateTime.parse("2027-02-" + limit + "+01:00");
    assertEquals("overrunning", stateAt(end.toString()));
    at(end.minusSeconds(1).toString());
    assertEquals(List.of(), problems());
  }

  @Test
  void startThatFailsKeepsOutNoHostAndHidesNoSuccess() throws IOException {
    at("2027-01-04T03:00+01:00");
    post(200, "jobs/a:fail", NIGHTLY, FAILED);
    assertEquals("failing", job().get("state").asText());
    assertEquals("exit status 1", job().at("/run/result_detail").asText());
    succeed(NIGHTLY);
    post(200, "jobs/a:fail", NIGHTLY, FAILED);
    assertEquals("ok", job().get("state").asText());
  }

  @Test
  void reopenedPeriodRunsAgain() throws IOException {
    at("2027-01-04T03:00+01:00");
    String due = "'due':'" + succeed(NIGHTLY) + "'";
    post(200, "once/a:reopen", due);
    post(404, "once/a:reopen", due);
    succeed(NIGHTLY);
    claim(409, NIGHTLY);
  }

  @Test
  void fullTableDropsJobsWithOneGoodRunFirstAndSaysWhenNoneIsIdle() throws IOException {
    post(200, "cluster/limits", "'quota_bytes':33554432");
    release("a", acquire("a", "", JOB), FAILED);
    for (int i = 0; i < 60; i++) {
      release("file" + i, acquire("file" + i, "", JOB));
    }
    assertEquals("failing", job().get("state").asText());
    assertEquals(200, http.get("/v1/jobs/file59").status());
    assertEquals(404, http.get("/v1/jobs/file0").status());
    assertFalse(http.get("/v1/jobs").json().get("full").asBoolean());
    assertEquals(0, node.coordinator.view().jobs().omittedMillis());

    for (int i = 0; i < 65; i++) {
      release("nightly" + i, acquire("nightly" + i, NIGHTLY));
    }
    assertTrue(http.get("/v1/jobs").json().get("full").asBoolean());
    assertTrue(node.coordinator.view().jobs().omittedMillis() > 0);
  }

  @Test
  void invalidScheduleNamesItsField() throws IOException {
    for (String[] row :
        new String[][] {
          {"zone", "'cron':'@daily'"},
          {"zone", "'cron':'@daily','zone':'Mars/Olympus'"},
          {"zone", "'period':'p','zone':'UTC'"},
          {"cron", schedule("0 3 * *")},
          {"cron", schedule("CRON_TZ=UTC 0 3 * * *")},
          {"period", NIGHTLY + ",'period':'p'"},
          {"due", NIGHTLY + ",'due':'2027-01-01T04:00'"},
          {"due", NIGHTLY + ",'due':'+999999999-01-01T03:00'"},
          {"due", NIGHTLY + ",'due':'yesterday'"}
        }) {
      assertEquals(row[0], claim(400, row[1]).get("field").asText());
    }
    claim(200, "'cron':' @DAILY ','zone':' europe/berlin '");
    assertEquals("Europe/Berlin", job().at("/schedule/zone").asText());
  }
}
