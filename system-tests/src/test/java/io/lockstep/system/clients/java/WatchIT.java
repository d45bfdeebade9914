package io.lockstep.system.clients.java;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.client.Bytes;
import io.lockstep.client.Change;
import io.lockstep.client.KeyValue;
import io.lockstep.client.Lockstep;
import io.lockstep.client.LockstepException;
import io.lockstep.client.PrefixCache;
import io.lockstep.client.PutOption;
import io.lockstep.client.Step;
import io.lockstep.client.Transaction;
import io.lockstep.client.Watch;
import io.lockstep.client.WatchEvent;
import io.lockstep.junit.LockstepExtension;
import io.lockstep.junit.LockstepNode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Isolated;

@ExtendWith(LockstepExtension.class)
@Timeout(120)
@Isolated("it expects that only it changes the shared node")
class WatchIT {
  private static final Duration LONG = Duration.ofSeconds(60);

  @Test
  void watchReportsLaterChangesWithOneEventForEachRevision(Lockstep ls) throws Exception {
    ls.kv().put("watch/order/old", "0");
    Optional<KeyValue> old = ls.kv().get("watch/order/old");
    try (Watch watch = ls.watch("watch/order/").previous().prefix().open()) {
      assertEquals(Optional.empty(), watch.poll(Duration.ZERO));
      ls.kv().put("watch/elsewhere", "x");
      Transaction both =
          Transaction.of(Step.put("watch/order/new", "1"), Step.delete("watch/order/old"));
      long revision = ls.kv().txn(both).revision();

      Optional<KeyValue> added = ls.kv().get("watch/order/new");
      List<Change> changes =
          List.of(
              new Change(Change.Type.PUT, Bytes.of("watch/order/new"), added, Optional.empty()),
              new Change(Change.Type.DELETE, Bytes.of("watch/order/old"), Optional.empty(), old));
      assertEquals(
          new WatchEvent.Changes(revision, added.orElseThrow().stamp(), changes), watch.take());
    }
  }

  @Test
  void readerThatFallsBehindGetsEveryRevisionFromItsStart(Lockstep ls) throws Exception {
    Bytes key = Bytes.of(new byte[] {'w', (byte) 0xff});
    List<Long> revisions = IntStream.range(0, 50).mapToObj(i -> ls.kv().put(key, key)).toList();

    try (Watch watch = ls.watch(key).from(revisions.get(1)).open()) {
      for (long revision : revisions.subList(1, 50)) {
        WatchEvent.Changes event = assertInstanceOf(WatchEvent.Changes.class, watch.take());
        assertEquals(revision, event.revision());
        assertEquals(key, event.changes().getFirst().key());
      }
    }
  }

  @Test
  void initialStateIsOneEventAndExpiryFollowsIt(Lockstep ls) throws Exception {
    IntStream.range(0, 4).forEach(i -> ls.kv().put("watch/state/" + i, "x".repeat(100_000)));
    try (Watch watch = ls.watch("watch/state/").initial().prefix().open()) {
      assertEquals(
          ls.kv().list("watch/state/"),
          assertInstanceOf(WatchEvent.State.class, watch.take()).items());

      ls.kv().put("watch/state/0", "", PutOption.ttl(Duration.ofSeconds(1)));
      for (Change.Type type : List.of(Change.Type.PUT, Change.Type.EXPIRE)) {
        assertEquals(type, ((WatchEvent.Changes) watch.take()).changes().getFirst().type());
      }
    }
  }

  @Test
  void closingTheClientEndsItsWatches(LockstepNode node) throws Exception {
    FutureTask<WatchEvent> taken;
    try (Lockstep own = Lockstep.connect(node.endpoint())) {
      taken = new FutureTask<>(own.watch("watch/idle").open()::take);
      Thread.startVirtualThread(taken);
    }
    Throwable cause = assertThrows(ExecutionException.class, taken::get).getCause();
    assertEquals("closed", assertInstanceOf(LockstepException.class, cause).code());
  }

  @Test
  void cacheFollowsThePrefixAndInformsListeners(Lockstep ls) throws Exception {
    ls.kv().put("watch/cache/a", "1");
    BlockingQueue<WatchEvent> events = new LinkedBlockingQueue<>();
    PrefixCache cache = ls.cache("watch/cache/");
    try (cache) {
      assertEquals("1", cache.get("watch/cache/a").orElseThrow().text());
      cache.addListener(events::add);
      assertEquals(cache.list(), ((WatchEvent.State) events.remove()).items());

      Transaction move =
          Transaction.of(Step.delete("watch/cache/a"), Step.put("watch/cache/b", "2"));
      long revision = ls.kv().txn(move).revision();
      assertTrue(cache.awaitRevision(revision, LONG));
      assertEquals(ls.kv().list("watch/cache/"), cache.list());
      assertEquals(revision, ((WatchEvent.Changes) events.take()).revision());
      assertFalse(cache.awaitRevision(Long.MAX_VALUE, Duration.ofMillis(1)));
    }
    assertFalse(cache.isConnected());
    assertEquals("closed", assertThrows(LockstepException.class, cache::list).code());
  }
}
