package io.lockstep.system.zookeeper;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.system.zookeeper.HolderLog.Entry;
import io.lockstep.system.zookeeper.HolderLog.Kind;
import io.lockstep.system.zookeeper.HolderLog.Verdict;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class HolderLogTest {
  /** A client gives up after 2,000 ms of silence. */
  private final HolderLog log = new HolderLog(Duration.ofSeconds(3));

  @BeforeEach
  void annAcquires() {
    connect(0, "ann");
    acquire(10, "ann", 5);
  }

  @Test
  void aHolderWhoseNodeStillAnswersOverlapsWithTheNext() {
    add(1_500, "ann", Kind.HEARD);
    add(3_000, "ann", Kind.HEARD);
    bobAcquires(4_999, 6);
    assertOneViolation("two connected holders");
  }

  @Test
  void aHolderThatReconnectsAfterTheHandoverOverlaps() {
    add(100, "ann", Kind.DISCONNECTED);
    bobAcquires(200, 6);
    connect(300, "ann");
    assertOneViolation("two connected holders");
  }

  @Test
  void aCzxidThatDoesNotRiseIsAViolation() {
    add(100, "ann", Kind.RELEASED);
    bobAcquires(200, 5);
    assertOneViolation("the czxid does not rise");
  }

  @Test
  void aHandoverAfterAReleaseIsNoExpiry() {
    add(100, "ann", Kind.RELEASED);
    bobAcquires(200, 6);
    assertEquals(new Verdict(List.of(), 0), log.check());
  }

  @Test
  void aHolderThatHasLostItsSessionMayReconnect() {
    add(100, "ann", Kind.LOST);
    bobAcquires(200, 6);
    connect(300, "ann");
    assertEquals(new Verdict(List.of(), 1), log.check());
  }

  @Test
  void aHolderThatNoticesSilenceLateIsNotConnected() {
    add(2_000, "ann", Kind.HEARD);
    bobAcquires(2_100, 6);
    add(2_200, "ann", Kind.DISCONNECTED);
    assertEquals(new Verdict(List.of(), 1), log.check());
  }

  private void assertOneViolation(String start) {
    List<String> violations = log.check().violations();
    assertEquals(1, violations.size(), violations::toString);
    assertTrue(violations.getFirst().startsWith(start), violations::toString);
  }

  private void bobAcquires(long millis, long czxid) {
    connect(millis - 1, "bob");
    acquire(millis, "bob", czxid);
  }

  private void connect(long millis, String client) {
    add(millis, client, Kind.HEARD);
    add(millis, client, Kind.CONNECTED);
  }

  private void acquire(long millis, String client, long czxid) {
    log.add(new Entry(millis * 1_000_000, client, Kind.ACQUIRED, czxid));
  }

  private void add(long millis, String client, Kind kind) {
    log.add(new Entry(millis * 1_000_000, client, kind, 0));
  }
}
