package io.lockstep.ops.node;

import io.lockstep.http.HttpService;
import io.lockstep.kv.command.AppliedResult;
import io.lockstep.raft.node.RaftNode;
import io.lockstep.raft.peer.PeerTransport;
import io.lockstep.raft.storage.DataDirectory;
import io.lockstep.service.Coordinator;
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
    StartupPriority priority,
    PeriodicChecks checks) {}
