package io.lockstep.system.production;

import io.lockstep.system.harness.Pause;
import io.lockstep.system.harness.Program;
import io.lockstep.system.harness.Report;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** What a disturbance works with. The holders and the clients that check safety already run. */
record Scene(TestBed bed, Holders holders, Duration length, Report report) {
  /** Connects to each node, {@code each} times. */
  List<Store> connect(Protocol protocol, int each) throws Exception {
    List<Store> stores = new ArrayList<>();
    for (int i = 0; i < each; i++) {
      for (Endpoint node : bed.nodes()) {
        stores.add(protocol.connect(bed.application, node));
      }
    }
    return stores;
  }

  /** Starts a few patient writers at the balancer, which show that writes go on. */
  Load steadyWrites() throws Exception {
    Store store = bed.application.http(bed.balancer.endpoint, Duration.ofSeconds(15));
    return new Load(
        "steady writes",
        List.of(store),
        3,
        Duration.ofMillis(500),
        report,
        (at, client) -> at.put("steady-" + client, Floods.value(10)));
  }

  /**
   * Lets the length pass. In its second half, a line of {@code lockstep status} must have all
   * words.
   */
  void passWithWarning(String... words) throws Exception {
    long end = System.nanoTime() + length.toNanos();
    Pause.of(length.dividedBy(2));
    Optional<String> warning;
    do {
      try (Program status = bed.lockstep("status")) {
        status.awaitStatus();
        warning =
            (status.output() + status.errors())
                .lines()
                .filter(line -> Stream.of(words).allMatch(line::contains))
                .findFirst();
      }
      long left = end - System.nanoTime();
      Pause.of(Duration.ofNanos(warning.isPresent() ? left : Math.min(left, length.toNanos() / 8)));
    } while (warning.isEmpty() && end - System.nanoTime() > 0);
    report.check(
        warning.isPresent(), "status: " + warning.orElse("no line with " + List.of(words)).strip());
  }
}
