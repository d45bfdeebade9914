package io.lockstep.ops.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.kv.TestMachine;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.WorkerOptions;
import io.lockstep.raft.bytes.Bytes;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class ShardMetersTest {
  private final TestMachine machine = TestMachine.newest();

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
    NodeMetrics metrics = new NodeMetrics(found -> {});

    ShardMeters.bind(metrics, machine::view);

    assertEquals(
        Set.of(
            "lockstep_shard_groups 3.0",
            "lockstep_shard_workers 5.0",
            "lockstep_shards_unowned 7.0",
            "lockstep_shards_reserved 2.0",
            "lockstep_shards_moving 6.0",
            "lockstep_shards_overdue 4.0"),
        metrics
            .text()
            .lines()
            .filter(line -> line.startsWith("lockstep_shard"))
            .collect(Collectors.toSet()));
  }
}
