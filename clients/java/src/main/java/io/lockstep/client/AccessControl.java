package io.lockstep.client;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The users, roles and tokens of a cluster. They need a permission on {@link Permission.Kind#USER}
 * in every mode. A blank name causes an IllegalArgumentException, and an unknown one the code
 * {@code name-not-found}. {@link Admin} describes the retries.
 */
public interface AccessControl {
  /** The treatment of requests that lack a permission. */
  enum Mode {
    /** Nodes allow them. */
    OFF,
    /** Nodes allow and list them. */
    OBSERVE,
    /** Nodes refuse them. */
    ENFORCE,
    /**
     * Nodes refuse them, except from root or the node's user, without credentials, at a port that
     * has no TLS and listens only on loopback. The mode of a new cluster.
     */
    TRUST_LOOPBACK
  }

  /**
   * A user.
   *
   * @param name the name
   * @param roles the names of its roles
   * @param tokens its tokens, without their secrets
   */
  record User(String name, List<String> roles, List<Token> tokens) {}

  /**
   * A role.
   *
   * @param name the name
   * @param permissions the permissions that it gives to its users
   */
  record Role(String name, List<Permission> permissions) {}

  /**
   * A token without its secret.
   *
   * @param id the id for {@link AccessControl#revokeToken}
   * @param label a note for people
   * @param roles empty if the token has all roles of its user
   * @param expiresIn empty if the token does not expire
   */
  record Token(String id, String label, List<String> roles, Optional<Duration> expiresIn) {}

  /**
   * A new token. The cluster stores only a hash, so it cannot show the secret again.
   *
   * @param id the id for {@link AccessControl#revokeToken}
   * @param secret the text for {@link Lockstep.Builder#token}
   */
  record IssuedToken(String id, String secret) {
    /** Omits the secret. */
    @Override
    public String toString() {
      return "IssuedToken[id=" + id + "]";
    }
  }

  /** Describes a new token. It is immutable: each method returns a changed copy. */
  interface TokenBuilder {
    /** Sets a note for people, of at most 64 bytes. */
    TokenBuilder label(String label);

    /** Lets the token expire. By default it does not. */
    TokenBuilder ttl(Duration ttl);

    /** Limits the token to at least one of its user's roles. By default it has all. */
    TokenBuilder roles(List<String> roles);

    /**
     * Creates the token, at most once. After an unknown outcome, look for its label in {@link
     * User#tokens} and revoke it.
     */
    IssuedToken issue();
  }

  /** Reads the mode. */
  Mode mode();

  /** Sets the mode. */
  void setMode(Mode mode);

  /** Reads all users, by name. */
  List<User> users();

  /** Reads a user. The result is empty if the user does not exist. */
  Optional<User> user(String name);

  /**
   * Creates a user, or replaces its roles. Its tokens stay. A role that does not exist yet gives no
   * permission.
   */
  void putUser(String name, List<String> roles);

  /** Deletes a user with its tokens, at most once. */
  void deleteUser(String name);

  /** Reads all roles except {@code root}, which may do everything. */
  List<Role> roles();

  /**
   * Creates a role, or replaces its permissions. If you have read the role with {@link #roles}, it
   * keeps the fields of a newer release, also in each permission that stays.
   */
  void putRole(String name, List<Permission> permissions);

  /** Deletes a role, also from its users, at most once. */
  void deleteRole(String name);

  /** Describes a new token of a user. */
  TokenBuilder newToken(String user);

  /** Deletes a token, at most once. */
  void revokeToken(String user, String id);
}
