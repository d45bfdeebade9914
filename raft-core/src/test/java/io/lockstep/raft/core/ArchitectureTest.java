package io.lockstep.raft.core;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.domain.JavaClasses;
import io.lockstep.raft.tls.CertificateAuthority;
import io.lockstep.style.Architecture;
import org.junit.jupiter.api.Test;

/** Checks the dependencies that the Raft module may have. */
class ArchitectureTest {
  private static final JavaClasses MAIN = Architecture.mainCode();

  @Test
  void theProtocolIsAFunction() {
    Architecture.check(MAIN, Architecture.protocol("io.lockstep.raft", "io.lockstep.raft.core"));
  }

  @Test
  void onlyTheNetworkCodeKnowsVertx() {
    Architecture.onlyIn(
            "io.vertx..",
            "io.lockstep.raft.vertx",
            "io.lockstep.raft.peer..",
            "io.lockstep.raft.tls..")
        .check(MAIN);
    Architecture.onlyIn("io.netty..", "io.lockstep.raft.vertx", "io.lockstep.raft.peer..")
        .check(MAIN);
  }

  /** A running node reads certificates with the JDK alone. */
  @Test
  void onlyTheCertificateAuthorityKnowsBouncyCastle() {
    noClasses()
        .that()
        .doNotBelongToAnyOf(CertificateAuthority.class)
        .should()
        .dependOnClassesThat()
        .resideInAPackage("org.bouncycastle..")
        .check(MAIN);
  }

  @Test
  void onlyItsJournalKnowsChronicle() {
    Architecture.onlyIn("net.openhft..", "io.lockstep.raft.journal.chronicle..").check(MAIN);
  }

  @Test
  void nothingKnowsHttpJsonOrMetrics() {
    Architecture.never(
            "io.vertx.core.http..",
            "io.vertx.core.json..",
            "com.fasterxml.jackson..",
            "io.micrometer..",
            "java.net.http..")
        .check(MAIN);
  }

  @Test
  void nothingKnowsAHigherModule() {
    Architecture.never(
            "io.lockstep.kv..",
            "io.lockstep.service..",
            "io.lockstep.frontend..",
            "io.lockstep.http..",
            "io.lockstep.ops..")
        .check(MAIN);
  }

  @Test
  void nothingReadsConfigurationOrWaitsForAFuture() {
    Architecture.readsNoConfiguration().check(MAIN);
    Architecture.waitsForNoFuture().check(MAIN);
  }

  @Test
  void eachStateHasOneOwner() {
    Architecture.check(MAIN, Architecture.everywhere());
  }
}
