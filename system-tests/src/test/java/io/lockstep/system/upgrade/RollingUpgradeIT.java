package io.lockstep.system.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.ops.node.Curl;
import io.lockstep.system.harness.Http;
import io.lockstep.system.harness.TestNodeProcess;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Members of the last release are upgraded to this version one by one under load, and downgraded
 * again. Responses follow the contract, and all members have the same state after each step.
 */
class RollingUpgradeIT {
  private static final boolean RELEASE = true;
  private static final boolean THIS_VERSION = false;
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  private static final List<List<Integer>> ORDERS =
      List.of(
          List.of(0, 1, 2),
          List.of(0, 2, 1),
          List.of(1, 0, 2),
          List.of(1, 2, 0),
          List.of(2, 0, 1),
          List.of(2, 1, 0));

  @Test
  void membersAreUpgradedAndGoBackUntilTheLevelIsRaised(@TempDir Path directory) throws Exception {
    try (MixedCluster cluster = MixedCluster.of(directory)) {
      TestNodeProcess n1 = cluster.local.nodes.get(0);
      TestNodeProcess n2 = cluster.local.nodes.get(1);
      TestNodeProcess n3 = cluster.local.nodes.get(2);
      String administrator = enforcePermissions(n1);
      Team old = createTeam(n1, administrator, "old-");
      cluster.replaceWithSnapshot(n1, THIS_VERSION);
      cluster.use(n1, n2);
      assertWorks(n1, administrator, old);
      cluster.use(n2, n1);
      Team mixed = createTeam(n2, administrator, "mixed-");
      Http.Answer early = Http.send("POST", n1.uri("/v1/cluster:upgrade"), "", PATIENCE);
      assertEquals("member-too-old", early.text("code"), early::toString);
      cluster.replace(n2, THIS_VERSION);
      cluster.replace(n3, THIS_VERSION);
      cluster.awaitRaisePossible();

      cluster.replaceWithSnapshot(n2, RELEASE);
      cluster.replace(n1, RELEASE);
      cluster.replace(n3, RELEASE);
      assertWorks(n2, administrator, mixed);

      for (TestNodeProcess node : cluster.local.nodes) {
        cluster.replace(node, THIS_VERSION);
      }
      assertEquals(Release.LAST.level, Http.get(n3.uri("/v1/cluster"), PATIENCE).number("level"));
      cluster.raiseLevel();
      cluster.assertReleaseDoesNotStartOn(n3);
      assertWorks(n3, administrator, old);
      assertWorks(n3, administrator, mixed);
      cluster.check();
    }
  }

  private static Team createTeam(TestNodeProcess node, String administrator, String prefix) {
    Team team = Team.create(node.clientPort, administrator, prefix);
    try (Client client = new Client(node.clientPort, node.zookeeperPort())) {
      LevelState.of(Release.LAST, client.with(administrator), team).forEach(LevelState::write);
    }
    return team;
  }

  private static void assertWorks(TestNodeProcess node, String administrator, Team team) {
    team.assertWorks(node.clientPort);
    try (Client client = new Client(node.clientPort, node.zookeeperPort())) {
      for (LevelState state : LevelState.of(Release.LAST, client.with(administrator), team)) {
        state.assertWorks();
        state.assertGrantsWork();
      }
    }
  }

  /**
   * Enforces permissions, and returns the token of an administrator. The clients of the cluster
   * have no credentials. They get a role other than {@code root}, so that members check their
   * requests.
   */
  private static String enforcePermissions(TestNodeProcess node) throws Exception {
    String role =
        RandomUsers.kindsAt(Release.LAST.level).stream()
            .map(kind -> "{\"on\":\"" + kind.text() + "\",\"may\":[\"read\",\"write\",\"admin\"]}")
            .collect(Collectors.joining(",", "{\"permissions\":[", "]}"));
    String created = Curl.administrate(node.data, "PUT", "/v1/roles/load", role);
    assertTrue(created.endsWith(" 201"), created);
    created = Curl.administrate(node.data, "PUT", "/v1/users/anonymous", "{\"roles\":[\"load\"]}");
    assertTrue(created.endsWith(" 201"), created);
    return Credentials.enforceWithAdministrator(node.data);
  }

  @InGroup(Group.FAULTS)
  @Test
  void membersAreUpgradedAndDowngradedInEveryOrder(@TempDir Path directory) throws Exception {
    try (MixedCluster cluster = MixedCluster.of(directory)) {
      List<TestNodeProcess> nodes = cluster.local.nodes;
      for (List<Integer> order : ORDERS) {
        for (boolean program : List.of(THIS_VERSION, RELEASE)) {
          for (int next : order) {
            cluster.replace(nodes.get(next), program);
          }
        }
      }
      cluster.check();
    }
  }

  @Test
  void membersOfBothVersionsJoinAndLeave(@TempDir Path directory) throws Exception {
    try (MixedCluster cluster = MixedCluster.of(directory)) {
      TestNodeProcess n1 = cluster.local.nodes.get(0);
      TestNodeProcess n2 = cluster.local.nodes.get(1);
      TestNodeProcess n4 = cluster.join("n4", THIS_VERSION);
      cluster.lead(n4);
      cluster.join("n5", RELEASE);
      cluster.join("o1", RELEASE, "--join-as", "observer");
      cluster.leave("o1");
      cluster.leave("n5");
      cluster.lead(n2);
      cluster.join("o2", THIS_VERSION, "--join-as", "observer");
      cluster.leave("o2");
      cluster.join("n6", THIS_VERSION, "--replace", n1.id);
      cluster.local.nodes.remove(n1);
      cluster.check();
    }
  }
}
