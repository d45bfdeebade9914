package io.lockstep.zookeeper.session;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.frontend.fixture.BulkWrites;
import io.lockstep.frontend.fixture.TestNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** The state that the feed of a loop keeps in memory. */
class EventFeedTest {
  @AutoClose private final TestNode node = TestLoop.loneNode();

  @Test
  void loadThatBeginsWhileTheFeedWorksReplacesItsState() {
    BulkWrites.putOne(node, "k", "v");
    TestLoop loop = new TestLoop(node);
    EventFeed feed = new EventFeed(node.coordinator::view, loop, loop.sessions.watches, () -> {});
    List<Runnable> endLoad = new ArrayList<>();
    feed.await(
        0,
        () -> {
          endLoad.add(node.beginLoad());
          feed.advance();
        });
    try {
      loop.settle();
      assertTrue(Objects.requireNonNull(feed.settled(0)).isUnloaded());
    } finally {
      endLoad.forEach(Runnable::run);
    }
  }
}
