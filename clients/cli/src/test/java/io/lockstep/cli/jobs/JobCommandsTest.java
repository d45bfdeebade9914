package io.lockstep.cli.jobs;

import static io.lockstep.cli.CannedNode.problem;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.cli.CannedNode;
import io.lockstep.client.Json;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JobCommandsTest {
  private static final String RUN =
      "'owner':'db1','token':7,'start_time':'2027-03-27T02:00:01Z','duration_ms':5000,"
          + "'refused':0,'result':'success'";
  private static final String PLAIN =
      "{'name':'plain','kind':'lock','state':'ok','run':{%s},'runs':[{%s}]}".formatted(RUN, RUN);
  private static final String SCHEDULED =
      """
      {'name':'report','kind':'once','state':'running','late':true,'overrunning':true,
       'schedule':{'cron':'0 3 * * *','zone':'Europe/Berlin','grace_ms':600000},
       'conflicting':true,
       'other_schedule':{'cron':'@daily','zone':'UTC'},'next_due':'2027-03-30T03:00:00+02:00',
       'missed':['2027-03-29T03:00:00+02:00','2027-03-28T03:00:00+02:00'],
       'runs':[{%s,'manual':true},{%s,'due':'2027-03-27T03:00:00+01:00'}]}
      """
          .formatted(RUN, RUN);
  private static final String PAUSED =
      "{'name':'quiet','state':'running','paused':true,'paused_until':'2027-04-15T12:00:00Z'}";
  private static final String CONFLICTING =
      """
      {'name':'split','state':'ok','schedule':{'cron':'@daily','zone':'UTC'},
       'conflicting':true,'other_schedule':{'cron':'@hourly','zone':'UTC'}}
      """;
  private static final String WARNING =
      "different schedules for the job 'report', 0 3 * * * in Europe/Berlin and @daily in UTC";

  private final CannedNode node = new CannedNode();

  @AfterEach
  void stop() {
    node.close();
  }

  private static String page(String... jobs) {
    return "{'items':[" + String.join(",", jobs) + "]}";
  }

  private static void assertHas(String text, String... parts) {
    for (String part : parts) {
      assertTrue(text.contains(part), part + " is not in " + text);
    }
  }

  private Json lastBody() {
    return Json.parse(node.bodies.getLast());
  }

  @Test
  void jobsWithoutScheduleOrPauseHaveNoFurtherColumns() {
    assertEquals(
        """
        NAME STATE EVERY LAST SUCCESS DURATION OWNER REFUSED RESULT
        plain ok - none 5s db1 0 success
        """,
        node.run(0, "jobs", page(PLAIN)));
    assertHas(
        node.run(0, "jobs show plain", PLAIN),
        "State: ok. Last success: none.\nSTART DURATION OWNER PERIOD TOKEN REFUSED RESULT\n");
  }

  @Test
  void listShowsSchedulesMissesAndPauses() {
    assertHas(
        node.run(0, "jobs", page(PLAIN, SCHEDULED, PAUSED)),
        "REFUSED RESULT SCHEDULE NEXT DUE MISSED PAUSED UNTIL\n",
        "0 success - - - -\n",
        "report running, overrunning, late, conflicting ",
        "0 3 * * * in Europe/Berlin 2027-03-30T03:00:00+02:00 2027-03-29T03:00:00+02:00 +1 -\n",
        "quiet running, paused ",
        " - 2027-04-1",
        WARNING);
  }

  @ParameterizedTest
  @CsvSource({
    "20, NAME STATE",
    "80, NAME STATE LAST SUCCESS DURATION RESULT",
    "120, NAME STATE LAST SUCCESS DURATION OWNER RESULT NEXT DUE",
    "300, NAME STATE LAST SUCCESS DURATION OWNER REFUSED RESULT SCHEDULE NEXT DUE MISSED"
  })
  void terminalGetsTheProblemsFirstAndTheColumnsThatFit(int columns, String headings) {
    node.columns = columns;

    List<String> lines = node.run(0, "jobs", page(PLAIN, SCHEDULED, CONFLICTING)).lines().toList();

    assertEquals(headings, lines.get(0));
    assertTrue(lines.get(1).startsWith("report running, overrunning, late, conflicting"));
    assertTrue(lines.get(2).startsWith("split conflicting"), lines::toString);
    assertTrue(lines.get(3).startsWith("plain ok"), lines::toString);
    assertEquals(columns > 20, node.output.lines().allMatch(line -> line.length() <= columns));
  }

  @Test
  void pipeKeepsTheOrderOfTheNamesAndProblemsOmitsTheOtherJobs() {
    String page = page(PLAIN, PAUSED, CONFLICTING);

    assertHas(node.run(0, "jobs", page), "PAUSED UNTIL\nplain ok ", "\nsplit conflicting ");
    assertHas(node.run(0, "jobs show split", CONFLICTING), "State: conflicting.");
    assertHas(node.run(0, "jobs --problems", page), "MISSED\nsplit conflicting ");
    node.run(0, "jobs --problems -o json", page);
    assertEquals(1, Json.parse(node.output).list("items").size());
  }

  @Test
  void showNamesTheLastStartThatFoundItsPeriodDone() {
    String job =
        """
        {'name':'a','state':'late','last_skipped_start':
          {'owner':'db1','period':'2027-03-14T02:00:00Z','start_time':'2027-03-15T12:00:00Z'}}
        """;

    assertHas(
        node.run(0, "jobs show a", job),
        "Last start that found its period done: 2027-03-1",
        ", by db1, for the period 2027-03-14T02:00:00Z.\n");
  }

  @Test
  void reopenWithAWrongTimeNamesThatTime() {
    assertHas(
        node.run(
            1,
            "jobs reopen report --due 2027-03-29T04:00",
            SCHEDULED,
            problem(404, "name-not-found")),
        "'report' has no finished period 2027-03-29T04:00:00+02:00");
  }

  @Test
  void showListsDueTimesMissesAndManualRuns() {
    assertHas(
        node.run(0, "jobs show report", SCHEDULED),
        "Schedule: 0 3 * * * in Europe/Berlin. Grace: 10m. Next due: 2027-03-30T03:00:00+02:00.\n",
        "Missed: 2027-03-29T03:00:00+02:00, 2027-03-28T03:00:00+02:00.\n",
        "RESULT DUE MANUAL\n",
        "success - yes\n",
        "success 2027-03-27T03:00:00+01:00 -\n",
        WARNING);
    assertHas(node.run(0, "jobs show quiet", PAUSED), "Paused until 2027-04-1");
  }

  @Test
  void pauseAndResumeFindTheKindOfTheJob() {
    assertHas(node.run(0, "jobs pause plain --for 2h", PLAIN, "{}"), "'plain' for 2h.");
    assertEquals("7200000ms", lastBody().text("for"));
    assertHas(node.requests.getLast(), "/v1/jobs/plain:pause?kind=lock");

    assertHas(node.run(0, "jobs resume plain", PLAIN, "{}"), "Resumed");
    assertHas(node.requests.getLast(), "/v1/jobs/plain:resume?kind=lock");
  }

  @Test
  void pauseUntilATimeOfDayEndsAtItsNextOccurrence() {
    Instant before = Instant.now();

    node.run(0, "jobs pause a --kind once --until 00:00", "{}");

    assertTrue(Instant.parse(lastBody().text("until")).isAfter(before), node.bodies::toString);
  }

  @Test
  void reopenReadsALocalTimeInTheZoneOfTheSchedule() {
    node.run(0, "jobs reopen report --due 2027-03-29T03:00", SCHEDULED, "{}");
    assertEquals("2027-03-29T03:00:00+02:00", lastBody().text("due"));

    node.run(0, "jobs reopen report --due 2027-03-29T01:00Z", "{}");
    assertEquals("2027-03-29T01:00:00Z", lastBody().text("due"));

    assertHas(node.run(2, "jobs reopen plain --due 2027-03-29T03:00", PLAIN), "give --period");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          once a -- true                                     | give --cron and --zone
          once a --cron @daily -- true                       | --cron needs --zone
          once a --cron @daily --zone Berlin -- true         | 'Berlin' is not a time zone
          once a --cron= --zone UTC -- true                  | expression is empty
          once a --cron @daily --zone UTC --grace 8d -- true | 8d: give 1s to 7d
          once a --cron @daily --zone UTC --every 1h -- true | omit --every and --period
          once a --cron @daily --zone UTC --period p -- true | omit --every and --period
          once a --every 1h --due 2027-03-01 -- true         | add --cron
          lock a --zone UTC -- true                          | add --cron
          lock a --job --grace 1m -- true                    | add --cron
          lock a --cron @daily --zone UTC --every 1h -- true | either --cron or --every
          jobs pause a --for 1h --until 18:00                | either --for or --until
          jobs pause a --until soon                          | 'soon' is not a time
          jobs reopen a                                      | either --period or --due
          jobs reopen a --period p --due 2027-03-01          | either --period or --due
          """)
  void wrongArgumentsSendNoRequest(String arguments, String remedy) {
    assertHas(node.run(2, arguments), remedy);
    assertEquals(List.of(), node.requests);
  }
}
