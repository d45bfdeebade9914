package io.lockstep.service;

import static io.lockstep.service.CoordinatorFixture.OTHER;
import static io.lockstep.service.CoordinatorFixture.SELF;
import static io.lockstep.service.CoordinatorFixture.THIRD;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.command.AccessChange;
import io.lockstep.kv.command.AuthMode;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.Principal;
import io.lockstep.kv.command.Request;
import io.lockstep.raft.Membership;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.RecoveryStatus;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The leader gives a new cluster its level and quota. */
class ClusterLevelTest {
  private static final long QUOTA_BYTES = 64 << 20;

  private final CoordinatorFixture node =
      new CoordinatorFixture(CoordinatorOptions.DEFAULT, QUOTA_BYTES, AuthMode.TRUST_LOOPBACK);

  @Test
  void newClusterWaitsUntilAllMembersReportTheNewestLevel() {
    startNewCluster();
    report(OTHER, Level.NEWEST);
    node.time.advance(500);
    assertTrue(node.proposed.isEmpty(), "n3 has not reported");
    report(THIRD, Level.FIRST);
    node.time.advance(1_000);
    assertTrue(node.proposed.isEmpty(), "n3 is too old");
    report(OTHER, Level.NEWEST);
    report(THIRD, Level.NEWEST);
    node.time.advance(100);
    assertEquals(new Command.RaiseLevel(Level.NEWEST), node.proposed.getFirst().command());
  }

  @Test
  void newClusterWithASilentMemberGetsTheNewestLevel() {
    startNewCluster();
    passWithReports(1_100, OTHER);
    assertEquals(new Command.RaiseLevel(Level.NEWEST), node.proposed.getFirst().command());
  }

  @Test
  void userThatTheSocketCreatesDuringTheSetupDoesNotLeaveTheClusterOpen() {
    startNewCluster();
    report(OTHER, Level.NEWEST);
    report(THIRD, Level.NEWEST);
    node.time.advance(100);
    node.commit();
    AccessChange put = new AccessChange.PutUser("alice", List.of("root"), null);
    node.applyElsewhere(
        new Request(Principal.ADMINISTRATOR.text(), null, new Command.ChangeAccess(0, put)));
    for (int command = 0; command < 2; command++) {
      node.time.advance(100);
      node.commit();
    }
    assertEquals(1, node.states.view().access().userCount());
    assertEquals(AuthMode.TRUST_LOOPBACK, node.states.view().access().mode());
  }

  @Test
  void existingClusterKeepsItsMode() {
    node.applyElsewhere(new Command.RaiseLevel(Level.NEWEST));
    node.applyElsewhere(new Command.FirstQuota(QUOTA_BYTES));
    startNewCluster();
    passWithReports(1_000, OTHER, THIRD);
    assertEquals(List.of(), node.proposed);
    assertEquals(RecoveryStatus.DONE, node.coordinator.recovery());
  }

  /** Commits the level, the mode and the quota. The node serves no client before the last. */
  private void completeSetup() {
    for (int command = 0; command < 3; command++) {
      node.time.advance(100);
      assertEquals(RecoveryStatus.SETTING_UP, node.coordinator.recovery());
      node.commit();
    }
    assertEquals(RecoveryStatus.DONE, node.coordinator.recovery());
  }

  @Test
  void newClusterWithAMemberOfThePreviousReleaseGetsItsLevelAndTheInitialMode() {
    startNewCluster();
    report(OTHER, Level.OLDEST_SERVED);
    completeSetup();
    assertEquals(Level.OLDEST_SERVED, node.states.view().level());
    assertEquals(AuthMode.TRUST_LOOPBACK, node.states.view().access().mode());
  }

  @Test
  void setupEndsWhenTheLevelTheModeAndTheQuotaAreApplied() {
    startNewCluster();
    report(OTHER, Level.NEWEST);
    report(THIRD, Level.NEWEST);
    assertTrue(node.coordinator.isSettingUp());
    completeSetup();
    assertEquals(AuthMode.TRUST_LOOPBACK, node.states.view().access().mode());
    assertFalse(node.coordinator.isSettingUp());
    assertEquals(Level.NEWEST, node.states.view().level());
  }

  @Test
  void upgradedClusterAtALowerLevelWaitsForNoSetup() {
    node.applyElsewhere(new Command.FirstQuota(QUOTA_BYTES));
    assertFalse(node.coordinator.isSettingUp());
  }

  @Test
  void memberWithAnEarlierProgramEndsTheWaitForTheSetupForGood() {
    startNewCluster();
    report(OTHER, Level.NEWEST - 1);
    node.time.advance(20);
    assertFalse(node.coordinator.isSettingUp());
    report(OTHER, Level.NEWEST);
    node.time.advance(20);
    assertFalse(node.coordinator.isSettingUp());
  }

  @Test
  void memberThatNeverReportsDelaysReadinessForTwoSecondsAfterTheElection() {
    electAfterAMinute();
    passWithReports(1_900, OTHER);
    assertSetupWaitEndsNow();
  }

  @Test
  void memberThatFallsSilentDelaysReadinessForTwoSecondsAfterItsLastReport() {
    electAfterAMinute();
    passWithReports(5_000, OTHER, THIRD);
    passWithReports(1_900, OTHER);
    assertSetupWaitEndsNow();
  }

  @Test
  void memberThatStartsSlowlyDelaysReadinessForAtMostTenSeconds() {
    node.starting = THIRD;
    electAfterAMinute();
    passWithReports(9_900, OTHER);
    assertSetupWaitEndsNow();
  }

  private void electAfterAMinute() {
    node.leader = null;
    startNewCluster();
    node.time.advance(60_000);
    node.leader = OTHER;
  }

  private void passWithReports(long millis, NodeId... reporting) {
    for (long passed = 0; passed < millis; passed += 100) {
      node.time.advance(100);
      List.of(reporting).forEach(member -> report(member, Level.NEWEST));
    }
  }

  private void assertSetupWaitEndsNow() {
    assertTrue(node.coordinator.isSettingUp());
    passWithReports(200, OTHER);
    assertFalse(node.coordinator.isSettingUp());
  }

  private void startNewCluster() {
    node.membership = new Membership(List.of(SELF, OTHER, THIRD));
    node.advanceClusterTime(1);
    node.coordinator.start();
    node.time.advance(1_000);
    assertTrue(node.proposed.isEmpty());
  }

  private void report(NodeId from, int levelMax) {
    node.reportLevel(from, levelMax, LevelSupport.FRESH);
  }
}
