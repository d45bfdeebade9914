package io.lockstep.system.harness;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Tells whether the use of resources stays level. Load raises single samples, but a leak also
 * raises the lowest ones. So this compares the lowest samples of the second and the last third of a
 * run. In the first third, pools and caches fill.
 */
public final class ResourceTrends {
  public static final int SAMPLES_MIN = 6;

  private record Series(Resource resource, String node) {}

  private final Map<Series, List<Long>> samples = new LinkedHashMap<>();

  public void sample(List<TestNodeProcess> nodes) throws IOException {
    for (Resource resource : Resource.values()) {
      for (TestNodeProcess node : nodes) {
        add(resource, node.id, resource.measure(node));
      }
    }
  }

  void add(Resource resource, String node, long value) {
    samples.computeIfAbsent(new Series(resource, node), _ -> new ArrayList<>()).add(value);
  }

  public Report report() {
    Report report = new Report("resources, lowest in each third of the run");
    samples.forEach((series, values) -> {
      long second = lowest(values, 1);
      long last = lowest(values, 2);
      boolean level = last - second <= series.resource().tolerance;
      report.check(
          level,
          "%-11s %s %5d %5d %5d, highest %5d: %s"
              .formatted(
                  series.resource().title,
                  series.node(),
                  lowest(values, 0),
                  second,
                  last,
                  Collections.max(values),
                  level ? "level" : "grows"));
    });
    return report;
  }

  private static long lowest(List<Long> values, int third) {
    return Collections.min(
        values.subList(values.size() * third / 3, values.size() * (third + 1) / 3));
  }
}
