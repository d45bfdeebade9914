package io.lockstep.system.clients;

import io.lockstep.conformance.Runner;
import io.lockstep.system.harness.ClientCluster;
import java.io.IOException;
import java.util.List;

/** The entry point of {@code bin/lockstep-conformance}. */
public final class ConformanceMain {
  private ConformanceMain() {}

  public static void main(String[] arguments) throws IOException, InterruptedException {
    System.exit(Runner.run(ClientCluster::start, List.of(arguments)));
  }
}
