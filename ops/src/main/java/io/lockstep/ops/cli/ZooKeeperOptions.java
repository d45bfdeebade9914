package io.lockstep.ops.cli;

import io.lockstep.ops.config.Address;
import io.lockstep.ops.config.ZooKeeperPort;
import io.lockstep.zookeeper.session.SessionTimeouts;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code lockstep node} for ZooKeeper's protocol. */
final class ZooKeeperOptions {
  private static final int TIMEOUT_MILLIS_MIN = 500;

  @Option(
      names = "--zookeeper",
      defaultValue = "",
      paramLabel = "HOST:PORT",
      description =
          "The address at which the node listens for ZooKeeper's clients (default: none).")
  private String address = "";

  @Option(
      names = "--zookeeper-timeout-min",
      defaultValue = "4s",
      paramLabel = "DURATION",
      description = "The shortest timeout of a ZooKeeper session, 500ms to 24h (default: 4s).")
  private String timeoutMin = "4s";

  @Option(
      names = "--zookeeper-timeout-max",
      defaultValue = "40s",
      paramLabel = "DURATION",
      description = "The longest timeout of a ZooKeeper session, 500ms to 24h (default: 40s).")
  private String timeoutMax = "40s";

  /** Null if the node has no such port. */
  @Nullable ZooKeeperPort port() {
    int min = millis("--zookeeper-timeout-min", timeoutMin);
    int max = millis("--zookeeper-timeout-max", timeoutMax);
    if (min > max) {
      throw new IllegalArgumentException(
          "--zookeeper-timeout-min is above --zookeeper-timeout-max: change one of them");
    }
    return address.isBlank()
        ? null
        : new ZooKeeperPort(
            OptionValues.parse("--zookeeper", address, Address::parse),
            new SessionTimeouts(min, max));
  }

  private static int millis(String option, String text) {
    return (int) OptionValues.duration(option, text, TIMEOUT_MILLIS_MIN, 24).toMillis();
  }
}
