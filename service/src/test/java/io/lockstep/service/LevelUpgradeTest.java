package io.lockstep.service;

import static io.lockstep.service.CoordinatorFixture.OTHER;
import static io.lockstep.service.CoordinatorFixture.SELF;
import static io.lockstep.service.CoordinatorFixture.THIRD;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.KvView;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Label;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.Limit;
import io.lockstep.kv.command.Result;
import io.lockstep.raft.Membership;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.Outcome;
import io.lockstep.raft.RecoveryStatus;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The leader migrates older data at once, and raises a served level after a day. */
class LevelUpgradeTest {
  private static final long QUOTA_BYTES = 64 << 20;
  private static final long DAY_MILLIS = Duration.ofDays(1).toMillis();
  private static final LevelSupport A_DAY = new LevelSupport(DAY_MILLIS, /* holdsLevel= */ false);
  private static final LevelSupport HOLDING = new LevelSupport(DAY_MILLIS, /* holdsLevel= */ true);
  private static final int TOO_OLD = Level.OLDEST_SERVED - 1;

  private final CoordinatorFixture node =
      new CoordinatorFixture(CoordinatorOptions.DEFAULT, QUOTA_BYTES);

  @ParameterizedTest
  @ValueSource(ints = {Level.FIRST, Level.FOURTH, TOO_OLD})
  void olderDataIsServedOnlyAfterTheRaise(int level) {
    startAt(level);
    reportFromBoth(LevelSupport.FRESH);
    assertEquals(RecoveryStatus.MIGRATING, node.coordinator.recovery());

    assertEquals(new Command.RaiseLevel(Level.OLDEST_SERVED), commitNext());

    assertEquals(RecoveryStatus.DONE, node.coordinator.recovery());
    assertNothingIsDue();
  }

  @Test
  void absentMemberDoesNotBlockTheMigration() {
    startAt(TOO_OLD);
    report(OTHER, Level.NEWEST, LevelSupport.FRESH);
    report(THIRD, TOO_OLD, LevelSupport.FRESH);
    assertBlockedBy(
        "n3 prevents that: its version of Lockstep knows levels up to " + TOO_OLD + ". Stop it");

    node.disconnect(THIRD);

    assertEquals(new Command.RaiseLevel(Level.OLDEST_SERVED), commitNext());
  }

  @Test
  void connectedMemberWithoutAReportBlocksTheMigration() {
    startAt(Level.FIRST);
    report(OTHER, Level.NEWEST, LevelSupport.FRESH);
    assertBlockedBy("n3 prevents that: it has not reported");
  }

  @Test
  void memberThatHoldsTheLevelBlocksTheMigration() {
    startAt(TOO_OLD);
    report(OTHER, Level.NEWEST, HOLDING);
    report(THIRD, Level.NEWEST, LevelSupport.FRESH);
    assertBlockedBy("n2 prevents that: it runs with --hold-level. Restart it without");
  }

  @Test
  void previousReleaseBlocksTheMigrationOnlyAsTheLeader() {
    node.leader = OTHER;
    startAt(TOO_OLD);
    report(OTHER, Level.OLDEST_SERVED, LevelSupport.FRESH);
    report(THIRD, Level.OLDEST_SERVED, LevelSupport.FRESH);
    assertBlockedBy("n2 prevents that: it leads with a version that does not migrate");

    node.leader = SELF;

    assertEquals(new Command.RaiseLevel(Level.OLDEST_SERVED), commitNext());
  }

  @Test
  void stateThatWouldExceedTheQuotaGetsALargerOneFirstAndOnlyOnce() {
    startAt(Level.SIXTH);
    grantLabelledLeases();
    setQuota(view().usedBytes() * 100 / 90);
    long roomBefore = roomForState();
    reportFromBoth(LevelSupport.FRESH);

    assertInstanceOf(Command.SetLimits.class, commitNext());
    node.time.advance(500);
    node.fail(new Outcome.NotLeader(null));
    assertEquals(new Command.RaiseLevel(Level.OLDEST_SERVED), commitNext());

    long gained = roomForState() - roomBefore;
    assertTrue(gained >= 0 && gained <= 1 << 20, "the room has changed by " + gained + " bytes");
    assertTrue(view().usedBytes() <= view().limits().quotaBytes());
  }

  @Test
  void stateThatStillFitsKeepsItsQuota() {
    startAt(Level.SIXTH);
    grantLabelledLeases();
    reportFromBoth(LevelSupport.FRESH);

    assertEquals(new Command.RaiseLevel(Level.OLDEST_SERVED), commitNext());
    assertEquals(QUOTA_BYTES, view().limits().quotaBytes());
  }

  @Test
  void levelRisesWhenTheLastMemberHasSupportedItForADay() {
    startAt(Level.OLDEST_SERVED);
    node.levelSupport = A_DAY;
    report(OTHER, Level.NEWEST, A_DAY);
    report(THIRD, Level.NEWEST, new LevelSupport(DAY_MILLIS - 1, /* holdsLevel= */ false));
    assertEquals(OptionalLong.of(1), node.coordinator.levels().millisUntilRaise());
    assertNothingIsDue();

    report(THIRD, Level.NEWEST, A_DAY);

    assertEquals(new Command.RaiseLevel(Level.NEWEST), commitNext());
    assertNothingIsDue();
  }

  @Test
  void leaderThatWasJustUpgradedKeepsTheLevel() {
    startAt(Level.OLDEST_SERVED);
    reportFromBoth(A_DAY);
    assertNothingIsDue();
  }

  @Test
  void memberThatHoldsTheLevelOrIsOlderOrAbsentKeepsTheLevel() {
    startAt(Level.OLDEST_SERVED);
    node.levelSupport = A_DAY;
    report(OTHER, Level.NEWEST, A_DAY);
    report(THIRD, Level.NEWEST, HOLDING);
    assertEquals(List.of(THIRD), node.coordinator.levels().holders());
    assertNothingIsDue();

    report(THIRD, Level.OLDEST_SERVED, A_DAY);
    assertNothingIsDue();

    report(OTHER, Level.NEWEST, A_DAY);
    report(THIRD, Level.NEWEST, A_DAY);
    node.disconnect(THIRD);
    assertNothingIsDue();
  }

  private void startAt(int level) {
    node.membership = new Membership(List.of(SELF, OTHER, THIRD));
    node.applyElsewhere(new Command.RaiseLevel(level));
    node.applyElsewhere(new Command.FirstQuota(QUOTA_BYTES));
    node.coordinator.start();
  }

  /** Labels count against the quota only from level 7 on. */
  private void grantLabelledLeases() {
    List<Label> labels = IntStream.range(0, 8).mapToObj(i -> new Label("l" + i, "v")).toList();
    Command grant = new Command.LeaseGrant(3_600_000, node.coordinator.nonce(), labels);
    for (int lease = 0; lease < 5_000; lease++) {
      assertInstanceOf(Result.LeaseGranted.class, node.applyElsewhere(grant).result());
    }
    node.applyElsewhere(new Command.Compact(view().revision()));
  }

  private void setQuota(long bytes) {
    node.applyElsewhere(new Command.SetLimits(new TreeMap<>(Map.of(Limit.QUOTA_BYTES, bytes))));
  }

  /** How much the state may grow beside a full history. */
  private long roomForState() {
    long withoutHistory = view().usedBytes() - view().events().weightBytes();
    return view().limits().quotaBytes() - view().limits().historyBytesMax() - withoutHistory;
  }

  private KvView view() {
    return node.states.view();
  }

  private Command commitNext() {
    node.time.advance(500);
    assertEquals(1, node.proposed.size());
    Command command = node.proposed.getFirst().command();
    node.commit();
    return command;
  }

  private void assertNothingIsDue() {
    node.time.advance(500);
    assertEquals(List.of(), node.proposed);
  }

  private void assertBlockedBy(String expected) {
    assertNothingIsDue();
    List<String> obstacles = node.coordinator.levels().migrationObstacles();
    assertEquals(1, obstacles.size(), obstacles::toString);
    assertTrue(obstacles.getFirst().contains(expected), obstacles::toString);
    assertEquals(RecoveryStatus.MIGRATING, node.coordinator.recovery());
  }

  private void reportFromBoth(LevelSupport support) {
    report(OTHER, Level.NEWEST, support);
    report(THIRD, Level.NEWEST, support);
  }

  private void report(NodeId from, int levelMax, LevelSupport support) {
    node.reportLevel(from, levelMax, support);
  }
}
