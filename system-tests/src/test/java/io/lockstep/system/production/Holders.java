package io.lockstep.system.production;

import io.lockstep.system.harness.Report;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The holders that run beside one disturbance. */
final class Holders implements AutoCloseable {
  private final Map<Holder, Protocol> protocols = new LinkedHashMap<>();
  private final TestBed bed;
  private final String name;

  /** The name must be unique in the test bed. */
  Holders(TestBed bed, String name) {
    this.bed = bed;
    this.name = name;
  }

  /** Adds holders one after the other, so that the balancer spreads them evenly. */
  void add(Protocol protocol, int count) throws Exception {
    for (int i = 0; i < count; i++) {
      add(protocol, bed.balancer.endpoint);
    }
  }

  void add(Protocol protocol, Endpoint at) throws Exception {
    protocols.put(protocol.hold(bed.application, at, name + "-" + protocols.size()), protocol);
  }

  /** Reports what has happened to the holders. Harm that is not allowed is a violation. */
  void judge(Set<Harm> allowed, Report report) {
    Map<Holder, Set<Harm>> found = new ConcurrentHashMap<>();
    Parallel.forEach(protocols.keySet(), holder -> found.put(holder, holder.confirm()));
    for (Protocol protocol : Protocol.values()) {
      List<Set<Harm>> own =
          protocols.keySet().stream()
              .filter(holder -> protocols.get(holder) == protocol)
              .map(found::get)
              .toList();
      if (own.stream().allMatch(Set::isEmpty)) {
        report.note("%s holders: all %d unharmed".formatted(protocol, own.size()));
      }
      for (Harm harm : Harm.values()) {
        long count = own.stream().filter(all -> all.contains(harm)).count();
        if (count > 0) {
          report.check(
              allowed.contains(harm),
              "%s holders: %d of %d %s".formatted(protocol, count, own.size(), harm));
        }
      }
    }
  }

  @Override
  public void close() {
    Parallel.forEach(protocols.keySet(), Holder::close);
  }
}
