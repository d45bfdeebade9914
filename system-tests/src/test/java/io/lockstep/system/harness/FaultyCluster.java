package io.lockstep.system.harness;

import io.lockstep.raft.peer.LinkProxy;
import io.lockstep.raft.peer.LinkProxy.Way;
import io.lockstep.system.harness.links.HostLinks;
import io.lockstep.system.harness.links.Links;
import io.lockstep.system.harness.links.ProxyLinks;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;

/**
 * Real nodes whose links can fail: on loopback behind proxies, or each in its own network
 * namespace.
 */
public final class FaultyCluster implements AutoCloseable {
  private static final int DISK_MEBIBYTES = 2_048;
  private static final Duration READY = Duration.ofSeconds(60);

  public final LocalCluster local;

  /** The voters, which the faults affect. */
  public final List<TestNodeProcess> nodes;

  /** Other nodes that clients use: observers, and removed nodes that still run. */
  public final List<TestNodeProcess> others = new CopyOnWriteArrayList<>();

  public final Random random;
  public final Links links;
  private final TreeMap<String, DiskImage> disks = new TreeMap<>();
  private final List<AutoCloseable> closing = new ArrayList<>();
  private final List<Preparation> preparations = new ArrayList<>();
  private int names;

  /** Prepares a node before its first start. */
  public interface Preparation {
    void of(TestNodeProcess node) throws Exception;
  }

  private FaultyCluster(LocalCluster local, Links links, long seed) {
    this.local = local;
    this.links = links;
    this.random = new Random(seed);
    this.nodes = local.nodes;
    this.names = nodes.size();
  }

  /**
   * Creates {@code size} nodes on loopback and starts their proxies. The nodes are not started.
   *
   * @param seed the seed for all random choices
   */
  public static FaultyCluster of(int size, Path directory, long seed) throws IOException {
    return of(size, directory, new ProxyLinks(), seed);
  }

  /** Creates nodes with a network namespace for each, and with TLS. */
  public static FaultyCluster onHosts(int size, Path directory, long seed) throws IOException {
    return of(size, directory, HostLinks.create(directory), seed);
  }

  /** Creates nodes that these links connect. The cluster closes the links. */
  public static FaultyCluster of(int size, Path directory, Links links, long seed)
      throws IOException {
    FaultyCluster cluster = new FaultyCluster(LocalCluster.of(size, directory), links, seed);
    try {
      links.connect(cluster.nodes);
    } catch (IOException | RuntimeException | Error failed) {
      cluster.close();
      throw failed;
    }
    return cluster;
  }

  public static FaultyCluster started(int size, Path directory, long seed) throws IOException {
    FaultyCluster cluster = of(size, directory, seed);
    cluster.start();
    return cluster;
  }

  /** Starts the nodes. On hosts they trust nobody, so the test's certificate gets a user. */
  public void start() throws IOException {
    try {
      local.startAll();
      if (links instanceof HostLinks) {
        local.addAdministrator();
      }
    } catch (IOException | RuntimeException | Error failed) {
      close();
      throw failed;
    }
  }

  /** Call before the start. Prepares every node, also those that join later. */
  public void prepareEach(Preparation preparation) throws Exception {
    preparations.add(preparation);
    for (TestNodeProcess node : nodes) {
      preparation.of(node);
    }
  }

  /** Call before the start. Gives every node its own file system. */
  public void useDiskImages() throws Exception {
    if (disks.isEmpty()) {
      prepareEach(node -> {
        DiskImage disk = DiskImage.behind(node.data, DISK_MEBIBYTES);
        closing.addFirst(disk);
        disks.put(node.id, disk);
      });
    }
  }

  public DiskImage disk(TestNodeProcess node) {
    return Objects.requireNonNull(disks.get(node.id), "useDiskImages() before the start");
  }

  /** A new node id. */
  public String newName() {
    return "n" + ++names;
  }

  /** Creates a node that joins when it starts. It may have the id of a removed member. */
  public TestNodeProcess joiner(String id) throws Exception {
    Path place = Files.createTempDirectory(local.directory, id + "-");
    TestNodeProcess joiner = local.layOut(id, place);
    links.connect(joiner, asked(), () -> nodes);
    for (Preparation preparation : preparations) {
      preparation.of(joiner);
    }
    return joiner;
  }

  /** Adds an observer, and waits until it serves clients. */
  public TestNodeProcess observer(String id) throws Exception {
    TestNodeProcess observer = joiner(id).argument("--join-as", "observer").start();
    observer.awaitReady(READY);
    others.add(observer);
    return observer;
  }

  /** Returns {@code count} random candidates in random order. */
  public List<TestNodeProcess> some(int count, List<TestNodeProcess> candidates) {
    List<TestNodeProcess> shuffled = new ArrayList<>(candidates);
    Collections.shuffle(shuffled, random);
    return List.copyOf(shuffled.subList(0, count));
  }

  /** All nodes that clients use now. */
  public List<TestNodeProcess> asked() {
    List<TestNodeProcess> asked = new ArrayList<>(nodes);
    asked.addAll(others);
    return asked;
  }

  public void awaitReady() {
    asked().forEach(node -> node.awaitReady(READY));
  }

  public TestNodeProcess leader() {
    return local.leader();
  }

  /** The proxy for messages from the first node to the second. On loopback only. */
  public LinkProxy proxy(TestNodeProcess from, TestNodeProcess to) {
    if (links instanceof ProxyLinks proxies) {
      return proxies.proxy(from, to);
    }
    Tools.skip("needs nodes on loopback, behind proxies");
    throw new AssertionError("skipped");
  }

  /** The network namespaces of the nodes; only if each node has one. */
  public HostLinks hosts() {
    if (links instanceof HostLinks hosts) {
      return hosts;
    }
    Tools.skip("needs nodes on hosts of their own");
    throw new AssertionError("skipped");
  }

  /** See {@link Links#silence}. Messages from {@code to} still arrive. */
  public void silence(TestNodeProcess from, TestNodeProcess to) {
    links.silence(from, to);
  }

  /** Disconnects two nodes in both directions. */
  public void cut(TestNodeProcess one, TestNodeProcess other) {
    silence(one, other);
    silence(other, one);
  }

  /** Disconnects the nodes of {@code side} from all others. */
  public void split(List<TestNodeProcess> side, List<TestNodeProcess> other) {
    for (TestNodeProcess one : side) {
      for (TestNodeProcess far : other) {
        cut(one, far);
      }
    }
  }

  /** Delays all messages to {@code late}. */
  public void delayInto(TestNodeProcess late, long millis) {
    for (TestNodeProcess from : asked()) {
      if (from != late) {
        proxy(from, late).delay(Way.TO_TARGET, millis, millis);
      }
    }
  }

  /** Repairs all links. */
  public void healLinks() {
    links.heal();
  }

  public String logs() {
    return asked().stream()
        .map(node -> "--- " + node.id + "\n" + node.logTail())
        .collect(Collectors.joining("\n"));
  }

  @Override
  public void close() {
    try {
      for (TestNodeProcess node : asked()) {
        if (node.alive()) {
          node.signal("CONT");
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      try {
        local.close();
      } finally {
        closing.forEach(FaultyCluster::close);
        close(links);
      }
    }
  }

  private static void close(AutoCloseable part) {
    try {
      part.close();
    } catch (Exception e) {
      throw new IllegalStateException(part + " cannot be closed", e);
    }
  }
}
