package io.lockstep.system.production;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.system.harness.Figures;
import io.lockstep.system.harness.Pause;
import io.lockstep.system.harness.Recurring;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.zookeeper.ZooKeeper;
import org.awaitility.Awaitility;

/** A producer keeps the cluster's quota full. A new consumer must still connect and delete. */
final class FullQuota {
  private static final int NO_ROOM = 507;
  private static final long ROOM_BYTES = 2_000_000;

  private final HttpStore producer;
  private int keys;

  private FullQuota(TestBed bed) {
    producer = bed.application.http(bed.balancer.endpoint, HttpStore.DEFAULT_DEADLINE);
  }

  static void run(Scene scene) throws Exception {
    TestBed bed = scene.bed();
    Store queue = Protocol.ZOOKEEPER.connect(bed.application, bed.balancer.endpoint);
    assertEquals(Outcome.DONE, queue.put("item", Floods.value(1_000)));
    queue.close();
    long usual =
        StoredData.setQuota(
            bed, Figures.of(bed.cluster.leader(), "lockstep_state_bytes") + ROOM_BYTES);
    FullQuota quota = new FullQuota(bed);
    try {
      quota.fill(100_000);
      quota.keepFull(scene);
    } finally {
      quota.producer.close();
      StoredData.setQuota(bed, usual);
    }
  }

  private void keepFull(Scene scene) throws Exception {
    Recurring refill =
        Recurring.start(
            "producer",
            self -> {
              fill(1_000);
              self.pause(200);
            });
    try {
      Pause.of(scene.length());
      consume(scene.bed());
      scene.report().note("new ZooKeeper clients connected, and one deleted a node");
    } finally {
      refill.end();
    }
  }

  /** Opens several sessions, because other clients free enough bytes for one now and then. */
  private static void consume(TestBed bed) throws Exception {
    List<ZooKeeper> consumers = new ArrayList<>();
    try {
      for (int i = 0; i < 10; i++) {
        consumers.add(
            bed.application.zookeeper(bed.balancer.endpoint, ZooKeeperHolder.TIMEOUT, _ -> {}));
      }
      consumers.getLast().delete("/app/item", -1);
    } finally {
      Parallel.forEach(consumers, ZooKeeper::close);
    }
  }

  /** Writes ever smaller values, until one byte is refused. */
  private void fill(int largestBytes) {
    for (int bytes = largestBytes; bytes > 0; bytes /= 10) {
      byte[] value = Floods.value(bytes);
      Awaitility.await("a full quota")
          .atMost(TestBed.BOUND)
          .pollInSameThread()
          .pollInterval(Duration.ofMillis(1))
          .until(() -> producer.send("PUT", "app/fill-" + keys++, value).status() == NO_ROOM);
    }
  }
}
