package io.lockstep.flink;

import java.io.IOException;
import java.util.concurrent.Executor;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.runtime.highavailability.ClientHighAvailabilityServices;
import org.apache.flink.runtime.highavailability.HighAvailabilityServices;
import org.apache.flink.runtime.highavailability.HighAvailabilityServicesFactory;
import org.apache.flink.runtime.util.EnvironmentInformation;

/** Flink creates this factory if {@code high-availability.type} names it. */
public final class LockstepHaServicesFactory implements HighAvailabilityServicesFactory {
  // This class is compiled for Java 8, and must load no other class of the adapter before its
  // checks. The verifier loads a class whose instance is used as another type.

  // Only versions that are known to fail are refused.
  private static final String OLD_FLINK = "(1\\.\\d+|2\\.[0-2])(\\D.*)?";
  private static final String OLD_JAVA = "1\\.8|9|1[0-6]";

  /** Flink calls this constructor. */
  public LockstepHaServicesFactory() {}

  @Override
  public HighAvailabilityServices createHAServices(Configuration configuration, Executor executor)
      throws IOException {
    if (EnvironmentInformation.getVersion().matches(OLD_FLINK) || java().matches(OLD_JAVA)) {
      throw unsupported();
    }
    return Services.forCluster(configuration, executor);
  }

  /** A client only looks for the leader, which also works in older versions of Flink. */
  @Override
  public ClientHighAvailabilityServices createClientHAServices(Configuration configuration) {
    if (java().matches(OLD_JAVA)) {
      throw unsupported();
    }
    return Services.forClient(configuration);
  }

  private static String java() {
    return System.getProperty("java.specification.version", "unknown");
  }

  private static IllegalStateException unsupported() {
    return new IllegalStateException(
        String.format(
            "This is Flink %s on Java %s, but Lockstep's adapter needs Flink 2.3 or newer on Java"
                + " 17 or newer. Upgrade, or set high-availability.type to zookeeper or"
                + " kubernetes.",
            EnvironmentInformation.getVersion(), java()));
  }
}
