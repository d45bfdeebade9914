package io.lockstep.system.harness;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads metrics from {@code /metrics}. */
public final class Figures {
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  private Figures() {}

  public static long of(TestNodeProcess node, String name) {
    String page = Http.get(node.uri("/metrics"), PATIENCE).body();
    Matcher line = Pattern.compile("(?m)^" + name + " ([0-9.E]+)$").matcher(page);
    assertTrue(line.find(), () -> name + " is not in what " + node.id + " says\n" + page);
    return (long) Double.parseDouble(line.group(1));
  }

  public static long sum(List<TestNodeProcess> nodes, String name) {
    return nodes.stream().mapToLong(node -> of(node, name)).sum();
  }
}
