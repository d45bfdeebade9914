package io.lockstep.system.harness;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.ops.node.Curl;
import io.lockstep.raft.peer.Ports;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;

/** Real node processes on loopback that form one cluster. */
public final class LocalCluster implements AutoCloseable {
  public final List<TestNodeProcess> nodes = new CopyOnWriteArrayList<>();
  public final Path directory;
  private final List<TestNodeProcess> laidOut = new CopyOnWriteArrayList<>();

  private LocalCluster(Path directory) {
    this.directory = directory;
  }

  /** Creates {@code size} nodes without starting them. */
  public static LocalCluster of(int size, Path directory) throws IOException {
    LocalCluster cluster = new LocalCluster(directory);
    List<Integer> ports = freePorts(2 * size);
    for (int i = 0; i < size; i++) {
      TestNodeProcess node =
          new TestNodeProcess("n" + (i + 1), ports.get(i), ports.get(size + i), directory);
      cluster.nodes.add(node);
      cluster.laidOut.add(node);
      node.accounts(cluster::accounts);
    }
    String text =
        cluster.nodes.stream()
            .map(node -> node.id + "=127.0.0.1:" + node.peerPort)
            .collect(Collectors.joining(","));
    cluster.nodes.forEach(node -> node.cluster(text));
    return cluster;
  }

  public static LocalCluster started(int size, Path directory) throws IOException {
    LocalCluster cluster = of(size, directory);
    try {
      cluster.startAll();
    } catch (IOException | RuntimeException | Error failed) {
      cluster.close();
      throw failed;
    }
    return cluster;
  }

  /** Call before the start. Makes each node serve ZooKeeper's protocol. */
  public LocalCluster withZooKeeper() {
    nodes.forEach(TestNodeProcess::withZooKeeper);
    return this;
  }

  /** The connect string for ZooKeeper's clients. */
  public String zookeeperConnectString() {
    return nodes.stream().map(TestNodeProcess::zookeeperAddress).collect(Collectors.joining(","));
  }

  public void startAll() throws IOException {
    for (TestNodeProcess node : nodes) {
      if (!node.alive()) {
        node.start();
      }
    }
    nodes.forEach(node -> node.awaitReady(Duration.ofSeconds(60)));
  }

  /** Makes the user of the test's certificate an administrator, as an operator does first. */
  public void addAdministrator() {
    put("/v1/users/" + ProcessCertificates.USER, "{\"roles\":[\"root\"]}");
  }

  /** Creates a user who may read and write the whole tree. The password may be null. */
  public void addUserOfTree(String name, @Nullable String password) {
    put(
        "/v1/roles/tree",
        "{\"permissions\":[{\"on\":\"tree\",\"may\":[\"read\",\"write\",\"admin\"]}]}");
    String login = password == null ? "" : ",\"password\":\"" + password + "\"";
    put("/v1/users/" + name, "{\"roles\":[\"tree\"]" + login + "}");
  }

  /** Uses the first node's socket, and waits until each node has applied the change. */
  private void put(String path, String body) {
    administer(nodes.getFirst(), "PUT", path, body);
    nodes.forEach(node -> administer(node, "GET", path, ""));
  }

  private static void administer(TestNodeProcess node, String method, String path, String body) {
    String answer =
        Awaitility.await(method + " " + path)
            .atMost(Program.BOUND)
            .pollDelay(Duration.ZERO)
            .until(
                () -> Curl.administrate(node.data, method, path, body),
                text -> !text.matches("(?s).* 50[34]"));
    assertTrue(answer.matches("(?s).* 20\\d"), answer);
  }

  /** Waits until a running node reports a running leader. Returns it. */
  public TestNodeProcess leader() {
    List<TestNodeProcess> found = new ArrayList<>();
    Awaitility.await("a leader")
        .atMost(Duration.ofSeconds(20))
        .pollInterval(Duration.ofMillis(50))
        .until(() -> {
          found.clear();
          for (TestNodeProcess node : nodes) {
            if (node.alive()) {
              String name =
                  Http.get(node.uri("/v1/cluster"), Duration.ofSeconds(1)).textOr("leader", "");
              nodes.stream()
                  .filter(other -> other.id.equals(name) && other.alive())
                  .forEach(found::add);
            }
          }
          return !found.isEmpty();
        });
    return found.getFirst();
  }

  /** Creates a node that joins this cluster. */
  public TestNodeProcess joiner(String id) throws IOException {
    return layOut(id, directory).argument("--join", nodes.getFirst().uri("").toString());
  }

  /** Creates a node that is not in {@link #nodes} yet. */
  public TestNodeProcess layOut(String id, Path place) throws IOException {
    return layOut(id, place, freePorts(1).getFirst());
  }

  /** Creates a node that listens for peers on this port. */
  public TestNodeProcess layOut(String id, Path place, int peerPort) throws IOException {
    TestNodeProcess made = new TestNodeProcess(id, freePorts(1).getFirst(), peerPort, place);
    laidOut.add(made);
    made.accounts(this::accounts);
    return made;
  }

  public List<TestNodeProcess> except(TestNodeProcess node) {
    return nodes.stream().filter(other -> other != node).toList();
  }

  /**
   * Waits until all nodes have applied the same index and have the same state hash; returns the
   * hash.
   */
  public String awaitEqualHashes() {
    return awaitEqualHashes(nodes);
  }

  /** Waits for equal state hashes of these nodes. */
  public static String awaitEqualHashes(List<TestNodeProcess> nodes) {
    List<String> hashes = new ArrayList<>();
    Awaitility.await("equal state hashes")
        .atMost(Duration.ofSeconds(30))
        .pollInterval(Duration.ofMillis(100))
        .until(() -> {
          hashes.clear();
          for (TestNodeProcess node : nodes) {
            Http.Answer answer = Http.get(node.uri("/v1/cluster?verbose"), Duration.ofSeconds(5));
            hashes.add(
                answer.numberOr("applied_index", -1) + ":" + answer.textOr("state_hash", ""));
          }
          return hashes.stream().distinct().count() == 1 && !hashes.getFirst().endsWith(":");
        });
    return hashes.getFirst();
  }

  public String logs() {
    return nodes.stream()
        .map(node -> "--- " + node.id + "\n" + node.logTail())
        .collect(Collectors.joining("\n"));
  }

  /**
   * The status, the last log lines and the stack traces of all nodes, to find the cause of a
   * failure.
   */
  public String accounts() {
    return all().stream()
        .map(node -> "--- " + node.id + "\n" + node.account())
        .collect(Collectors.joining("\n"));
  }

  /** All nodes, also those that have not joined yet or were removed. */
  public Set<TestNodeProcess> all() {
    Set<TestNodeProcess> all = new LinkedHashSet<>(laidOut);
    all.addAll(nodes);
    return all;
  }

  /** Stops all nodes. Fails if one had ended unexpectedly, or has logged a stall. */
  @Override
  public void close() {
    List<String> failures = new ArrayList<>();
    for (TestNodeProcess node : all()) {
      try {
        if (node.alive() || node.endedUnnoticed()) {
          node.kill9();
        } else {
          node.checkLog();
        }
      } catch (AssertionError failure) {
        failures.add(failure.getMessage());
      } catch (InterruptedException interrupted) {
        Thread.currentThread().interrupt();
      }
    }
    if (!failures.isEmpty()) {
      throw new AssertionError(String.join("\n", failures));
    }
  }

  /** See {@link Ports}. */
  public static List<Integer> freePorts(int count) {
    return Stream.generate(Ports::free).limit(count).toList();
  }
}
