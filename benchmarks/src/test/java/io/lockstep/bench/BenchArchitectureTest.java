package io.lockstep.bench;

import com.tngtech.archunit.core.domain.JavaClasses;
import io.lockstep.style.Architecture;
import org.junit.jupiter.api.Test;

/** Checks the dependencies of the benchmarks. */
class BenchArchitectureTest {
  private static final JavaClasses MAIN = Architecture.mainCode();

  @Test
  void nothingKnowsOpsOrMetrics() {
    Architecture.never("io.lockstep.ops..", "io.micrometer..").check(MAIN);
  }

  @Test
  void eachStateHasOneOwner() {
    Architecture.check(MAIN, Architecture.everywhere());
  }
}
