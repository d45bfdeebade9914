package io.lockstep.etcd;

import static com.tngtech.archunit.core.domain.JavaAccess.Predicates.target;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.name;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.domain.JavaClasses;
import io.lockstep.style.Architecture;
import io.lockstep.style.SourceStyle;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** Checks the dependencies and the style of this module's classes. */
class EtcdArchitectureTest {
  private static final JavaClasses MAIN = Architecture.mainCode();

  /** Only {@code EtcdCall}, and the service that creates it, know the exchange. */
  @Test
  void etcdOperationsDoNotDependOnATransport() {
    noClasses()
        .that()
        .resideInAPackage("io.lockstep.etcd")
        .and()
        .haveNameNotMatching(".*\\.(EtcdCall|EtcdService)(\\$.*)?")
        .should()
        .dependOnClassesThat()
        .haveNameMatching(".*\\.(Exchange|JsonWriter)|com\\.fasterxml\\..*")
        .check(MAIN);
  }

  @Test
  void noClassProposesEntriesItself() {
    noClasses().should().accessTargetWhere(target(name("propose"))).check(MAIN);
  }

  @Test
  void noClassDependsOnTheJournalOrOnSettings() {
    Architecture.never("net.openhft..", "io.lockstep.settings..").check(MAIN);
  }

  @Test
  void noClassDependsOnAnotherProtocol() {
    Architecture.never("io.lockstep.http..", "io.lockstep.zookeeper..").check(MAIN);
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

  @Test
  void sourcesKeepTheRules() {
    SourceStyle.check(Path.of(""));
  }
}
