package io.lockstep.cli.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.client.Json;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClusterWarningsTest {
  private final Json cluster =
      Json.object()
          .put("node", "n1")
          .put("leader", "n1")
          .put("level", 10)
          .put("level_possible", 10)
          .put("state", Json.object().put("used_bytes", 79).put("quota_bytes", 100))
          .put("members", List.of(voter("n1"), voter("n2"), voter("n3")));
  private final Json third = cluster.list("members").get(2);

  private static Json voter(String id) {
    return Json.object()
        .put("id", id)
        .put("voter", true)
        .put("connected", true)
        .put("version", "0.2.0");
  }

  private void assertWarnings(String... starts) {
    List<String> warnings = ClusterWarnings.of(cluster);
    assertEquals(starts.length, warnings.size(), warnings.toString());
    for (int i = 0; i < starts.length; i++) {
      assertTrue(warnings.get(i).startsWith(starts[i]), warnings.toString());
    }
  }

  @Test
  void healthyClusterHasNone() {
    assertWarnings();
  }

  @Test
  void waitingAndNearlyExhaustedSequencesAreCounted() {
    cluster.get("state").put("sequences_waiting", 1).put("sequences_near_max", 2);
    assertWarnings("1 sequence cannot leap", "2 sequences reached 90 %");
  }

  @Test
  void disconnectedVoterLeavesNoMargin() {
    third.put("connected", false).put("staleness_ms", 60_000);
    assertWarnings("Only 2 of 3 voters", "n3 is not connected");
  }

  @Test
  void problemsOfOneMemberNameIt() {
    third.put("staleness_ms", 61_000).put("disk_short", true).put("version", "0.3.0");
    assertWarnings("n3 is up to 1m1s behind", "The disk of n3", "The members run different");
  }

  @Test
  void problemsOfTheClusterComeInOrderOfUrgency() {
    cluster.get("state").put("used_bytes", 80).put("agreement", "diverged");
    cluster.put("level", 9).put("warnings", List.of("from the node"));
    cluster.get("members").add(voter("n4"));
    assertWarnings(
        "The state of n1 differs",
        "The cluster has 4 voters",
        "The state uses 80 %",
        "from the node",
        "All members support level 10");
  }

  @Test
  void levelThatWillRiseByItselfIsAnnouncedWithItsTime() {
    cluster.put("level", 9).put("level_raise_in_ms", 7_200_000);
    assertWarnings("All members support level 10. The leader raises the level in 2h");
  }

  @Test
  void levelThatAMemberHoldsNamesTheMember() {
    cluster.put("level", 9).put("level_held_by", List.of("n2"));
    assertWarnings("All members support level 10. --hold-level is set on n2. Run");
  }

  @Test
  void lostMajorityLeadsToRecoverAfterTheAdviceToStartTheMembers() {
    third.put("connected", false);
    cluster.list("members").get(1).put("connected", false);
    cluster.put("leader", Json.NULL);
    assertWarnings("n1 knows no leader", "n2 is not", "n3 is not", "n1 reaches no majority");
    assertTrue(ClusterWarnings.of(cluster).get(3).contains("'lockstep recover --help'"));
  }

  @Test
  void electionAmongAMajorityDoesNotLeadToRecover() {
    cluster.put("leader", Json.NULL);
    assertWarnings("n1 knows no leader");
  }
}
