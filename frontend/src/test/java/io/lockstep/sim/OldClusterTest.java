package io.lockstep.sim;

import static io.lockstep.sim.ScriptedSystem.MILLI;
import static io.lockstep.sim.ScriptedSystem.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.TestMachine;
import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.GrantReference;
import io.lockstep.kv.command.Renewal;
import io.lockstep.kv.command.RenewalResult;
import io.lockstep.kv.command.Result;
import io.lockstep.raft.SnapshotOptions;
import io.lockstep.raft.sim.ScriptedCluster;
import io.lockstep.raft.sim.SimNode;
import io.lockstep.service.SubmissionResult;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/**
 * Three nodes run for a year, and restart their leader after 25 days, 50 days and that year. The
 * nodes pause for most of the time. Their heartbeats are as long as a pause, so the cluster time
 * counts it.
 */
@InGroup(Group.SIMULATION)
class OldClusterTest {
  private static final Duration STEP = Duration.ofHours(8);
  private static final long TTL_MILLIS = Duration.ofHours(24).toMillis();
  private static final int ELECTION_STEPS_MAX = 50;

  private final ScriptedSystem system =
      new ScriptedSystem(ScriptedCluster.settings(1, SnapshotOptions.DEFAULT).forPausesOf(STEP));

  @AutoClose private final ScriptedCluster<AppliedResult> script = system.script;

  @Test
  void holderKeepsItsLockAndADroppedOneExpiresThroughAYear() {
    script.runFor(SECOND); // The nodes start.
    awaitLeader();
    Result.LockGranted held = acquire("held", TTL_MILLIS);
    Renewal renewal = new Renewal.OfGrant(held.name(), new GrantReference.ByToken(held.token()));
    for (int days : List.of(25, 50, 366)) {
      while (clusterTimeMillis() < Duration.ofDays(days).toMillis()) {
        acquire("dropped", STEP.toMillis() / 2);
        skip();
        assertHeld(renewal);
      }
      SimNode<AppliedResult> former = leader();
      script.kill(former);
      script.start(former);
      awaitLeader();
      assertHeld(renewal);
      skip();
      assertHeld(renewal);
      skip(); // Followers learn of the last commit with the next heartbeat.
      assertTrue(script.runUntil(system.observed::membersAgree, 10 * SECOND), days + " days");
    }
    assertEquals(6, system.cluster.nodes().stream().mapToLong(SimNode::lives).sum());
  }

  private void skip() {
    script.pauseAll(STEP.toNanos());
    script.runFor(30 * MILLI);
  }

  private void awaitLeader() {
    for (int i = 0; i < ELECTION_STEPS_MAX && system.cluster.leader() == null; i++) {
      skip();
    }
    script.runFor(SECOND);
  }

  private SimNode<AppliedResult> leader() {
    return Objects.requireNonNull(system.cluster.leader(), "the cluster has no leader");
  }

  private long clusterTimeMillis() {
    return assertInstanceOf(SystemService.class, leader().service()).view().clusterTimeMillis();
  }

  private Result.LockGranted acquire(String name, long ttlMillis) {
    Command.LockAcquire acquire = TestMachine.acquireOwn(name, ttlMillis, 0);
    system.observed.witness().holders().requested(acquire);
    return assertInstanceOf(Result.LockGranted.class, submit(acquire));
  }

  private void assertHeld(Renewal renewal) {
    Result result = submit(new Command.Renew(List.of(renewal)));
    assertInstanceOf(
        RenewalResult.Held.class,
        assertInstanceOf(Result.Renewed.class, result).results().getFirst());
  }

  private Result submit(Command command) {
    List<SubmissionResult> answers = new ArrayList<>();
    system.submit(leader().index(), command, SECOND, answers::add);
    assertTrue(script.runUntil(() -> !answers.isEmpty(), 2 * SECOND));
    return assertInstanceOf(SubmissionResult.Done.class, answers.getFirst()).applied().result();
  }
}
