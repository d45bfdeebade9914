package io.lockstep.system.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.ops.node.Curl;
import io.lockstep.system.harness.Http;
import io.lockstep.system.harness.TestNodeProcess;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumSet;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Members of a release are upgraded to this version one by one under load, and downgraded again.
 * Responses follow the contract, and all members have the same state after each step.
 */
@InGroup(Group.OLDER_RELEASES)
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
  void membersOfTheFirstReleaseAreUpgradedAndDowngraded(@TempDir Path directory) throws Exception {
    try (MixedCluster cluster = MixedCluster.of(Release.FIRST, directory)) {
      TestNodeProcess n1 = cluster.local.nodes.get(0);
      TestNodeProcess n2 = cluster.local.nodes.get(1);
      TestNodeProcess n3 = cluster.local.nodes.get(2);
      cluster.replaceWithSnapshot(n1, THIS_VERSION);
      cluster.use(n1, n2);
      cluster.use(n2, n1);
      cluster.replace(n2, THIS_VERSION);
      cluster.lead(n1);
      cluster.replaceWithSnapshot(n2, RELEASE);
      cluster.replace(n2, THIS_VERSION);
      cluster.replace(n3, THIS_VERSION);
      cluster.check();
    }
  }

  @Test
  void membersOfTheSecondReleaseAreUpgradedWhilePermissionsAreEnforced(@TempDir Path directory)
      throws Exception {
    try (MixedCluster cluster = MixedCluster.of(Release.SECOND, directory)) {
      TestNodeProcess n1 = cluster.local.nodes.get(0);
      TestNodeProcess n2 = cluster.local.nodes.get(1);
      TestNodeProcess n3 = cluster.local.nodes.get(2);
      String administrator = enforcePermissions(Release.SECOND, n1);
      Team old = Team.create(n1.clientPort, administrator, "old-");
      cluster.replaceWithSnapshot(n1, THIS_VERSION);
      cluster.use(n1, n2);
      old.assertWorks(n1.clientPort);
      cluster.use(n2, n1);
      old.assertWorks(n2.clientPort);
      Team mixed = Team.create(n1.clientPort, administrator, "mixed-");
      Http.Answer early = Http.send("POST", n1.uri("/v1/cluster:upgrade"), "", PATIENCE);
      assertEquals("member-too-old", early.text("code"), early::toString);
      cluster.replace(n2, THIS_VERSION);
      cluster.replaceWithSnapshot(n2, RELEASE);
      mixed.assertWorks(n2.clientPort);
      cluster.replace(n2, THIS_VERSION);
      cluster.replace(n3, THIS_VERSION);
      long before = Http.send("PUT", n1.uri("/v1/kv/stamped"), "old", PATIENCE).number("revision");
      cluster.raiseLevel();
      assertOnlyNewRevisionsHaveTimes(n3, before);
      old.assertWorks(n3.clientPort);
      mixed.assertWorks(n3.clientPort);
      cluster.check();
    }
  }

  @ParameterizedTest
  @MethodSource("olderReleasesFromTheThirdOn")
  void membersOfAnOlderReleaseAreUpgradedWithTheStateOfTheirLevel(
      Release release, @TempDir Path directory) throws Exception {
    upgradeWithTheStateOfTheLevel(release, directory);
  }

  static List<Release> olderReleasesFromTheThirdOn() {
    return EnumSet.range(Release.THIRD, Release.LAST).stream()
        .filter(release -> release != Release.LAST)
        .toList();
  }

  @InGroup(Group.UPGRADE)
  @Test
  void membersOfTheLastReleaseAreUpgradedWithTheStateOfTheirLevel(@TempDir Path directory)
      throws Exception {
    upgradeWithTheStateOfTheLevel(Release.LAST, directory);
  }

  private static void upgradeWithTheStateOfTheLevel(Release release, Path directory)
      throws Exception {
    try (MixedCluster cluster = MixedCluster.of(release, directory)) {
      TestNodeProcess n1 = cluster.local.nodes.get(0);
      TestNodeProcess n2 = cluster.local.nodes.get(1);
      TestNodeProcess n3 = cluster.local.nodes.get(2);
      String administrator = enforcePermissions(release, n1);
      Team old = createTeam(release, n1, administrator, "old-");
      cluster.replaceWithSnapshot(n1, THIS_VERSION);
      cluster.use(n1, n2);
      assertWorks(release, n1, administrator, old);
      cluster.use(n2, n1);
      Team mixed = createTeam(release, n2, administrator, "mixed-");
      Http.Answer early = Http.send("POST", n1.uri("/v1/cluster:upgrade"), "", PATIENCE);
      assertEquals("member-too-old", early.text("code"), early::toString);
      cluster.replace(n2, THIS_VERSION);
      cluster.replaceWithSnapshot(n2, RELEASE);
      assertWorks(release, n2, administrator, mixed);
      cluster.replace(n2, THIS_VERSION);
      cluster.replace(n3, THIS_VERSION);
      assertEquals(release.level, Http.get(n3.uri("/v1/cluster"), PATIENCE).number("level"));
      cluster.raiseLevel();
      assertWorks(release, n3, administrator, old);
      assertWorks(release, n3, administrator, mixed);
      cluster.check();
    }
  }

  private static Team createTeam(
      Release release, TestNodeProcess node, String administrator, String prefix) {
    Team team = Team.create(node.clientPort, administrator, prefix);
    try (Client client = new Client(node.clientPort, node.zookeeperPort())) {
      LevelState.of(release, client.with(administrator), team).forEach(LevelState::write);
    }
    return team;
  }

  private static void assertWorks(
      Release release, TestNodeProcess node, String administrator, Team team) {
    team.assertWorks(node.clientPort);
    try (Client client = new Client(node.clientPort, node.zookeeperPort())) {
      for (LevelState state : LevelState.of(release, client.with(administrator), team)) {
        state.assertWorks();
        state.assertGrantsWork();
      }
    }
  }

  /** The key {@code stamped} was written at the revision {@code before}, below level 3. */
  private static void assertOnlyNewRevisionsHaveTimes(TestNodeProcess node, long before) {
    URI key = node.uri("/v1/kv/stamped");
    Http.Answer old = Http.get(key, PATIENCE);
    assertEquals(before, old.number("mod_revision"), old::toString);
    assertEquals("", old.textOr("time", "") + old.textOr("author", ""), old::toString);
    assertEquals(200, Http.send("PUT", key, "new", PATIENCE).status());
    Http.Answer change = Http.get(node.uri("/v1/changes/stamped?since=" + before), PATIENCE);
    assertEquals("anonymous", change.text("author"), change::toString);
    assertEquals(
        Instant.parse(change.text("time")), Instant.parse(Http.get(key, PATIENCE).text("time")));
  }

  /**
   * Enforces permissions, and returns the token of an administrator. The clients of the cluster
   * have no credentials. They get a role other than {@code root}, so that members check their
   * requests.
   */
  private static String enforcePermissions(Release release, TestNodeProcess node) throws Exception {
    String role =
        RandomUsers.kindsAt(release.level).stream()
            .map(kind -> "{\"on\":\"" + kind.text() + "\",\"may\":[\"read\",\"write\",\"admin\"]}")
            .collect(Collectors.joining(",", "{\"permissions\":[", "]}"));
    String created = Curl.administrate(node.data, "PUT", "/v1/roles/load", role);
    assertTrue(created.endsWith(" 201"), created);
    created = Curl.administrate(node.data, "PUT", "/v1/users/anonymous", "{\"roles\":[\"load\"]}");
    assertTrue(created.endsWith(" 201"), created);
    return Credentials.enforceWithAdministrator(node.data);
  }

  @Test
  void membersAreUpgradedAndDowngradedInEveryOrder(@TempDir Path directory) throws Exception {
    try (MixedCluster cluster = MixedCluster.of(Release.FIRST, directory)) {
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
    try (MixedCluster cluster = MixedCluster.of(Release.FIRST, directory)) {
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
