package io.lockstep.http.auth;

import io.lockstep.raft.bytes.Bytes;
import java.util.function.Consumer;

/**
 * An attempt to log in with a password.
 *
 * @param hash the stored hash; empty if the user does not exist or has no password
 * @param callback receives the verdict once, on any thread
 */
public record Login(
    Origin origin, Bytes hash, String password, long deadlineNanos, Consumer<Verdict> callback) {

  /** The user name that a client sends, and the client's address. */
  public record Origin(String user, String address) {}

  /** The result of an attempt. */
  public enum Verdict {
    CORRECT,
    WRONG,
    /** The password was not checked, because of earlier failures or too many waiting attempts. */
    TOO_MANY,
    /** The password was not checked before the deadline. */
    TIMED_OUT
  }

  /** Never shows the password. */
  @Override
  public String toString() {
    return "login of " + origin;
  }
}
