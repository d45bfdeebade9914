package io.lockstep.kv;

import static io.lockstep.kv.Intents.holding;
import static io.lockstep.kv.Intents.request;
import static io.lockstep.kv.Intents.search;
import static io.lockstep.kv.TestMachine.b;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.DueTime;
import io.lockstep.kv.command.JobName;
import io.lockstep.kv.command.JobSchedule;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.RequestCodec;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Result.LockGranted;
import io.lockstep.kv.command.RunInfo;
import io.lockstep.kv.command.RunResult;
import io.lockstep.kv.job.Job;
import io.lockstep.kv.job.Run;
import io.lockstep.kv.snapshot.Chunks;
import io.lockstep.kv.watch.LockTimes;
import io.lockstep.raft.EntryKind;
import java.util.List;
import java.util.Objects;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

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
