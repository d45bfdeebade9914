package io.lockstep.ops.node;

import io.lockstep.kv.KvStateMachine;
import io.lockstep.ops.config.NodeConfig;
import io.lockstep.raft.RaftOptions;
import io.lockstep.raft.peer.PeerTransport;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The checks that a running node repeats. Files are read and written on worker threads. */
final class PeriodicChecks {
  private static final Logger LOG = LoggerFactory.getLogger(PeriodicChecks.class);
  private static final long KEYS_PERIOD_MILLIS = 60_000;

  private final Vertx vertx;

  /** Runs the work on files one at a time, from whichever thread it was requested. */
  private final Context context;

  private final List<Runnable> reloads = new CopyOnWriteArrayList<>();

  PeriodicChecks(Vertx vertx) {
    this.vertx = vertx;
    this.context = vertx.getOrCreateContext();
  }

  /** Loads renewed certificates, and warns before one expires. */
  void certificates(NodeCertificates certificates) {
    reloadEvery(
        NodeCertificates.PERIOD_MILLIS,
        () -> onWorker("cannot check the certificates", certificates::check));
  }

  /** Reads the public keys of the token issuer again. */
  void tokenIssuer(JwtVerifier tokens) {
    reloadEvery(JwtVerifier.PERIOD_MILLIS, tokens::refresh);
  }

  /** Reads the passwords and the principal for SASL again. */
  void saslSecrets(JaasSecrets secrets) {
    reloadEvery(
        NodeCertificates.PERIOD_MILLIS,
        () -> onWorker("cannot read the JAAS file", secrets::reload));
  }

  private void reloadEvery(long millis, Runnable reload) {
    reloads.add(reload);
    vertx.setPeriodic(millis, id -> reload.run());
  }

  /** Reads the certificates, the JAAS file and the issuer's keys now. Any thread may call this. */
  void reload() {
    context.runOnContext(turn -> reloads.forEach(Runnable::run));
  }

  /** Creates a new key for signing grants when the current one is old. */
  void signingKeys(SigningKeys keys, KvStateMachine machine, NodeConfig config) {
    vertx.setPeriodic(
        KEYS_PERIOD_MILLIS,
        id -> {
          if (keys.due(machine.view(), config.id())) {
            onWorker("cannot create a new key for signing grants", keys::renew);
          }
        });
  }

  /** Warns of slow links and of a heap that is too small for the quota. */
  void limits(
      PeerTransport transport, KvStateMachine machine, NodeConfig config, RaftOptions options) {
    RoundTripWarning roundTrips = new RoundTripWarning(config.timing(), options);
    vertx.setPeriodic(
        RoundTripWarning.PERIOD_MILLIS,
        id -> {
          var links = new TreeMap<>(transport.stats().links());
          // On a full link the round trip includes a queue, which another timing would not shorten.
          links.keySet().removeIf(peer -> transport.fullLink(peer) != null);
          roundTrips.check(links);
        });
    QuotaWarning quota = new QuotaWarning(Runtime.getRuntime().maxMemory());
    vertx.setPeriodic(
        QuotaWarning.PERIOD_MILLIS, id -> quota.check(machine.view().limits().quotaBytes()));
  }

  /** Warns of log lines that were dropped. */
  void log(LogQueue log) {
    DroppedLinesWarning dropped = new DroppedLinesWarning(log);
    vertx.setPeriodic(DroppedLinesWarning.PERIOD_MILLIS, id -> dropped.check());
  }

  @FunctionalInterface
  private interface Check {
    void run() throws Exception;
  }

  private void onWorker(String failure, Check check) {
    Callable<Boolean> task =
        () -> {
          check.run();
          return true;
        };
    unlessClosing(
        () -> context.executeBlocking(task).onFailure(cause -> LOG.error(failure, cause)));
  }

  /**
   * Passes work to a worker. While Vert.x closes, a timer can fire after the workers have ended.
   */
  static void unlessClosing(Runnable submit) {
    try {
      submit.run();
    } catch (RejectedExecutionException ignored) {
      // The node has stopped, so nobody needs the result.
    }
  }
}
