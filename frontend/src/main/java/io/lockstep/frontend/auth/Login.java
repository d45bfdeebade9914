package io.lockstep.frontend.auth;

import io.lockstep.raft.bytes.Bytes;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An attempt to log in with a password.
 *
 * @param hash the stored hash; empty if the user does not exist or has no password
 * @param callback receives the verdict once, on any thread
 * @param proof replaces the check of the password, and may block; null for a password
 */
public record Login(
    Origin origin,
    Bytes hash,
    String password,
    long deadlineNanos,
    Consumer<Verdict> callback,
    @Nullable Supplier<Proof> proof) {
  public Login(
      Origin origin, Bytes hash, String password, long deadlineNanos, Consumer<Verdict> callback) {
    this(origin, hash, password, deadlineNanos, callback, null);
  }

  /** An attempt of another mechanism, such as SASL. After failures it waits for its turn. */
  public static Login withProof(
      Origin origin, Supplier<Proof> proof, long deadlineNanos, Consumer<Verdict> callback) {
    return new Login(origin, Bytes.EMPTY, "", deadlineNanos, callback, proof);
  }

  /** The user name that a client sends, and the client's address. */
  public record Origin(String user, String address) {}

  /** The result of another mechanism's check. */
  public enum Proof {
    CORRECT,
    WRONG,
    /** It is wrong, but has tested no guess of a password. So it counts against no limit. */
    NO_GUESS
  }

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
