package io.lockstep.service;

import io.lockstep.kv.KvView;
import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.AuthMode;
import io.lockstep.raft.MemberInfo;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.node.Loop;
import io.lockstep.raft.node.NodeClock;
import io.lockstep.raft.node.RaftHandle;
import io.lockstep.raft.spi.Transport;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The parts of a node that a {@link Coordinator} uses.
 *
 * @param startNumber identifies this run of the node
 * @param views returns the latest published state; callable from any thread
 * @param transport used only to send; received messages are passed to the coordinator
 * @param service the service loop: runs timers, waits and other work outside the common request
 *     path
 * @param nonces random numbers that cannot be predicted; callable from any thread
 * @param wallMillis the wall clock of this machine; it may jump forwards and backwards
 * @param quotaBytes the quota of a new cluster
 * @param initialAuthMode the mode of permissions of a new cluster
 * @param contacts the storage ids and addresses of the members, as far as this node knows them. The
 *     next membership change fills in those that the membership lacks. This node's own entry
 *     includes its client URL
 * @param publicKey the public key for the signatures of this node; null if it signs nothing
 * @param host data about this node's program and machine, for the other members
 * @param idRules a plain {@link IdRules}, except in tests
 */
public record CoordinatorParts(
    NodeId self,
    long startNumber,
    RaftHandle<AppliedResult> raft,
    Supplier<KvView> views,
    Transport transport,
    Loop service,
    NodeClock clock,
    LongSupplier nonces,
    LongSupplier wallMillis,
    long quotaBytes,
    AuthMode initialAuthMode,
    Supplier<List<MemberInfo>> contacts,
    Supplier<@Nullable Bytes> publicKey,
    HostInfo host,
    IdRules idRules) {}
