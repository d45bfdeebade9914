package io.lockstep.spark;

import io.lockstep.client.Lockstep;
import io.lockstep.ha.Namespace;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.apache.spark.SparkConf;
import org.apache.spark.deploy.master.LeaderElectable;
import org.apache.spark.deploy.master.LeaderElectionAgent;
import org.apache.spark.deploy.master.PersistenceEngine;
import org.apache.spark.serializer.Serializer;
import scala.Tuple2;

/** The store and the election of one master, from Spark's configuration. */
final class RecoveryMode {
  private static final String PREFIX = "spark.deploy.lockstep.";
  private static final List<String> OPTIONS =
      List.of("endpoints", "certs", "authTokenFile", "ttl", "clusterId");

  private final Namespace namespace;
  private final RecoveryStore store;

  RecoveryMode(SparkConf conf, Serializer serializer) {
    for (Tuple2<String, String> option : conf.getAll()) {
      Namespace.checkOption(option._1(), PREFIX, OPTIONS);
    }
    Lockstep.Builder settings = Lockstep.builder();
    option(conf, "endpoints").ifPresent(settings::endpoints);
    option(conf, "certs").map(Path::of).ifPresent(settings::certificates);
    option(conf, "authTokenFile").map(Path::of).ifPresent(settings::tokenFile);
    String ttlKey = PREFIX + "ttl";
    Duration ttl = conf.contains(ttlKey) ? Duration.ofMillis(conf.getTimeAsMs(ttlKey)) : null;
    namespace = new Namespace(settings, "spark", clusterId(conf), ttl);
    store = new RecoveryStore(namespace, serializer);
  }

  PersistenceEngine store() {
    return store;
  }

  LeaderElectionAgent campaign(LeaderElectable master) {
    return ElectionAgent.start(namespace, store, master);
  }

  /** With a common default, the master of one Spark cluster would take over another's workers. */
  private static String clusterId(SparkConf conf) {
    String message =
        "The option "
            + PREFIX
            + "clusterId is missing. Give each Spark cluster its own. If this cluster already runs"
            + " without one, keep its election and its state with the value 'default'.";
    return option(conf, "clusterId").orElseThrow(() -> new IllegalArgumentException(message));
  }

  private static Optional<String> option(SparkConf conf, String name) {
    return Optional.ofNullable(conf.get(PREFIX + name, null));
  }
}
