package io.lockstep.spark;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.client.ApiRequest;
import io.lockstep.client.ClusterLimit;
import io.lockstep.client.Lockstep;
import io.lockstep.conformance.FaultProxy;
import io.lockstep.junit.LockstepExtension;
import io.lockstep.junit.LockstepNode;
import java.io.IOException;
import java.io.NotSerializableException;
import java.io.Serializable;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.spark.SparkConf;
import org.apache.spark.deploy.master.LeaderElectable;
import org.apache.spark.deploy.master.LeaderElectionAgent;
import org.apache.spark.deploy.master.PersistenceEngine;
import org.apache.spark.deploy.master.StandaloneRecoveryModeFactory;
import org.apache.spark.serializer.JavaSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import scala.jdk.javaapi.CollectionConverters;
import scala.reflect.ClassTag;

/** Calls the relocated jar through Spark's interfaces, with a real node. */
@Timeout(300)
@ExtendWith(LockstepExtension.class)
class RecoveryModeIT {
  private static final String OPTION = "spark.deploy.lockstep.";

  private final String clusterId = UUID.randomUUID().toString();
  private final String prefix = "spark/" + clusterId + "/";
  private final SparkConf conf = new SparkConf(false);
  private final List<LeaderElectionAgent> agents = new ArrayList<>();
  private Lockstep client;
  private FaultProxy proxy;

  private record Master(PersistenceEngine store, BlockingQueue<String> events)
      implements LeaderElectable {
    @Override
    public void electedLeader() {
      events.add("elected");
    }

    @Override
    public void revokedLeadership() {
      events.add("revoked");
    }

    List<Object> applications() {
      return CollectionConverters.asJava(store.read("app_", ClassTag.Any()));
    }
  }

  private static final class Unlinkable implements Serializable {
    private Object readResolve() {
      throw new NoClassDefFoundError("a class of another version");
    }
  }

  @BeforeEach
  void configure(LockstepNode node) throws IOException {
    client = node.connect();
    proxy = FaultProxy.start(List.of(URI.create(node.endpoint())));
    conf.set(OPTION + "endpoints", proxy.endpoints().get(0).toString());
    conf.set(OPTION + "clusterId", clusterId).set(OPTION + "ttl", "1h");
  }

  @AfterEach
  void stop() {
    proxy.heal();
    agents.forEach(LeaderElectionAgent::stop);
    proxy.close();
    client.close();
  }

  @Test
  void nextMasterReadsTheObjectsOfAKindAndSkipsADamagedOne() throws Exception {
    Master first = elect();
    for (String name : List.of("app_1", "app_2 /../?", "app_3", "worker_1")) {
      first.store.persist(name, name);
    }
    first.store.unpersist("app_3");
    client.kv().put(prefix + "app_0", "damaged");
    agents.get(0).stop();

    assertEquals(List.of("app_1", "app_2 /../?"), elect().applications());
  }

  @Test
  void writesOfADeposedMasterAreRefused() throws Exception {
    Master old = elect();
    old.store.persist("app_1", "kept");
    client
        .http()
        .call(
            ApiRequest.delete("/v1/elections/" + ApiRequest.escape(prefix + "leader"))
                .query("force", true)
                .query("reason", "test"));
    Master next = elect();

    assertFails("stale-token", () -> old.store.persist("app_2", "added"));
    assertFails("stale-token", () -> old.store.unpersist("app_1"));
    assertEquals(List.of("kept"), next.applications());
    assertEquals("revoked", old.events.take());
  }

  @ParameterizedTest
  @ValueSource(ints = {512 * 1024, 4_000_000})
  void largeObjectIsRefusedAndTheMasterContinues(int size) throws Exception {
    Master master = elect();

    assertFails("too large for a value", () -> master.store.persist("app_1", new byte[size]));

    master.store.persist("app_2", new byte[511 * 1024]);
    assertEquals(1, master.applications().size());
  }

  @Test
  void masterThatCannotReadResigns() throws Exception {
    Master master = elect();

    Thread.currentThread().interrupt();
    assertFails("interrupted", master::applications);
    assertTrue(Thread.interrupted());

    assertEquals("revoked", master.events.take());
    elect();
  }

  @Test
  void checkedExceptionOfTheSerializerEndsTheTerm() throws Exception {
    Master master = elect();

    assertThrows(NotSerializableException.class, () -> master.store.persist("app_1", new Object()));

    assertResigns(master);
  }

  @Test
  void linkageErrorInAReadEndsTheTerm() throws Exception {
    Master master = elect();
    master.store.persist("app_1", new Unlinkable());

    assertThrows(NoClassDefFoundError.class, master::applications);

    assertResigns(master);
  }

  @Test
  void unexpectedExceptionInAWriteEndsTheTerm() throws Exception {
    String halfACharacter = String.valueOf(Character.MIN_HIGH_SURROGATE);
    Master first = elect();
    assertThrows(IllegalArgumentException.class, () -> first.store.persist(halfACharacter, ""));
    assertEquals("revoked", first.events.poll(1, TimeUnit.MINUTES));

    Master second = elect();
    assertThrows(IllegalArgumentException.class, () -> second.store.unpersist(halfACharacter));
    assertResigns(second);
  }

  @Test
  void silentNetworkRevokesTheLeadership() throws Exception {
    conf.set(OPTION + "ttl", "4s");
    Master master = elect();

    proxy.silence();

    assertEquals("revoked", master.events.take());
  }

  @Test
  void masterThatCannotCampaignStops() throws Exception {
    client.admin().setLimits(Map.of(ClusterLimit.LEASE_TTL_MAX_MS, Duration.ofHours(2).toMillis()));
    conf.set(OPTION + "ttl", "3h");

    assertEquals("revoked", start().events.take());
  }

  private Master start() {
    StandaloneRecoveryModeFactory factory =
        new LockstepRecoveryModeFactory(conf, new JavaSerializer(conf));
    Master master = new Master(factory.createPersistenceEngine(), new LinkedBlockingQueue<>());
    agents.add(factory.createLeaderElectionAgent(master));
    return master;
  }

  private Master elect() throws InterruptedException {
    Master master = start();
    assertEquals("elected", master.events.take());
    return master;
  }

  private void assertResigns(Master master) throws InterruptedException {
    assertEquals("revoked", master.events.poll(1, TimeUnit.MINUTES));
    elect();
  }

  private static void assertFails(String text, Executable call) {
    String error = assertThrows(RuntimeException.class, call).toString();
    assertTrue(error.contains(text), error);
  }
}
