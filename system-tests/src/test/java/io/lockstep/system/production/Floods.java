package io.lockstep.system.production;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lockstep.system.harness.Pause;
import io.lockstep.system.harness.Program;
import java.time.Duration;
import java.util.List;

/** Disturbances in which clients ask for more than the links carry. */
final class Floods {
  static final int LARGE_BYTES = 400_000;
  private static final int SMALL_BYTES = 1_000;
  private static final int WRITERS = 100;

  /** Small writes get this fraction of the bandwidth, so that any machine can fill the link. */
  private static final int NARROWING = 20;

  private Floods() {}

  static byte[] value(int bytes) {
    return "x".repeat(bytes).getBytes(UTF_8);
  }

  static void largeWrites(Scene scene, Protocol protocol) throws Exception {
    long bandwidth = scene.bed().settings.bandwidth();
    try (Load _ = scene.steadyWrites();
        Load flood = writes(scene, protocol, WRITERS, LARGE_BYTES)) {
      // On a wider link, the speed of the machine may decide.
      boolean linkDecides = bandwidth <= Settings.DEFAULT.bandwidth();
      if (linkDecides && protocol == Protocol.HTTP) {
        scene.passWithWarning("link", "is full");
      } else {
        Pause.of(scene.length());
      }
      int percent = (int) (100 * flood.rate() * LARGE_BYTES / bandwidth);
      scene
          .report()
          .check(
              (percent >= 50 || !linkDecides) && percent <= 100,
              "successful puts used " + percent + " % of a link");
    }
  }

  static void smallWrites(Scene scene, Protocol protocol) throws Exception {
    scene.bed().links.limitEachLink(scene.bed().settings.bandwidth() / NARROWING);
    try (Load _ = scene.steadyWrites();
        Load _ = writes(scene, protocol, WRITERS, SMALL_BYTES)) {
      Pause.of(scene.length());
    }
  }

  /** Starts writers at all nodes. Each overwrites a value of its own. */
  static Load writes(Scene scene, Protocol protocol, int writers, int bytes) throws Exception {
    byte[] value = value(bytes);
    // A node reads only a part of what one session has sent, so a flood needs many sessions.
    List<Store> stores = scene.connect(protocol, protocol == Protocol.ZOOKEEPER ? 10 : 1);
    return new Load(
        protocol + " puts of " + bytes + " bytes",
        stores,
        writers,
        Duration.ZERO,
        scene.report(),
        (store, client) -> store.put("flood-" + client, value));
  }

  static void largeReads(Scene scene) throws Exception {
    scene.bed().links.limitEachHost(scene.bed().settings.bandwidth());
    try (Load _ = scene.steadyWrites();
        Load _ = reads(scene, Protocol.HTTP);
        Load _ = reads(scene, Protocol.GRPC);
        Load _ = reads(scene, Protocol.ZOOKEEPER)) {
      Pause.of(scene.length());
    }
  }

  private static Load reads(Scene scene, Protocol protocol) throws Exception {
    List<Store> stores = scene.connect(protocol, 1);
    // Each store writes the value, because a ZooKeeper session is sure to see only its own writes.
    Parallel.forEach(
        stores,
        store ->
            Program.until(
                "a value to read", () -> store.put("read", value(LARGE_BYTES)) == Outcome.DONE));
    return new Load(
        protocol + " reads of " + LARGE_BYTES + " bytes",
        stores,
        9,
        Duration.ZERO,
        scene.report(),
        (store, _) -> store.get("read"));
  }
}
