package io.lockstep.system.harness;

import io.lockstep.ops.metrics.Scrape;
import io.lockstep.ops.node.Curl;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;

/** Fetches {@code /metrics} from nodes. A missing response or metric fails the test. */
public final class Figures {
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  private Figures() {}

  public static Scrape scrape(URI root) {
    Http.Answer answer = Http.get(root.resolve("/metrics"), PATIENCE);
    return Scrape.of(root.getAuthority(), answer.status(), answer.body());
  }

  public static Scrape scrape(TestNodeProcess node) {
    Http.Answer answer = Http.get(node.uri("/metrics"), PATIENCE);
    return Scrape.of(node.id, answer.status(), answer.body());
  }

  /** Asks the admin socket, which needs no token. */
  public static Scrape atSocket(TestNodeProcess node) throws IOException, InterruptedException {
    String answer = Curl.administrate(node.data, "GET", "/metrics", "");
    int end = answer.lastIndexOf(' ');
    return Scrape.of(
        node.id, Integer.parseInt(answer.substring(end + 1)), answer.substring(0, end));
  }

  /** The value of a series that counts something. */
  public static long of(TestNodeProcess node, String series) {
    return (long) scrape(node).value(series);
  }

  public static long sum(List<TestNodeProcess> nodes, String series) {
    return nodes.stream().mapToLong(node -> of(node, series)).sum();
  }
}
