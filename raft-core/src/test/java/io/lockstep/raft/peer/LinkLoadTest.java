package io.lockstep.raft.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.lockstep.raft.FullLink;
import io.lockstep.raft.NodeId;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class LinkLoadTest {
  private static final NodeId PEER = new NodeId("n2");

  private final LinkLoad load = new LinkLoad(PEER);
  private long second;

  private void ping(int times, int bytes, long millis) {
    for (int i = 0; i < times; i++) {
      long now = TimeUnit.SECONDS.toNanos(++second);
      load.wrote(bytes);
      load.sent(second, now);
      load.answered(second, now + TimeUnit.MILLISECONDS.toNanos(millis));
    }
  }

  @Test
  void busyLinkIsFullWhileItsPingsAreLate() {
    ping(1, 0, 10);
    ping(2, 5_000_000, 310);
    assertNull(load.full());
    ping(20, 5_000_000, 310);
    assertEquals(new FullLink(PEER, 5_000_000, 300), load.full());
    ping(1, 5_000_000, 10);
    assertNull(load.full());
  }

  @Test
  void longLinkAndIdleLinkAreNotFull() {
    ping(5, 5_000_000, 200);
    assertNull(load.full());
    ping(5, 1_000, 900);
    assertNull(load.full());
  }
}
