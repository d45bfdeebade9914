package io.lockstep.system.server.locks;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.service.job.Timetable;
import io.lockstep.system.harness.Tools;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.zone.ZoneOffsetTransition;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Compares due times with those of systemd and croniter, from just before a change of clocks. */
@InGroup(Group.SERVER)
class SameDueTimesTest {
  private static final int COUNT = 40;
  private static final String PYTHON = "/usr/bin/python3";
  private static final List<String> ZONES =
      List.of(
          "Europe/Berlin",
          "Australia/Lord_Howe",
          "America/Santiago",
          "America/Havana",
          "Pacific/Chatham",
          "Antarctica/Troll");
  private static final Pattern ELAPSE =
      Pattern.compile("(?:Next elapse|Iter\\S* #\\d+): \\w+ (\\S+) (\\S+) UTC");

  /** croniter gets local times, because its own handling of zones repeats and shifts runs. */
  private static final String CRONITER =
      """
      import sys, datetime, croniter
      for case in sys.argv[2:]:
          start, cron = case.split(" ", 1)
          times = croniter.croniter(cron, datetime.datetime.fromisoformat(start))
          print(*(times.get_next(datetime.datetime).isoformat() for _ in range(int(sys.argv[1]))))
      """;

  /** A field in the notations of cron and of systemd. */
  private record Field(String cron, String systemd) {}

  private record Case(String cron, String systemd, ZoneId zone, Instant start, boolean hourly) {
    List<Instant> dueTimesUntil(Instant end) {
      Timetable times = Timetable.of(cron, zone);
      List<Instant> found = new ArrayList<>();
      for (long due = times.next(start.toEpochMilli());
          due <= end.toEpochMilli();
          due = times.next(due)) {
        assertEquals(due, times.latest(times.next(due) - 1), this::toString);
        found.add(Instant.ofEpochMilli(due));
      }
      return found;
    }
  }

  private final Random random = new Random(1);

  private Field field(int min, int max) {
    int first = random.nextInt(min, max);
    int last = random.nextInt(first + 1, max + 1);
    int step = random.nextInt(2, 8);
    return switch (random.nextInt(5)) {
      case 0 -> new Field("*", "*");
      case 1 -> new Field(first + "-" + last, first + ".." + last);
      case 2 -> new Field(first + "," + last, first + "," + last);
      case 3 -> new Field("*/" + step, steps(min, step));
      default -> new Field("" + first, "" + first);
    };
  }

  /** A list, because the days {@code 1/7} of systemd 252 leave out 1 January. */
  private static String steps(int min, int step) {
    int max = min == 0 ? 23 : 31;
    return IntStream.iterate(min, value -> value <= max, value -> value + step)
        .mapToObj(Integer::toString)
        .collect(Collectors.joining(","));
  }

  private Case next() {
    ZoneId zone = ZoneId.of(ZONES.get(random.nextInt(ZONES.size())));
    Instant any =
        Instant.parse("2016-01-01T00:00:00Z").plus(Duration.ofDays(random.nextInt(2_000)));
    Instant start =
        zone.getRules()
            .nextTransition(any)
            .getInstant()
            .minusSeconds(random.nextInt(3 * 3_600, 30 * 3_600));
    int first = random.nextInt(60);
    Field minute =
        random.nextBoolean() ? new Field("" + first, "" + first) : new Field("0,30", "0,30");
    Field hour = field(0, random.nextBoolean() ? 3 : 23);
    Field day = random.nextInt(4) == 0 ? field(1, 28) : new Field("*", "*");
    Field weekday =
        day.cron().equals("*") && random.nextInt(3) == 0
            ? new Field("sat,sun", "Sat,Sun ")
            : new Field("*", "");
    return new Case(
        String.join(" ", minute.cron(), hour.cron(), day.cron(), "*", weekday.cron()),
        "%s*-*-%s %s:%s:00 %s"
            .formatted(weekday.systemd(), day.systemd(), hour.systemd(), minute.systemd(), zone),
        zone,
        start,
        hour.cron().equals("*") || hour.cron().equals("0-23"));
  }

  @Test
  void dueTimesAreTheLocalTimesOfCroniter() throws Exception {
    if (Tools.run(PYTHON, "-c", "import croniter") != 0) {
      Tools.skip("install python3-croniter");
    }
    List<Case> cases = Stream.generate(this::next).limit(600).toList();
    List<String> command = new ArrayList<>(List.of(PYTHON, "-c", CRONITER, "" + COUNT));
    cases.forEach(
        one -> command.add(LocalDateTime.ofInstant(one.start(), one.zone()) + " " + one.cron()));
    List<String> lines = output(command).lines().toList();
    for (int i = 0; i < cases.size(); i++) {
      Case one = cases.get(i);
      TreeSet<Instant> expected = new TreeSet<>();
      List<LocalDateTime> locals =
          Stream.of(lines.get(i).split(" ", -1)).map(LocalDateTime::parse).toList();
      locals.forEach(local -> expected.addAll(instantsOf(local, one)));
      Instant end = locals.getLast().minusHours(3).atZone(one.zone()).toInstant();
      assertEquals(List.copyOf(expected.headSet(end, true)), one.dueTimesUntil(end), one::toString);
    }
  }

  /** The rules of the manual for a time that the clocks skip or repeat. */
  private static List<Instant> instantsOf(LocalDateTime local, Case one) {
    List<Instant> real =
        one.zone().getRules().getValidOffsets(local).stream().map(local::toInstant).toList();
    if (one.hourly()) {
      return real;
    }
    return List.of(
        real.isEmpty() ? one.zone().getRules().getTransition(local).getInstant() : real.getFirst());
  }

  /** systemd drops skipped times, so this test leaves out the hours next to a change. */
  @Test
  void dueTimesAreThoseOfSystemd() throws Exception {
    Tools.require("systemd-analyze", "systemd");
    for (Case one : Stream.generate(this::next).limit(60).toList()) {
      String text =
          output(
              List.of(
                  "systemd-analyze",
                  "calendar",
                  "--iterations=" + COUNT,
                  "--base-time=@" + one.start().getEpochSecond(),
                  one.systemd()));
      List<Instant> expected =
          ELAPSE
              .matcher(text)
              .results()
              .map(found ->
                  LocalDateTime.parse(found.group(1) + "T" + found.group(2))
                      .toInstant(ZoneOffset.UTC))
              .toList();
      assertEquals(COUNT, expected.size(), text);
      assertEquals(
          withoutChanges(expected, one),
          withoutChanges(one.dueTimesUntil(expected.getLast()), one),
          one::toString);
    }
  }

  private static List<Instant> withoutChanges(List<Instant> times, Case one) {
    Duration margin = Duration.ofHours(2);
    return times.stream()
        .filter(time -> {
          ZoneOffsetTransition change =
              one.zone().getRules().nextTransition(time.minus(margin).minusSeconds(1));
          return change.getInstant().isAfter(time.plus(margin));
        })
        .toList();
  }

  private static String output(List<String> command) throws IOException, InterruptedException {
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().put("TZ", "UTC");
    Process process = builder.start();
    String text = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertTrue(process.waitFor() == 0, text);
    return text;
  }
}
