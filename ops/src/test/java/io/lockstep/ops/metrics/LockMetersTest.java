package io.lockstep.ops.metrics;

import static io.lockstep.kv.Intents.holding;
import static io.lockstep.kv.Intents.request;
import static io.lockstep.kv.Intents.search;
import static io.lockstep.kv.TestMachine.b;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.TestMachine;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Intent;
import io.lockstep.kv.command.LockGuard;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.LockRequest;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.RequestCodec;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Result.LockGranted;
import io.lockstep.kv.command.RunInfo;
import io.lockstep.kv.command.RunResult;
import io.lockstep.kv.lock.Turnover;
import io.lockstep.raft.EntryKind;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LockMetersTest {
  private static final String JOBS = "kind=\"lock\",prefix=\"jobs/\"";

  private final TestMachine cluster = TestMachine.newest();
  private final NodeMetrics metrics = new NodeMetrics(found -> {});

  @BeforeEach
  void bind() {
    List<String> prefixes = List.of("j", "jobs/");
    cluster.machine.setListener(new LockMeters(metrics, prefixes, term -> term == 1));
    LockProblemMeters.bind(
        metrics, prefixes, cluster::view, () -> search(cluster), System::currentTimeMillis);
  }

  private double value(String name, String labels) {
    String series = "lockstep_" + name + "{" + labels + "} ";
    return Double.parseDouble(
        metrics
            .text()
            .lines()
            .filter(line -> line.startsWith(series))
            .findFirst()
            .orElseThrow()
            .substring(series.length()));
  }

  private List<String> problems() {
    return metrics
        .text()
        .lines()
        .filter(line -> line.startsWith("lockstep_lock_problems") && !line.endsWith(" 0.0"))
        .map(line -> line.replaceAll(".*problem=\"|\".*", ""))
        .toList();
  }

  @Test
  void waitsHoldsAndEndsCountForTheLongestPrefix() {
    long token = cluster.apply(LockGranted.class, request("jobs/a", "first")).token();
    cluster.after(1_000).apply(request("jobs/a", "second"));
    cluster.apply(TestMachine.acquireOwn("jobs/a", 5_000, 500));
    cluster.after(2_000).tick();
    assertEquals(2, value("lock_oldest_wait_seconds", JOBS));
    cluster.apply(TestMachine.release("jobs/a", token));
    for (int attempt = 0; attempt < 2; attempt++) {
      cluster.submit("key", TestMachine.guarded("k", "v", new LockGuard(b("jobs/a"), token)));
    }
    assertEquals(3, value("lock_hold_seconds_sum", JOBS));
    assertEquals(4, value("lock_wait_seconds_sum", JOBS));
    assertEquals(1, value("lock_waits_ended_total", "end=\"gave_up\"," + JOBS));
    assertEquals(1, value("lock_grants_ended_total", "end=\"released\"," + JOBS));
    assertEquals(1, value("guard_refusals_total", JOBS));
  }

  @Test
  void entriesOfAnotherLeaderDoNotCount() {
    cluster.term = 2;
    cluster.apply(request("jobs/a", "o"));
    assertEquals(0, value("lock_wait_seconds_count", JOBS));
  }

  @Test
  void namesAddNoSeries() {
    long before = metrics.text().lines().filter(line -> line.startsWith("lockstep_")).count();
    for (int i = 0; i < 1_000; i++) {
      cluster.apply(request("jobs/" + i, "o" + i).with(new Intent(List.of(), false, 1)));
    }
    cluster.after(2).tick();
    assertEquals(1_000, value("lock_problems", JOBS + ",problem=\"overdue\""));
    assertEquals(
        before, metrics.text().lines().filter(line -> line.startsWith("lockstep_")).count());
  }

  @Test
  void failingJobsHaveBoundedSeriesAndKeepTheirs() {
    failJob("jobs/z");
    String first = "kind=\"lock\",name=\"jobs/z\",prefix=\"jobs/\",problem=\"failing\"";
    assertEquals(1, value("job_problems", first));

    for (int i = 0; i < JobMeters.NAMED_MAX + 20; i++) {
      failJob("jobs/" + i);
    }

    assertEquals(1, value("job_problems", first));
    assertEquals(21, value("job_problems", first.replace("jobs/z", "")));
  }

  private void failJob(String name) {
    RunInfo info = new RunInfo(true, 0, "", false, new RunResult(RunResult.Kind.FAILURE, ""));
    LockGranted grant = (LockGranted) apply(request(name, "o"), info);
    apply(TestMachine.release(name, grant.token()), info);
  }

  private Result apply(Command command, RunInfo info) {
    Request request = new Request("anonymous", null, command, 1_000, info);
    return cluster.entry(EntryKind.COMMAND, RequestCodec.encode(request)).result();
  }

  @Test
  void deadlockIsCountedWithoutNamesUntilItEnds() {
    LockGranted grant = cluster.apply(LockGranted.class, request("l", "o"));
    cluster.apply(request("l", "o").with(holding(false, List.of(grant))));
    assertEquals(List.of("deadlock"), problems());
    assertTrue(metrics.text().contains("\nlockstep_lock_deadlock_waiters 1.0\n"));
    assertFalse(metrics.text().contains("o holds l"));
    cluster.apply(TestMachine.release("l", grant.token()));
    assertTrue(metrics.text().contains("\nlockstep_lock_deadlock_waiters 0.0\n"));
  }

  @Test
  void repeatedExpiriesAreAProblemForAWhile() {
    for (int i = 0; i < 3; i++) {
      assertEquals(List.of(), problems());
      cluster.apply(TestMachine.acquireOwn("l", 5_000, 0));
      cluster.after(6_000).tick();
    }
    assertEquals(List.of("expiring"), problems());
    cluster.after(Turnover.WINDOW_MINUTES * 60_000L).tick();
    assertEquals(List.of(), problems());
  }

  @Test
  void failingLeadersAreAProblemButAStandbyIsNot() {
    LockName election = LockName.election(b("e"));
    for (int i = 0; i < 7; i++) {
      cluster.apply(request(List.of(election), LockRequest.candidate("o", 0, b(""))));
    }
    cluster.after(500_000).tick();
    for (int i = 0; i < 6; i++) {
      assertEquals(List.of(), problems());
      cluster.apply(new Command.LockForce(election, 0, "failed"));
    }
    assertEquals(List.of("unstable"), problems());
  }

  @Test
  void refusedAttemptAndDeadlockThatTimesOutAreCounted() {
    LockGranted grant = cluster.apply(LockGranted.class, request("jobs/a", "o"));
    cluster.apply(TestMachine.acquireOwn("jobs/a", 5_000, 0));
    cluster.apply(
        TestMachine.acquireOwn("jobs/a", 5_000, 500).with(holding(false, List.of(grant))));
    cluster.apply(new Command.BreakDeadlock(search(cluster).lasting().getFirst()));
    cluster.after(1_000).tick();

    assertEquals(1, value("lock_attempts_refused_total", JOBS));
    assertEquals(1, value("lock_deadlocks_ended_total", JOBS));
  }
}
