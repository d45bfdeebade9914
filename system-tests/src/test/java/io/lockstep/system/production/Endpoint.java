package io.lockstep.system.production;

import io.lockstep.system.harness.TestNodeProcess;
import java.net.URI;

/** The address of a node or of the balancer. */
record Endpoint(String host, int clientPort, int zookeeperPort) {
  static Endpoint of(TestNodeProcess node) {
    return new Endpoint(node.uri("").getHost(), node.clientPort, node.zookeeperPort());
  }

  URI uri(String path) {
    return URI.create("https://" + host + ":" + clientPort + path);
  }
}
