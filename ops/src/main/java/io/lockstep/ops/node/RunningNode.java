package io.lockstep.ops.node;

import io.lockstep.frontend.port.HttpService;
import io.lockstep.kv.command.AppliedResult;
import io.lockstep.raft.RaftStatus;
import io.lockstep.raft.TransferCause;
import io.lockstep.raft.node.RaftNode;
import io.lockstep.raft.peer.PeerTransport;
import io.lockstep.raft.storage.DataDirectory;
import io.lockstep.service.Coordinator;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import org.jspecify.annotations.Nullable;

/** The parts of a running node that {@link NodeProcess} uses. */
record RunningNode(
    Vertx vertx,
    DataDirectory directory,
    PeerTransport transport,
    NodeThreads loops,
    RaftNode<AppliedResult> raft,
    HttpService http,
    Coordinator coordinator,
    @Nullable AuditFile audit,
    PeriodicChecks checks)
    implements NodeStop.Parts {
  @Override
  public RaftStatus status() {
    return raft.status();
  }

  @Override
  public void transferLeadership() {
    raft.transferLeadership(null, TransferCause.STOPPING);
  }

  @Override
  public Future<?> handOverClients(long millisMax) {
    return http.handOverClients(millisMax);
  }

  @Override
  public Future<?> closeClients(long announceMillisMax) {
    return http.close(announceMillisMax);
  }

  @Override
  public Future<?> closeLog() {
    Promise<Void> closed = Promise.promise();
    raft.stop(closed::complete);
    return closed.future();
  }

  @Override
  public Future<?> closePeers() {
    return transport.close();
  }
}
