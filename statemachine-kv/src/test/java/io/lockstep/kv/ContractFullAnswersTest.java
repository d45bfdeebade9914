package io.lockstep.kv;

import static io.lockstep.kv.TestMachine.b;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.command.AccessChange;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Failure.AnswersFull;
import io.lockstep.kv.command.JobName;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.Limit;
import io.lockstep.kv.command.Principal;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.RequestCodec;
import io.lockstep.kv.command.RequestKey;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Role;
import io.lockstep.raft.EntryKind;
import io.lockstep.raft.bytes.Bytes;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Contract (Idempotent requests): a full table of answers does not lock out an operator. */
class ContractFullAnswersTest {
  private static final int ANSWERS_MAX = 20;
  private static final Command PAUSE =
      new Command.PauseJob(new JobName(b("job"), false), Command.PauseJob.NO_END);

  private final TestMachine cluster = new TestMachine();

  /** Fills the table with writes, and its reserve for deletes, all as the operator's own user. */
  private void fillTable(int level) {
    cluster.apply(new Command.RaiseLevel(level));
    cluster.setLimit(Limit.STORED_ANSWERS_MAX, ANSWERS_MAX);
    cluster.apply(new Command.ClaimOnce(b("job"), b("period"), 60_000, 1));
    new TestGroup(cluster).join(2, "a");
    for (int i = 0; i < 2 * ANSWERS_MAX; i++) {
      cluster.apply(TestMachine.put("key", "1"));
      cluster.submit("flood" + i, TestMachine.delete("key"));
    }
    assertEquals(ANSWERS_MAX * 3 / 2, storedAnswers());
  }

  private long storedAnswers() {
    return cluster.view().metrics().storedAnswers();
  }

  static List<Command> commandsOfOperators() {
    return List.of(
        PAUSE,
        new Command.ResizeGroup(TestGroup.NAME, 3, true),
        new Command.DrainWorkers(TestGroup.NAME, List.of("a"), true),
        new Command.SetLeaderZone("east"));
  }

  @ParameterizedTest
  @MethodSource("commandsOfOperators")
  void commandPassesAFullTableFromLevelTenOn(Command command) {
    fillTable(Level.NINTH);
    assertInstanceOf(AnswersFull.class, cluster.submit("first", command).result());

    cluster.apply(new Command.RaiseLevel(Level.TENTH));
    assertInstanceOf(Result.Success.class, cluster.submit("second", command).result());
  }

  @Test
  void changeOfAccessPassesAFullTableAndTakesEffectOnce() {
    fillTable(Level.TENTH);
    Command change =
        new Command.ChangeAccess(0, new AccessChange.PutRole(new Role("readers", List.of())));
    RequestKey keyOfFlooder = new RequestKey("me", b("role"), b("role"));
    Bytes entry = RequestCodec.encode(new Request(Principal.NODES, keyOfFlooder, change));

    assertInstanceOf(Result.Success.class, cluster.entry(EntryKind.COMMAND, entry).result());
    assertTrue(cluster.entry(EntryKind.COMMAND, entry).replayed());
  }

  @Test
  void floodOfSettingsEndsAtItsReserveAndAPauseStillPasses() {
    fillTable(Level.TENTH);
    for (int i = 0; i < ANSWERS_MAX; i++) {
      cluster.submit("resize" + i, new Command.ResizeGroup(TestGroup.NAME, 3, false));
      assertEquals(new Result.Done(), cluster.submit("pause" + i, PAUSE).result());
    }
    assertEquals(ANSWERS_MAX * 7 / 4, storedAnswers());
  }
}
