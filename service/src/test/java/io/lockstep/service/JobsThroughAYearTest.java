package io.lockstep.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.lockstep.kv.KvView;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.DueTime;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.JobName;
import io.lockstep.kv.command.JobSchedule;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.RunInfo;
import io.lockstep.kv.lock.LockProblem;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.service.CoordinatorFixture.Answers;
import io.lockstep.service.job.JobHealth;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Three hosts start a job through 2027 in Berlin, and miss one due time in July. */
class JobsThroughAYearTest {
  private static final ZoneId BERLIN = ZoneId.of("Europe/Berlin");
  private static final ZonedDateTime NEW_YEAR = ZonedDateTime.of(2027, 1, 1, 0, 0, 0, 0, BERLIN);
  private static final long GRACE_MILLIS = 600_000;
  private static final Duration STEP = Duration.ofMinutes(30);
  private static final Bytes NAME = Bytes.utf8("job");

  /** The last host starts after the others have finished. */
  private static final long[] SKEW_MILLIS = {-2, 400, 25_000};

  /** The timers of the hosts know nothing of the expression. */
  record Case(String cron, int dueTimes, Predicate<ZonedDateTime> timer) {}

  private final CoordinatorFixture node = new CoordinatorFixture();

  static Stream<Case> cases() {
    return Stream.of(
        new Case("30 1 * * *", 365, time -> isAt(time, 1, 30)),
        new Case("30 2 * * *", 365, JobsThroughAYearTest::cronStartsAtHalfPastTwo),
        new Case("@monthly", 12, time -> time.getDayOfMonth() == 1 && isAt(time, 0, 0)),
        new Case("@hourly", 365 * 24, time -> time.getMinute() == 0),
        new Case(
            "0 3 * * 1-5",
            261,
            time -> isAt(time, 3, 0) && time.getDayOfWeek().compareTo(DayOfWeek.FRIDAY) <= 0));
  }

  private static boolean isAt(ZonedDateTime time, int hour, int minute) {
    return time.getHour() == hour && time.getMinute() == minute;
  }

  /** cron makes up for the time that 28 March skips, and does not repeat that of 31 October. */
  private static boolean cronStartsAtHalfPastTwo(ZonedDateTime time) {
    return time.getMonthValue() == 3 && time.getDayOfMonth() == 28
        ? isAt(time, 3, 0)
        : isAt(time, 2, 30) && time.equals(time.withEarlierOffsetAtOverlap());
  }

  @ParameterizedTest
  @MethodSource("cases")
  void jobRunsOnceForEachDueTimeAndIsLateOnlyAfterTheMissedOne(Case job) {
    node.applyElsewhere(new Command.RaiseLevel(Level.NEWEST));
    JobSchedule schedule = new JobSchedule(job.cron(), BERLIN.getId(), GRACE_MILLIS);
    List<Long> missed = new ArrayList<>();
    int runs = 0;
    boolean isLate = false;
    for (ZonedDateTime time = NEW_YEAR; time.getYear() == 2027; time = time.plus(STEP)) {
      long now = time.toInstant().toEpochMilli();
      if (job.timer().test(time)) {
        isLate = missed.isEmpty() && time.getMonthValue() == 7;
        if (isLate) {
          missed.add(now);
          assertEquals(List.of(), health(now + GRACE_MILLIS - 1).problems());
          assertEquals(missed, health(now + GRACE_MILLIS).missed(10));
        } else {
          runOnThreeHosts(schedule, now);
          runs++;
        }
      }
      if (runs > 0) {
        List<LockProblem> expected = isLate ? List.of(LockProblem.LATE) : List.of();
        assertEquals(expected, health(now + GRACE_MILLIS).problems(), time::toString);
      }
    }
    assertEquals(job.dueTimes() - 1, runs);
  }

  private void runOnThreeHosts(JobSchedule schedule, long due) {
    Result.PeriodClaimed claimed =
        assertInstanceOf(Result.PeriodClaimed.class, claim(schedule, due + SKEW_MILLIS[0]));
    assertEquals(due, claimed.dueMillis());
    assertInstanceOf(Failure.PeriodRunning.class, claim(schedule, due + SKEW_MILLIS[1]));
    submit(new Request("t", null, new Command.FinishOnce(NAME, claimed.token())));
    assertEquals(
        new Failure.PeriodDone(claimed.token(), due), claim(schedule, due + SKEW_MILLIS[2]));
  }

  private Result claim(JobSchedule schedule, long wallMillis) {
    node.wallMillis = wallMillis;
    Command claim = new Command.ClaimOnce(NAME, Bytes.EMPTY, 60_000, node.coordinator.nonce(), 0);
    return submit(
        new Request("t", null, claim).with(RunInfo.NONE.with(new DueTime(schedule, 0, 0))));
  }

  private Result submit(Request request) {
    Answers answers = new Answers();
    node.coordinator.submit(request, node.time.in(5_000), false, answers);
    node.time.advance(0);
    node.commit();
    return answers.applied().result();
  }

  private JobHealth health(long now) {
    KvView view = node.states.view();
    return new JobHealth(view.jobs().jobs().require(new JobName(NAME, false)), view, now);
  }
}
