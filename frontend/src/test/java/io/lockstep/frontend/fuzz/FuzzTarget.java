package io.lockstep.frontend.fuzz;

import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A fuzz target.
 *
 * @param name on the command line, and of the directory with the findings
 * @param check takes any bytes, and throws if it finds a bug
 */
public record FuzzTarget(String name, Consumer<byte[]> check, Supplier<List<byte[]>> seeds) {
  public static FuzzTarget named(String name, List<FuzzTarget> targets) {
    return targets.stream()
        .filter(target -> target.name.equals(name))
        .findFirst()
        .orElseThrow(() ->
            new IllegalArgumentException(
                "there is no fuzz target '" + name + "': choose from " + targets));
  }

  @Override
  public String toString() {
    return name;
  }
}
