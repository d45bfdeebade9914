package io.lockstep.kv;

import static io.lockstep.kv.TestMachine.b;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.lockstep.kv.command.Command.RaiseLevel;
import io.lockstep.kv.command.Command.ReserveIds;
import io.lockstep.kv.command.Command.SetSequence;
import io.lockstep.kv.command.Command.TakeIds;
import io.lockstep.kv.command.Failure.IdsExhausted;
import io.lockstep.kv.command.Failure.SequenceBound;
import io.lockstep.kv.command.Failure.SequenceBound.Kind;
import io.lockstep.kv.command.Failure.SequenceWaiting;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Result.IdsReserved;
import io.lockstep.kv.command.Result.IdsTaken;
import io.lockstep.kv.command.Result.SequenceSet;
import io.lockstep.kv.primitive.SequenceCounts;
import io.lockstep.kv.snapshot.Chunks;
import io.lockstep.raft.bytes.Bytes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Contract (Sequences and worker ids; Restore): the next id and the maximum of a sequence. */
class ContractSequencesTest {
  private static final Bytes ORDERS = b("orders");
  private static final long INT_MAX = Integer.MAX_VALUE;

  private TestMachine cluster = TestMachine.newest();

  private Result setNext(long next) {
    return cluster.apply(new SetSequence(ORDERS, next, 0));
  }

  private long force(long next, long max) {
    return cluster.apply(SequenceSet.class, new SetSequence(ORDERS, next, max, true)).next();
  }

  private Result setMax(long max) {
    return cluster.apply(new SetSequence(ORDERS, 0, max));
  }

  private Result request(long count) {
    return cluster.apply(new TakeIds(ORDERS, count, false));
  }

  private long take() {
    return ((IdsTaken) request(1)).first();
  }

  @Test
  void raiseIsSafeToRepeat() {
    setNext(5_000_000_001L);
    assertEquals(5_000_000_001L, take());
    long revision = cluster.revision();
    assertFalse(((SequenceSet) setNext(5_000_000_001L)).changed());
    setNext(7);
    assertEquals(revision, cluster.revision());
    assertEquals(5_000_000_002L, take());
  }

  @Test
  void blockEndsAtTheMaximumAndNoIdFollows() {
    setMax(10);
    IdsReserved block = cluster.apply(IdsReserved.class, new ReserveIds(ORDERS, 1_000, 1, 0));
    assertEquals(11, block.end());
    assertEquals(new IdsExhausted(), request(1));
    assertEquals(new SequenceBound(Kind.MAX_BELOW_RESERVED, 10), setMax(9));
    assertEquals(new SequenceBound(Kind.NEXT_ABOVE_MAX, 10), setNext(11));
    setMax(11);
    assertEquals(11, take());
  }

  @Test
  void sequenceIsNearItsMaximumFromNinetyPercentOn() {
    setMax(1_000);
    request(899);
    assertEquals(0, cluster.view().sequenceCounts().nearMax());
    take();
    assertEquals(1, cluster.view().sequenceCounts().nearMax());
    setMax(2_000);
    assertEquals(0, cluster.view().sequenceCounts().nearMax());
  }

  @Test
  void leapPastTheMaximumWaitsForANextIdOfAtLeastTheBackups() {
    setMax(INT_MAX);
    request(6);
    cluster = cluster.restored(0).restored(0);
    assertEquals(new SequenceCounts(0, 1, 0), cluster.view().sequenceCounts());
    assertEquals(new SequenceWaiting(7, INT_MAX), request(1));
    assertEquals(new SequenceWaiting(7, INT_MAX), cluster.apply(new ReserveIds(ORDERS, 0, 1, 9)));
    assertFalse(((SequenceSet) setNext(40)).changed(), "only force ends the wait");
    assertEquals(7, force(6, 0));
    assertEquals(40, force(40, 0));
    assertEquals(new SequenceCounts(0, 0, 0), cluster.view().sequenceCounts());
    setNext(7);
    assertEquals(40, take());
  }

  @ParameterizedTest
  @ValueSource(ints = {Level.FIRST, Level.NINTH, Level.TENTH})
  void leapOfABackupOfAnyLevelCanBeUndone(int level) {
    cluster = new TestMachine();
    cluster.apply(new RaiseLevel(level));
    request(6);
    cluster = cluster.restored(0);
    cluster.apply(new RaiseLevel(Level.ELEVENTH));
    assertFalse(((SequenceSet) setNext(7)).changed());
    assertEquals(new SequenceCounts(1, 0, 0), cluster.view().sequenceCounts());
    force(6, 0);
    assertEquals(7, take(), "the backup has returned the id 6");
  }

  @Test
  void forceUndoesAUsedLeapAndEndsItsBlocks() {
    request(6);
    cluster = cluster.restored(0);
    IdsReserved block = cluster.apply(IdsReserved.class, new ReserveIds(ORDERS, 9, 1, 0));
    assertEquals(7, Chunks.restored(Chunks.of(cluster.machine)).view().sequence(ORDERS).floor());
    assertEquals(7, force(3, INT_MAX));
    assertEquals(7, force(3, INT_MAX), "a repetition has the same result");
    TakeIds ofBlock = new TakeIds(ORDERS, 1, false, block.since(), block.first(), 0);
    assertEquals(7, cluster.apply(IdsTaken.class, ofBlock).first());
  }

  @Test
  void forceWithASmallerMaximumUndoesAMistakeThatTheBackupHas() {
    setNext(80_000_000_001L);
    cluster = cluster.restored(0);
    assertEquals(80_000_000_001L, force(80_001, 0));
    assertEquals(80_001, force(80_001, INT_MAX));
  }

  @Test
  void forceKeepsASequenceExhaustedThatTheBackupShowsSo() {
    setMax(10);
    request(10);
    cluster = cluster.restored(0);
    force(5, 0);
    assertEquals(new IdsExhausted(), request(1));
  }

  @Test
  void leapStaysBelowTwoToThe53UnlessTheSequenceIsAbove() {
    long now = 1_800_000_000_000L;
    long leapOfTenthRelease = now * 256_000;
    TestMachine small = cluster.restoredAt(now, 0);
    assertEquals(now * 1_000, small.view().sequence(ORDERS).next());

    cluster.leaderWallMillis = now;
    setNext(leapOfTenthRelease);
    cluster = cluster.restoredAt(now + 1, 0);
    assertEquals(leapOfTenthRelease + 256_000, take());
  }

  @Test
  void newSequenceOfARestoredClusterCanBeginAtAnyId() {
    cluster = cluster.restored(0);
    setMax(INT_MAX);
    assertEquals(new SequenceWaiting(1, INT_MAX), request(1));
    force(1, 0);
    assertEquals(1, take());
  }
}
