package io.lockstep.service.job;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TimetableTest {
  private static long millis(String time) {
    return OffsetDateTime.parse(time).toInstant().toEpochMilli();
  }

  /** A row has an expression, a zone, and consecutive due times. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          30 2 * * *  | Europe/Berlin | 2027-03-27T02:30+01 2027-03-28T03:00+02 2027-03-29T02:30+02
          30 2 * * *  | Europe/Berlin | 2027-10-30T02:30+02 2027-10-31T02:30+02 2027-11-01T02:30+01
          30 * * * *  | Europe/Berlin | 2027-03-28T01:30+01 2027-03-28T03:30+02 2027-03-28T04:30+02
          30 * * * *  | Europe/Berlin | 2027-10-31T02:30+02 2027-10-31T02:30+01 2027-10-31T03:30+01
          */30 2 * * * | Europe/Berlin | 2027-03-27T02:30+01 2027-03-28T03:00+02 2027-03-29T02:00+02
          0 */2 * * * | Europe/Berlin | 2027-03-28T00:00+01 2027-03-28T03:00+02 2027-03-28T04:00+02
          @daily   | America/Santiago | 2027-09-04T00:00-04 2027-09-05T01:00-03 2027-09-06T00:00-03
          15 2 * * * | Australia/Lord_Howe | 2027-10-02T02:15+10:30 2027-10-03T02:30+11
          0 12 * * *   | Pacific/Apia | 2011-12-29T12:00-10 2011-12-31T00:00+14 2011-12-31T12:00+14
          0 0 13 * fri        | UTC | 2027-01-08T00:00Z 2027-01-13T00:00Z 2027-01-15T00:00Z
          0 0 0 13 * FRI      | UTC | 2026-11-13T00:00Z 2027-08-13T00:00Z
          0 0 */2 * fri       | UTC | 2027-01-01T00:00Z 2027-01-15T00:00Z
          0 0 * * Sat-Sunday  | UTC | 2027-01-02T00:00Z 2027-01-03T00:00Z 2027-01-09T00:00Z
          0 0 * * 7-1         | UTC | 2027-01-03T00:00Z 2027-01-04T00:00Z 2027-01-10T00:00Z
          0 0 0 ? * */3       | UTC | 2027-01-03T00:00Z 2027-01-04T00:00Z 2027-01-07T00:00Z
          0 0 0 L,L-2 * ?     | UTC | 2027-01-31T00:00Z 2027-02-26T00:00Z 2027-02-28T00:00Z
          0 0 0 LW * *        | UTC | 2027-01-29T00:00Z 2027-02-26T00:00Z 2027-03-31T00:00Z
          0 0 0 1W * *        | UTC | 2027-05-03T00:00Z 2027-06-01T00:00Z 2027-07-01T00:00Z
          0 0 0 31W * *       | UTC | 2027-01-29T00:00Z 2027-03-31T00:00Z 2027-05-31T00:00Z
          0 0 0 * * friL,mon#2 | UTC | 2027-01-11T00:00Z 2027-01-29T00:00Z 2027-02-08T00:00Z
          0 0 0 29 feb mon | Europe/Berlin | 2016-02-29T00:00+01 2044-02-29T00:00+01
          ' 5/20\t*  * * * * ' | UTC | 2027-01-01T00:00:45Z 2027-01-01T00:01:05Z
          """)
  void dueTimesFollowEachOtherInBothDirections(String cron, String zone, String dueTimes) {
    Timetable times = Timetable.of(cron, ZoneId.of(zone));
    List<Long> expected = new ArrayList<>();
    for (String time : dueTimes.split(" ", -1)) {
      expected.add(millis(time));
    }
    for (int i = 1; i < expected.size(); i++) {
      long due = expected.get(i);
      assertEquals(times.text(due), times.text(times.next(expected.get(i - 1))));
      assertEquals(times.text(expected.get(i - 1)), times.text(times.latest(due - 1)));
      assertEquals(due, times.latest(due));
    }
  }

  /** The host's cron reads the line in the host's zone. */
  @ParameterizedTest
  @ValueSource(strings = {"UTC", "Europe/Berlin", "America/Vancouver", "Asia/Kathmandu"})
  void firstLineOfTheManualStartsTheJobWithinItsGraceOnAnyHost(String host) throws IOException {
    Matcher line =
        Pattern.compile("(?m)^(.*?) +lockstep-run once report --cron '(.*?)' --zone (\\S+)")
            .matcher(Files.readString(Path.of("../docs/how-to/run-a-cron-job-once.md")));
    assertTrue(line.find());
    Timetable starts = Timetable.of(line.group(1), ZoneId.of(host));
    Timetable job = Timetable.of(line.group(2), ZoneId.of(line.group(3)));

    long end = millis("2028-01-01T00:00Z");
    for (long due = job.next(millis("2027-01-01T00:00Z")); due < end; due = job.next(due)) {
      assertTrue(starts.next(due - 1) - due < 600_000, job.text(due));
    }
  }

  @ParameterizedTest
  @CsvSource({
    "@hourly,        2027-01-01T09:59:30Z,     2027-01-01T10:00Z",
    "@hourly,        2027-01-01T09:59:29Z,     2027-01-01T09:00Z",
    "* * * * *,      2027-01-01T09:59:44Z,     2027-01-01T09:59Z",
    "* * * * * *,    2027-01-01T09:59:59.998Z, 2027-01-01T10:00Z"
  })
  void slightlyEarlyStartBelongsToTheNextDueTime(String cron, String start, String due) {
    assertEquals(millis(due), Timetable.of(cron, ZoneId.of("UTC")).dueAt(millis(start)));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ''              | five fields
          @reboot         | five fields
          0 0 0 * * * 2027 | five fields
          60 * * * *      | minute '60': use 0 to 59
          0 0 0 * *       | day of the month '0'
          0 0 * * mo      | day of the week 'mo'
          */0 * * * *     | step '0'
          1,,2 * * * *    | minute ''
          0 22-2 * * *    | split it in two
          0 0 * * fri#6   | week of the month '6'
          0 0 30 feb *    | never due
          """)
  void invalidExpressionNamesItsFault(String cron, String fault) {
    String message =
        assertThrows(InvalidScheduleException.class, () -> Timetable.of(cron, ZoneId.of("UTC")))
            .getMessage();
    assertTrue(message.contains(fault), message);
  }
}
