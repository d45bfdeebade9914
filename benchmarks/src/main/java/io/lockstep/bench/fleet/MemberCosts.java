package io.lockstep.bench.fleet;

import io.lockstep.bench.cluster.Commands;
import io.lockstep.bench.cluster.NodeProcesses;
import io.lockstep.bench.cluster.RunningCluster;
import io.lockstep.bench.fleet.FleetClients.Fleet;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * Measures what a fleet costs each voter of Lockstep while all clients use one follower. The other
 * follower then shows the cost of replication, and the difference that of the connections.
 */
final class MemberCosts {
  private static final int RENEWALS_PER_TTL = 3;

  private record Memory(double heapBytes, long residentBytes) {}

  private record Work(long cpuMicros, long sentBytes, long diskBytes) {}

  private final RunningCluster running;
  private final NodeProcesses nodes;
  private final int leader;
  private final List<Memory> withoutClients = new ArrayList<>();

  /** Call it before the clients start. */
  MemberCosts(RunningCluster running) throws IOException {
    this.running = running;
    this.nodes = running.nodes;
    this.leader = running.leader();
    for (int node : running.allNodes()) {
      withoutClients.add(memory(node));
    }
  }

  /** The follower for the clients. */
  int clientNode() {
    return (leader + 1) % running.cluster.nodes();
  }

  /** Measures for one TTL, and prints a row for each voter. */
  void print(Fleet fleet, Consumer<String> out) throws IOException {
    List<Work> before = work();
    long began = System.nanoTime();
    running.pause(fleet.ttlSeconds() * 1_000L);
    List<Work> after = work();
    double seconds = (System.nanoTime() - began) / 1e9;
    double renewals = seconds / fleet.ttlSeconds() * RENEWALS_PER_TTL * fleet.size();
    if (running.leader() != leader) {
      throw new IOException("the leader has changed, so the roles are unknown: run this again");
    }
    out.accept(
        "\n| Role | Renewal: CPU, us | Sent, bytes | Disk, bytes | Client: live heap, bytes"
            + " | Resident, bytes |");
    out.accept("| --- ".repeat(6) + "|");
    for (int node : running.allNodes()) {
      Memory memory = memory(node);
      out.accept(
          String.format(
              Locale.ROOT,
              "| %s | %.1f | %.0f | %.0f | %.0f | %d |",
              node == leader ? "leader" : node == clientNode() ? "has the clients" : "follower",
              (after.get(node).cpuMicros - before.get(node).cpuMicros) / renewals,
              (after.get(node).sentBytes - before.get(node).sentBytes) / renewals,
              (after.get(node).diskBytes - before.get(node).diskBytes) / renewals,
              (memory.heapBytes - withoutClients.get(node).heapBytes) / fleet.size(),
              (memory.residentBytes - withoutClients.get(node).residentBytes) / fleet.size()));
    }
  }

  /** The count of the live heap collects all garbage, which touches further pages. */
  private Memory memory(int node) throws IOException {
    long resident = nodes.memoryKibibytes(node) << 10;
    return new Memory(nodes.liveHeapMebibytes(node) * (1 << 20), resident);
  }

  private List<Work> work() throws IOException {
    List<String> sockets = Commands.run("ss", "--tcp", "--info", "--processes", "--oneline");
    return running.allNodes().stream()
        .map(node ->
            new Work(
                nodes.cpuMicros(node),
                sentBytes(sockets, nodes.pid(node)),
                nodes.writtenBytes(node)))
        .toList();
  }

  /** The bytes that the open sockets of a process have sent, by the lines of {@code ss}. */
  static long sentBytes(List<String> sockets, long pid) {
    Pattern sent = Pattern.compile(",pid=" + pid + ",.* bytes_sent:([0-9]+)");
    return sockets.stream()
        .flatMap(line -> sent.matcher(line).results())
        .mapToLong(found -> Long.parseLong(found.group(1)))
        .sum();
  }
}
