package io.lockstep.ops.node;

import io.lockstep.ops.config.ErrorMessage;
import io.lockstep.ops.config.ExitCode;
import io.lockstep.ops.config.NodeConfig;
import io.lockstep.ops.config.OpenFileLimit;
import io.lockstep.ops.config.StartupException;
import io.lockstep.ops.node.NodeStop.Step;
import io.lockstep.ops.testkit.TestControl;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.RaftStatus;
import io.lockstep.raft.peer.RejectionReason;
import io.lockstep.service.Coordinator;
import io.lockstep.service.FileShortage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.zone.ZoneRulesProvider;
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

  private final NodeConfig config;
  private final CountDownLatch ended = new CountDownLatch(1);
  private final ServiceStatus service = new ServiceStatus();
  private volatile @Nullable RunningNode running;
  private volatile boolean stopping;

  /** The node serves a little before it is assembled. A stop in between waits for the latch. */
  private volatile boolean serves;

  private final CountDownLatch assemblyEnded = new CountDownLatch(1);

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
      process.startUp(/* isForTestKit= */ control != null);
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
    if (running == null) {
      ThreadLimit.exitIfCauseOf(failure);
    }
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
    process.startUp(/* isForTestKit= */ false);
    return process;
  }

  private void startUp(boolean isForTestKit) throws StartupException, InterruptedException {
    LOG.info("{} starts with the data in {}", config.id(), config.data());
    LOG.info(
        "{} has the time zone rules {}",
        config.id(),
        ZoneRulesProvider.getVersions("UTC").lastKey());
    String system = System.getProperty("os.name");
    if (!"Linux".equals(system)) {
      LOG.warn("use a node on {} only for development and tests: production needs Linux", system);
    }
    FileShortage files = OpenFileLimit.ofProcess().shortage(config.clients().connectionsMax());
    if (files != null) {
      LOG.warn("{}", files.describe(config.id()));
    }
    CompilerPriority.lower();
    RunningNode parts;
    try {
      parts = NodeAssembly.assemble(config, isForTestKit, service, () -> serves = true);
      service.assembled(parts);
      running = parts;
    } finally {
      assemblyEnded.countDown();
    }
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
    Coordinator coordinator = parts.coordinator();
    ReadinessProbe probe =
        new ReadinessProbe(
            parts.raft(),
            () -> coordinator.isSettingUp() || !coordinator.recovery().isDone(),
            parts.loops().service(),
            ready);
    probe.begin();
    while (!ready.await(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
      checkMembership(parts);
    }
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
    NodeStop steps = newStop();
    stop(steps);
    LogQueue output = LogQueue.ofProcess();
    output.setMaxFlushTime((int) Math.max(1, steps.millisFor(Step.OUTPUT))); // 0 has no limit.
    output.stop();
    ended.countDown();
  }

  private NodeStop newStop() {
    return new NodeStop(
        config.clients().stopTimeoutMillis(), System::nanoTime, TimeUnit.MILLISECONDS::sleep);
  }

  /** Transfers leadership, ends open requests, and closes the files, within the stop timeout. */
  public void stop() {
    stop(newStop());
  }

  /** Returns null if the node has served nobody, or if its start has failed. */
  private @Nullable RunningNode partsToStop(NodeStop steps) {
    try {
      long millis = serves ? steps.millisFor(Step.ASSEMBLY) : 0;
      boolean _ = assemblyEnded.await(millis, TimeUnit.MILLISECONDS);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
    return running;
  }

  private void stop(NodeStop steps) {
    stopping = true;
    RunningNode parts = partsToStop(steps);
    if (parts == null) {
      LOG.info("{} stops during startup", config.id());
      return;
    }
    LOG.info("{} stops", config.id());
    try {
      steps.run(parts);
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
        audit.close(Duration.ofMillis(steps.millisFor(Step.AUDIT)));
      }
    }
  }
}
