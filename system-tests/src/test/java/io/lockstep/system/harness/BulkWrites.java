package io.lockstep.system.harness;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/** Writes as fast as the cluster allows, to grow its log or its state. */
public final class BulkWrites {
  private static final int WRITERS = 16;
  private static final Duration ANSWER = Duration.ofSeconds(10);
  private static final Duration PATIENCE = Duration.ofMinutes(5);

  private BulkWrites() {}

  /**
   * Writes {@code count} values, and waits for all acknowledgements.
   *
   * @param nodes the nodes that receive the writes, in turn
   * @param keys the number of keys that the writes cycle through
   */
  public static void write(List<TestNodeProcess> nodes, int count, int keys, int valueBytes)
      throws InterruptedException {
    String filler = "x".repeat(valueBytes);
    AtomicInteger next = new AtomicInteger();
    AtomicInteger written = new AtomicInteger();
    List<Thread> writers = new ArrayList<>();
    for (int i = 0; i < WRITERS; i++) {
      writers.add(
          Thread.ofVirtual()
              .start(() -> {
                for (int n = next.getAndIncrement(); n < count; n = next.getAndIncrement()) {
                  if (one(nodes, n, n % keys, filler)) {
                    written.incrementAndGet();
                  }
                }
              }));
    }
    for (Thread writer : writers) {
      assertTrue(writer.join(PATIENCE), "all is written in time");
    }
    assertTrue(written.get() == count, () -> written + " of " + count + " were written");
  }

  /** Tries each node a few times. */
  private static boolean one(List<TestNodeProcess> nodes, int number, int key, String filler) {
    for (int attempt = 0; attempt < 5 * nodes.size(); attempt++) {
      TestNodeProcess node = nodes.get((number + attempt) % nodes.size());
      Http.Answer answer =
          Http.send("PUT", node.uri("/v1/kv/bulk/" + key), number + filler, ANSWER);
      if (answer.status() == 200 || answer.status() == 201) {
        return true;
      }
    }
    return false;
  }
}
