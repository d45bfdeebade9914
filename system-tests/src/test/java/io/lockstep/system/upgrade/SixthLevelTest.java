package io.lockstep.system.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.Intents;
import io.lockstep.kv.command.AclEntry;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Cycle;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Identity;
import io.lockstep.kv.command.Intent;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.Principal;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.RequestCodec;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.SessionOrigin;
import io.lockstep.kv.command.TreeLimits;
import io.lockstep.kv.command.TreeResult;
import io.lockstep.kv.command.TreeStep;
import io.lockstep.kv.command.TreeWrite;
import io.lockstep.kv.lock.DeadlockSearch;
import io.lockstep.kv.random.Profile;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** As {@link FifthLevelTest}, for the sixth release and level. */
@Execution(ExecutionMode.CONCURRENT)
@InGroup(Group.UPGRADE)
class SixthLevelTest {
  @Test
  void commandsOfShardsHaveTheSameResultAsInTheSixthRelease() throws IOException {
    compare(Profile.EVERYTHING.withShards(), "Forbidden", "GroupJoined", "ShardsGivenBack");
  }

  @Test
  void commandsOfTheTreeHaveTheSameResultAsInTheSixthRelease() throws IOException {
    compare(Profile.EVERYTHING.withTree(), "Written", "Edited", "EditRefused", "PartAdded");
  }

  @Test
  void commandsOfClientsHaveTheSameResultAsInTheSixthRelease() throws IOException {
    compare(Profile.CLIENTS, "KeysChanged", "LockGranted", "Reverted", "HISTORY_BYTES");
  }

  private void compare(Profile profile, String... needed) throws IOException {
    Set<String> results = LogsWithQuotas.compareRandomLogs(Level.SIXTH, profile);
    assertTrue(results.containsAll(List.of(needed)), results::toString);
  }

  @Test
  void manyLeasesExpireInTheSameStepsAsInTheSixthRelease() throws IOException {
    LogsWithQuotas.compareExpiryOfManyLeases(Level.SIXTH);
  }

  @Test
  void intentsAreKeptAndDeadlocksBrokenAsInTheSixthRelease() throws IOException {
    ReplicaPair pair = pairAtSixthLevel();
    SplittableRandom random = new SplittableRandom(LogsWithQuotas.FIRST_SEED);
    int broken = 0;
    for (int round = 0; round < 100; round++) {
      List<Intent.HeldGrant> grants = new ArrayList<>();
      for (int i = 0; i < 8; i++) {
        List<Intent.HeldGrant> held = grants.stream().filter(_ -> random.nextInt(3) == 0).toList();
        Intent intent = new Intent(held, random.nextBoolean(), 1_000L * random.nextInt(3));
        Command acquire = Intents.request(round + "/" + random.nextInt(3), "o").with(intent);
        if (pair.apply(request(acquire)) instanceof Result.LockGranted grant) {
          grants.add(new Intent.HeldGrant(grant.lease(), grant.token()));
        }
      }
      broken += breakDeadlocks(pair);
      for (Intent.HeldGrant grant : grants) {
        pair.apply(request(new Command.LeaseRevoke(grant.lease())));
      }
      Bytes period = Bytes.utf8("p" + round);
      pair.apply(request(new Command.ClaimOnce(Bytes.utf8("job"), period, 60_000, round, 1_000)));
      pair.applyRandom(UnaryOperator.identity());
    }
    assertTrue(broken > 10, "broken deadlocks: " + broken);
  }

  /** Also tries the cycles in which no waiter may fail. Returns the number of failed waits. */
  private static int breakDeadlocks(ReplicaPair pair) throws IOException {
    DeadlockSearch search = pair.view().waiters().deadlocks();
    DeadlockSearch.Found found =
        Stream.generate(search::advance).filter(Objects::nonNull).findFirst().orElseThrow();
    int broken = 0;
    for (Cycle cycle :
        Stream.concat(found.breakable().stream(), found.lasting().stream()).toList()) {
      pair.apply(request(new Command.BreakDeadlock(cycle)));
      broken += pair.view().ticket(cycle.first().ticket()) instanceof Failure.Deadlock ? 1 : 0;
    }
    return broken;
  }

  /** There are so many parts that each replica restores some from the other's snapshot. */
  @Test
  void requestInPartsCreatesALargeNodeAsInTheSixthRelease() throws IOException {
    ReplicaPair pair = pairAtSixthLevel();
    Bytes data = Bytes.wrap(new byte[TreeLimits.DATA_BYTES_MAX + 1]);
    AclEntry sasl = new AclEntry(AclEntry.ALL, new Identity(Identity.SASL, "kafka"));
    TreeWrite create =
        TreeWrite.of(new TreeStep.Create("/a", data, List.of(sasl), TreeStep.Create.PERSISTENT));
    Bytes whole =
        RequestCodec.encode(request(new Command.EditNodes("/a", "", List.of(), 1, create)));
    int partBytes = 2_000;
    for (int offset = 0; offset < whole.length(); offset += partBytes) {
      Bytes bytes = whole.slice(offset, Math.min(whole.length(), offset + partBytes));
      Command.AddPart part = new Command.AddPart(7, whole.length(), offset, bytes);
      assertEquals(
          part.isLast() ? new TreeResult.Edited(1) : new TreeResult.PartAdded(true),
          pair.applyAtOnce(request(part)));
    }
  }

  @Test
  void fullQuotaHasRoomForAsManySessionsAsInTheSixthRelease() throws IOException {
    ReplicaPair pair = pairAtSixthLevel();
    pair.apply(request(new Command.FirstQuota(1)));
    Bytes hash = Bytes.wrap(new byte[TreeLimits.PASSWORD_HASH_BYTES]);
    Request open = request(new Command.OpenSession(10_000, hash, new SessionOrigin("", "")));
    assertInstanceOf(TreeResult.Connected.class, pair.applyAtOnce(open));
    for (int i = 0; i < 1_100; i++) {
      pair.applyAtOnce(open);
    }
    assertInstanceOf(Failure.QuotaExceeded.class, pair.applyAtOnce(open));
  }

  private ReplicaPair pairAtSixthLevel() throws IOException {
    ReplicaPair pair = new ReplicaPair(Level.SIXTH, LogsWithQuotas.FIRST_SEED, Profile.LOCKS);
    pair.raise(Level.SIXTH);
    return pair;
  }

  private static Request request(Command command) {
    return new Request(Principal.NODES, null, command);
  }
}
