package io.lockstep.http.jobs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.http.fixture.HttpTestNode;
import java.io.IOException;
import java.time.Instant;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Claims whose period comes from a schedule or an interval, on a node whose clock the test sets.
 */
class PeriodsOfAClockTest {
  private static final String HOURLY = "'cron':'@hourly','zone':'UTC'";
  private static final String EVERY_HOUR = "Lockstep-Period-Length: 1h";
  private static final String WAITS = "Lockstep-Waiting: true";

  @AutoClose
  private final HttpTestNode node = HttpTestNode.lone(HttpOptions.listen("127.0.0.1", 0));

  private final RawHttpClient http = node.client();

  private static String time(String clock) {
    return "2027-03-01T" + clock + "Z";
  }

  private static String period(String clock) {
    return "'period':'" + time(clock) + "'";
  }

  private static String due(String clock) {
    return HOURLY + ",'due':'" + time(clock) + "'";
  }

  private void at(String clock) {
    node.wallMillis = Instant.parse(time(clock)).toEpochMilli();
  }

  private JsonNode claim(int status, String fields, String... headers) throws IOException {
    String body = "{" + fields + ",'ttl':'1h'}";
    var response = http.post("/v1/once/a:claim", body.replace('\'', '"'), headers);
    assertEquals(status, response.status(), response.text());
    return response.json();
  }

  private void complete(JsonNode claim) throws IOException {
    String body = "{\"token\":" + claim.get("token") + "}";
    assertEquals(200, http.post("/v1/once/a:done", body).status());
  }

  @Test
  void laterDueTimeIsBusyUntilTheEarlierRunHasEnded() throws IOException {
    at("09:00:00");
    JsonNode first = claim(200, HOURLY);

    at("11:00:00");
    JsonNode refusal = claim(423, HOURLY);
    assertEquals(first.get("token"), refusal.get("since_revision"));
    assertFalse(refusal.has("due"), "a client that waits would stay with it");
    assertEquals(1, http.get("/v1/jobs/a").json().at("/runs/0/refused").asInt());

    complete(first);
    assertEquals(time("11:00:00"), claim(200, HOURLY).get("period").asText());
  }

  @Test
  void laterIntervalIsBusyUntilTheEarlierRunHasEnded() throws IOException {
    at("09:00:00");
    JsonNode first = claim(200, period("09:00:00"), EVERY_HOUR);

    at("10:00:00");
    claim(423, period("10:00:00"), EVERY_HOUR);

    http.delete("/v1/leases/" + first.get("lease").asText());
    claim(200, period("10:00:00"), EVERY_HOUR);
  }

  @Test
  void namedPeriodsAndEarlierDueTimesRunBesideOthers() throws IOException {
    at("09:00:00");
    claim(200, due("05:00:00"));
    claim(200, period("06:00:00"));

    claim(200, HOURLY);

    claim(200, due("07:00:00"), WAITS);
    claim(200, period("08:00:00"), "Lockstep-Job: 1h");
  }

  @Test
  void waiterThatTakesOverAnEarlierDueTimeTakesTurnsWithThePresentOne() throws IOException {
    at("09:00:00");
    JsonNode failing = claim(200, HOURLY);
    assertEquals(time("09:00:00"), claim(423, HOURLY, WAITS).get("due").asText());
    at("10:00:00");
    http.delete("/v1/leases/" + failing.get("lease").asText());
    JsonNode present = claim(200, HOURLY);

    claim(423, due("09:00:00"), WAITS);
    complete(present);
    claim(200, due("09:00:00"), WAITS);

    at("11:00:00");
    claim(423, HOURLY);
  }

  @ParameterizedTest
  @CsvSource({
    "09:30:00, 09:00:00, 09:00:00",
    "09:30:00, 10:00:00, 09:00:00",
    "09:30:00, 02:00:00, 09:00:00",
    "09:59:29, 10:00:00, 09:00:00",
    "09:59:31, 10:00:00, 10:00:00",
    "09:59:31, 09:00:00, 09:00:00",
    "10:00:29, 09:00:00, 09:00:00",
    "10:00:31, 09:00:00, 10:00:00"
  })
  void leadersClockCorrectsThePeriodOfAHost(String leader, String host, String claimed)
      throws IOException {
    at(leader);
    JsonNode claim = claim(200, period(host), EVERY_HOUR);
    assertEquals(time(claimed), claim.path("period").asText(time(host)));
    complete(claim);
    claim(409, period(claimed));
  }

  @Test
  void hostThatIsAheadNeitherRepeatsAPeriodNorUsesUpTheNext() throws IOException {
    at("09:10:00");
    complete(claim(200, period("09:00:00"), EVERY_HOUR));
    claim(409, period("10:00:00"), EVERY_HOUR);
    at("10:10:00");
    claim(200, period("10:00:00"), EVERY_HOUR);
  }

  @Test
  void lengthThatIsNoDurationIsRefused() throws IOException {
    claim(400, period("09:00:00"), "Lockstep-Period-Length: hourly");
  }
}
