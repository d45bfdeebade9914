package io.lockstep.spark;

import org.apache.spark.SparkConf;
import org.apache.spark.deploy.master.LeaderElectable;
import org.apache.spark.deploy.master.LeaderElectionAgent;
import org.apache.spark.deploy.master.PersistenceEngine;
import org.apache.spark.deploy.master.StandaloneRecoveryModeFactory;
import org.apache.spark.package$;
import org.apache.spark.serializer.Serializer;
import org.slf4j.LoggerFactory;
import scala.util.Properties;

/**
 * A standalone master creates this factory if {@code spark.deploy.recoveryMode.factory} names it.
 * If the adapter cannot start, the factory logs the reason and ends the process with status 1.
 */
public final class LockstepRecoveryModeFactory extends StandaloneRecoveryModeFactory {
  // This class is compiled for Java 8, and must load no other class of the adapter before its
  // check. The verifier loads a class whose instance is used as another type.

  // Only versions that are known to fail are refused. Spark 3.5 works if it has Scala 2.13.
  private static final String OLD_SCALA = "2\\.1[0-2](\\D.*)?";
  private static final String OLD_JAVA = "1\\.8|9|1[0-6]";

  private final RecoveryMode mode;

  /** Spark calls this constructor. */
  public LockstepRecoveryModeFactory(SparkConf conf, Serializer serializer) {
    super(conf, serializer);
    try {
      checkVersions();
      mode = new RecoveryMode(conf, serializer);
    } catch (Throwable e) {
      exit(e);
      throw e;
    }
  }

  @Override
  public PersistenceEngine createPersistenceEngine() {
    return mode.store();
  }

  @Override
  public LeaderElectionAgent createLeaderElectionAgent(LeaderElectable master) {
    try {
      return mode.campaign(master);
    } catch (Throwable e) {
      exit(e);
      throw e;
    }
  }

  private static void checkVersions() {
    String scala = Properties.versionNumberString();
    String java = System.getProperty("java.specification.version", "unknown");
    if (scala.matches(OLD_SCALA) || java.matches(OLD_JAVA)) {
      throw new IllegalStateException(
          String.format(
              "This is Spark %s with Scala %s on Java %s, but Lockstep's adapter needs Spark 4.0 or"
                  + " newer, or Spark 3.5 with Scala 2.13, on Java 17 or newer. Upgrade, or set"
                  + " spark.deploy.recoveryMode to ZOOKEEPER.",
              package$.MODULE$.SPARK_VERSION(), scala, java));
    }
  }

  /** Spark only logs an error of the factory, and the master would look like a working standby. */
  private static void exit(Throwable error) {
    try {
      LoggerFactory.getLogger(LockstepRecoveryModeFactory.class)
          .error(
              "This master stops, because it cannot use Lockstep. {}", error.getMessage(), error);
    } finally {
      System.exit(1);
    }
  }
}
