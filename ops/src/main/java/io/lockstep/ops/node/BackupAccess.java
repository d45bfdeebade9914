package io.lockstep.ops.node;

import io.lockstep.kv.access.AccessTable;
import io.lockstep.kv.apply.State;
import io.lockstep.kv.command.AccessToken;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.Role;
import io.lockstep.kv.command.User;
import io.lockstep.kv.snapshot.EpochOffset;
import io.lockstep.ops.config.ExitCode;
import io.lockstep.ops.config.StartupException;
import io.lockstep.raft.NodeId;
import java.nio.file.Path;
import java.util.List;

/**
 * Who has which rights in a backup. It keeps none of the other data, so that a restore can read a
 * second backup without twice the memory.
 *
 * @param savedMillis the backup has all changes up to this time
 * @param tokenZeroMillis the wall-clock time from which the expiries of its auth tokens count
 * @param removed the members whose certificates have no rights
 */
public record BackupAccess(
    Path file, long savedMillis, AccessTable table, long tokenZeroMillis, List<NodeId> removed) {
  static BackupAccess of(Path file, State state) {
    return new BackupAccess(
        file,
        EpochOffset.savedMillis(state),
        state.access().table(),
        tokenZeroMillis(state),
        state.members().removed());
  }

  /**
   * A state without a clock does not know its age, so its auth tokens keep their remaining time.
   */
  private static long tokenZeroMillis(State state) {
    long saved =
        state.log().clock().isSet() ? EpochOffset.savedMillis(state) : System.currentTimeMillis();
    return saved - state.clusterTimeMillis() - state.access().table().stoppedMillis();
  }

  /** Returns an older state with these rights. Each auth token keeps the time of its expiry. */
  public State applyTo(State older) throws StartupException {
    if (table.version() == 0 && older.access().table().version() == 0) {
      return withRemoved(older);
    }
    if (!older.supportsUsers()) {
      throw new StartupException(
          ExitCode.USAGE,
          "the chosen backup is from a version without users, so it cannot take those of "
              + file
              + ". To restore it without users, add --with-old-access");
    }
    long index = older.appliedIndex();
    long shiftMillis = tokenZeroMillis - tokenZeroMillis(older);
    AccessTable merged =
        AccessTable.EMPTY
            .afterStop(older.access().table().stoppedMillis())
            .with(table.mode(), index);
    for (Role role : table.roles().values()) {
      merged = merged.with(role, index);
    }
    for (User user : table.users("").values()) {
      List<AccessToken> tokens =
          user.tokens().stream().map(token -> shifted(token, shiftMillis)).toList();
      merged = merged.with(new User(user.name(), user.roles(), user.password(), tokens), index);
    }
    return withRemoved(older.with(older.access().with(merged)));
  }

  private State withRemoved(State state) {
    return state.level() < Level.ELEVENTH
        ? state
        : state.with(state.members().withRemoved(removed));
  }

  private static AccessToken shifted(AccessToken token, long millis) {
    long until = token.untilMillis();
    return new AccessToken(
        token.id(),
        token.label(),
        token.hash(),
        token.roles(),
        until == AccessToken.FOREVER ? until : Math.max(1, until + millis));
  }
}
