package io.lockstep.ops.node;

import io.lockstep.kv.KvStateMachine;
import io.lockstep.ops.config.NodeConfig;
import io.lockstep.raft.RaftOptions;
import io.lockstep.raft.peer.PeerTransport;
import io.vertx.core.Vertx;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The checks that a running node repeats. Files are read and written on worker threads. */
final class PeriodicChecks {
  private static final Logger LOG = LoggerFactory.getLogger(PeriodicChecks.class);
  private static final long KEYS_PERIOD_MILLIS = 60_000;

  private final Vertx vertx;

  PeriodicChecks(Vertx vertx) {
    this.vertx = vertx;
  }

  /** Loads renewed certificates, and warns before one expires. */
  void certificates(NodeCertificates certificates) {
    vertx.setPeriodic(
        NodeCertificates.PERIOD_MILLIS,
        id -> onWorker("cannot check the certificates", certificates::check));
  }

  /** Reads the public keys of the token issuer again. */
  void tokenIssuer(JwtVerifier tokens) {
    vertx.setPeriodic(JwtVerifier.PERIOD_MILLIS, id -> tokens.refresh());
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
        RoundTripWarning.PERIOD_MILLIS, id -> roundTrips.check(transport.stats().links()));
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
    vertx
        .executeBlocking(
            () -> {
              check.run();
              return true;
            })
        .onFailure(cause -> LOG.error(failure, cause));
  }
}
