package io.lockstep.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.lockstep.etcd.fixture.EtcdNodes;
import io.lockstep.etcd.fixture.GrpcClient;
import io.lockstep.etcd.fixture.GrpcClient.Call;
import io.lockstep.etcd.fixture.GrpcClient.Status;
import io.lockstep.etcd.proto.DeleteRangeRequest;
import io.lockstep.etcd.proto.DeleteRangeResponse;
import io.lockstep.etcd.proto.Event;
import io.lockstep.etcd.proto.LeaseGrantRequest;
import io.lockstep.etcd.proto.LeaseKeepAliveRequest;
import io.lockstep.etcd.proto.LeaseKeepAliveResponse;
import io.lockstep.etcd.proto.LeaseLeasesRequest;
import io.lockstep.etcd.proto.LeaseLeasesResponse;
import io.lockstep.etcd.proto.LeaseStatus;
import io.lockstep.etcd.proto.PutRequest;
import io.lockstep.etcd.proto.PutResponse;
import io.lockstep.etcd.proto.RangeRequest;
import io.lockstep.etcd.proto.RangeResponse;
import io.lockstep.etcd.proto.WatchCancelRequest;
import io.lockstep.etcd.proto.WatchCreateRequest;
import io.lockstep.etcd.proto.WatchProgressRequest;
import io.lockstep.etcd.proto.WatchRequest;
import io.lockstep.etcd.proto.WatchResponse;
import io.lockstep.frontend.fixture.Compaction;
import io.lockstep.frontend.fixture.TestNode;
import io.lockstep.frontend.fixture.TestTrio;
import io.lockstep.frontend.fixture.TestUsers;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.frontend.server.HttpOptions.Sizes;
import io.lockstep.frontend.server.HttpOptions.Times;
import io.lockstep.kv.command.AccessChange;
import io.lockstep.kv.command.AuthMode;
import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Permission;
import io.lockstep.kv.command.Role;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import io.lockstep.testing.RecordCopy;
import io.lockstep.testing.Waiting;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the streams of etcd's API over gRPC, where a client can send requests at any time. */
@Timeout(120)
class EtcdStreamsTest {
  private static final String KV = "/etcdserverpb.KV/";
  private static final String WATCH = "/etcdserverpb.Watch/Watch";
  private static final String KEEP_ALIVE = "/etcdserverpb.Lease/LeaseKeepAlive";
  private static final ByteString LARGE = ByteString.copyFromUtf8("v".repeat(500_000));
  private static final WatchRequest PROGRESS =
      WatchRequest.newBuilder()
          .setProgressRequest(WatchProgressRequest.getDefaultInstance())
          .build();

  /** The memory for the watches of a node: enough for about 3,000. */
  private static final int WATCH_BYTES = 2 << 20;

  private static TestTrio<TestNode> trio;
  private static GrpcClient leader;
  private static GrpcClient follower;

  /** A stream of each kind that stays open while all tests run. */
  private static Call oldWatch;

  private static Call oldKeepAlive;
  private static long openedNanos;

  private final List<Call> streams = new ArrayList<>();

  @BeforeAll
  static void start() {
    Sizes usual = Sizes.DEFAULT;
    Sizes sizes = RecordCopy.of(usual).with(Sizes::bodiesBytesMax, WATCH_BYTES).build();
    Times times = RecordCopy.of(Times.DEFAULT).with(Times::progressMillis, 300).build();
    trio = EtcdNodes.trio(new HttpOptions("127.0.0.1", 0, 1, sizes, times, List.of()));
    leader = new GrpcClient(trio.leader.port());
    follower = new GrpcClient(trio.follower.port());
    oldWatch = follower.start(WATCH).send(PROGRESS);
    oldKeepAlive = follower.start(KEEP_ALIVE).send(renewal(404));
    next(oldWatch);
    oldKeepAlive.next(LeaseKeepAliveResponse.getDefaultInstance());
    openedNanos = System.nanoTime();
  }

  @AfterAll
  static void stop() {
    leader.close();
    follower.close();
    trio.close();
  }

  @AfterEach
  void cancelStreams() {
    streams.forEach(Call::cancel);
    Waiting.until("no watch is left", () -> trio.follower.http.stats().watches() == 0);
  }

  private Call watchStream() {
    streams.add(follower.start(WATCH));
    return streams.getLast();
  }

  private static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }

  private static WatchCreateRequest.Builder prefix(String name) {
    return WatchCreateRequest.newBuilder().setKey(bytes(name + "/")).setRangeEnd(bytes(name + "0"));
  }

  private static WatchRequest create(WatchCreateRequest.Builder watch) {
    return WatchRequest.newBuilder().setCreateRequest(watch).build();
  }

  private static WatchRequest cancel(long id) {
    return WatchRequest.newBuilder()
        .setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(id))
        .build();
  }

  private static LeaseKeepAliveRequest renewal(long id) {
    return LeaseKeepAliveRequest.newBuilder().setID(id).build();
  }

  private static WatchResponse next(Call stream) {
    return stream.next(WatchResponse.getDefaultInstance());
  }

  /** Creates a watch, and returns its id. */
  private static long open(Call stream, WatchCreateRequest.Builder watch) {
    WatchResponse created = next(stream.send(create(watch)));
    assertTrue(created.getCreated() && !created.getCanceled(), created::toString);
    return created.getWatchId();
  }

  /** Writes a key at the leader, and returns the revision. */
  private static long put(String key, ByteString value) {
    return put(leader, key, value);
  }

  private static long put(GrpcClient client, String key, ByteString value) {
    PutRequest request = PutRequest.newBuilder().setKey(bytes(key)).setValue(value).build();
    return client
        .call(KV + "Put", request)
        .next(PutResponse.getDefaultInstance())
        .getHeader()
        .getRevision();
  }

  private static List<String> keys(WatchResponse response) {
    return response.getEventsList().stream()
        .map(event -> event.getKv().getKey().toStringUtf8())
        .toList();
  }

  @Test
  void watchesAreCreatedAndCanceledOnARunningStream() {
    Call stream = watchStream();
    long first = open(stream, prefix("first"));
    put("first/1", ByteString.EMPTY);
    assertEquals(List.of("first/1"), keys(next(stream)));
    long second = open(stream, prefix("second"));

    WatchResponse canceled = next(stream.send(cancel(first)));
    WatchResponse invalid = next(stream.send(create(prefix("k".repeat(8_200)))));
    stream.end();
    put("first/2", ByteString.EMPTY);
    put("second/1", ByteString.EMPTY);

    assertTrue(canceled.getCanceled() && canceled.getWatchId() == first, canceled::toString);
    assertTrue(invalid.getCreated() && invalid.getCanceled(), invalid::toString);
    assertTrue(invalid.getCancelReason().contains("kkk...' has 8201"), invalid::toString);
    WatchResponse events = next(stream);
    assertEquals(second, events.getWatchId());
    assertEquals(List.of("second/1"), keys(events));
  }

  @Test
  void progressOfALaggingFollowerIncludesEachAcknowledgedWrite() {
    trio.restoreLeader();
    Call stream = watchStream();
    open(stream, prefix("lagging"));
    Runnable resume = trio.follower.pauseApplying();
    long revision;
    try {
      put("lagging/1", ByteString.EMPTY);
      revision = put("unwatched", ByteString.EMPTY);
      stream.send(PROGRESS);
      // The connection keeps the order, so the node has the progress request after this call.
      RangeRequest local =
          RangeRequest.newBuilder().setKey(bytes("unwatched")).setSerializable(true).build();
      RangeResponse stale =
          follower.call(KV + "Range", local).next(RangeResponse.getDefaultInstance());
      assertTrue(stale.getHeader().getRevision() < revision, "the follower lags");
    } finally {
      resume.run();
    }

    assertEquals(List.of("lagging/1"), keys(next(stream)));
    assertProgress(WatchCall.NO_WATCH, revision, next(stream));
  }

  @Test
  void progressFollowsWritesThatNoWatchSelects() {
    Call stream = watchStream();
    open(stream, prefix("quiet").setStartRevision(put("elsewhere", ByteString.EMPTY) + 1));
    for (int i = 0; i < 20; i++) {
      long revision = put("elsewhere", ByteString.EMPTY);
      assertProgress(WatchCall.NO_WATCH, revision, next(stream.send(PROGRESS)));
    }
  }

  @Test
  void progressRequestKeepsAnIdleWatchWhoseStartIsCompacted() {
    try (TestNode node = EtcdNodes.lone(HttpOptions.listen("127.0.0.1", 0));
        GrpcClient client = new GrpcClient(node.port())) {
      Compaction.keepRevisions(node, 1);
      Call stream = client.start(WATCH);
      open(stream, prefix("idle"));
      open(stream, prefix("busy"));
      long seen = 0;
      for (int i = 0; i < 3; i++) {
        seen = put(client, "busy/1", ByteString.EMPTY);
        assertEquals(List.of("busy/1"), keys(next(stream)));
      }
      Compaction.compactTo(node, seen - 1);
      node.onPublish(_ -> {}); // The request arrives before the watches see the next write.
      long revision = put(client, "elsewhere", ByteString.EMPTY);

      assertProgress(WatchCall.NO_WATCH, revision, next(stream.send(PROGRESS)));
    }
  }

  private static void assertProgress(long id, long revision, WatchResponse response) {
    assertEquals(revision, response.getHeader().getRevision());
    assertEquals(
        WatchResponse.newBuilder().setWatchId(id).build(),
        response.toBuilder().clearHeader().build());
  }

  @Test
  void onlyAWatchWithProgressNotifyReportsItsRevision() {
    long revision = put("elsewhere", ByteString.EMPTY);
    Call stream = watchStream();
    open(stream, prefix("silent"));
    long id = open(stream, prefix("notifying").setProgressNotify(true));

    assertProgress(id, revision, next(stream));
    assertProgress(id, revision, next(stream));
  }

  @Test
  void largeRangeAndLargeRevisionAreComplete() {
    int count = 70;
    List<String> names = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      names.add("large/%02d".formatted(i));
      put(names.getLast(), LARGE);
    }
    RangeRequest all =
        RangeRequest.newBuilder().setKey(bytes("large/")).setRangeEnd(bytes("large0")).build();
    Call call = follower.call(KV + "Range", all);
    RangeResponse range = call.next(RangeResponse.getDefaultInstance());
    assertEquals(Status.OK, call.status());
    assertEquals(count, range.getCount());
    assertEquals(names, range.getKvsList().stream().map(kv -> kv.getKey().toStringUtf8()).toList());
    assertTrue(range.getKvsList().stream().allMatch(kv -> kv.getValue().equals(LARGE)));

    checkDeletion(names.subList(0, 10), names.get(10));
  }

  /** Deletes the keys before {@code end} in one revision, under watches with their old values. */
  private void checkDeletion(List<String> names, String end) {
    Call whole = watchStream();
    Call split = watchStream();
    open(whole, prefix("large").setPrevKv(true));
    open(split, prefix("large").setPrevKv(true).setFragment(true));
    DeleteRangeRequest delete =
        DeleteRangeRequest.newBuilder().setKey(bytes("large/")).setRangeEnd(bytes(end)).build();
    long revision =
        leader
            .call(KV + "DeleteRange", delete)
            .next(DeleteRangeResponse.getDefaultInstance())
            .getHeader()
            .getRevision();
    split.send(PROGRESS);

    WatchResponse one = next(whole);
    assertFalse(one.getFragment());
    assertEquals(names, keys(one));
    assertTrue(
        one.getEventsList().stream().allMatch(event -> event.getPrevKv().getValue().equals(LARGE)));
    List<Event> joined = new ArrayList<>();
    WatchResponse fragment;
    do {
      fragment = next(split);
      assertTrue(fragment.getSerializedSize() <= 1_536 << 10);
      joined.addAll(fragment.getEventsList());
    } while (fragment.getFragment());
    assertTrue(one.getEventsList().equals(joined), "the fragments have the same events");
    assertProgress(WatchCall.NO_WATCH, revision, next(split));
  }

  /** The events are larger than the send buffer and the client's window, so the watches pause. */
  @Test
  void pausedWatchesSendAllEventsBeforeTheProgress() {
    long first = put("backlog/1", LARGE);
    put("backlog/2", LARGE);
    long last = put("backlog/3", LARGE);
    Call stream = watchStream();
    stream.send(create(prefix("backlog").setStartRevision(first)));
    stream.send(create(prefix("backlog").setStartRevision(first))).send(PROGRESS);

    List<List<String>> received = List.of(new ArrayList<>(), new ArrayList<>());
    WatchResponse response = next(stream);
    while (response.getWatchId() != WatchCall.NO_WATCH) {
      received.get((int) response.getWatchId()).addAll(keys(response));
      response = next(stream);
    }

    List<String> all = List.of("backlog/1", "backlog/2", "backlog/3");
    assertEquals(List.of(all, all), received);
    assertProgress(WatchCall.NO_WATCH, last, response);
  }

  @Test
  void watchesBeyondTheMemoryLimitAreRefusedUntilOthersEnd() {
    int count = 4_000;
    Call stream = watchStream();
    for (int id = 1; id <= count; id++) {
      stream.send(create(prefix("many").setWatchId(id)));
    }
    int created = 0;
    for (int id = 1; id <= count; id++) {
      WatchResponse response = next(stream);
      if (response.getCanceled()) {
        assertTrue(response.getCancelReason().endsWith("etcdserver: too many requests"));
      } else {
        assertEquals(id, response.getWatchId());
        created++;
      }
    }
    assertTrue(created > count / 2 && created < count, created + " watches");

    assertTrue(next(stream.send(cancel(1))).getCanceled());
    open(stream, prefix("many"));
    cancelStreams();
    streams.clear();
    Call other = watchStream();
    for (int i = 0; i < 20; i++) {
      open(other, prefix("many"));
    }
  }

  @Test
  void burstOfWatchesWithLongKeysIsAnsweredInOrder() {
    Call stream = watchStream();
    for (int id = 1; id <= 100; id++) {
      stream.send(create(prefix("k".repeat(1_000)).setWatchId(id))).send(cancel(id));
    }

    for (int id = 1; id <= 100; id++) {
      WatchResponse created = next(stream);
      assertTrue(created.getCreated() && created.getWatchId() == id, created::toString);
      WatchResponse canceled = next(stream);
      assertTrue(canceled.getCanceled() && canceled.getWatchId() == id, canceled::toString);
    }
  }

  @Test
  void eachRenewalIsAnsweredInOrder() {
    LeaseGrantRequest grant = LeaseGrantRequest.newBuilder().setID(1).setTTL(600).build();
    assertEquals(Status.OK, leader.call("/etcdserverpb.Lease/LeaseGrant", grant).status());
    Call stream = follower.start(KEEP_ALIVE);
    for (int i = 0; i < 2_000; i++) {
      stream.send(renewal(i % 2 == 0 ? 1 : 1_000 + i));
    }
    stream.end();

    for (int i = 0; i < 2_000; i++) {
      LeaseKeepAliveResponse response = stream.next(LeaseKeepAliveResponse.getDefaultInstance());
      assertEquals(
          i % 2 == 0 ? "1 600" : (1_000 + i) + " 0", response.getID() + " " + response.getTTL());
    }
    assertEquals(Status.OK, stream.status());
  }

  @InGroup(Group.ETCD)
  @Test
  void longListOfLeasesIsComplete() {
    List<Long> ids = new ArrayList<>();
    for (int round = 0; round < 21; round++) {
      List<Call> grants = new ArrayList<>();
      for (int i = 0; i < 100; i++) {
        ids.add(1_000_000L + ids.size());
        LeaseGrantRequest grant =
            LeaseGrantRequest.newBuilder().setID(ids.getLast()).setTTL(600).build();
        grants.add(leader.call("/etcdserverpb.Lease/LeaseGrant", grant));
      }
      grants.forEach(grant -> assertEquals(Status.OK, grant.status()));
    }

    LeaseLeasesResponse all =
        follower
            .call("/etcdserverpb.Lease/LeaseLeases", LeaseLeasesRequest.getDefaultInstance())
            .next(LeaseLeasesResponse.getDefaultInstance());

    assertEquals(
        ids,
        all.getLeasesList().stream()
            .map(LeaseStatus::getID)
            .filter(id -> id >= 1_000_000)
            .sorted()
            .toList());
  }

  @Test
  void streamsServeRequestsAfterTheTimeoutOfACall() {
    Waiting.until(
        "the timeout has passed",
        () -> System.nanoTime() - openedNanos > TimeUnit.SECONDS.toNanos(5));
    long revision = put("elsewhere", ByteString.EMPTY);

    assertProgress(WatchCall.NO_WATCH, revision, next(oldWatch.send(PROGRESS)));
    assertEquals(
        404,
        oldKeepAlive.send(renewal(404)).next(LeaseKeepAliveResponse.getDefaultInstance()).getID());
  }

  @Test
  void streamNeedsOnlyThePermissionsOfItsOpenWatches() {
    try (TestNode node = EtcdNodes.lone(HttpOptions.listen("127.0.0.1", 0));
        GrpcClient client = new GrpcClient(node.port())) {
      TestUsers users = new TestUsers(node);
      String token = users.user("app", mayRead("a/"), mayRead("b/"));
      users.mode(AuthMode.ENFORCE);
      Call stream = client.start(WATCH, token.replace("Authorization", "authorization"));
      long first = open(stream, prefix("a"));
      open(stream, prefix("b"));
      assertTrue(next(stream.send(cancel(open(stream, prefix("b"))))).getCanceled());
      assertTrue(
          next(stream.send(create(prefix("c")))).getCancelReason().endsWith("permission denied"));
      assertTrue(next(stream.send(cancel(first))).getCanceled());

      users.apply(new AccessChange.PutRole(new Role("role-of-app", List.of(mayRead("b/")))));
      assertEquals(WatchCall.NO_WATCH, next(stream.send(PROGRESS)).getWatchId());
      users.apply(new AccessChange.PutRole(new Role("role-of-app", List.of())));

      assertEquals(new Status(7, "etcdserver: permission denied"), stream.status());
      Waiting.until("no watch is left", () -> node.http.stats().watches() == 0);
    }
  }

  private static Permission mayRead(String prefix) {
    return new Permission(ObjectKind.KEY, KeyRange.prefix(Bytes.utf8(prefix)), true, false, false);
  }
}
