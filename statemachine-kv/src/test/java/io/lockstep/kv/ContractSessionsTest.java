package io.lockstep.kv;

import static io.lockstep.kv.TestMachine.b;
import static io.lockstep.kv.TestMachine.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.Command.RaiseLevel;
import io.lockstep.kv.command.Failure.AnswersFull;
import io.lockstep.kv.command.Failure.RequestMismatch;
import io.lockstep.kv.command.Failure.RequestSuperseded;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.Limit;
import io.lockstep.kv.command.RequestKey;
import io.lockstep.kv.command.Result.KeyPut;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Contract (Idempotent requests): a request of a session replaces the session's last answer. */
class ContractSessionsTest {
  private TestMachine cluster = TestMachine.newest();

  /** Writes the number of the request to the key {@code k}. */
  private AppliedResult write(String session, long number) {
    return cluster.submit("lockstep-session:" + session + ":" + number, put("k", "" + number));
  }

  private long storedAnswers() {
    return cluster.view().metrics().storedAnswers();
  }

  @Test
  void sessionsWriteFarMoreThanTheTableHoldsWithinAMinute() {
    cluster.setLimit(Limit.STORED_ANSWERS_MAX, 100);
    for (int i = 0; i < 10_000; i++) {
      assertInstanceOf(KeyPut.class, write("s" + i % 100, i).result());
      cluster.after(1);
    }
    assertEquals(100, storedAnswers());
    assertEquals(new AnswersFull(100), write("another", 1).result());
  }

  @Test
  void latestRequestIsReplayedAndEarlierOnesAreRefused() {
    write("s", 9);
    AppliedResult first = write("s", 10);
    assertEquals(new RequestSuperseded(), write("s", 9).result());
    assertEquals(new RequestSuperseded(), write("s", 0).result(), "a request that came too late");
    AppliedResult retry = write("s", 10);
    assertTrue(retry.replayed());
    assertEquals(first.result(), retry.result());
    assertEquals(
        new RequestMismatch(), cluster.submit("lockstep-session:s:10", put("k", "x")).result());
    assertEquals("10", cluster.value("k"));
    assertEquals(1, storedAnswers());
  }

  @Test
  void sessionsOfOtherIdsAndUsersAreIndependent() {
    write("s", 5);
    assertInstanceOf(KeyPut.class, write("r", 1).result());
    assertInstanceOf(KeyPut.class, write("s:5", 1).result());
    RequestKey ofOtherUser = new RequestKey("another", b("lockstep-session:s:1"), b("f"));
    assertInstanceOf(KeyPut.class, cluster.submit(ofOtherUser, put("k", "x")).result());
    assertEquals(4, storedAnswers());
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "1", ":1", "s:", "s:04", "s:-1", "s:1x", "s:9999999999999999999"})
  void keyOfAnotherFormIsAnOrdinaryKey(String rest) {
    write("s", 5);
    String key = "lockstep-session:" + rest;
    assertInstanceOf(KeyPut.class, cluster.submit(key, put("k", "x")).result());
    assertTrue(cluster.submit(key, put("k", "x")).replayed());
    assertInstanceOf(KeyPut.class, write("s", 6).result());
    assertEquals(2, storedAnswers());
  }

  @Test
  void requestThatFindsNoRoomKeepsThePreviousAnswer() {
    write("a", 1);
    write("b", 1);
    cluster.setLimit(Limit.STORED_ANSWERS_MAX, 1);
    assertInstanceOf(AnswersFull.class, write("a", 2).result());
    assertTrue(write("a", 1).replayed());
  }

  @Test
  void keysAreOrdinaryBelowLevelThreeAndTheHighestNumberCountsAfterwards() {
    cluster = new TestMachine();
    cluster.apply(new RaiseLevel(Level.SECOND));
    write("s", 10);
    assertInstanceOf(KeyPut.class, write("s", 2).result());
    assertEquals(2, storedAnswers());
    cluster.apply(new RaiseLevel(Level.THIRD));
    assertTrue(write("s", 2).replayed());
    assertEquals(new RequestSuperseded(), write("s", 3).result());
    assertInstanceOf(KeyPut.class, write("s", 11).result());
    assertEquals(new RequestSuperseded(), write("s", 10).result());
  }

  @Test
  void restoredClusterRefusesEarlierRequests() {
    write("s", 2);
    cluster = cluster.restored(0);
    assertEquals(new RequestSuperseded(), write("s", 1).result());
  }
}
