package io.lockstep.frontend;

import static com.tngtech.archunit.core.domain.JavaAccess.Predicates.target;
import static com.tngtech.archunit.core.domain.JavaAccess.Predicates.targetOwner;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.assignableTo;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.name;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.domain.JavaClasses;
import io.lockstep.raft.node.RaftHandle;
import io.lockstep.style.Architecture;
import org.junit.jupiter.api.Test;

/** Checks the dependencies of this module's classes. */
class FrontendArchitectureTest {
  private static final JavaClasses MAIN = Architecture.mainCode();

  @Test
  void noClassProposesEntries() {
    noClasses()
        .should()
        .accessTargetWhere(target(name("propose")).and(targetOwner(assignableTo(RaftHandle.class))))
        .check(MAIN);
  }

  @Test
  void noClassDependsOnMetricsTheJournalOrOps() {
    Architecture.never("io.micrometer..", "net.openhft..", "io.lockstep.ops..").check(MAIN);
  }

  @Test
  void noClassDependsOnAClientOrOnSettings() {
    Architecture.never(
            "io.lockstep.cli..",
            "io.lockstep.client..",
            "io.lockstep.linearizability..",
            "io.lockstep.settings..")
        .check(MAIN);
  }

  @Test
  void noClassDependsOnAProtocol() {
    Architecture.never("io.lockstep.http..", "io.lockstep.etcd..", "io.lockstep.zookeeper..")
        .check(MAIN);
  }

  @Test
  void noClassReadsConfigurationCreatesThreadsOrWaitsForAFuture() {
    Architecture.readsNoConfiguration().check(MAIN);
    Architecture.makesNoThreads().check(MAIN);
    Architecture.waitsForNoFuture().check(MAIN);
  }

  @Test
  void eachStateHasOneOwner() {
    Architecture.check(MAIN, Architecture.everywhere());
  }
}
