package io.lockstep.ops.rehearsal;

import io.lockstep.ops.config.Address;
import io.lockstep.ops.config.NodeConfig;
import io.lockstep.ops.config.NodeConfig.Journal;
import io.lockstep.ops.config.TlsFolders;
import io.lockstep.ops.node.NodeProcess;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.peer.PeerAddress;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import org.jspecify.annotations.Nullable;

/**
 * Nodes in this process, on free loopback ports.
 *
 * @param ports the client ports
 */
record RehearsalCluster(List<NodeProcess> nodes, List<Integer> ports) implements AutoCloseable {
  /** Node 0 has the id n1. */
  static NodeId id(int node) {
    return new NodeId("n" + (node + 1));
  }

  /** Returns when all nodes are ready. */
  static RehearsalCluster start(Path directory, int size, @Nullable TlsFolders tls)
      throws IOException, InterruptedException {
    try (ReservedPorts ports = new ReservedPorts()) {
      return start(configs(directory, size, tls, ports));
    }
  }

  static List<NodeConfig> configs(
      Path directory, int size, @Nullable TlsFolders tls, ReservedPorts ports) throws IOException {
    SortedMap<NodeId, PeerAddress> members = new TreeMap<>();
    for (int i = 0; i < size; i++) {
      members.put(id(i), new PeerAddress(ReservedPorts.HOST, ports.reserve()));
    }
    List<NodeConfig> configs = new ArrayList<>();
    for (Map.Entry<NodeId, PeerAddress> member : members.entrySet()) {
      configs.add(
          NodeConfig.small(
              member.getKey(),
              directory.resolve(member.getKey().text()),
              new Address(ReservedPorts.HOST, ports.reserve()),
              member.getValue(),
              members,
              Journal.CHRONICLE,
              null,
              tls));
    }
    return configs;
  }

  /** Returns when all nodes are ready. */
  static RehearsalCluster start(List<NodeConfig> configs) throws IOException, InterruptedException {
    // A first start waits for the other nodes, so each one needs a thread.
    CompletionService<NodeProcess> starts =
        new ExecutorCompletionService<>(task -> Thread.ofPlatform().daemon().start(task));
    for (NodeConfig config : configs) {
      var _ = starts.submit(() -> NodeProcess.start(config));
    }
    List<NodeProcess> nodes = new ArrayList<>();
    try {
      while (nodes.size() < configs.size()) {
        nodes.add(starts.take().get());
      }
    } catch (ExecutionException failed) {
      throw new IOException("a node of the rehearsal did not start", failed);
    }
    return new RehearsalCluster(
        nodes, configs.stream().map(config -> config.client().port()).toList());
  }

  @Override
  public void close() {
    nodes.forEach(NodeProcess::stop);
  }
}
