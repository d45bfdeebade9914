package io.lockstep.kv;

import com.tngtech.archunit.core.domain.JavaClasses;
import io.lockstep.style.Architecture;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Checks the dependencies of the state machine. */
class KvArchitectureTest {
  private static final JavaClasses MAIN = Architecture.mainCode();

  @Test
  void stateMachineIsAFunctionOfTheLog() {
    Architecture.check(MAIN, Architecture.stateMachine("io.lockstep.kv.."));
  }

  @Test
  void onlyTheInterfacesOfRaftAreUsed() {
    Architecture.knowsOnly(
            new String[] {"io.lockstep.kv.."},
            "io.lockstep.raft..",
            new String[] {"io.lockstep.raft", "io.lockstep.raft.spi", "io.lockstep.raft.bytes"},
            Set.of("io.lockstep.raft.codec.MembershipCodec"))
        .check(MAIN);
  }

  @Test
  void noClassUsesHttpJsonOrMetrics() {
    Architecture.never(
            "io.vertx..",
            "io.netty..",
            "net.openhft..",
            "com.fasterxml.jackson..",
            "io.micrometer..")
        .check(MAIN);
  }

  @Test
  void noClassUsesAHigherModule() {
    Architecture.never(
            "io.lockstep.service..",
            "io.lockstep.frontend..",
            "io.lockstep.http..",
            "io.lockstep.ops..")
        .check(MAIN);
  }

  @Test
  void noClassReadsConfiguration() {
    Architecture.readsNoConfiguration().check(MAIN);
  }

  @Test
  void eachStateHasOneOwner() {
    Architecture.check(MAIN, Architecture.everywhere());
  }
}
