package io.lockstep.client.internal;

import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.client.ApiWatch.Target;
import io.lockstep.client.Bytes;
import io.lockstep.client.Change;
import io.lockstep.client.KeyValue;
import io.lockstep.client.LockstepException;
import io.lockstep.client.PrefixCache;
import io.lockstep.client.Watch;
import io.lockstep.client.WatchEvent;
import io.lockstep.client.internal.ScriptedNode.Reply;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(60)
class WatchResumptionTest {
  private static final String WATCH = "GET /v1/watch/k?kind=key&prefix=false";
  private static final Target TARGET = new Target("key", Bytes.of("k"), false, false, 0, false);

  private final ScriptedNode node = new ScriptedNode();
  private final BlockingQueue<Reply> replies = new LinkedBlockingQueue<>();
  private final AtomicLong now = new AtomicLong();
  private final Client client =
      new Client(
          Settings.builder()
              .endpoints(List.of(node.endpoint()))
              .timeout(Duration.ofMinutes(3))
              .clock(now::get)
              .build(Map.of()));

  @BeforeEach
  void script() {
    node.script = _ -> replies.take();
    nameCluster("first");
  }

  @AfterEach
  void close() {
    client.close();
    node.close();
  }

  @Test
  void watchResumesAfterTheLastCompleteFrameOrProgress() throws Exception {
    stream("");
    stream(change(6) + change(7).substring(0, 30));
    stream(
        change(7)
            + "{'event':'novel'}\n{'event':'progress','revision':9}\n"
            + "{'event':'goodbye','revision':9,'retry_ms':1}\n");
    stream(change(10));
    Watch watch = client.watch("k").open();

    assertEquals(
        List.of(changes(6), changes(7), changes(10)),
        List.of(watch.take(), watch.take(), watch.take()));
    assertEquals(List.of(WATCH, resumed(6), resumed(7), resumed(10)), node.lines().subList(0, 4));
  }

  @Test
  void watchEndsIfItsQuotaRefusesItForAWholeTimeout() throws Exception {
    stream("");
    Watch watch = client.watch("k").open();
    node.script =
        _ -> {
          now.addAndGet(Duration.ofMinutes(2).toNanos());
          return Reply.problem(429, "user-quota-exceeded", "not_applied");
        };
    // The watch may already wait for a reply of the earlier script.
    replies.add(Reply.problem(429, "user-quota-exceeded", "not_applied"));

    assertEquals("user-quota-exceeded", assertThrows(LockstepException.class, watch::take).code());
  }

  @Test
  void changeBeforeTheRevisionOfTheHeaderLeavesNoGap() throws Exception {
    stream(change(4));
    stream(change(5));
    Watch watch = client.watch("k").open();

    assertEquals(List.of(changes(4), changes(5)), List.of(watch.take(), watch.take()));
    assertEquals(resumed(5), node.lines().get(1));
  }

  @Test
  void incompleteStateIsDiscardedWithoutAReset() throws Exception {
    stream(state("old"));
    stream(state("old") + "{'event':'gap'}\n");
    stream(state("a") + state("b") + synced(8));

    WatchEvent.State state = (WatchEvent.State) client.watch("k").initial().open().take();

    assertEquals(List.of("a", "b"), keys(state.items()));
    assertEquals(8, state.revision());
  }

  @ParameterizedTest
  @CsvSource({"gap,compacted", "diverged,diverged"})
  void finalFrameCausesAResetAndTheState(String frame, String reason) throws Exception {
    stream("{'event':'" + frame + "'}\n");
    stream(synced(8));
    Watch watch = client.watch("k").open();

    assertEquals(new WatchEvent.Reset(reason), watch.take());
    assertEquals(new WatchEvent.State(8, List.of()), watch.take());
    assertEquals(WATCH + "&initial=true", node.lines().get(1));
  }

  @Test
  void recreatedClusterCausesAResetAndIsDemandedAfterwards() throws Exception {
    stream("");
    replies.add(Reply.problem(410, "cluster-mismatch", "not_applied"));
    Watch watch = client.watch("k").open();
    assertEquals(new WatchEvent.Reset("cluster-mismatch"), watch.take());

    nameCluster("second");
    stream(synced(2));
    stream(change(3));

    assertEquals(new WatchEvent.State(2, List.of()), watch.take());
    assertEquals(changes(3), watch.take());
    assertEquals(WATCH + "&from=3&cluster=second&epoch=0", node.lines().get(3));
  }

  @Test
  void revisionBeyondTheNextOneCausesAResetAfterALinearizableRead() throws Exception {
    stream("");
    replies.add(Reply.ok("{}"));
    stream(synced(5));
    Watch watch = client.watch("k").from(7).open();

    assertEquals(new WatchEvent.Reset("cluster-mismatch"), watch.take());
    assertEquals(new WatchEvent.State(5, List.of()), watch.take());
    assertEquals(
        List.of(WATCH + "&from=7", "GET /v1/auth", WATCH + "&initial=true"),
        node.lines().subList(0, 3));
  }

  @Test
  void nodeThatIsBehindTheRevisionCausesNoReset() throws Exception {
    node.script =
        request -> {
          boolean isRead = request.line().equals("GET /v1/auth");
          node.headers = Map.of("Lockstep-Revision", isRead ? "6" : "5");
          return Reply.ok(isRead ? "{}" : change(7));
        };

    assertEquals(changes(7), client.watch("k").from(7).open().take());
  }

  @Test
  void statusOfAProxyCausesNoReset() throws Exception {
    stream("");
    stream(change(6));
    node.script =
        _ -> {
          if (node.seen.size() != 2) {
            return replies.take();
          }
          now.addAndGet(Duration.ofMinutes(4).toNanos());
          return Reply.foreign(410, "gone");
        };

    assertEquals(changes(6), client.watch("k").open().take());
  }

  @Test
  void watchOutlastsAnOutageLongerThanTheTimeout() throws Exception {
    stream("");
    replies.add(Reply.problem(503, "no-leader", "not_applied"));
    stream(change(6));
    node.script =
        _ -> {
          now.addAndGet(Duration.ofHours(1).toNanos());
          return replies.take();
        };

    assertEquals(changes(6), client.watch("k").open().take());
  }

  @Test
  void watchOpenedInTheBackgroundOutlastsAnOutageAndReportsARefusal() throws Exception {
    node.script =
        _ -> {
          now.addAndGet(Duration.ofHours(1).toNanos());
          return replies.take();
        };
    Watch watch = client.watch("k").from(6).openInBackground();
    replies.add(Reply.problem(503, "no-leader", "not_applied"));
    stream(change(6));
    replies.add(Reply.problem(403, "forbidden", "not_applied"));

    assertEquals(changes(6), watch.take());
    assertEquals("forbidden", assertThrows(LockstepException.class, watch::take).code());
  }

  @Test
  void watchWithoutAStartCannotOpenInTheBackground() {
    assertThrows(IllegalStateException.class, client.watch("k")::openInBackground);
  }

  @Test
  void cacheReportsItsEndToEarlyAndLateListeners() throws Exception {
    stream(synced(8));
    PrefixCache cache = client.cache("");
    BlockingQueue<LockstepException> ends = new LinkedBlockingQueue<>();
    cache.onEnd(ends::add);

    stream("{'event':'denied','code':'forbidden'}\n");
    assertEquals("forbidden", ends.take().code());

    cache.close();
    cache.onEnd(ends::add);
    assertEquals("forbidden", ends.take().code());
  }

  @Test
  void denialEndsTheWatchAfterEarlierEvents() throws Exception {
    stream(change(6) + "{'event':'denied','code':'forbidden'}\n");
    Watch watch = client.watch("k").open();

    assertEquals(changes(6), watch.take());
    assertEquals("forbidden", assertThrows(LockstepException.class, watch::take).code());
    assertEquals(403, assertThrows(LockstepException.class, watch::take).status());
  }

  @Test
  void eventsArriveBeforeThePauseAfterAGoodbye() throws Exception {
    stream(change(6) + change(7) + "{'event':'goodbye','retry_ms':3600000}\n");
    Watch watch = client.watch("k").open();

    assertEquals(List.of(changes(6), changes(7)), List.of(watch.take(), watch.take()));
    assertEquals(Optional.empty(), watch.poll(Duration.ZERO));
  }

  @Test
  void watchAnnouncesEachWaitForItsConnection() throws Exception {
    String head = "HTTP/1.1 200 OK\r\nLockstep-Revision: 5\r\n\r\n";
    String frames = (change(6) + change(7) + change(8)).replace('\'', '"');
    int cut = frames.length() - 9;
    Queue<String> parts =
        new ArrayDeque<>(List.of(frames.substring(0, cut), frames.substring(cut)));
    try (SocketNode sockets =
            new SocketNode(connection -> {
              SocketNode.readHead(connection);
              SocketNode.write(connection, head);
            });
        Api api =
            new Api(
                node.settings().endpoints(List.of("127.0.0.1:" + sockets.port())).build(Map.of()));
        ResumingWatch watch = ResumingWatch.open(api, TARGET)) {
      Socket connection = sockets.connections.getFirst();
      Runnable sendPart =
          () -> assertDoesNotThrow(() -> SocketNode.write(connection, parts.remove()));

      assertEquals(6, watch.next(sendPart).number("revision"));
      assertEquals(7, watch.next(sendPart).number("revision"));
      assertEquals(1, parts.size());
      assertEquals(8, watch.next(sendPart).number("revision"));
    }
  }

  @Test
  void watchAnnouncesTheWaitForANewConnection() throws Exception {
    try (Api api = new Api(node.settings().build(Map.of()));
        ResumingWatch watch = ResumingWatch.unconnected(api, TARGET, null)) {
      assertEquals(6, watch.next(() -> stream(change(6))).number("revision"));
    }
  }

  @Test
  void invalidFrameEndsTheWatchAfterEarlierEvents() throws Exception {
    stream(change(6) + "{\n");
    Watch watch = client.watch("k").open();

    assertEquals(changes(6), watch.take());
    assertEquals("bad-response", assertThrows(LockstepException.class, watch::take).code());
  }

  @Test
  void slowReaderStopsTheWatchAndThenGetsEachEventInOrder() throws Exception {
    int last = 4 * QueuedWatch.BATCHES_MAX * QueuedWatch.BATCH_EVENTS_MAX;
    stream(IntStream.rangeClosed(6, last).mapToObj(WatchResumptionTest::change).collect(joining()));
    Set<Thread> before = Thread.getAllStackTraces().keySet();
    Watch watch = client.watch("k").open();
    Waits.until(() -> node.seen.size() > 1 || waitsForRoom(before));
    assertEquals(List.of(WATCH), node.lines());

    for (int revision = 6; revision <= last; revision++) {
      assertEquals(changes(revision), watch.take());
    }
  }

  private static boolean waitsForRoom(Set<Thread> others) {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> !others.contains(thread) && thread.getName().equals("lockstep-watch"))
        .anyMatch(thread -> thread.getState() == Thread.State.WAITING);
  }

  @Test
  void closedWatchGivesNoQueuedEvent() throws Exception {
    stream(change(6) + change(7));
    Watch watch = client.watch("k").open();
    assertEquals(changes(6), watch.take());
    watch.close();

    assertEquals("closed", assertThrows(LockstepException.class, watch::take).code());
  }

  @Test
  void cacheKeepsItsKeysUntilTheStateAfterAResetReplacesThem() throws Exception {
    stream(state("old") + synced(8));
    PrefixCache cache = client.cache("");
    BlockingQueue<WatchEvent> events = new LinkedBlockingQueue<>();
    cache.addListener(events::add);
    events.clear();
    assertTrue(cache.isConnected());

    stream("{'event':'gap'}\n");
    assertEquals(new WatchEvent.Reset("compacted"), events.take());
    assertFalse(cache.isConnected());
    assertEquals(List.of("old"), keys(cache.list()));

    stream(state("new") + synced(20));
    assertTrue(cache.awaitRevision(20, Duration.ofMinutes(1)));
    assertEquals(List.of("new"), keys(cache.list()));
    assertTrue(cache.isConnected());
    now.addAndGet(Duration.ofSeconds(7).toNanos());
    assertFalse(cache.isConnected());
  }

  private void nameCluster(String id) {
    node.headers = Map.of("Lockstep-Revision", "5", "Lockstep-Cluster", id, "Lockstep-Epoch", "0");
  }

  /** Lets the next connection send these frames and end. */
  private void stream(String frames) {
    replies.add(Reply.ok(frames));
  }

  private static String resumed(long from) {
    return WATCH + "&from=" + from + "&cluster=first&epoch=0";
  }

  private static String change(long revision) {
    return "{'event':'change','revision':"
        + revision
        + ",'events':[{'type':'delete','key':'k'}]}\n";
  }

  private static WatchEvent changes(long revision) {
    return new WatchEvent.Changes(
        revision,
        Optional.empty(),
        List.of(new Change(Change.Type.DELETE, Bytes.of("k"), Optional.empty(), Optional.empty())));
  }

  private static String state(String key) {
    return "{'event':'state','items':[{'key':'"
        + key
        + "','value':'','create_revision':1,'mod_revision':1,'version':1}]}\n";
  }

  private static String synced(long revision) {
    return "{'event':'synced','revision':" + revision + "}\n";
  }

  private static List<String> keys(List<KeyValue> items) {
    return items.stream().map(item -> item.key().text()).toList();
  }
}
