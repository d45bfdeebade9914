package io.lockstep.testing;

import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The groups of tests. Each test is in exactly one. CONTRIBUTING.md describes them.
 *
 * <p>A class {@code NameTest} is in {@link #VERIFY}, and a class {@code NameIT} is in the group of
 * its package. {@link InGroup} on a class or a method overrides both rules.
 */
public enum Group {
  VERIFY(Level.VERIFY),
  UPGRADE(Level.CI, "system.upgrade"),
  SERVER(Level.ALL, "system.server", "system.docs", "system.harness"),
  CLIENTS(Level.ALL, "system.clients"),
  SIMULATION(Level.ALL),
  FAULTS(Level.ALL, "system.faults"),
  CLIENT_FAULTS(Level.ALL),
  LIMITS(Level.ALL, "system.server.overload"),
  PRODUCTION(Level.ALL, "system.production"),
  ETCD(Level.ALL, "system.etcd"),
  ZOOKEEPER(Level.ALL, "system.zookeeper", "zookeeper"),
  MODEL(Level.ALL),
  PLATFORMS(Level.ALL),
  GO_NODE(Level.ALL, "system.clients.gonode"),
  HA(Level.ALL, "system.clients.ha", "flink", "spark"),
  PACKAGING(Level.ALL, "system.packaging"),
  KUBERNETES(Level.ALL);

  /** The smallest command that runs a group. */
  enum Level {
    /** {@code mvn verify}. */
    VERIFY,
    /** {@code .ci/run}. */
    CI,
    /** {@code .ci/run all}. */
    ALL
  }

  private final Level level;

  @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable.
  private final List<String> packages;

  Group(Level level, String... packages) {
    this.level = level;
    this.packages = List.of(packages);
  }

  Level level() {
    return level;
  }

  /** Returns the name in commands, such as {@code client-faults}. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  static Group named(String name) {
    return Arrays.stream(values())
        .filter(group -> group.toString().equals(name))
        .findFirst()
        .orElseThrow(() ->
            new IllegalArgumentException(
                "there is no group '" + name + "': name one of " + List.of(values())));
  }

  /** Returns the group of a test, or of a class if the method is null. */
  static Optional<Group> of(Class<?> type, @Nullable Method method) {
    InGroup marker = method == null ? null : method.getAnnotation(InGroup.class);
    Class<?> outermost = type;
    for (Class<?> next = type; next != null; next = next.getEnclosingClass()) {
      marker = marker == null ? next.getAnnotation(InGroup.class) : marker;
      outermost = next;
    }
    return marker == null ? ofUnmarked(outermost.getName()) : Optional.of(marker.value());
  }

  /** Returns the group that follows from the full name of a class. The longest package wins. */
  static Optional<Group> ofUnmarked(String className) {
    if (!className.endsWith("IT")) {
      return className.endsWith("Test") ? Optional.of(VERIFY) : Optional.empty();
    }
    return Arrays.stream(values())
        .flatMap(group -> group.packages.stream().map(name -> Map.entry(name, group)))
        .filter(entry -> className.startsWith("io.lockstep." + entry.getKey() + "."))
        .max(Comparator.comparingInt(entry -> entry.getKey().length()))
        .map(Map.Entry::getValue);
  }
}
