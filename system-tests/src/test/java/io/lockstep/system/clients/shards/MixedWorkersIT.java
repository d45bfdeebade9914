package io.lockstep.system.clients.shards;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.client.Lockstep;
import io.lockstep.client.LockstepException;
import io.lockstep.client.ShardGroupStatus;
import io.lockstep.client.ShardGroupStatus.Assignment;
import io.lockstep.conformance.Cluster;
import io.lockstep.system.clients.cli.CliRun;
import io.lockstep.system.clients.shards.WorkerProcess.Name;
import io.lockstep.system.harness.ClientCluster;
import io.lockstep.system.harness.Program;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Five workers in three languages share 64 shards on three nodes, while processes fail. */
@InGroup(Group.CLIENT_FAULTS)
class MixedWorkersIT {
  /** No lease ends while the test counts moves, however slow the machine is. */
  private static final int LONG_TTL_SECONDS = 3600;

  private static final int SHORT_TTL_SECONDS = 6;
  private static final List<Name> ALL = List.of(Name.values());
  private static final List<Name> ONE_OF_EACH_CLIENT = ALL.subList(0, 4);

  private final Map<Name, WorkerProcess> workers = new EnumMap<>(Name.class);
  @TempDir private Path folder;
  private Cluster cluster;
  private String endpoints;
  private Lockstep lockstep;

  @BeforeEach
  void startCluster() throws Exception {
    cluster = ClientCluster.start(folder.resolve("cluster"), 3);
    endpoints = cluster.endpoints().stream().map(URI::toString).collect(Collectors.joining(","));
    lockstep =
        Lockstep.builder()
            .endpoints(endpoints.split(",", -1))
            .timeout(Duration.ofMinutes(1))
            .build();
  }

  @AfterEach
  void stopAll() {
    workers.values().forEach(WorkerProcess::close);
    lockstep.close();
    cluster.close();
  }

  @Test
  void noShardHasTwoOwnersAndEachEndsWithOne() throws Exception {
    start(ONE_OF_EACH_CLIENT, LONG_TTL_SECONDS);
    joinFifthWorker();
    for (Name name : ALL) {
      workers.get(name).stop();
      start(List.of(name), SHORT_TTL_SECONDS);
    }
    pauseWorkersBeyondTheirTtl();
    killWorkersAndLeader();

    ShardGroupStatus end = awaitBalanced(ALL);
    assertEquals(
        List.of(12, 13, 13, 13, 13),
        end.workers().stream().map(ShardGroupStatus.Worker::owned).sorted().toList());
    for (Assignment shard : end.shards()) {
      String offset = lockstep.kv().get("offsets/" + shard.number()).orElseThrow().value().text();
      assertTrue(Long.parseLong(offset) >= shard.token(), offset + " for " + shard);
    }
    assertEquals(List.of(), WorkLog.read(folder).violations());
  }

  private void joinFifthWorker() throws IOException {
    List<Assignment> before = awaitBalanced(ONE_OF_EACH_CLIENT).shards();
    WorkLog logBefore = WorkLog.read(folder);
    start(List.of(Name.SHELL_2), LONG_TTL_SECONDS);
    List<Assignment> after = awaitBalanced(ALL).shards();
    WorkLog logAfter = WorkLog.read(folder);

    assertEquals(
        12, after.stream().filter(s -> s.token() != before.get(s.number()).token()).count());
    assertEquals(12, logAfter.count("stop") - logBefore.count("stop"));
    assertEquals(12, logAfter.count("start") - logBefore.count("start"));
  }

  private void pauseWorkersBeyondTheirTtl() throws Exception {
    List<Assignment> before = awaitBalanced(ALL).shards();
    for (Name name : ONE_OF_EACH_CLIENT) {
      workers.get(name).signal("STOP");
    }
    awaitBalanced(List.of(Name.SHELL_2));
    for (Name name : ONE_OF_EACH_CLIENT) {
      Assignment stale =
          before.stream()
              .filter(s -> s.worker().orElseThrow().equals(name.name()))
              .findFirst()
              .orElseThrow();
      String guard = "--if-shard=orders/" + stale.number() + ":" + stale.token();
      String error =
          CliRun.of(endpoints, "kv", "put", "offsets/" + stale.number(), "0", guard, "--timeout=1m")
              .failed(76);
      assertTrue(error.contains("stale-token"), error);
      workers.get(name).signal("CONT");
    }
  }

  private void killWorkersAndLeader() throws Exception {
    List<Name> first = List.of(Name.SHELL_2, Name.THREADS);
    List<Name> second = List.of(Name.JAVA, Name.ASYNCIO);
    for (List<Name> victims : List.of(first, second)) {
      awaitBalanced(ALL);
      for (Name name : victims) {
        workers.remove(name).kill();
      }
      cluster.kill(cluster.leader());
      awaitBalanced(List.copyOf(workers.keySet()));
      start(victims, SHORT_TTL_SECONDS);
      cluster.restartKilled();
    }
  }

  private void start(List<Name> names, int ttlSeconds) throws IOException {
    for (Name name : names) {
      workers.put(name, new WorkerProcess(name, ttlSeconds, endpoints, folder));
    }
  }

  /** Waits until exactly these workers share the shards, and each shard's owner works on it. */
  private ShardGroupStatus awaitBalanced(List<Name> names) {
    AtomicReference<ShardGroupStatus> status = new AtomicReference<>();
    Program.until(
        "a balanced group of " + names,
        () -> {
          for (WorkerProcess worker : workers.values()) {
            worker.assertAlive();
          }
          try {
            status.set(lockstep.shards("orders").status());
          } catch (LockstepException e) {
            assertEquals("group-not-found", e.code());
            return false;
          }
          return isBalanced(status.get(), names) && allOwnersWork(status.get());
        });
    return status.get();
  }

  private static boolean isBalanced(ShardGroupStatus status, List<Name> names) {
    Set<Name> present =
        status.workers().stream().map(w -> Name.valueOf(w.name())).collect(Collectors.toSet());
    return status.summary().balanced() && present.equals(Set.copyOf(names));
  }

  private boolean allOwnersWork(ShardGroupStatus status) throws IOException {
    WorkLog log = WorkLog.read(folder);
    assertEquals(List.of(), log.violations());
    Map<Integer, WorkLog.Step> last = log.lastSteps();
    return status.shards().stream()
        .allMatch(shard -> {
          WorkLog.Step step = last.get(shard.number());
          return step != null && step.token() == shard.token() && step.kind().equals("work");
        });
  }
}
