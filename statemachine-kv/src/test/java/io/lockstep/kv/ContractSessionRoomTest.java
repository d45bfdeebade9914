package io.lockstep.kv;

import static io.lockstep.kv.TestSession.OPEN;
import static io.lockstep.kv.TestSession.delete;
import static io.lockstep.kv.TestSession.newNode;
import static io.lockstep.kv.TestSession.setData;
import static io.lockstep.kv.TwoTeams.GREEDY;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.Limit;
import io.lockstep.kv.command.QuotaLimit;
import io.lockstep.kv.command.TreeError;
import io.lockstep.kv.command.TreeResult;
import io.lockstep.kv.command.TreeWrite;
import io.lockstep.kv.command.WriteOutcome;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Contract (ZooKeeper's protocol): a full quota has bounded room for new sessions. */
class ContractSessionRoomTest {
  private static final int MIB = 1 << 20;
  private static final int SESSION_BYTES = 1_000;

  private final TestMachine cluster = TestMachine.newest();

  @Test
  void consumerConnectsAndDeletesButAddsNothing() {
    cluster.setLimit(Limit.QUOTA_BYTES, MIB);
    TestSession producer = TestSession.open(cluster);
    int items = 0;
    while (producer.write(newNode("/item-" + items)) instanceof WriteOutcome.Applied) {
      items++;
    }

    for (int i = 0; i < 10; i++) {
      TestSession consumer = TestSession.open(cluster);
      assertEquals(TreeError.QUOTA_EXCEEDED, consumer.error(newNode("/more")));
      consumer.apply(delete("/item-" + i));
    }
  }

  @Test
  void quotaThatSessionsHaveFilledHasRoomForMore() {
    cluster.setLimit(Limit.QUOTA_BYTES, 2 * MIB);

    assertEquals(3 * MIB / SESSION_BYTES, openUntilRefused());
  }

  @ParameterizedTest
  @CsvSource({"1, 1", "32, 2"})
  void stateFarAboveALoweredQuotaHasBoundedRoom(long quotaMib, int roomMib) {
    TestSession producer = TestSession.open(cluster);
    for (int i = 0; i < quotaMib + 3; i++) {
      producer.apply(newNode("/" + i), setData("/" + i, MIB));
    }
    cluster.setLimit(Limit.QUOTA_BYTES, quotaMib * MIB);

    assertEquals(roomMib * MIB / SESSION_BYTES - 1, openUntilRefused());
    producer.close();
    assertEquals(1, openUntilRefused());
  }

  @Test
  void roomBeginsAtTheSixthLevel() {
    TestMachine old = new TestMachine();
    old.apply(new Command.RaiseLevel(Level.FIFTH));
    old.setLimit(Limit.QUOTA_BYTES, 1);
    old.apply(Failure.QuotaExceeded.class, OPEN);

    old.apply(new Command.RaiseLevel(Level.SIXTH));

    old.apply(TreeResult.Connected.class, OPEN);
  }

  @ParameterizedTest
  @EnumSource(names = {"OBJECT_BYTES", "HISTORY_BYTES"})
  void userAboveALimitForDataConnectsAndDeletes(QuotaLimit limit) {
    TwoTeams teams = new TwoTeams(Level.NEWEST);
    teams.limitUsers(limit, MIB);
    TestSession producer = TestSession.open(teams.cluster);
    teams.apply(GREEDY, producer.command(List.of(TreeWrite.of(newNode("/a")))));
    teams.limitUsers(limit, 1);
    assertTrue(teams.usedByGreedy(limit) > 1);

    long id = assertInstanceOf(TreeResult.Connected.class, teams.apply(GREEDY, OPEN)).session();
    teams.apply(
        GREEDY, new Command.WriteTree(id, 1, List.of(), List.of(TreeWrite.of(delete("/a")))));

    assertFalse(producer.exists("/a"));
  }

  private int openUntilRefused() {
    int count = 0;
    while (count < 10_000 && cluster.apply(OPEN) instanceof TreeResult.Connected) {
      count++;
    }
    cluster.apply(Failure.QuotaExceeded.class, OPEN);
    return count;
  }
}
