package io.lockstep.junit;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lockstep.client.Grant;
import io.lockstep.client.Lockstep;
import io.lockstep.client.LockstepException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.Proxy;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A cluster of one node for tests. The node runs as a process of its own, on free loopback ports
 * and with a temporary data directory.
 *
 * <p>An installed server comes first: in the folder that the system property {@code lockstep.home}
 * or the variable {@code LOCKSTEP_HOME} names, or on the {@code PATH}. Without one, the node runs
 * from the jar on which this library depends. It needs Java 25, but the test may run on Java 17.
 * {@code LOCKSTEP_JAVA_HOME} names a Java for the jar if the search finds none.
 *
 * <p>If the system property {@code lockstep.stallThreshold} has a duration such as {@code 5s}, the
 * node gets it as {@code --stall-threshold}, and {@link #close} fails if the node has logged a
 * stall.
 */
public final class LockstepNode implements AutoCloseable {
  /** The first start of an installation creates its class cache, or even builds a checkout. */
  private static final Duration START_TIMEOUT = Duration.ofMinutes(5);

  private static final int PORT_TAKEN = 72;
  private static final int PORT_ATTEMPTS = 5;

  /** The launcher reads these. Other LOCKSTEP_ variables would set options of the node. */
  private static final Set<String> INHERITED =
      Set.of("LOCKSTEP_CACHE", "LOCKSTEP_HEAP", "LOCKSTEP_JAVA_OPTS", "LOCKSTEP_LOG_LEVEL");

  /** A value that appears after the first use of the kit is the stub of a test. */
  private static final boolean HAD_OTHER_CLUSTER = namesOtherCluster(System.getenv());

  private final String stallThreshold = System.getProperty("lockstep.stallThreshold", "");
  private final Path directory;
  private final String endpoint;
  private final @Nullable String zooKeeper;
  private final Process process;
  private final Reaper reaper;
  final Control control;
  private final Thread shutdownHook = new Thread(this::destroy, "lockstep-node-shutdown");

  private LockstepNode(@Nullable Path launcher, List<String> options) throws IOException {
    String client;
    String peer;
    InetAddress loopback = InetAddress.getByAddress(new byte[] {127, 0, 0, 1});
    control = new Control(loopback);
    try (ServerSocket first = new ServerSocket(0, 1, loopback);
        ServerSocket second = new ServerSocket(0, 1, loopback);
        ServerSocket third = new ServerSocket(0, 1, loopback)) {
      client = "127.0.0.1:" + first.getLocalPort();
      peer = "127.0.0.1:" + second.getLocalPort();
      zooKeeper = zooKeeperAddress(options, "127.0.0.1:" + third.getLocalPort());
    }
    endpoint = "http://" + client;
    ProcessBuilder builder = new ProcessBuilder().redirectErrorStream(true);
    Map<String, String> environment = builder.environment();
    environment
        .keySet()
        .removeIf(name -> name.startsWith("LOCKSTEP_") && !INHERITED.contains(name));
    environment.put("LOCKSTEP_TEST_CONTROL", String.valueOf(control.port()));
    environment.putIfAbsent("LOCKSTEP_HEAP", "256m");
    if (!stallThreshold.isEmpty()) {
      environment.put("LOCKSTEP_STALL_THRESHOLD", stallThreshold);
    }
    if (zooKeeper != null) {
      environment.put("LOCKSTEP_ZOOKEEPER", zooKeeper);
    }
    List<String> command = builder.command();
    command.addAll(
        launcher == null ? ServerJar.command(environment) : List.of(launcher.toString()));
    directory = Files.createTempDirectory("lockstep-node");
    command.addAll(List.of("node", "--id=n1", "--data=" + directory.resolve("data")));
    command.addAll(List.of("--client=" + client, "--peer=" + peer, "--cluster=n1=" + peer));
    command.addAll(options);
    process = builder.redirectOutput(directory.resolve("log").toFile()).start();
    try {
      reaper = new Reaper(process, directory);
    } catch (IOException e) {
      process.destroyForcibly();
      throw e;
    }
    Runtime.getRuntime().addShutdownHook(shutdownHook);
  }

  /** The caller's own address comes first. Returns null if a file may have one. */
  private static @Nullable String zooKeeperAddress(List<String> options, String free) {
    List<String> words = options.stream().flatMap(word -> Stream.of(word.split("=", 2))).toList();
    int own = words.indexOf("--zookeeper") + 1;
    if (own > 0 && own < words.size()) {
      return words.get(own);
    }
    return words.contains("--config") ? null : free;
  }

  /**
   * Starts a node and returns when it has granted a lock.
   *
   * @param options more options of {@code lockstep node}, such as {@code --quota-mib=16}, but not
   *     those for its id, addresses, data directory or TLS
   * @throws IllegalStateException if LOCKSTEP_ENDPOINTS was set before the first use of the kit, if
   *     the server or its Java is missing, or if the node does not become ready
   */
  public static LockstepNode start(String... options) {
    refuseOtherCluster();
    Path launcher = Installation.launcher(System.getProperty("lockstep.home"), System.getenv());
    for (int attempt = 1; ; attempt++) {
      LockstepNode node;
      try {
        node = new LockstepNode(launcher, List.of(options));
      } catch (IOException e) {
        throw new UncheckedIOException(
            "cannot run " + (launcher == null ? "the jar" : launcher), e);
      }
      if (node.awaitReady() && node.grantsLock()) {
        return node;
      }
      // Another process can take a free port before the node listens on it.
      boolean portTaken = !node.process.isAlive() && node.process.exitValue() == PORT_TAKEN;
      String log = node.log();
      node.close();
      if (!portTaken || attempt == PORT_ATTEMPTS) {
        throw new IllegalStateException("the Lockstep node did not become ready. Its log:\n" + log);
      }
    }
  }

  /** A test could pass the value to a client, and so change the cluster that it names. */
  static void refuseOtherCluster() {
    if (HAD_OTHER_CLUSTER) {
      throw new IllegalStateException(
          "LOCKSTEP_ENDPOINTS was set before the test kit began, so a test could change that"
              + " cluster. Run the tests without it, as in: env -u LOCKSTEP_ENDPOINTS mvn test");
    }
  }

  /** The kit of a parent process lists the nodes to which it may have pointed the variable. */
  private static boolean namesOtherCluster(Map<String, String> environment) {
    String value = environment.getOrDefault("LOCKSTEP_ENDPOINTS", "").strip();
    String testNodes = environment.getOrDefault("_LOCKSTEP_TEST_NODES", "");
    return !value.isEmpty() && !List.of(testNodes.split(" ", -1)).contains(value);
  }

  /** Returns the URL for clients, such as {@code http://127.0.0.1:41234}. */
  public String endpoint() {
    return endpoint;
  }

  /** Returns the URL for etcd's clients. The node serves gRPC at the port of its own API. */
  public String etcdEndpoint() {
    return endpoint;
  }

  /**
   * Returns the address for ZooKeeper's clients, such as {@code 127.0.0.1:41235}.
   *
   * @throws IllegalStateException if a file of {@code --config} decides on that address
   */
  public String zooKeeperConnectString() {
    if (zooKeeper == null) {
      throw new IllegalStateException("the node has --config: also give it --zookeeper=HOST:PORT");
    }
    return zooKeeper;
  }

  /**
   * Deletes all keys, leases, grants, waiters, periods, jobs, latches, groups and persistent
   * znodes. Clients stay connected, and lose their grants. Tokens, sequences and fences keep
   * counting.
   */
  public void clear() {
    control.send("clear");
  }

  /** Returns new controls for faults, with a link of their own. The caller closes them. */
  public LockstepFaults faults() {
    return new LockstepFaults(this, () -> "");
  }

  /** Returns a new client of this node, which the caller closes. It ignores the environment. */
  public Lockstep connect() {
    return Lockstep.builder().environment(Map.of()).withoutLogging().endpoints(endpoint).build();
  }

  /** Returns everything that the node has logged so far. */
  public String log() {
    try {
      return new String(Files.readAllBytes(directory.resolve("log")), UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Kills the node and deletes its data. A second call has no effect. */
  @Override
  public void close() {
    try {
      checkLog();
    } finally {
      destroy();
      removeShutdownHook();
    }
  }

  void checkLog() {
    if (!stallThreshold.isEmpty()) {
      failAt("thread stalled for ");
    }
    if (Boolean.getBoolean("lockstep.failOnError")) {
      failAt("Z ERROR ");
    }
  }

  private void failAt(String text) {
    String log = Files.exists(directory) ? log() : "";
    int found = log.indexOf(text);
    if (found >= 0) {
      throw new AssertionError(
          "the Lockstep node logged: " + log.substring(log.lastIndexOf('\n', found) + 1));
    }
  }

  void removeShutdownHook() {
    try {
      Runtime.getRuntime().removeShutdownHook(shutdownHook);
    } catch (IllegalStateException ignored) {
      // The JVM is already shutting down.
    }
  }

  private boolean awaitReady() {
    long deadline = System.nanoTime() + START_TIMEOUT.toNanos();
    try {
      while (!process.waitFor(50, TimeUnit.MILLISECONDS) && System.nanoTime() - deadline < 0) {
        if (isReady()) {
          return true;
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return false;
  }

  /**
   * On a busy machine, the first acquire of a cold node and client can outlast a test's timeout.
   */
  private boolean grantsLock() {
    try (Lockstep client =
        Lockstep.builder()
            .environment(Map.of())
            .withoutLogging()
            .endpoints(endpoint)
            .timeout(START_TIMEOUT)
            .build()) {
      client.lock("lockstep-test-kit").ttl(START_TIMEOUT).tryAcquire().ifPresent(Grant::close);
      return true;
    } catch (LockstepException e) {
      return e.status() > 0; // The caller's options may forbid the lock.
    }
  }

  private boolean isReady() {
    try {
      HttpURLConnection probe =
          (HttpURLConnection)
              URI.create(endpoint + "/readyz").toURL().openConnection(Proxy.NO_PROXY);
      probe.setConnectTimeout(2_000);
      probe.setReadTimeout(2_000);
      try {
        return probe.getResponseCode() == 200;
      } finally {
        probe.disconnect();
      }
    } catch (IOException notListeningYet) {
      return false;
    }
  }

  private void destroy() {
    reaper.dismiss();
    process.descendants().forEach(ProcessHandle::destroyForcibly);
    process.destroyForcibly().onExit().join();
    control.close();
    if (!Files.exists(directory)) {
      return;
    }
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.deleteIfExists(file);
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot delete " + directory, e);
    }
  }
}
