package io.lockstep.kv;

import static io.lockstep.kv.TestMachine.b;
import static io.lockstep.kv.TestMachine.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.Limit;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.RequestCodec;
import io.lockstep.kv.command.Stamp;
import io.lockstep.kv.snapshot.Chunks;
import io.lockstep.raft.EntryKind;
import org.junit.jupiter.api.Test;

/** Contract (Times and authors). */
class ContractTimesTest {
  private static final long NOON = 1_800_000_000_000L;

  private final TestMachine cluster = new TestMachine();

  private void apply(String principal, long wallMillis, Command command) {
    cluster.entry(
        EntryKind.COMMAND, RequestCodec.encode(new Request(principal, null, command, wallMillis)));
  }

  private void raiseLevel() {
    apply("lockstep", NOON, new Command.RaiseLevel(Level.NEWEST));
  }

  private Stamp latest() {
    return cluster.view().events().latest().stamp();
  }

  @Test
  void keyKeepsItsTimeAndAuthorAfterCompactionSnapshotAndRestore() {
    raiseLevel();
    cluster.setLimit(Limit.HISTORY_REVISIONS_MIN, 1);
    apply("alice t1", NOON + 5, put("a", "1"));
    apply("bob", NOON + 6, put("b", "1"));
    apply("bob", NOON + 7, put("b", "2"));
    cluster.apply(new Command.Compact(cluster.revision()));
    assertEquals(cluster.revision() - 1, cluster.view().compactedRevision());
    Stamp expected = new Stamp(NOON + 5, "alice");
    assertEquals(expected, cluster.view().get(b("a")).stamp());
    assertEquals(expected, Chunks.restored(Chunks.of(cluster.machine)).view().get(b("a")).stamp());
    assertEquals(expected, cluster.restored(0).view().get(b("a")).stamp());
  }

  @Test
  void timeStandsStillWhileTheClockIsBehindAlsoAfterARestore() {
    raiseLevel();
    apply("alice", NOON + 9_000, put("a", "1"));
    apply("bob", NOON, put("a", "2"));
    assertEquals(new Stamp(NOON + 9_000, "bob"), latest());
    TestMachine restored = cluster.restored(0);
    restored.leaderWallMillis = NOON;
    restored.apply(put("a", "3"));
    assertEquals(NOON + 9_000, restored.view().get(b("a")).stamp().timeMillis());
  }

  @Test
  void expiryHasATimeButNoAuthor() {
    raiseLevel();
    LeaseId first = cluster.lease(10_000);
    LeaseId second = cluster.lease(20_000);
    cluster.apply(put("a", "1", first));
    cluster.apply(put("b", "1", second));
    cluster.after(11_000).tick();
    assertEquals(new Stamp(NOON + 11_000, ""), latest());
    cluster.after(10_000);
    apply("alice", NOON + 60_000, put("c", "1"));
    assertEquals(
        new Stamp(NOON + 60_000, ""), cluster.view().events().at(cluster.revision() - 1).stamp());
  }

  @Test
  void timeSelectsARevisionOnlyFromTheUpgradeOn() {
    apply("alice", NOON - 9_000, put("a", "1"));
    assertEquals(Stamp.NONE, latest());
    assertEquals(0, cluster.view().events().revisionAt(NOON));
    raiseLevel();
    apply("alice", NOON + 10, put("a", "2"));
    apply("alice", NOON + 10, put("a", "3"));
    apply("alice", NOON + 20, put("a", "4"));
    assertEquals(0, cluster.view().events().revisionAt(NOON - 1));
    assertEquals(2, cluster.view().events().revisionAt(NOON));
    assertEquals(4, cluster.view().events().revisionAt(NOON + 19));
    assertEquals(5, cluster.view().events().revisionAt(NOON + 20));
  }

  @Test
  void revisionsOfAUserShareItsName() {
    raiseLevel();
    apply("alice", NOON + 1, put("a", "1"));
    apply("bob", NOON + 2, put("b", "1"));
    apply("alice", NOON + 3, put("c", "1"));
    assertSame(cluster.view().get(b("a")).stamp().author(), latest().author());
    assertSame(latest(), cluster.view().get(b("c")).stamp());
  }
}
