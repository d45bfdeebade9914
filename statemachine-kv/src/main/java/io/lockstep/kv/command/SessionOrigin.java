package io.lockstep.kv.command;

/**
 * Where the connection of a session comes from. Each text has at most 256 bytes of UTF-8.
 *
 * @param address the client's address and port
 * @param member the id of the member that serves the connection. From {@link Level#SIXTH} on, a
 *     space and the kind of the port follow
 */
public record SessionOrigin(String address, String member) {
  /** The origin of a new connection. */
  public static SessionOrigin of(String address, String member, boolean hasTls) {
    return new SessionOrigin(address, member + (hasTls ? " tls" : " plain"));
  }

  public String memberId() {
    return member.split(" ", 2)[0];
  }

  /** {@code tls} or {@code plain}; empty if the level has not recorded it. */
  public String transport() {
    return member.substring(memberId().length()).strip();
  }
}
