package io.lockstep.etcd;

import static org.junit.jupiter.api.Assertions.assertFalse;

import io.lockstep.frontend.fuzz.FuzzTarget;
import io.lockstep.http.fuzz.FuzzedNode;
import io.lockstep.http.fuzz.HttpFuzzTargets;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs the seeds of etcd's fuzz targets, and whole requests on a node that serves etcd's API. */
class EtcdFuzzRegressionTest {
  @AfterAll
  static void stopNode() {
    FuzzedNode.stop();
  }

  static Stream<FuzzTarget> targets() {
    return Stream.concat(
        EtcdFuzzTargets.ALL.stream(),
        Stream.of("http", "fields").map(name -> FuzzTarget.named(name, HttpFuzzTargets.ALL)));
  }

  @ParameterizedTest
  @MethodSource("targets")
  void seedsPass(FuzzTarget target) {
    List<byte[]> seeds = target.seeds().get();
    assertFalse(seeds.isEmpty());
    seeds.forEach(target.check());
  }
}
