package io.lockstep.bench.cluster;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class EtcdClusterTest {
  @Test
  void versionsAreComparedAsNumbers() {
    assertTrue(EtcdCluster.isOlderThan35("3.4.23"));
    assertTrue(EtcdCluster.isOlderThan35("2.3.8"));
    assertFalse(EtcdCluster.isOlderThan35("3.5.0"));
    assertFalse(EtcdCluster.isOlderThan35("3.10.1"));
  }
}
