package io.lockstep.ops.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.KvStateMachine;
import io.lockstep.kv.TestMachine;
import io.lockstep.kv.apply.State;
import io.lockstep.kv.command.AccessChange;
import io.lockstep.kv.command.AccessToken;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.Principal;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.RequestCodec;
import io.lockstep.kv.command.User;
import io.lockstep.kv.snapshot.KvSnapshot;
import io.lockstep.raft.Entry;
import io.lockstep.raft.EntryKind;
import io.lockstep.raft.bytes.Bytes;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class RecoveredStateTest {
  private static final long HOUR = 3_600_000;
  private static final long SAVED = 1_800_000_000_000L;

  private final KvStateMachine machine = new KvStateMachine(() -> {});
  private long index;

  /** At this level the new cluster would not count the age of the backup itself. */
  @Test
  void backupOfTheNinthLevelLosesOnlyTheTokensThatHaveExpiredSince() {
    apply(new Command.RaiseLevel(Level.NINTH));
    apply(new Command.ChangeAccess(0, new AccessChange.PutUser("app", List.of(), null)));
    issue("expired", HOUR);
    issue("lasting", 3 * HOUR);
    issue("permanent", 0);
    RecoveredState backup =
        new RecoveredState(((KvSnapshot) machine.snapshot()).state(), 1, 1, null);

    User user =
        backup.withoutTokensExpiredAt(SAVED + 2 * HOUR).state().access().table().user("app");

    assertEquals(
        List.of("lasting", "permanent"),
        Objects.requireNonNull(user).tokens().stream().map(AccessToken::id).toList());
  }

  private void issue(String id, long ttlMillis) {
    Bytes hash = Bytes.utf8("h".repeat(AccessToken.HASH_BYTES));
    apply(
        new Command.ChangeAccess(
            0, new AccessChange.AddToken("app", id, "", hash, List.of(), ttlMillis)));
  }

  private void apply(Command command) {
    Bytes request = RequestCodec.encode(new Request(Principal.NODES, null, command, SAVED));
    machine.apply(new Entry(++index, 1, 0, EntryKind.COMMAND, request));
  }

  @Test
  void authTokenOfANewerBackupKeepsItsTimeOfExpiry() throws Exception {
    TestMachine cluster = TestMachine.newest();
    cluster.leaderWallMillis = SAVED;
    cluster.administer(new AccessChange.PutUser("app", List.of(), null));
    State older = ((KvSnapshot) cluster.machine.snapshot()).state();
    // Cluster time stands still for one of these five hours.
    cluster.after(4 * HOUR).leaderWallMillis += 5 * HOUR;
    Bytes hash = Bytes.utf8("h".repeat(AccessToken.HASH_BYTES));
    cluster.administer(new AccessChange.AddToken("app", "t", "", hash, List.of(), HOUR));
    State newer = ((KvSnapshot) cluster.machine.snapshot()).state();

    RecoveredState merged =
        new RecoveredState(older, 1, 1, null).with(BackupAccess.of(Path.of("newer"), newer));

    assertTrue(hasToken(merged.withoutTokensExpiredAt(SAVED + 6 * HOUR)));
    assertFalse(hasToken(merged.withoutTokensExpiredAt(SAVED + 6 * HOUR + 1)));
  }

  private static boolean hasToken(RecoveredState backup) {
    return backup.state().access().table().userOfToken("t") != null;
  }
}
