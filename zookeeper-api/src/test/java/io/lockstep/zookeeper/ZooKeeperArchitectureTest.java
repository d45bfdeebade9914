package io.lockstep.zookeeper;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.domain.JavaClasses;
import io.lockstep.style.Architecture;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks the dependencies of this module's classes. */
class ZooKeeperArchitectureTest {
  private static final JavaClasses MAIN = Architecture.mainCode();

  @Test
  void onlyThePortKnowsSockets() {
    for (String library : List.of("io.vertx..", "io.netty..", "java.net..", "javax.net..")) {
      Architecture.onlyIn(library, "io.lockstep.zookeeper").check(MAIN);
    }
  }

  @Test
  void onlyTheFramesKnowApachesRecords() {
    Architecture.onlyIn("org.apache..", "io.lockstep.zookeeper.wire").check(MAIN);
  }

  @Test
  void timeAndChanceComeFromTheCoordinator() {
    noClasses()
        .should()
        .callMethod(System.class, "nanoTime")
        .orShould()
        .callMethod(System.class, "currentTimeMillis")
        .orShould()
        .dependOnClassesThat()
        .haveNameMatching("java\\..*Random|java\\.time\\.(Clock|Instant)")
        .check(MAIN);
  }

  @Test
  void noClassDependsOnMetricsClientsOrOps() {
    Architecture.never(
            "io.micrometer..", "io.lockstep.ops..", "io.lockstep.cli..", "io.lockstep.client..")
        .check(MAIN);
  }

  @Test
  void noClassDependsOnAnotherProtocol() {
    Architecture.never("io.lockstep.http..", "io.lockstep.etcd..").check(MAIN);
  }

  @Test
  void noClassReadsConfigurationCreatesThreadsOrWaitsForAFuture() {
    Architecture.check(
        MAIN,
        List.of(
            Architecture.readsNoConfiguration(),
            Architecture.makesNoThreads(),
            Architecture.waitsForNoFuture()));
  }

  @Test
  void eachStateHasOneOwner() {
    Architecture.check(MAIN, Architecture.everywhere());
  }
}
