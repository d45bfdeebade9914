package io.lockstep.system.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.Intents;
import io.lockstep.kv.TestMachine;
import io.lockstep.kv.command.AccessChange;
import io.lockstep.kv.command.AclEntry;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Cycle;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Identity;
import io.lockstep.kv.command.JobName;
import io.lockstep.kv.command.Label;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.Principal;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Role;
import io.lockstep.kv.command.RunInfo;
import io.lockstep.kv.command.RunResult;
import io.lockstep.kv.command.TreeStep;
import io.lockstep.kv.command.TreeWrite;
import io.lockstep.kv.job.Job;
import io.lockstep.kv.lock.DeadlockSearch;
import io.lockstep.kv.random.Profile;
import io.lockstep.kv.watch.EventLog;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.io.IOException;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** As {@link SixthLevelTest}, for the seventh release and level. */
@Execution(ExecutionMode.CONCURRENT)
@InGroup(Group.UPGRADE)
class SeventhLevelTest {
  private static final String WIDE = "7@\u6771\u4eac";
  private static final long DAY_MILLIS = 86_400_000;
  private static final int QUOTA_BYTES = 256 << 10;

  private static final List<RunResult> RESULTS =
      List.of(
          RunResult.UNKNOWN,
          RunResult.SUCCESS,
          new RunResult(RunResult.Kind.FAILURE, "exit status 3"),
          new RunResult(RunResult.Kind.STOPPED, "signal"));

  private final SplittableRandom random = new SplittableRandom(LogsWithQuotas.FIRST_SEED);

  @Test
  void commandsOfShardsHaveTheSameResultAsInTheSeventhRelease() throws IOException {
    compare(Profile.EVERYTHING.withShards(), "Forbidden", "GroupJoined", "ShardsGivenBack");
  }

  @Test
  void commandsOfTheTreeHaveTheSameResultAsInTheSeventhRelease() throws IOException {
    compare(Profile.EVERYTHING.withTree(), "Written", "Edited", "EditRefused", "PartAdded");
  }

  @Test
  void commandsOfClientsHaveTheSameResultAsInTheSeventhRelease() throws IOException {
    compare(Profile.CLIENTS, "KeysChanged", "LockGranted", "Reverted", "HISTORY_BYTES");
  }

  private void compare(Profile profile, String... needed) throws IOException {
    Set<String> results = LogsWithQuotas.compareRandomLogs(Level.SEVENTH, profile);
    assertTrue(results.containsAll(List.of(needed)), results::toString);
  }

  @Test
  void manyLeasesExpireInTheSameStepsAsInTheSeventhRelease() throws IOException {
    LogsWithQuotas.compareExpiryOfManyLeases(Level.SEVENTH);
  }

  @Test
  void runsAndRefusalsAreRecordedAsInTheSeventhRelease() throws IOException {
    ReplicaPair pair = pairAtSeventhLevel();
    Set<RunResult.Kind> results = EnumSet.noneOf(RunResult.Kind.class);
    boolean refused = false;
    for (int round = 1; round <= 400; round++) {
      for (int i = 0; i < 10; i++) {
        pair.applyRandom(request -> request.with(randomRun()));
      }
      for (Job job : pair.view().jobs().jobs().values()) {
        job.runs().forEach(run -> results.add(run.result().kind()));
        refused |= job.runs().stream().anyMatch(run -> run.refused() > 0);
        if (random.nextInt(100) == 0) {
          pair.apply(request(new Command.ForgetJob(job.name())));
        }
      }
    }
    assertEquals(EnumSet.allOf(RunResult.Kind.class), results);
    assertTrue(refused, "no run has refused a start");
  }

  private RunInfo randomRun() {
    return new RunInfo(
        random.nextBoolean(),
        DAY_MILLIS * random.nextInt(3),
        random.nextBoolean() ? WIDE : "",
        random.nextInt(4) == 0,
        RESULTS.get(random.nextInt(RESULTS.size())));
  }

  @Test
  void tableHasRoomForAsManyJobsAndRunsAsInTheSeventhRelease() throws IOException {
    ReplicaPair pair = pairAtSeventhLevel();
    pair.apply(request(new Command.FirstQuota(16 << 20)));
    int names = 0;
    for (String user : List.of("alice", "anonymous")) {
      for (long every : List.of(0L, DAY_MILLIS)) {
        for (int i = 0; i < 50; i++) {
          Command claim = claim("job" + names++, "p");
          RunInfo run = new RunInfo(true, every, WIDE, false, RunResult.UNKNOWN);
          pair.applyAtOnce(new Request(user, null, claim).with(run));
        }
      }
    }
    for (int i = 0; i < 60; i++) {
      if (pair.applyAtOnce(request(claim("job0", "p" + i))) instanceof Result.PeriodClaimed run) {
        pair.applyAtOnce(request(new Command.LeaseRevoke(run.lease())));
      }
    }
    assertEquals(64, pair.view().jobs().jobs().size());
    assertEquals(16, pair.view().jobs().byUser().of("alice"));
    JobName first = new JobName(Bytes.utf8("job0"), false);
    assertEquals(50, pair.view().jobs().jobs().require(first).runs().size());
  }

  private Command claim(String name, String period) {
    return new Command.ClaimOnce(
        Bytes.utf8(name), Bytes.utf8(period), Intents.LONG_MILLIS, random.nextLong());
  }

  /** There are so many rounds that each replica restores marks from the other's snapshot. */
  @Test
  void lastingDeadlocksAreMarkedAsInTheSeventhRelease() throws IOException {
    ReplicaPair pair = pairAtSeventhLevel();
    for (int round = 0; round < 200; round++) {
      Command.LockAcquire acquire = Intents.request("l" + round, "o");
      Result.LockGranted grant = granted(pair, acquire);
      Request nested = request(acquire.with(Intents.holding(false, List.of(grant))));
      Result.LockQueued wait = assertInstanceOf(Result.LockQueued.class, pair.applyAtOnce(nested));
      DeadlockSearch search = pair.view().waiters().deadlocks();
      DeadlockSearch.Found found =
          Stream.generate(search::advance).filter(Objects::nonNull).findFirst().orElseThrow();
      for (Cycle cycle : found.lasting()) {
        if (pair.view().contention().lacks(cycle)) {
          pair.applyAtOnce(request(new Command.BreakDeadlock(cycle)));
        }
      }
      if (round % 10 > 0) {
        // The first ends the wait with a grant, and the second with the mark.
        Command end =
            round % 2 == 0
                ? new Command.LeaseRevoke(grant.lease())
                : new Command.CancelWait(wait.name(), wait.ticket());
        pair.applyAtOnce(request(end));
      }
    }
    assertEquals(20, pair.view().contention().deadlocked().size());
  }

  @Test
  void grantsLeaveTheHistoryBeforeKeysAsInTheSeventhRelease() throws IOException {
    ReplicaPair pair = pairAtSeventhLevel();
    pair.apply(request(new Command.FirstQuota(QUOTA_BYTES)));
    int thinned = 0;
    for (int round = 0; round < 60; round++) {
      pair.apply(request(TestMachine.put("k" + round % 5, "v".repeat(1 << random.nextInt(12)))));
      for (int i = 0; i < 20; i++) {
        long token = granted(pair, Intents.request("busy", WIDE)).token();
        pair.apply(request(TestMachine.release("busy", token)).with(randomRun()));
      }
      // Every third compaction asks for more than the limits allow.
      long latest = pair.view().revision();
      pair.apply(
          request(round % 3 == 2 ? new Command.Compact(1, latest) : pair.view().compaction()));
      EventLog log = pair.view().events();
      thinned += log.grantsCompacted() > log.compacted() ? 1 : 0;
    }
    assertTrue(thinned > 10, "rounds in which only grants had left: " + thinned);
  }

  /** A refusal for the quota has the used bytes, so the replicas compare them after each step. */
  @Test
  void quotaCountsLabelsWaitersRolesAndWideTextAsInTheSeventhRelease() throws IOException {
    ReplicaPair pair = pairAtSeventhLevel();
    pair.apply(request(new Command.FirstQuota(QUOTA_BYTES)));
    long token = granted(pair, Intents.request("l", WIDE)).token();
    List<AclEntry> acl = List.of(new AclEntry(AclEntry.ALL, new Identity(Identity.SASL, WIDE)));
    TreeStep create = new TreeStep.Create("/a", Bytes.EMPTY, acl, TreeStep.Create.PERSISTENT);
    for (Command command :
        List.of(
            new Command.LeaseGrant(Intents.LONG_MILLIS, 1, List.of(new Label(WIDE, WIDE))),
            Intents.request("l", WIDE),
            new Command.LockForce(LockName.lock(Bytes.utf8("l")), token, WIDE),
            new Command.EditNodes("/a", "", List.of(), 1, TreeWrite.of(create)),
            new Command.ChangeAccess(0, new AccessChange.PutRole(new Role(WIDE, List.of()))),
            new Command.ChangeAccess(0, new AccessChange.PutUser(WIDE, List.of(WIDE), null)),
            new Command.ChangeAccess(0, new AccessChange.RemoveRole(WIDE)))) {
      long before = usedBytes(pair);
      Result result = pair.applyAtOnce(new Request(Principal.ADMINISTRATOR.text(), null, command));
      assertTrue(usedBytes(pair) != before, () -> command + ": " + result);
    }
  }

  private static long usedBytes(ReplicaPair pair) throws IOException {
    Result refusal = pair.applyAtOnce(request(TestMachine.put("k", "v".repeat(QUOTA_BYTES))));
    return assertInstanceOf(Failure.QuotaExceeded.class, refusal).usedBytes();
  }

  private static Result.LockGranted granted(ReplicaPair pair, Command acquire) throws IOException {
    return assertInstanceOf(Result.LockGranted.class, pair.applyAtOnce(request(acquire)));
  }

  private ReplicaPair pairAtSeventhLevel() throws IOException {
    ReplicaPair pair = new ReplicaPair(Level.SEVENTH, LogsWithQuotas.FIRST_SEED, Profile.LOCKS);
    pair.raise(Level.SEVENTH);
    return pair;
  }

  private static Request request(Command command) {
    return new Request(Principal.NODES, null, command);
  }
}
