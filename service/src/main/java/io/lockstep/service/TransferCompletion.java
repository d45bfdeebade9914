package io.lockstep.service;

import io.lockstep.raft.NodeId;
import org.jspecify.annotations.Nullable;

/** Receives the outcome of a leadership transfer: one call, on any thread. Must not block. */
@FunctionalInterface
public interface TransferCompletion {
  /** Reports the new leader; null if there is none by the deadline. */
  void answered(@Nullable NodeId leader);
}
