package io.lockstep.ops.node;

import io.lockstep.kv.access.AccessState;
import io.lockstep.kv.apply.State;
import io.lockstep.kv.command.AccessToken;
import io.lockstep.ops.config.StartupException;
import io.lockstep.raft.identity.ClusterId;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The initial state of a new cluster.
 *
 * @param term the highest known term of the old cluster
 * @param committedRevision the last revision that the old cluster certainly committed
 * @param predecessor the id of the old cluster; null if it is unknown, as in a backup
 */
public record RecoveredState(
    State state, long term, long committedRevision, @Nullable ClusterId predecessor) {
  /** Returns this state with the id of the cluster that the new one replaces. */
  public RecoveredState withPredecessor(@Nullable ClusterId replaced) {
    return new RecoveredState(state, term, committedRevision, replaced);
  }

  /** Returns this state with the users, roles, auth tokens and mode of a newer backup. */
  public RecoveredState with(BackupAccess newer) throws StartupException {
    return new RecoveredState(newer.applyTo(state), term, committedRevision, predecessor);
  }

  /** Returns this state without user tokens, because some may have been revoked since. */
  public RecoveredState withoutTokens() {
    return without(_ -> true);
  }

  /** Returns this state without the tokens that have expired by this time of the wall clock. */
  public RecoveredState withoutTokensExpiredAt(long wallMillis) {
    long saved = state.clusterTimeMillis();
    long now = saved + state.log().clock().lagMillis(wallMillis, saved);
    return without(token -> !state.access().table().isValid(token, now));
  }

  private RecoveredState without(Predicate<AccessToken> removed) {
    AccessState access = state.access();
    return new RecoveredState(
        state.with(access.with(access.table().withoutTokens(removed))),
        term,
        committedRevision,
        predecessor);
  }
}
