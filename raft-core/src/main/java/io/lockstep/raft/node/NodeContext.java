package io.lockstep.raft.node;

import io.lockstep.raft.Input;
import java.util.function.Consumer;

/**
 * The objects that the parts of one node share.
 *
 * @param report queues an input for the core; callable from any thread
 */
record NodeContext<R>(
    NodeParts<R> parts,
    NodeFailure failure,
    SnapshotCounters snapshotCounters,
    Consumer<Input> report) {}
