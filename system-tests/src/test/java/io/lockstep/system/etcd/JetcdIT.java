package io.lockstep.system.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.Election;
import io.etcd.jetcd.election.CampaignResponse;
import io.etcd.jetcd.election.LeaderKey;
import io.etcd.jetcd.election.LeaderResponse;
import io.etcd.jetcd.election.NoLeaderException;
import io.etcd.jetcd.kv.TxnResponse;
import io.etcd.jetcd.lease.LeaseKeepAliveResponse;
import io.etcd.jetcd.lock.LockResponse;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.support.Observers;
import io.etcd.jetcd.watch.WatchEvent;
import io.lockstep.conformance.Cluster;
import io.lockstep.system.harness.ClientCluster;
import io.lockstep.system.harness.Program;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** An unchanged jetcd against three nodes. */
@Timeout(180)
@InGroup(Group.SERVER)
class JetcdIT {
  @TempDir static Path folder;
  private static Cluster cluster;

  private int leader;

  /** Connects to the leader, and to another node if the leader fails. */
  private Client client;

  private Client atFollower;

  @BeforeAll
  static void start() throws Exception {
    cluster = ClientCluster.start(folder, 3);
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @BeforeEach
  void connect() throws Exception {
    cluster.restartKilled();
    leader = cluster.leader();
    List<URI> endpoints = new ArrayList<>(cluster.endpoints());
    Collections.rotate(endpoints, -leader);
    client = Client.builder().endpoints(endpoints).loadBalancerPolicy("pick_first").build();
    atFollower = Client.builder().endpoints(endpoints.getLast()).build();
  }

  @AfterEach
  void disconnect() {
    client.close();
    atFollower.close();
  }

  @Test
  void transactionCreatesAKeyOnlyOnce() throws Exception {
    assertTrue(create("txn", "first").isSucceeded());
    TxnResponse second = create("txn", "second");

    assertFalse(second.isSucceeded());
    assertEquals(
        bytes("first"), second.getGetResponses().getFirst().getKvs().getFirst().getValue());
  }

  @InGroup(Group.ETCD)
  @Test
  void leaseWithoutRenewalsExpiresAndDeletesItsKey() throws Exception {
    long lease = lease(10);
    BlockingQueue<WatchEvent> events = watch("expiring", put("expiring", lease) + 1);

    WatchEvent event = events.take();

    assertEquals(WatchEvent.EventType.DELETE, event.getEventType());
    assertEquals(lease, event.getPrevKV().getLease());
  }

  @Test
  void observerSeesEachValueOfTheElectedCandidate() throws Exception {
    Election election = client.getElectionClient();
    ByteSequence name = bytes("observed");
    LeaderKey key = election.campaign(name, lease(600), bytes("first")).get().getLeader();
    ObservedValues observed = new ObservedValues();
    atFollower.getElectionClient().observe(name, observed);
    assertEquals("first", observed.values.take());

    election.proclaim(key, bytes("second")).get();
    assertEquals("second", observed.values.take());

    election.resign(key).get();
    Throwable failure = assertThrows(ExecutionException.class, election.leader(name)::get);
    assertInstanceOf(NoLeaderException.class, failure.getCause());
  }

  @InGroup(Group.VERIFY)
  @Test
  void leaseLockElectionAndWatchContinueWhenTheLeaderIsKilled() throws Exception {
    long lease = lease(30);
    BlockingQueue<LeaseKeepAliveResponse> renewals = new LinkedBlockingQueue<>();
    client.getLeaseClient().keepAlive(lease, Observers.observer(renewals::add));
    ByteSequence lock = client.getLockClient().lock(bytes("job"), lease).get().getKey();
    LeaderKey elected =
        client.getElectionClient().campaign(bytes("primary"), lease, bytes("a")).get().getLeader();
    Future<LockResponse> waiter = atFollower.getLockClient().lock(bytes("job"), lease(600));
    Future<CampaignResponse> candidate =
        atFollower.getElectionClient().campaign(bytes("primary"), lease(600), bytes("b"));
    Program.until("the waiters", () -> count("job/") == 2 && count("primary/") == 2);
    BlockingQueue<WatchEvent> events = watch("events/", put("events/before", lease));
    assertEquals(bytes("events/before"), events.take().getKeyValue().getKey());

    cluster.kill(leader);
    cluster.leader();
    long revision = put("events/after", lease);

    assertEquals(bytes("events/after"), events.take().getKeyValue().getKey());
    LeaseKeepAliveResponse renewal = renewals.take();
    while (renewal.getHeader().getRevision() < revision) {
      renewal = renewals.take();
    }
    assertEquals(30, renewal.getTTL());
    assertFalse(waiter.isDone() || candidate.isDone());
    client.getLockClient().unlock(lock).get();
    assertTrue(waiter.get().getKey().startsWith(bytes("job/")));
    client.getElectionClient().resign(elected).get();
    assertEquals(
        candidate.get().getLeader().getKey(),
        client.getElectionClient().leader(bytes("primary")).get().getKv().getKey());
  }

  private TxnResponse create(String name, String value) throws Exception {
    ByteSequence key = bytes(name);
    return client
        .getKVClient()
        .txn()
        .If(new Cmp(key, Cmp.Op.EQUAL, CmpTarget.modRevision(0)))
        .Then(Op.put(key, bytes(value), PutOption.DEFAULT))
        .Else(Op.get(key, GetOption.DEFAULT))
        .commit()
        .get();
  }

  private long lease(int seconds) throws Exception {
    return client.getLeaseClient().grant(seconds).get().getID();
  }

  /** Returns the revision of the put. */
  private long put(String key, long lease) throws Exception {
    PutOption option = PutOption.builder().withLeaseId(lease).build();
    var response = atFollower.getKVClient().put(bytes(key), bytes("value"), option).get();
    return response.getHeader().getRevision();
  }

  private long count(String prefix) throws Exception {
    GetOption option = GetOption.builder().isPrefix(true).withCountOnly(true).build();
    return client.getKVClient().get(bytes(prefix), option).get().getCount();
  }

  private BlockingQueue<WatchEvent> watch(String prefix, long from) {
    BlockingQueue<WatchEvent> events = new LinkedBlockingQueue<>();
    WatchOption option =
        WatchOption.builder().isPrefix(true).withPrevKV(true).withRevision(from).build();
    client
        .getWatchClient()
        .watch(bytes(prefix), option, response -> events.addAll(response.getEvents()));
    return events;
  }

  private static ByteSequence bytes(String text) {
    return ByteSequence.from(text, UTF_8);
  }

  /** Collects the values of an election. The end of the stream becomes a value too. */
  private static final class ObservedValues implements Election.Listener {
    final BlockingQueue<String> values = new LinkedBlockingQueue<>();

    @Override
    public void onNext(LeaderResponse response) {
      values.add(response.getKv().getValue().toString(UTF_8));
    }

    @Override
    public void onError(Throwable error) {
      values.add(error.toString());
    }

    @Override
    public void onCompleted() {
      values.add("end of the stream");
    }
  }
}
