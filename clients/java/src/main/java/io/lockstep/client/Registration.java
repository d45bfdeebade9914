package io.lockstep.client;

/**
 * A key that exists as long as this client runs, such as the address of a server. The key is on a
 * lease that the client renews. The client writes the key again if the lease is lost, if the key is
 * deleted, if a restore has undone its last write, or if the key changes on that lease. It leaves a
 * key that another client has taken off the lease. Closing the client closes its registrations. The
 * user needs the permissions to read and to write the key. Others find such keys with {@link
 * Lockstep#cache}.
 */
public interface Registration extends AutoCloseable {
  /** Returns the key. */
  String key();

  /** Returns whether the client has written the present value, and its lease is not in doubt. */
  boolean isRegistered();

  /**
   * Returns whether another client has written the key, and has so taken it off this lease. The
   * client notices that at its next renewal, and logs a warning.
   */
  boolean isTaken();

  /**
   * Changes the value. If the write fails, this throws, and the client repeats the write in the
   * background.
   */
  void update(String value);

  /**
   * Deletes the key, unless another client has written it since. Further calls do nothing. If no
   * node responds in time, this throws, and the client continues in the background.
   */
  @Override
  void close();
}
