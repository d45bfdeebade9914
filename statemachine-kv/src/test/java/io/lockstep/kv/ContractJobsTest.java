package io.lockstep.kv;

import static io.lockstep.kv.Intents.holding;
import static io.lockstep.kv.Intents.request;
import static io.lockstep.kv.Intents.search;
import static io.lockstep.kv.TestMachine.b;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.CommandTraits;
import io.lockstep.kv.command.DueTime;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.JobName;
import io.lockstep.kv.command.JobSchedule;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.Quota;
import io.lockstep.kv.command.QuotaLimit;
import io.lockstep.kv.command.QuotaSubject;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.RequestCodec;
import io.lockstep.kv.command.RequestKey;
import io.lockstep.kv.command.RequestPriority;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Result.LockGranted;
import io.lockstep.kv.command.RunInfo;
import io.lockstep.kv.command.RunResult;
import io.lockstep.kv.job.Job;
import io.lockstep.kv.job.Run;
import io.lockstep.kv.snapshot.Chunks;
import io.lockstep.kv.watch.LockTimes;
import io.lockstep.raft.EntryKind;
import io.lockstep.raft.bytes.Bytes;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ContractJobsTest {
  private static final long DAY = 86_400_000;

  private final TestMachine cluster = TestMachine.newest();

  private Result apply(Command command, RunResult result) {
    Request request =
        new Request(
            "anonymous",
            null,
            command,
            DAY + cluster.now,
            new RunInfo(true, DAY, "", false, result));
    return cluster.entry(EntryKind.COMMAND, RequestCodec.encode(request)).result();
  }

  private LockGranted start() {
    return (LockGranted) apply(request("job", "o"), RunResult.UNKNOWN);
  }

  private static Job jobIn(KvView view) {
    return view.jobs().jobs().require(new JobName(b("job"), true));
  }

  @Test
  void snapshotKeepsSchedulesPausesAndWaitersByHand() {
    for (String cron : List.of("@daily", "@hourly")) {
      DueTime due = new DueTime(new JobSchedule(cron, "UTC", 5), 0, DAY);
      Request acquire = new Request("a", null, request("job", cron), DAY, RunInfo.NONE.with(due));
      cluster.entry(EntryKind.COMMAND, RequestCodec.encode(acquire));
    }
    cluster.apply(request("job", "by hand"));
    cluster.after(31_000).apply(TestMachine.acquireOwn("job", 5_000, 0));
    cluster.apply(new Command.PauseJob(new JobName(b("job"), true), 2 * DAY));

    KvView copy = Chunks.restored(Chunks.of(cluster.machine)).view();

    assertEquals(cluster.view().stateHash(), copy.stateHash());
    assertEquals(jobIn(cluster.view()), jobIn(copy));
    assertEquals(1, jobIn(copy).waiters().size());
    assertEquals(1, jobIn(copy).runs().getFirst().laterStarts());
  }

  private static TestMachine atLevel(int level) {
    TestMachine machine = new TestMachine();
    machine.leaderWallMillis = DAY;
    machine.apply(Result.Done.class, new Command.RaiseLevel(level));
    return machine;
  }

  @ParameterizedTest
  @CsvSource({"8, 0", "9, 8"})
  void startsOfPausesAndSkippedStartAreKeptFromLevelNineOn(int level, int spans) {
    TestMachine machine = atLevel(level);
    JobName name = new JobName(b("job"), false);
    Command claim = new Command.ClaimOnce(name.text(), b("p"), 60_000, 1, 0);
    long token = machine.apply(Result.PeriodClaimed.class, claim).token();
    machine.apply(new Command.FinishOnce(name.text(), token));
    machine.apply(Failure.PeriodDone.class, claim);
    for (int i = 0; i <= Job.UNPAUSED_MAX; i++) {
      machine.leaderWallMillis += 60_000;
      machine.apply(new Command.PauseJob(name, Command.PauseJob.NO_END));
      machine.apply(new Command.PauseJob(name, 0));
    }

    KvView copy = Chunks.restored(Chunks.of(machine.machine)).view();

    Job job = copy.jobs().jobs().require(name);
    assertEquals(machine.view().stateHash(), copy.stateHash());
    assertEquals(machine.view().jobs().get(name), job);
    assertEquals(spans, job.unpaused().size());
    assertEquals(level == Level.NINTH, job.skipped() != null);
  }

  @ParameterizedTest
  @CsvSource({"8, NameNotFound", "9, QuotaReached", "10, QuotaReached"})
  void pauseCountsAgainstTheStoredAnswersOfItsUserFromLevelNineOn(int level, String result) {
    TestMachine machine = atLevel(level);
    new LeaseUsers(machine).user("ann", List.of());
    Quota quota =
        new Quota(QuotaSubject.user("ann"), new TreeMap<>(Map.of(QuotaLimit.STORED_ANSWERS, 1L)));
    machine.apply(Result.Done.class, new Command.SetQuota(quota));
    Command pause = new Command.PauseJob(new JobName(b("job"), true), 0);
    machine.submit(new RequestKey("ann", b("1"), b("1")), pause);

    Result second = machine.submit(new RequestKey("ann", b("2"), b("2")), pause).result();

    assertEquals(result, second.getClass().getSimpleName());
  }

  @Test
  void pauseKeepsThePriorityOfAnOperatorUnderLoad() {
    Command pause = new Command.PauseJob(new JobName(b("job"), true), 0);
    assertEquals(RequestPriority.SERVICE, CommandTraits.of(pause).priority());
  }

  @Test
  void withdrawalOfAScheduleStaysOutOfTheLogBelowLevelNine() {
    RunInfo run = new RunInfo(true, 0, "", false, RunResult.UNKNOWN).withdrawingSchedule();
    Request acquire = new Request("a", null, request("job", "o"), DAY, run);
    Bytes payload = RequestCodec.encode(acquire);

    assertEquals(acquire, RequestCodec.decode(payload));
    assertFalse(RequestCodec.isAllowedAt(Level.EIGHTH, payload));
  }

  @Test
  void resultOfARequestMarksNoGrantThatExpiresOrIsForcedInItsEntry() {
    cluster.apply(LockGranted.class, TestMachine.acquireOwn("expiring", 1_000, 0));
    long forced =
        cluster.apply(LockGranted.class, TestMachine.acquireOwn("forced", 60_000, 0)).token();
    long released = start().token();
    long first = cluster.revision() + 1;

    cluster.after(1_001);
    apply(TestMachine.release("job", released), RunResult.SUCCESS);
    apply(new Command.LockForce(LockName.lock(b("forced")), forced, "test"), RunResult.SUCCESS);

    assertEquals(
        List.of("expired: unknown", "released: success", "forced: unknown"),
        LongStream.rangeClosed(first, cluster.revision())
            .boxed()
            .flatMap(revision -> cluster.events(revision).stream())
            .map(LockTimes::of)
            .filter(Objects::nonNull)
            .map(times -> times.outcome().text() + ": " + times.result().kind().text())
            .toList());
  }

  @Test
  void snapshotKeepsRunsRefusalsAndMarksAndARestoreEndsTheRun() {
    apply(TestMachine.release("job", start().token()), RunResult.SUCCESS);
    LockGranted other = cluster.apply(LockGranted.class, request("other", "o"));
    cluster.apply(request("other", "o").with(holding(false, List.of(start()))));
    cluster.apply(request("job", "o").with(holding(false, List.of(other))));
    cluster.apply(new Command.BreakDeadlock(search(cluster).lasting().getFirst()));
    cluster.apply(TestMachine.acquireOwn("job", 5_000, 0));

    KvView copy = Chunks.restored(Chunks.of(cluster.machine)).view();

    assertEquals(cluster.view().stateHash(), copy.stateHash());
    assertEquals(jobIn(cluster.view()), jobIn(copy));
    assertEquals(2, copy.contention().deadlocked().size());
    assertEquals(1, copy.contention().refusalsOf(LockName.lock(b("job"))));
    assertEquals(
        List.of(RunResult.SUCCESS, RunResult.FORCED),
        jobIn(cluster.restored(0).view()).runs().stream().map(Run::result).toList());
  }
}
