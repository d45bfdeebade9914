package io.lockstep.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.command.AccessChange;
import io.lockstep.kv.command.AccessToken;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.Principal;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.RequestCodec;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Role;
import io.lockstep.raft.EntryKind;
import io.lockstep.raft.bytes.Bytes;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tokens also age while cluster time stands still. */
class ContractTokenExpiryTest {
  private static final long HOUR = 3_600_000;
  private static final long START = 1_800_000_000_000L;

  private TestMachine cluster = new TestMachine();

  private void begin(int level) {
    cluster.leaderWallMillis = START;
    cluster.apply(new Command.RaiseLevel(level));
    change(new AccessChange.PutUser("app", List.of(Role.ROOT), null));
    issue("hour", HOUR);
  }

  private void change(AccessChange change) {
    Request request =
        new Request(
            Principal.NODES, null, new Command.ChangeAccess(0, change), cluster.leaderWallMillis);
    assertInstanceOf(
        Result.AccessChanged.class,
        cluster.entry(EntryKind.COMMAND, RequestCodec.encode(request)).result());
  }

  private void issue(String id, long ttlMillis) {
    Bytes hash = Bytes.utf8("h".repeat(AccessToken.HASH_BYTES));
    change(new AccessChange.AddToken("app", id, "", hash, List.of(), ttlMillis));
  }

  /** Applies a command with this reading of the wall clock, at the same cluster time. */
  private void commandAt(long wallMillis) {
    cluster.leaderWallMillis = wallMillis;
    cluster.apply(TestMachine.put("k", "v"));
  }

  private boolean isValid(String id) {
    return cluster.view().authorization(new Principal("app", id).text()).isKnown();
  }

  @Test
  void tokenThatExpiresDuringAStopStaysExpiredWhenTheClockIsSetBack() {
    begin(Level.TENTH);
    issue("permanent", 0);
    long version = cluster.view().access().version();
    commandAt(START + HOUR);
    assertTrue(isValid("hour"));
    commandAt(START + HOUR + 1_000);
    assertFalse(isValid("hour"));
    commandAt(START);
    assertFalse(isValid("hour"));
    assertTrue(isValid("permanent"));
    assertEquals(version, cluster.view().access().version());
  }

  @Test
  void tokenFromAfterAStopHasItsWholeTime() {
    begin(Level.TENTH);
    commandAt(START + 5 * HOUR);
    issue("later", HOUR);
    cluster.after(HOUR).tick();
    assertTrue(isValid("later"));
    cluster.after(1).tick();
    assertFalse(isValid("later"));
  }

  @Test
  void restoredClusterCountsTheStopsBeforeTheBackupAndTheTimeAfterIt() {
    begin(Level.TENTH);
    issue("longer", 3 * HOUR);
    commandAt(START + 2 * HOUR);
    cluster = cluster.restored(0);
    assertFalse(isValid("hour"));
    assertTrue(isValid("longer"));
    commandAt(START + 4 * HOUR);
    assertFalse(isValid("longer"));
  }

  @Test
  void timeThatIsSetBackAndCorrectedAgesNoToken() {
    begin(Level.ELEVENTH);
    commandAt(START - 40 * 24 * HOUR);
    issue("meanwhile", HOUR);
    assertEquals(cluster.view().clusterTimeMillis(), cluster.view().clusterTimeAt(START));
    commandAt(START);
    assertTrue(isValid("hour"));
    assertTrue(isValid("meanwhile"));
    commandAt(START + 2 * HOUR);
    assertFalse(isValid("hour"));
  }

  @Test
  void stopInANewTermCountsAlthoughTheTimeWasSetBackBefore() {
    begin(Level.ELEVENTH);
    commandAt(START - 5 * HOUR);
    cluster.term++;
    commandAt(START - 3 * HOUR);
    assertFalse(isValid("hour"));
  }

  @Test
  void tenthLevelTakesACorrectionForAStop() {
    begin(Level.TENTH);
    commandAt(START - 2 * HOUR);
    commandAt(START);
    assertFalse(isValid("hour"));
  }

  @Test
  void ninthLevelCountsNoStop() {
    begin(Level.NINTH);
    commandAt(START + 2 * HOUR);
    assertTrue(isValid("hour"));
  }
}
