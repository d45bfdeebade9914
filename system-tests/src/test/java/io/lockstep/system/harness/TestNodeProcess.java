package io.lockstep.system.harness;

import io.lockstep.ops.stall.Stalls;
import io.lockstep.system.harness.hosts.NetworkHost;
import io.lockstep.testing.LoggedErrors;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A node process, started with the launcher. */
public final class TestNodeProcess {
  private static final String REASON_OF_END = " ERROR .* (does not start|stops at once): ";

  public final String id;
  public final int clientPort;
  public final int peerPort;
  public final Path data;
  public final Path log;
  private final Map<String, String> environment = new TreeMap<>();
  private final List<String> extraArguments = new ArrayList<>();
  private Supplier<String> accounts = this::account;
  private String cluster = "";
  private @Nullable NetworkHost host;
  private Launcher.@Nullable Version release;
  private String address = "127.0.0.1";
  private int zookeeperPort;
  private boolean onAllAddresses;
  private int openFilesMax;
  private String zookeeperOption = "--zookeeper";
  private boolean tls;
  private boolean defaultAuthMode;
  private boolean turnsJudgedByTest;
  private boolean inheritsOptions = true;
  private volatile Process process;

  /** Whether the test expects the process to end, or has seen its end. */
  private volatile boolean endKnown;

  /** Whether the test has waited for an end without a signal, and so judges its reason. */
  private volatile boolean awaitedOwnEnd;

  private final long created = LoggedErrors.OF_THIS_JVM.now();

  public TestNodeProcess(String id, int clientPort, int peerPort, Path directory) {
    this.id = id;
    this.clientPort = clientPort;
    this.peerPort = peerPort;
    this.data = directory.resolve(id);
    this.log = directory.resolve(id + ".log");
  }

  public void cluster(String text) {
    cluster = text;
  }

  /** Makes this node the only founder of its cluster. */
  public TestNodeProcess alone() {
    cluster(id + "=" + address + ":" + peerPort);
    return this;
  }

  public String cluster() {
    return cluster;
  }

  /** Sets the supplier of a report on all nodes, shown if this node does not become ready. */
  public void accounts(Supplier<String> ofAll) {
    accounts = ofAll;
  }

  public TestNodeProcess argument(String name, String value) {
    extraArguments.add(name);
    extraArguments.add(value);
    return this;
  }

  /** Lowers the stall threshold for a test that judges the {@link LongTurns} itself. */
  public void reportTurnsAbove(String threshold) {
    turnsJudgedByTest = true;
    environment(Stalls.VARIABLE, threshold);
  }

  public TestNodeProcess environment(String name, String value) {
    environment.put(name, value);
    return this;
  }

  /** Call before the start. Sets the hard limit, because the JVM raises the soft one to it. */
  public TestNodeProcess openFilesAtMost(int count) {
    openFilesMax = count;
    return this;
  }

  /** Keeps the {@code LOCKSTEP_} variables of this process from setting options of the node. */
  TestNodeProcess ignoreInheritedOptions() {
    inheritsOptions = false;
    return environment(Stalls.VARIABLE, Stalls.THRESHOLD);
  }

  /** Call before the start. Runs the node on this host, with the TLS files in this directory. */
  public TestNodeProcess on(NetworkHost own, Path files) {
    host = own;
    return at(own.address(), files)
        .argument("--client-url", "https://" + own.name() + ".example:" + clientPort)
        .argument("--peer-address", own.name() + ".example:" + peerPort);
  }

  /** Sets the release that the next start runs; null for this version. */
  public TestNodeProcess release(Launcher.@Nullable Version next) {
    release = next;
    return this;
  }

  /**
   * Call before the start. Uses another address, with the TLS files in this directory. A cluster
   * that this node founds has the mode {@code off}, unless {@link #withDefaultAuthMode} is called.
   */
  public TestNodeProcess at(String other, Path files) {
    address = other;
    tls = true;
    return argument("--tls", files.toString());
  }

  /** Call before the start. Also with TLS, a new cluster then enforces permissions. */
  public TestNodeProcess withDefaultAuthMode() {
    defaultAuthMode = true;
    return this;
  }

  /** Sets whether the ports for clients listen on all addresses from the next start on. */
  public TestNodeProcess onAllAddresses(boolean all) {
    onAllAddresses = all;
    return this;
  }

  /** Call before the start. Serves ZooKeeper's protocol on a free port. */
  public TestNodeProcess withZooKeeper() {
    zookeeperPort = LocalCluster.freePorts(1).getFirst();
    return this;
  }

  /** The port for ZooKeeper's clients, after {@link #withZooKeeper}. */
  public int zookeeperPort() {
    return zookeeperPort;
  }

  /** The host and port for ZooKeeper's clients, after {@link #withZooKeeper}. */
  public String zookeeperAddress() {
    return uri("").getHost() + ":" + zookeeperPort;
  }

  public URI uri(String path) {
    String current = host == null ? address : host.address(); // A host may move.
    return URI.create((tls ? "https://" : "http://") + current + ":" + clientPort + path);
  }

  /** Starts the process without waiting for it. */
  public TestNodeProcess start() throws IOException {
    start(ProcessBuilder.Redirect.appendTo(log.toFile()));
    return this;
  }

  /** As {@link #start()}, for a test that handles the log and the end of the process itself. */
  public Process start(ProcessBuilder.Redirect output) throws IOException {
    String listen = host == null ? address + ":" : "0.0.0.0:";
    String forClients = onAllAddresses ? "0.0.0.0:" : listen;
    List<String> command =
        new ArrayList<>(
            List.of(
                "node",
                "--id",
                id,
                "--data",
                data.toString(),
                "--client",
                forClients + clientPort,
                "--peer",
                listen + peerPort));
    if (!cluster.isEmpty()) {
      command.addAll(List.of("--cluster", cluster));
    }
    if (zookeeperPort != 0) {
      command.addAll(List.of(zookeeperOption, forClients + zookeeperPort));
    }
    command.addAll(extraArguments);
    ProcessBuilder builder = release == null ? Launcher.command(command) : release.command(command);
    if (openFilesMax > 0) {
      List<String> limited = new ArrayList<>(List.of("prlimit", "--nofile=" + openFilesMax));
      limited.addAll(builder.command());
      builder.command(limited);
    }
    if (host != null) {
      builder.command(host.command(builder.command()));
    }
    if (!inheritsOptions) {
      builder.environment().keySet().removeIf(name -> name.matches("LOCKSTEP_(?!CACHE$).*"));
    }
    // A new node fills two segments with zeros. Large ones would delay the fsync of other tests.
    builder.environment().put("LOCKSTEP_SEGMENT_MIB", "12");
    if (tls && !defaultAuthMode && release == null && !cluster.isEmpty()) {
      builder.environment().put("LOCKSTEP_INITIAL_AUTH_MODE", "off");
    }
    builder.environment().putAll(environment);
    builder.redirectOutput(output);
    endKnown = false;
    process = builder.start();
    return process;
  }

  public boolean alive() {
    return process != null && process.isAlive();
  }

  public long pid() {
    return process.pid();
  }

  /**
   * Kills the process. Fails if it had already ended, because the test would then prove nothing.
   */
  public void kill9() throws InterruptedException {
    if (endedUnnoticed()) {
      throw new AssertionError(id + " ended by itself, " + process.exitValue() + "\n" + logTail());
    }
    endKnown = true;
    process.destroyForcibly();
    if (!process.waitFor(10, TimeUnit.SECONDS)) {
      throw new AssertionError(id + " survived kill -9");
    }
    checkLog();
  }

  public void signal(String name) throws IOException, InterruptedException {
    endKnown |= !name.equals("STOP") && !name.equals("CONT");
    Process kill = new ProcessBuilder("kill", "-" + name, Long.toString(pid())).inheritIO().start();
    if (kill.waitFor() != 0) {
      throw new AssertionError("kill -" + name + " " + id + " failed");
    }
  }

  /**
   * Waits until the process ends, and returns its status. After a signal to stop, all time counts
   * against the timeout; otherwise only the time in which the process is idle.
   */
  public int awaitExit(Duration atMost) throws InterruptedException {
    awaitedOwnEnd |= !endKnown;
    boolean ended =
        endKnown
            ? process.waitFor(atMost.toMillis(), TimeUnit.MILLISECONDS)
            : ProgressWait.until(process, atMost, () -> !alive());
    if (!ended) {
      throw new AssertionError(id + " is still running after " + atMost + "\n" + logTail());
    }
    endKnown = true;
    checkLog();
    return process.exitValue();
  }

  /** Fails the test if the node has logged a stall or an unexpected error in any of its runs. */
  void checkLog() {
    try {
      String text = logText();
      LoggedErrors.OF_THIS_JVM.checkLog(
          id, awaitedOwnEnd ? text.replaceAll(REASON_OF_END, "") : text, created);
      if (turnsJudgedByTest) {
        return;
      }
      // libfaketime shifts the CPU clocks of threads too, so a jump looks like a turn of an hour.
      // A real stall is reported after seconds.
      boolean clockJumps = environment.containsKey("FAKETIME_TIMESTAMP_FILE");
      Stalls.assertNone(
          id, clockJumps ? text.replaceAll("thread stalled for \\d{7,} ms", "clock jump") : text);
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }

  /** Whether the process ended unexpectedly. */
  boolean endedUnnoticed() {
    return process != null && !process.isAlive() && !endKnown;
  }

  /** Waits until the node is ready, as long as it {@linkplain ProgressWait makes progress}. */
  public void awaitReady(Duration idleMax) {
    if (!awaitReadyOrEnd(idleMax)) {
      throw new AssertionError(id + " ended\n" + logTail());
    }
  }

  /** Waits until the node is ready or has ended. Returns whether it is ready. */
  public boolean awaitReadyOrEnd(Duration idleMax) {
    if (process != null && !ProgressWait.until(process, idleMax, () -> !alive() || isReady())) {
      throw new AssertionError(id + " makes no progress towards being ready\n" + accounts.get());
    }
    endKnown |= !alive();
    awaitedOwnEnd |= !alive();
    return alive();
  }

  private boolean isReady() {
    return Http.get(uri("/readyz"), Duration.ofSeconds(1)).status() == 200;
  }

  /** The status, the last log lines and the stack traces of this node. */
  String account() {
    if (!alive()) {
      return id + " does not run\n" + logTail();
    }
    Duration patience = Duration.ofSeconds(1);
    String text =
        id
            + " says "
            + Http.get(uri("/readyz?verbose"), patience).body()
            + Http.get(uri("/v1/cluster?verbose"), patience).body()
            + "\n"
            + logTail();
    return text + "\n" + threads();
  }

  private String threads() {
    try {
      Process jcmd =
          new ProcessBuilder(
                  Path.of(System.getProperty("java.home"), "bin", "jcmd").toString(),
                  Long.toString(pid()),
                  "Thread.print")
              .redirectErrorStream(true)
              .start();
      if (!jcmd.waitFor(10, TimeUnit.SECONDS)) {
        jcmd.destroyForcibly();
        return id + " shows no threads";
      }
      return new String(jcmd.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException unknown) {
      return "(no threads: " + unknown.getMessage() + ")";
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return "(interrupted)";
    }
  }

  public String logTail() {
    try {
      List<String> lines = Files.readAllLines(log, StandardCharsets.UTF_8);
      return String.join("\n", lines.subList(Math.max(0, lines.size() - 15), lines.size()));
    } catch (IOException unreadable) {
      return "(no log: " + unreadable.getMessage() + ")";
    }
  }

  public String logText() throws IOException {
    return Files.exists(log) ? new String(Files.readAllBytes(log), StandardCharsets.UTF_8) : "";
  }

  /** As {@link #withZooKeeper}, but that port has no TLS even if the node has. */
  public void withPlainZooKeeper() {
    withZooKeeper().zookeeperOption = "--zookeeper-plain";
  }
}
