package io.lockstep.raft.peer;

import static io.lockstep.raft.peer.Members.N1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.lockstep.raft.NodeId;
import io.lockstep.raft.PredecessorMember;
import io.lockstep.raft.identity.ClusterId;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class PredecessorSightingsTest {
  private static final ClusterId OLD = new ClusterId("a".repeat(32));
  private static final PredecessorMember FIRST = new PredecessorMember("10.0.0.1", N1, OLD.text());

  private long seconds;
  private final PredecessorSightings sightings =
      new PredecessorSightings(() -> TimeUnit.SECONDS.toNanos(seconds));

  private void fail(String host, int times, int pauseSeconds) {
    for (int i = 0; i < times; i++) {
      seconds += pauseSeconds;
      sightings.recordFailedHandshake(host);
    }
  }

  @Test
  void nodeIsReportedOnceAndUntilItHasBeenSilentForThirtySeconds() {
    sightings.recordHello("10.0.0.9", N1, OLD);
    seconds += 20;
    sightings.recordHello("10.0.0.1", N1, OLD);
    seconds += 30;
    assertEquals(List.of(FIRST), sightings.current());
    seconds++;
    assertEquals(List.of(), sightings.current());
  }

  @Test
  void failedHandshakesCountOnlyIfTheyRepeatQuickly() {
    fail("10.0.0.2", 20, 6);
    fail("fe80:0:0:0:0:0:0:1%eth0", 4, 1);
    assertEquals(List.of(), sightings.current());
    fail("fe80:0:0:0:0:0:0:1%eth0", 1, 1);
    assertEquals(
        List.of(PredecessorMember.unidentified("fe80:0:0:0:0:0:0:1")), sightings.current());
    seconds += 31;
    assertEquals(List.of(), sightings.current());
  }

  @Test
  void manyUnknownHostsDoNotHideAKnownNode() {
    for (int i = 0; i < 1_000; i++) {
      fail("2001:db8::" + i, 5, 0);
    }
    sightings.recordHello("10.0.0.1", N1, OLD);
    assertEquals(PredecessorMember.COUNT_MAX, sightings.current().size());
    assertEquals(FIRST, sightings.current().getFirst());
  }

  @Test
  void nodesBeyondTheLimitAreNotRemembered() {
    for (int i = 0; i < PredecessorMember.COUNT_MAX; i++) {
      sightings.recordHello("10.0.0.1", new NodeId("x" + i), OLD);
    }
    seconds += 20;
    sightings.recordHello("10.0.0.1", N1, OLD);
    seconds += 20;
    assertEquals(List.of(), sightings.current());
  }

  @Test
  void textThatIsNoAddressOrIdIsRefused() {
    assertThrows(IllegalArgumentException.class, () -> PredecessorMember.unidentified("run rm"));
    assertThrows(IllegalArgumentException.class, () -> new PredecessorMember("::1", N1, "<b>"));
  }
}
