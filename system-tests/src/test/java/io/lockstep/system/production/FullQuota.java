package io.lockstep.system.production;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.system.harness.Kv;
import io.lockstep.system.harness.Pause;
import org.apache.zookeeper.ZooKeeper;

/** The cluster's quota is full. A new consumer must still connect and delete. */
final class FullQuota {
  /** Well below the stored data, so that the deletes of other clients make no room. */
  private static final long QUOTA_BYTES = 16 << 20;

  private FullQuota() {}

  /** Needs the data of {@link StoredData#fill}. */
  static void run(Scene scene) throws Exception {
    TestBed bed = scene.bed();
    Store producer = Protocol.ZOOKEEPER.connect(bed.application, bed.balancer.endpoint);
    assertEquals(Outcome.DONE, producer.put("item", Floods.value(1_000)));
    producer.close();
    long usual = StoredData.setQuota(bed, QUOTA_BYTES);
    try {
      Pause.of(scene.length());
      assertEquals("quota-exceeded", Kv.at(bed.cluster.leader()).put("more", "x").text("code"));
      consume(bed);
      scene.report().note("a new ZooKeeper client connected, and deleted a node");
    } finally {
      StoredData.setQuota(bed, usual);
    }
  }

  private static void consume(TestBed bed) throws Exception {
    ZooKeeper consumer =
        bed.application.zookeeper(bed.balancer.endpoint, ZooKeeperHolder.TIMEOUT, _ -> {});
    try {
      consumer.delete("/app/item", -1);
    } finally {
      consumer.close();
    }
  }
}
