package io.lockstep.system.clients.java;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.client.Bytes;
import io.lockstep.client.Grant;
import io.lockstep.client.Lockstep;
import io.lockstep.conformance.FaultProxy;
import io.lockstep.system.harness.LocalCluster;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Thousands of virtual threads share one client. */
@Timeout(600)
class ManyThreadsIT {
  private static final int THREADS = 5_000;
  private static final int SOCKETS_MAX = 70;

  /** A batch carries neither the put nor the get of such a value. */
  private static final int LARGE_BYTES = 20_000;

  @Test
  void eachThreadGetsItsOwnResultsOverFewConnections(@TempDir Path folder) throws Exception {
    try (LocalCluster cluster = LocalCluster.started(1, folder);
        FaultProxy proxy = FaultProxy.start(List.of(cluster.nodes.getFirst().uri("")));
        Lockstep client =
            Lockstep.builder()
                .environment(Map.of())
                .endpoints(proxy.endpoints().stream().map(URI::toString).toList())
                .timeout(Duration.ofMinutes(3))
                .build();
        ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<?>> tasks = new ArrayList<>();
      for (int i = 0; i < THREADS; i++) {
        int number = i;
        tasks.add(threads.submit(() -> putAndGetUnderALock(client, number)));
      }

      for (Future<?> task : tasks) {
        task.get();
      }
      assertTrue(proxy.connectionsPeak() <= SOCKETS_MAX, proxy.connectionsPeak() + " sockets");
      assertTrue(proxy.batches() > 0, "the client sent no batch");
    }
  }

  private static void putAndGetUnderALock(Lockstep client, int number) {
    String name = "thread/é " + number;
    Bytes value = Bytes.of(number % 500 == 0 ? "x".repeat(LARGE_BYTES) : "\"" + number + "\"\n\0");
    try (Grant grant = client.lock(name).ttl(Duration.ofHours(1)).tryAcquire().orElseThrow()) {
      long revision = client.kv().guardedBy(grant).put(Bytes.of(name), value);
      assertEquals(value, client.kv().get(name).orElseThrow().value());
      assertTrue(revision > grant.token(), name);
    }
  }
}
