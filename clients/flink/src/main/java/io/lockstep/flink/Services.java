package io.lockstep.flink;

import io.lockstep.client.Lockstep;
import io.lockstep.ha.Namespace;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.flink.configuration.ConfigOptions;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.configuration.HighAvailabilityOptions;
import org.apache.flink.runtime.highavailability.ClientHighAvailabilityServices;
import org.apache.flink.runtime.highavailability.HighAvailabilityServices;
import org.apache.flink.runtime.leaderretrieval.LeaderRetrievalService;

/** Creates the services from Flink's configuration. */
final class Services {
  private static final String PREFIX = "high-availability.lockstep.";
  private static final List<String> OPTIONS =
      List.of("endpoints", "certs", "auth-token-file", "ttl");

  private Services() {}

  static HighAvailabilityServices forCluster(Configuration configuration, Executor executor)
      throws IOException {
    Namespace namespace = connect(configuration);
    try {
      LeaderAddresses addresses = new LeaderAddresses(namespace);
      return new HaServices(configuration, executor, namespace, addresses, new AtomicReference<>());
    } catch (Throwable e) {
      namespace.close();
      throw e;
    }
  }

  /** A client only looks for the leader, so it needs no access to the storage directory. */
  static ClientHighAvailabilityServices forClient(Configuration configuration) {
    Namespace namespace = connect(configuration);
    LeaderAddresses addresses = new LeaderAddresses(namespace);
    return new ClientHighAvailabilityServices() {
      @Override
      public LeaderRetrievalService getClusterRestEndpointLeaderRetriever() {
        return addresses.retriever(HaServices.REST_SERVER);
      }

      @Override
      public void close() {
        addresses.close();
        namespace.close();
      }
    };
  }

  private static Namespace connect(Configuration configuration) {
    configuration.keySet().forEach(key -> Namespace.checkOption(key, PREFIX, OPTIONS));
    Lockstep.Builder settings = Lockstep.builder();
    configuration
        .getOptional(ConfigOptions.key(PREFIX + "endpoints").stringType().asList().noDefaultValue())
        .ifPresent(settings::endpoints);
    option(configuration, "certs").map(Path::of).ifPresent(settings::certificates);
    option(configuration, "auth-token-file").map(Path::of).ifPresent(settings::tokenFile);
    return new Namespace(
        settings,
        "flink",
        clusterId(configuration),
        configuration.get(ConfigOptions.key(PREFIX + "ttl").durationType().noDefaultValue()));
  }

  /** With Flink's common default, the JobManager of one cluster would take over another's jobs. */
  private static String clusterId(Configuration configuration) {
    String message =
        "The option high-availability.cluster-id is missing. Give each Flink cluster its own. If"
            + " this cluster already runs without one, keep its state with the value '/default'.";
    return configuration
        .getOptional(HighAvailabilityOptions.HA_CLUSTER_ID)
        .orElseThrow(() -> new IllegalArgumentException(message));
  }

  private static Optional<String> option(Configuration configuration, String name) {
    return Optional.ofNullable(configuration.getString(PREFIX + name, null));
  }
}
