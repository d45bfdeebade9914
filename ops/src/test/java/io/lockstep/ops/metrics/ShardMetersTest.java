package io.lockstep.ops.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.TestMachine;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.FailedShard;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.ShardToken;
import io.lockstep.kv.command.WorkerOptions;
import io.lockstep.raft.bytes.Bytes;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ShardMetersTest {
  private static final String PROBLEMS = "lockstep_shard_problems";

  private final TestMachine machine = TestMachine.newest();
  private final NodeMetrics metrics = new NodeMetrics(found -> {});

  @BeforeEach
  void bind() {
    ShardMeters.bind(metrics, machine::view);
  }

  private LeaseId join(String group, int count, String worker, int max) {
    Command join =
        new Command.JoinGroup(
            Bytes.utf8(group), count, worker, new WorkerOptions(1, max, 60_000), 10_000, 1);
    return machine.apply(Result.GroupJoined.class, join).lease();
  }

  @Test
  void gaugesAreTheSumsOfAllGroups() {
    List<LeaseId> leases = List.of(join("late", 8, "a", 0), join("late", 8, "b", 0));
    machine.after(6_000);
    leases.forEach(machine::renewLease);
    machine.after(6_000);
    join("recent", 4, "a", 0);
    join("recent", 4, "b", 0);
    machine.apply(new Command.LeaseRevoke(join("away", 9, "a", 2)));

    assertEquals(
        Set.of(
            "lockstep_shard_groups 3.0",
            "lockstep_shard_workers 5.0",
            "lockstep_shards_unowned 7.0",
            "lockstep_shards_reserved 2.0",
            "lockstep_shards_moving 6.0",
            "lockstep_shards_overdue 4.0"),
        series(line -> !line.startsWith(PROBLEMS)));
    assertEquals(Set.of(problem("late", "overdue", 4), problem("away", "unowned", 7)), problems());
  }

  @Test
  void problemNamesItsGroupUntilItEnds() {
    LeaseId lease = join("mail", 2, "a", 0);
    long token =
        machine.view().shards().groups().require(Bytes.utf8("mail")).grants().require(0).token();
    FailedShard shard = new FailedShard(new ShardToken(0, token), "exit status 1");
    machine.apply(new Command.GiveBackShards(Bytes.utf8("mail"), lease, List.of(shard)));
    assertEquals(Set.of(problem("mail", "failing", 1)), problems());

    machine.apply(new Command.LeaseRevoke(lease));
    machine.apply(new Command.DeleteGroup(Bytes.utf8("mail")));
    assertEquals(Set.of(), problems());
  }

  @Test
  void groupsBeyondTheLimitShareOneSeries() {
    for (int i = 0; i < ShardProblemMeters.GROUPS_MAX + 3; i++) {
      join("group" + (100 + i), 3, "a", 1);
    }

    Set<String> problems = problems();

    assertEquals(ShardProblemMeters.GROUPS_MAX + 1, problems.size());
    assertTrue(problems.contains(problem("group100", "unowned", 2)), problems::toString);
    assertTrue(problems.contains(problem("", "unowned", 6)), problems::toString);
  }

  private static String problem(String group, String problem, int shards) {
    return PROBLEMS + "{group=\"" + group + "\",problem=\"" + problem + "\"} " + shards + ".0";
  }

  private Set<String> problems() {
    return series(line -> line.startsWith(PROBLEMS) && !line.endsWith(" 0.0"));
  }

  private Set<String> series(Predicate<String> filter) {
    return metrics
        .text()
        .lines()
        .filter(line -> line.startsWith("lockstep_shard"))
        .filter(filter)
        .collect(Collectors.toSet());
  }
}
