package io.lockstep.system.server.members;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.system.faults.DiskFaults;
import io.lockstep.system.faults.FaultKind.Fault;
import io.lockstep.system.faults.SteadyWrites;
import io.lockstep.system.harness.ClusterMembers;
import io.lockstep.system.harness.FaultyCluster;
import io.lockstep.system.harness.Http;
import io.lockstep.system.harness.HttpWatchReader;
import io.lockstep.system.harness.Kv;
import io.lockstep.system.harness.SharedCluster;
import io.lockstep.system.harness.TestNodeProcess;
import io.lockstep.system.harness.Tools;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * A learner with a slow disk answers reads as correctly as a voter, and its watches miss nothing.
 * It becomes a voter only after it has caught up.
 */
@ExtendWith(SharedCluster.class)
@SharedCluster.Nodes(3)
@InGroup(Group.FAULTS)
@Isolated("each write must succeed in time, and other classes fill the disk")
class LearnerReadsIT {
  /** Longer than a catch-up round may take. */
  private static final int FORCE_MICROS = 700_000;

  private static final int WRITES_PER_SECOND = 50;
  private static final int ROUNDS = Integer.getInteger("stories.rounds", 2);
  private static final int ROUNDS_MAX = ROUNDS + 50;
  private static final Duration READY = Duration.ofSeconds(60);
  private static final int SILENCE_MILLIS = 30_000;

  @Test
  void aLateLearnerServesReadsAndWatchesAndIsNoVoter(FaultyCluster cluster) throws Exception {
    Tools.require("strace", "strace");
    Tools.requireRoot();
    TestNodeProcess leader = cluster.leader();
    List<String> voters = cluster.nodes.stream().map(node -> node.id).toList();
    TestNodeProcess learner = cluster.joiner(cluster.newName());
    // Keep writing, because even a slow learner is up to date in an idle cluster.
    try (SteadyWrites writes = new SteadyWrites(WRITES_PER_SECOND, () -> List.of(leader))) {
      // The learner starts with a fast disk. Hold back its messages until the disk is slow.
      cluster.nodes.forEach(voter -> cluster.silence(voter, learner));
      learner.start();
      Awaitility.await("it runs")
          .atMost(READY)
          .until(() -> Http.get(learner.uri("/metrics"), READY).status() == 200);
      Fault slow = DiskFaults.slow(learner, FORCE_MICROS);
      cluster.healLinks();
      serves(leader, learner);
      assertEquals(List.of(learner.id), ClusterMembers.ids(leader, "learner"));
      ClusterMembers.awaitVoters(leader, voters);
      assertEquals(List.of(), writes.stop(), "no write waits for a learner");
      slow.heal();
    }
    Awaitility.await("it keeps up, and votes")
        .atMost(READY)
        .until(() -> ClusterMembers.ids(learner, "voter").contains(learner.id));
    ClusterMembers.remove(cluster.nodes, learner.id);
    learner.kill9();
    ClusterMembers.awaitVoters(leader, voters);
  }

  private static void serves(TestNodeProcess leader, TestNodeProcess learner) throws Exception {
    learner.awaitReady(READY);
    int behind = 0;
    long from = Kv.at(leader).write("learner/begin", "x");
    try (HttpWatchReader watch = new HttpWatchReader(learner, "learner/", from, SILENCE_MILLIS)) {
      // On a busy machine, a write may take longer than the learner's sync. Repeat until it lags.
      for (int round = 0; round < ROUNDS || behind == 0 && round < ROUNDS_MAX; round++) {
        long revision = Kv.at(leader).write("learner/" + round, "v" + round);
        behind += Kv.at(learner).appliedRevision() < revision ? 1 : 0;
        Http.Answer read = Kv.at(learner).get("learner/" + round);
        assertEquals("v" + round, read.text("value"), read::toString);
        awaitChange(watch, revision);
      }
    }
    assertTrue(behind > 0, "the learner was behind, else this shows nothing");
  }

  /** Reads the next change. Each revision arrives once. */
  private static void awaitChange(HttpWatchReader watch, long revision) throws Exception {
    HttpWatchReader.Line line = watch.next();
    while (line != null) {
      if (line instanceof HttpWatchReader.Line.Changes(var frame) && frame.revision() >= revision) {
        assertEquals(revision, frame.revision(), "the watch skips no revision");
        return;
      }
      line = watch.next();
    }
    throw new AssertionError("the watch ended");
  }
}
