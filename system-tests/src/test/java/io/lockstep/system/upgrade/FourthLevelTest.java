package io.lockstep.system.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.LeaseBinding;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.Operation;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Transaction;
import io.lockstep.kv.command.WorkerOptions;
import io.lockstep.kv.random.Profile;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * With the same log, this version and the fourth release compute the same results, state hashes and
 * snapshots up to the fourth level. After the level is raised, a member that started from a
 * snapshot of the release agrees with one that applied the log. {@code -Dlevel.seed=N
 * -Dlevel.seeds=1} runs one seed.
 */
@Execution(ExecutionMode.CONCURRENT)
@InGroup(Group.UPGRADE)
class FourthLevelTest {
  /** Enough for the replicas to exchange a snapshot. */
  private static final int LAST_ENTRIES = 250;

  @Test
  void everyCommandHasTheSameResultAsInTheFourthRelease() throws IOException {
    assertOccur(
        LogsWithQuotas.compareRandomLogs(Level.FOURTH, Profile.EVERYTHING.withShards()),
        "Forbidden",
        "GroupJoined",
        "ShardsReleased",
        "ShardNotMoving",
        "WorkerRemoved",
        "HISTORY_BYTES",
        "OBJECT_BYTES");
  }

  @Test
  void commandsOfClientsHaveTheSameResultAsInTheFourthRelease() throws IOException {
    assertOccur(
        LogsWithQuotas.compareRandomLogs(Level.FOURTH, Profile.CLIENTS),
        "KeysChanged",
        "LockGranted",
        "RequestSuperseded",
        "Reverted",
        "HISTORY_BYTES");
  }

  private static void assertOccur(Set<String> results, String... needed) {
    assertTrue(results.containsAll(List.of(needed)), results::toString);
  }

  @Test
  void manyLeasesExpireInTheSameStepsAsInTheFourthRelease() throws IOException {
    LogsWithQuotas.compareExpiryOfManyLeases(Level.FOURTH);
  }

  @Test
  void keysAndLeasesHaveTheSameBoundsAsInTheFourthRelease() throws IOException {
    ReplicaPair pair = pairAtFourthLevel();
    long year = 366 * 86_400_000L;
    assertInstanceOf(Result.TxnDone.class, apply(pair, puts(Stream.of("k".repeat(8_192)))));
    assertInstanceOf(Failure.class, apply(pair, puts(Stream.of("k".repeat(8_193)))));
    assertInstanceOf(Result.LeaseGranted.class, apply(pair, new Command.NamedLeaseGrant(year, 7)));
    assertInstanceOf(
        Failure.TtlOutOfRange.class, apply(pair, new Command.NamedLeaseGrant(year + 1, 8)));
    finish(pair);
  }

  @Test
  void largeRangeIsDeletedAsInTheFourthRelease() throws IOException {
    ReplicaPair pair = pairAtFourthLevel();
    for (int first = 0; first < 10_250; first += 250) {
      Command puts = puts(IntStream.range(first, first + 250).mapToObj(i -> "many/" + i));
      assertInstanceOf(Result.TxnDone.class, apply(pair, puts));
    }
    assertEquals(
        new Result.KeysDeleted(10_250, false),
        apply(pair, new Command.DeletePrefix(Bytes.utf8("many/"), 0, List.of())));
    finish(pair);
  }

  @Test
  void largeGroupIsBalancedInTheSameStepsAsInTheFourthRelease() throws IOException {
    ReplicaPair pair = pairAtFourthLevel();
    for (int i = 1; i <= 3; i++) {
      WorkerOptions options = new WorkerOptions(i, 0, 0);
      Command join =
          new Command.JoinGroup(Bytes.utf8("large"), 10_000, "w" + i, options, i * 2_000L, i);
      assertInstanceOf(Result.GroupJoined.class, apply(pair, join));
    }
    finish(pair);
  }

  private ReplicaPair pairAtFourthLevel() throws IOException {
    ReplicaPair pair = new ReplicaPair(Level.FOURTH, LogsWithQuotas.FIRST_SEED, Profile.LOCKS);
    pair.raise(Level.FOURTH);
    return pair;
  }

  private static Command puts(Stream<String> keys) {
    List<Operation> puts =
        keys.<Operation>map(key ->
                new Operation.Put(Bytes.utf8(key), Bytes.EMPTY, "", new LeaseBinding.Detach()))
            .toList();
    return new Command.Txn(new Transaction(List.of(), puts, List.of()), List.of());
  }

  private static Result apply(ReplicaPair pair, Command command) throws IOException {
    return pair.applyAtOnce(new Request("anonymous", null, command));
  }

  private static void finish(ReplicaPair pair) throws IOException {
    for (int i = 0; i < LAST_ENTRIES; i++) {
      pair.applyRandom(UnaryOperator.identity());
    }
  }
}
