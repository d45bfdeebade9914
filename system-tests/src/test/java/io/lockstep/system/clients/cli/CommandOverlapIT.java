package io.lockstep.system.clients.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.conformance.Cluster;
import io.lockstep.conformance.FaultProxy;
import io.lockstep.system.harness.ClientCluster;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * In each round a command holds a lock, a second one waits for it, and a fault strikes. The second
 * command fails if a process of the first is left. {@code -Drounds=100} gives a long run.
 */
@InGroup(Group.CLIENT_FAULTS)
@Isolated("its commands have short leases")
@ParameterizedClass
@EnumSource(Runner.class)
class CommandOverlapIT {
  private static final int ROUNDS = Integer.getInteger("rounds", 2);
  private static final String TTL = "5s";

  /** Ignores SIGTERM, and has a child in each place where a child can hide. */
  private static final String STUBBORN =
      """
      trap '' TERM
      (env -i cat <&8 &)                 # an orphan without the environment
      (set -m; env -i cat <&8 &)         # the same in another process group
      (setsid cat <&8 &)                 # an orphan in another session
      env -i setsid cat <&8 &            # a child in another session, without the environment
      echo started
      cat <&8
      """;

  @Parameter private Runner runner;
  @TempDir private static Path folder;
  private static Cluster cluster;

  enum Fault {
    CLIENT_STOPPED(20, 76),
    CLIENT_KILLED(20, 137),
    NETWORK_CUT(20, 76),
    /** The holder keeps the lock, unless the election takes most of the ttl. */
    LEADER_KILLED(10, 0, 76);

    /** The number of rounds that run at the same time, each with a lock of its own. */
    final int batch;

    @SuppressWarnings("ImmutableEnumChecker") // Set.of is immutable
    final Set<Integer> holderStatuses;

    Fault(int batch, Integer... holderStatuses) {
      this.batch = batch;
      this.holderStatuses = Set.of(holderStatuses);
    }
  }

  @BeforeAll
  static void start() throws Exception {
    cluster = ClientCluster.start(folder.resolve("cluster"), 3);
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @ParameterizedTest
  @EnumSource
  void nextCommandFindsNoProcessOfTheFormerHolder(Fault fault) throws Exception {
    for (int first = 0; first < ROUNDS; first += fault.batch) {
      List<Job> holders = new ArrayList<>();
      try (FaultProxy proxy = FaultProxy.start(cluster.endpoints())) {
        List<Future<CliRun>> successors = new ArrayList<>();
        for (int round = first; round < Math.min(ROUNDS, first + fault.batch); round++) {
          String lock = runner + "-" + fault + "-" + round;
          Job holder =
              runner.job(folder, join(proxy.endpoints()), STUBBORN, "lock", lock, "--ttl", TTL);
          holders.add(holder);
          assertTrue(holder.awaitOutput("started").hasProcesses());
          successors.add(queueSuccessor(lock, holder));
        }
        strike(fault, holders, proxy);
        for (Future<CliRun> successor : successors) {
          assertEquals(0, successor.get().status(), "1 is an overlap: " + successor.get());
        }
        assertHoldersExit(fault, holders);
      } finally {
        for (Job holder : holders) {
          holder.close();
        }
      }
    }
  }

  private Future<CliRun> queueSuccessor(String lock, Job holder) {
    List<String> words = new ArrayList<>(List.of("lock", lock, "--wait=30m", "--timeout=1m", "--"));
    words.addAll(holder.probe());
    var run =
        new FutureTask<>(() -> runner.run(join(cluster.endpoints()), words.toArray(String[]::new)));
    Thread.ofPlatform().daemon().start(run);
    Job.until(
        "a waiter for " + lock,
        () ->
            run.isDone()
                || !cluster
                    .send(0, "GET", "/v1/locks?waiting&prefix=" + lock, "")
                    .body()
                    .contains("\"items\":[]"));
    return run;
  }

  private static void strike(Fault fault, List<Job> holders, FaultProxy proxy) throws Exception {
    switch (fault) {
      case CLIENT_STOPPED -> signal(holders, "STOP");
      case CLIENT_KILLED -> signal(holders, "KILL");
      case NETWORK_CUT -> proxy.silence();
      case LEADER_KILLED -> {
        cluster.kill(cluster.leader());
        cluster.restartKilled();
        awaitOneTtl();
        for (Job holder : holders) {
          holder.finish();
        }
      }
    }
  }

  /** Waits until a holder that has not renewed since the fault would have lost its lock. */
  private static void awaitOneTtl() throws Exception {
    String body = "{\"ttl\":\"" + TTL + "\"}";
    for (int grant = 0; grant < 2; grant++) {
      Job.until(
          "the lock that measures the ttl",
          () -> cluster.send(0, "POST", "/v1/locks/timer:acquire", body).statusCode() == 200);
    }
  }

  private static void assertHoldersExit(Fault fault, List<Job> holders) throws Exception {
    if (fault == Fault.CLIENT_STOPPED) {
      signal(holders, "CONT");
    }
    for (Job holder : holders) {
      int status = holder.awaitStatus();
      assertTrue(fault.holderStatuses.contains(status), status + ": " + holder.output());
    }
  }

  private static void signal(List<Job> holders, String name) throws Exception {
    for (Job holder : holders) {
      holder.signal(name);
    }
  }

  private static String join(List<URI> endpoints) {
    return endpoints.stream().map(URI::toString).collect(Collectors.joining(","));
  }
}
