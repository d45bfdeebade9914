package io.lockstep.kv.command;

import io.lockstep.raft.bytes.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A change of users, roles, tokens or the {@link AuthMode}. */
public sealed interface AccessChange {
  /**
   * Creates a user, or replaces its roles.
   *
   * @param password the salted hash of the new password; empty for no password; null to keep the
   *     current password
   */
  record PutUser(String name, List<String> roles, @Nullable Bytes password)
      implements AccessChange {
    public PutUser {
      roles = List.copyOf(roles);
    }
  }

  /** Removes a user with its tokens. */
  record RemoveUser(String name) implements AccessChange {}

  /** Creates or replaces a role. */
  record PutRole(Role role) implements AccessChange {}

  /** Removes a role and takes it away from all users. */
  record RemoveRole(String name) implements AccessChange {}

  /**
   * Adds a token to a user. Tokens of the user that have expired are removed.
   *
   * @param id a new id
   * @param roles empty for all roles of the user
   * @param ttlMillis how long the token is valid; 0 if it does not expire
   */
  record AddToken(
      String user, String id, String label, Bytes hash, List<String> roles, long ttlMillis)
      implements AccessChange {
    public AddToken {
      roles = List.copyOf(roles);
    }
  }

  /** Removes a token of a user. */
  record RemoveToken(String user, String id) implements AccessChange {}

  /** Sets the mode. */
  record SetMode(AuthMode mode) implements AccessChange {}
}
