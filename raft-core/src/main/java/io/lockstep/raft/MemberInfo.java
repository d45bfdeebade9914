package io.lockstep.raft;

/**
 * A member's data directory and addresses.
 *
 * @param storage the storage id of its data directory
 * @param peer the address for peers, as its operator wrote it
 * @param client the address for clients; empty if unknown
 */
public record MemberInfo(NodeId id, String storage, String peer, String client)
    implements Comparable<MemberInfo> {
  /** The maximum length of the storage id and of each address, in characters. */
  public static final int TEXT_MAX = 256;

  /** Throws {@link IllegalArgumentException} if a value exceeds {@link #TEXT_MAX}. */
  public MemberInfo {
    require(storage, "storage id");
    require(peer, "peer address");
    require(client, "client address");
  }

  private static void require(String text, String what) {
    if (text.length() > TEXT_MAX) {
      throw new IllegalArgumentException("a " + what + " has at most " + TEXT_MAX + " characters");
    }
  }

  @Override
  public int compareTo(MemberInfo other) {
    return id.compareTo(other.id);
  }
}
