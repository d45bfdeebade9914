package io.lockstep.ops.node;

import io.lockstep.kv.access.AccessState;
import io.lockstep.kv.apply.State;

/**
 * The initial state of a new cluster.
 *
 * @param term the highest known term of the old cluster
 * @param committedRevision the last revision that the old cluster certainly committed
 */
public record RecoveredState(State state, long term, long committedRevision) {
  /** Returns this state without user tokens, because some may have been revoked since. */
  public RecoveredState withoutTokens() {
    AccessState access = state.access();
    return new RecoveredState(
        state.with(access.with(access.table().withoutTokens())), term, committedRevision);
  }
}
