package io.lockstep.client.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.client.Claim;
import io.lockstep.client.Grant;
import io.lockstep.client.Json;
import io.lockstep.client.LockBuilder;
import io.lockstep.client.Once;
import io.lockstep.client.Schedule;
import io.lockstep.client.internal.ScriptedNode.Reply;
import io.lockstep.client.internal.ScriptedNode.Seen;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class ScheduleTest {
  private static final Schedule NIGHTLY = Schedule.cron("0 3 * * *", ZoneId.of("Europe/Berlin"));
  private static final String DUE_TEXT = "2027-03-29T03:00:00+02:00";
  private static final Optional<OffsetDateTime> DUE = Optional.of(OffsetDateTime.parse(DUE_TEXT));
  private static final String PERIOD = "2027-03-29T01:00:00Z";
  private static final Duration WAIT = Duration.ofHours(1);
  private static final Reply GRANTED =
      new Reply(
          200,
          Json.parse(Reply.granted("l").body())
              .put("due", DUE_TEXT)
              .put("period", PERIOD)
              .toString(),
          true);

  private final ScriptedNode node = new ScriptedNode();
  private final Client client =
      new Client(node.settings().clock(() -> 0).withoutLogging().build(Map.of()));

  @AfterEach
  void stop() {
    client.close();
    node.close();
  }

  private List<Seen> requests(String verb) {
    return node.seen.stream().filter(seen -> seen.line().contains(verb)).toList();
  }

  private List<String> sent(String verb, String field) {
    return requests(verb).stream().map(seen -> Json.parse(seen.body()).text(field, "")).toList();
  }

  private static Reply problem(int status, String code, String field, String value) {
    Json body = Json.parse(Reply.problem(status, code, "not_applied").body());
    return new Reply(status, body.put(field, value).toString(), true);
  }

  @Test
  void claimSendsTheScheduleAndTakesThePeriodOfTheCluster() {
    node.script = _ -> GRANTED;
    Schedule schedule = NIGHTLY.grace(Duration.ofMinutes(5)).due(Instant.parse(PERIOD));

    Claim claim = client.once("a", schedule).ttl(WAIT).maxHold(WAIT).tryClaim().orElseThrow();
    var _ = client.once("a", Schedule.cron("@daily", ZoneOffset.UTC)).claim();

    assertEquals(PERIOD, claim.period());
    assertEquals(DUE, claim.due());
    assertEquals(List.of("0 3 * * *", "@daily"), sent(":claim", "cron"));
    assertEquals(List.of("Europe/Berlin", "UTC"), sent(":claim", "zone"));
    assertEquals(List.of("300000ms", ""), sent(":claim", "grace"));
    assertEquals(List.of(PERIOD, ""), sent(":claim", "due"));
    assertEquals(List.of("", ""), sent(":claim", "period"));
  }

  @Test
  void onlyTheSameWaitKeepsTheDueTimeOfARunningPeriod() throws InterruptedException {
    node.script =
        _ -> node.seen.size() == 1 ? problem(423, "period-running", "due", DUE_TEXT) : GRANTED;
    Once once = client.once("a", NIGHTLY);

    assertTrue(once.run(WAIT, claim -> assertEquals(DUE, claim.due())));
    assertTrue(once.run(WAIT, _ -> {}));

    assertEquals(List.of("", DUE_TEXT, ""), sent(":claim", "due"));
  }

  @Test
  void namedPeriodStatesItsInterval() {
    node.script = _ -> Reply.granted("l");

    Claim claim = client.once("a", "monday").every(Duration.ofDays(1)).ttl(WAIT).claim();

    assertEquals("monday", claim.period());
    assertEquals(Optional.empty(), claim.due());
    assertEquals("86400000ms", node.seen.getFirst().headers().getFirst("Lockstep-Job"));
    assertFalse(node.seen.getFirst().headers().containsKey("Lockstep-Period-Length"));
  }

  @Test
  void claimOfAnIntervalStatesItsLengthAndTakesThePeriodOfTheCluster() {
    node.script = _ -> GRANTED;

    Claim claim = client.once("a", Duration.ofDays(1)).ttl(WAIT).claim();

    assertEquals(PERIOD, claim.period());
    assertEquals("86400000ms", node.seen.getFirst().headers().getFirst("Lockstep-Period-Length"));
  }

  /** Refuses the first attempt, and grants the lock at the poll of the ticket. */
  private static Reply afterAWait(Seen request) {
    if (!request.line().contains(":acquire")) {
      return GRANTED;
    }
    return Json.parse(request.body()).has("lease")
        ? new Reply(202, "{\"ticket\":\"t\"}", true)
        : Reply.problem(423, "lock-held", "not_applied");
  }

  @Test
  void eachAcquireOfAWaitNamesTheJob() throws Exception {
    node.script = ScheduleTest::afterAWait;
    LockBuilder lock = client.lock("a").job(NIGHTLY);

    assertEquals(DUE, lock.call(WAIT, Grant::due));
    assertEquals(DUE, lock.callAsync(WAIT, Grant::due).get());
    client.lock("a").job().acquireAsync(WAIT).get().close();

    // The later waits begin with the idle lease of the first one.
    assertEquals(List.of("", "l", "l", "l"), sent(":acquire", "lease"));
    assertEquals(List.of("0 3 * * *", "0 3 * * *", "0 3 * * *", ""), sent(":acquire", "cron"));
    assertEquals("true", requests(":acquire").getLast().headers().getFirst("Lockstep-Job"));
  }

  @Test
  void waiterRepeatsTheAcquireIfItsTicketHasNoDueTime() throws InterruptedException {
    node.script =
        request -> {
          if (!request.line().contains(":acquire")) {
            return Reply.granted("l");
          }
          return requests("ticket=").isEmpty() ? afterAWait(request) : GRANTED;
        };

    assertEquals(DUE, client.lock("a").job(NIGHTLY).acquire(WAIT).due());

    assertEquals(List.of("", "l", "l"), sent(":acquire", "lease"));
  }

  @Test
  void eachFormWithoutAWaitSendsTheLastSchedule() {
    node.script = _ -> GRANTED;
    LockBuilder lock = client.lock("a").job(NIGHTLY.due(PERIOD)).job(NIGHTLY).job();

    assertEquals(DUE, lock.tryAcquire().orElseThrow().due());
    assertEquals(DUE, lock.tryAcquireFor(WAIT).orElseThrow().due());
    assertTrue(lock.asLock().tryLock());

    assertEquals(List.of("0 3 * * *", "0 3 * * *", "0 3 * * *"), sent(":acquire", "cron"));
    assertEquals(List.of("", "", ""), sent(":acquire", "due"));
  }

  @Test
  void misuseFailsBeforeAnyRequest() {
    for (Callable<?> call :
        List.<Callable<?>>of(
            () -> Schedule.cron(" ", ZoneOffset.UTC),
            () -> NIGHTLY.grace(Duration.ofMillis(999)),
            () -> NIGHTLY.grace(Duration.ofDays(7).plusMillis(1)),
            () -> NIGHTLY.due(""),
            () -> client.lock("a", "b").job(NIGHTLY),
            () -> client.lock("a").job(WAIT).job(NIGHTLY),
            () -> client.lock("a").job(NIGHTLY).job(WAIT),
            () -> client.once("a", NIGHTLY).every(WAIT),
            () -> client.once("a", WAIT).every(WAIT),
            () -> client.once("a", "p").every(Duration.ZERO))) {
      assertThrows(IllegalArgumentException.class, call::call);
    }
    assertEquals(List.of(), node.lines());
  }

  @Test
  void scheduleIsAValue() {
    assertEquals(NIGHTLY.grace(WAIT).due(PERIOD), NIGHTLY.due(PERIOD).grace(WAIT));
    assertNotEquals(NIGHTLY, NIGHTLY.grace(WAIT));
    assertNotEquals(NIGHTLY, NIGHTLY.due(PERIOD));
  }
}
