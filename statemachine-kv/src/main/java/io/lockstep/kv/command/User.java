package io.lockstep.kv.command;

import io.lockstep.kv.map.Digest;
import io.lockstep.raft.bytes.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A user: a person or a service.
 *
 * @param roles the names of the user's roles, in ascending order. A role that does not exist gives
 *     no permission
 * @param password the salted hash of the password; empty if the user has none
 * @param tokens in the order of their creation
 */
public record User(String name, List<String> roles, Bytes password, List<AccessToken> tokens) {
  /** The maximum length of a user or role name, in bytes. */
  public static final int NAME_BYTES_MAX = 200;

  /** The maximum number of roles per user. */
  public static final int ROLES_MAX = 100;

  /** The maximum length of a salted password hash, in bytes. */
  public static final int PASSWORD_BYTES_MAX = 256;

  public User {
    roles = List.copyOf(roles);
    tokens = List.copyOf(tokens);
  }

  /**
   * The principal of a client that has logged in with the present password, and has got no token.
   * It has the user's rights until the password changes. No token has an id with an asterisk.
   */
  public Principal passwordPrincipal() {
    return new Principal(name, "*" + Long.toHexString(new Digest(0).add(password).value()));
  }

  /** The token with this id; null if the user has none. */
  public @Nullable AccessToken token(String id) {
    for (AccessToken token : tokens) {
      if (token.id().equals(id)) {
        return token;
      }
    }
    return null;
  }
}
