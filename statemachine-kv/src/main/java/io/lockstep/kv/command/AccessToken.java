package io.lockstep.kv.command;

import io.lockstep.raft.bytes.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A secret with which a client proves that it acts for a user.
 *
 * @param id names the token; not secret
 * @param label free text for people
 * @param hash SHA-256 of the secret
 * @param roles restricts the token to these roles of the user; empty for all of the user's roles
 * @param untilMillis the time after which the token is not valid; {@link #FOREVER} if it does not
 *     expire. {@code AccessTable.expiryOf} converts it to cluster time
 */
public record AccessToken(
    String id, String label, Bytes hash, List<String> roles, long untilMillis) {
  /** The length of {@link #hash}. */
  public static final int HASH_BYTES = 32;

  /** The {@link #untilMillis} of a token that does not expire. */
  public static final long FOREVER = Long.MAX_VALUE;

  /**
   * The {@link #label} of tokens that were issued for a login with a password. They are removed
   * when the password changes.
   */
  public static final String LOGIN_LABEL = "password";

  /**
   * Begins the {@link #id} of a token to which an administrator gave the {@link #LOGIN_LABEL}, so
   * that it is not taken for a login token.
   */
  public static final String ISSUED_ID_PREFIX = "issued";

  /** The maximum number of tokens per user. */
  public static final int TOKENS_MAX = 500;

  /** The maximum number of login tokens per user. A further login replaces the oldest. */
  public static final int LOGIN_TOKENS_MAX = 400;

  public AccessToken {
    roles = List.copyOf(roles);
  }

  /**
   * The token that must give way to a new login token: the oldest login token, if the user is at a
   * limit. Null if there is room, or no login token.
   *
   * @param valid the user's tokens that have not expired, oldest first
   */
  public static @Nullable AccessToken replacedByLogin(List<AccessToken> valid) {
    List<AccessToken> logins = valid.stream().filter(AccessToken::isLogin).toList();
    boolean isFull = logins.size() >= LOGIN_TOKENS_MAX || valid.size() >= TOKENS_MAX;
    return isFull && !logins.isEmpty() ? logins.getFirst() : null;
  }

  /** Whether a login with a password created the token. */
  public boolean isLogin() {
    return label.equals(LOGIN_LABEL) && !id.startsWith(ISSUED_ID_PREFIX);
  }
}
