package io.lockstep.ops.node;

import io.lockstep.http.HttpService;
import io.lockstep.ops.config.ErrorMessage;
import io.lockstep.ops.config.ExitCode;
import io.lockstep.ops.config.NodeConfig;
import io.lockstep.ops.config.StartupException;
import io.lockstep.ops.testkit.TestControl;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.RaftStatus;
import io.lockstep.raft.TransferCause;
import io.lockstep.raft.peer.RejectionReason;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.SortedMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts and stops the node of this process. The methods block: only the main thread and the
 * shutdown hook may call them.
 */
public final class NodeProcess {
  private static final Logger LOG = LoggerFactory.getLogger(NodeProcess.class);
  private static final long POLL_MILLIS = 10;
  private static final long TRANSFER_MILLIS_MAX = 1_500;

  /** The hand-over of the clients leaves this part of the stop timeout to the other steps. */
  private static final long OTHER_STEPS_MILLIS = 2_000;

  private static final long CLOSE_MILLIS_MAX = 1_500;
  private static final Duration AUDIT_WAIT_MAX = Duration.ofMillis(500);

  private final NodeConfig config;
  private final CountDownLatch ended = new CountDownLatch(1);
  private final ServiceStatus service = new ServiceStatus();
  private volatile @Nullable RunningNode running;
  private volatile boolean stopping;

  private NodeProcess(NodeConfig config) {
    this.config = config;
  }

  /** Runs a node until SIGTERM or SIGINT, which may arrive during the start. */
  public static ExitCode run(NodeConfig config) throws StartupException, InterruptedException {
    NodeProcess process = new NodeProcess(config);
    TestControl control = TestControl.connect(config, System.getenv(TestControl.VARIABLE));
    Thread stop = new Thread(process::stopAndWriteLog, "stop");
    Thread.setDefaultUncaughtExceptionHandler(process::printUncaught);
    Runtime.getRuntime().addShutdownHook(stop);
    HangupSignal.reloadUnlessAtTerminal(process::reload);
    process.service.report(System.getenv("NOTIFY_SOCKET"));
    writeUrlFile(config, System.getenv("LOCKSTEP_URL_FILE"));
    try {
      process.startUp();
    } catch (StartupException | RuntimeException failed) {
      if (isRemoved(stop)) {
        throw failed;
      }
      // A signal is already stopping the process, so do not report the failed start.
    }
    RunningNode parts = process.running;
    if (control != null && parts != null) {
      control.serve(parts.coordinator(), parts.vertx());
    } else {
      process.ended.await();
    }
    return ExitCode.OK;
  }

  /** Tells the health check of a container where this node listens. */
  private static void writeUrlFile(NodeConfig config, @Nullable String file) {
    if (file != null && !file.isBlank()) {
      try {
        Files.writeString(
            Path.of(file), (config.tls() == null ? "http://" : "https://") + config.client());
      } catch (IOException e) {
        LOG.warn(
            "cannot write LOCKSTEP_URL_FILE, so the image's health check fails: {}",
            ErrorMessage.of(e));
      }
    }
  }

  /** Removes the shutdown hook; false if it is running already. */
  private static boolean isRemoved(Thread hook) {
    try {
      return Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException shutdownInProgress) {
      return false;
    }
  }

  /**
   * Prints the exception as the JVM would, unless the JVM exits before the node is assembled. A
   * library that is still initializing then fails, for example Chronicle when it adds its shutdown
   * hook, and the stack trace would follow the line that says why the node ends.
   */
  private void printUncaught(Thread thread, Throwable failure) {
    if (running != null || !isExiting()) {
      System.err.print("Exception in thread \"" + thread.getName() + "\" ");
      failure.printStackTrace(System.err);
    }
  }

  /** The JVM refuses any change to its shutdown hooks once it has begun to exit. */
  private static boolean isExiting() {
    try {
      Runtime.getRuntime().removeShutdownHook(Thread.currentThread());
      return false;
    } catch (IllegalStateException shutdownInProgress) {
      return true;
    }
  }

  /** Starts a node and returns when it serves linearizable reads. */
  public static NodeProcess start(NodeConfig config) throws StartupException, InterruptedException {
    NodeProcess process = new NodeProcess(config);
    process.startUp();
    return process;
  }

  private void startUp() throws StartupException, InterruptedException {
    LOG.info("{} starts with the data in {}", config.id(), config.data());
    String system = System.getProperty("os.name");
    if (!"Linux".equals(system)) {
      LOG.warn("use a node on {} only for development and tests: production needs Linux", system);
    }
    BackgroundPriority.lowerCompiler();
    RunningNode parts = NodeAssembly.assemble(config, service);
    service.assembled(parts);
    running = parts;
    awaitReady(parts);
    service.ready();
    if (!stopping) {
      RaftStatus status = parts.raft().status();
      LOG.info(
          "{} is ready: clients {}, peers {}, cluster {}, leader {}",
          config.id(),
          config.client(),
          config.peer(),
          status.membership().members(),
          status.leader());
    }
  }

  /** Waits, without a timeout, until a majority of the voters confirms a read. */
  private void awaitReady(RunningNode parts) throws StartupException, InterruptedException {
    CountDownLatch ready = new CountDownLatch(1);
    ReadinessProbe probe = new ReadinessProbe(parts.raft(), parts.loops().service(), ready);
    probe.begin();
    while (!ready.await(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
      checkMembership(parts);
    }
    parts.priority().end();
  }

  private void checkMembership(RunningNode parts) throws StartupException {
    SortedMap<NodeId, RejectionReason> denials = MembershipDenials.find(parts.transport().stats());
    if (!denials.isEmpty()) {
      throw new StartupException(
          ExitCode.IDENTITY_REFUSED,
          config.id()
              + " is not accepted by its peers ("
              + MembershipDenials.text(denials)
              + "). Its data directory "
              + config.data()
              + " belongs to cluster "
              + parts.directory().identity().cluster()
              + ". The peers are in another cluster, list another storage id for this node, or have"
              + " removed it. Use the right data directory, or an empty one and --join");
    }
  }

  private void reload() {
    RunningNode parts = running;
    if (parts == null) {
      LOG.info("{} ignores SIGHUP during its start", config.id());
    } else {
      LOG.info(
          "{} has received SIGHUP, and reads its certificates and the issuer's keys again, if it"
              + " has any. Other options need a restart",
          config.id());
      parts.checks().reload();
    }
  }

  private void stopAndWriteLog() {
    stop();
    LogQueue.ofProcess().stop();
    ended.countDown();
  }

  /**
   * Transfers leadership, ends open requests, and closes the log. The time limits of these steps
   * add up to six seconds. Many clients take most of the stop timeout. Then waits up to half a
   * second until the audit log is written.
   */
  public void stop() {
    stopping = true;
    RunningNode parts = running;
    if (parts == null) {
      LOG.info("{} stops during startup", config.id());
    } else {
      stop(parts);
    }
  }

  private void stop(RunningNode parts) {
    LOG.info("{} stops", config.id());
    try {
      transferLeadership(parts);
      boolean follows = !parts.raft().status().isLeader();
      long handOverMillis = Math.max(0, config.clients().stopTimeoutMillis() - OTHER_STEPS_MILLIS);
      awaitQuietly(
          parts.http().handOverClients(handOverMillis), handOverMillis + 500, "client connections");
      if (follows) {
        transferLeadership(parts); // It may have become the leader in those seconds.
      }
      awaitQuietly(
          parts.http().close(),
          HttpService.ANNOUNCE_MILLIS_MAX + CLOSE_MILLIS_MAX,
          "open requests");
      CountDownLatch closed = new CountDownLatch(1);
      parts.raft().stop(closed::countDown);
      if (!closed.await(CLOSE_MILLIS_MAX, TimeUnit.MILLISECONDS)) {
        LOG.warn("the log was not closed in time; acknowledged writes are safe");
      }
      awaitQuietly(parts.transport().close(), CLOSE_MILLIS_MAX, "peer connections");
      parts.loops().stop();
      parts.directory().close();
      LOG.info("{} has stopped", config.id());
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    } catch (IOException failed) {
      LOG.warn("cannot close the data directory: {}", ErrorMessage.of(failed));
    } finally {
      parts.vertx().close();
      AuditFile audit = parts.audit();
      if (audit != null) {
        audit.close(AUDIT_WAIT_MAX);
      }
    }
  }

  private void transferLeadership(RunningNode parts) throws InterruptedException {
    RaftStatus status = parts.raft().status();
    if (!status.isLeader() || status.membership().isLone(config.id())) {
      return;
    }
    long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(TRANSFER_MILLIS_MAX);
    parts.raft().transferLeadership(null, TransferCause.STOPPING);
    while (parts.raft().status().isLeader() && System.nanoTime() - deadline < 0) {
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
    }
    if (parts.raft().status().isLeader()) {
      LOG.warn("{} could not transfer leadership: no other voter was ready in time", config.id());
    } else {
      LOG.info("{} has transferred leadership", config.id());
    }
  }

  private static void awaitQuietly(io.vertx.core.Future<?> closing, long millisMax, String what) {
    try {
      closing.await(millisMax, TimeUnit.MILLISECONDS);
    } catch (java.util.concurrent.TimeoutException | RuntimeException late) {
      LOG.warn("{} were not closed in time", what);
    }
  }
}
