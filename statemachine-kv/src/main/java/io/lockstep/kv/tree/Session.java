package io.lockstep.kv.tree;

import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.Principal;
import io.lockstep.kv.command.SessionOrigin;
import io.lockstep.kv.command.TreeLimits;
import io.lockstep.kv.map.Digest;
import io.lockstep.kv.map.OrderedMap;
import io.lockstep.kv.map.Weighted;
import io.lockstep.raft.bytes.Bytes;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The session of a ZooKeeper client. Its {@link #lease} has its deadline. Immutable.
 *
 * @param id the log index of the entry that has opened it
 * @param connection the latest connection
 * @param written the latest command of that connection that has written
 * @param ephemerals the paths of its ephemeral nodes. They follow from the nodes, so the hash and
 *     snapshots do not contain them
 * @param ephemeralCharacters the length of these paths together
 */
public record Session(
    long id,
    Bytes passwordHash,
    Connection connection,
    LastWrites written,
    OrderedMap<String, Boolean> ephemerals,
    long ephemeralCharacters)
    implements Weighted {
  /** The same for each connection, so that a full quota never refuses a resume. */
  public static final long WEIGHT_BYTES = 600;

  private static final OrderedMap<String, Boolean> NO_PATHS = OrderedMap.natural((path, _) -> 0);

  /**
   * The connection that may use a session.
   *
   * @param number 1 for the first; each resume adds one
   * @param owner the text of the {@link Principal} that has opened the session, or written last
   */
  public record Connection(long number, int timeoutMillis, SessionOrigin origin, String owner) {
    /** The user of the {@link #owner}. */
    public String user() {
      return Principal.parse(owner).user();
    }

    public Connection ownedBy(String principal) {
      return new Connection(number, timeoutMillis, origin, principal);
    }
  }

  /**
   * The command that a node submits again if it does not learn the outcome.
   *
   * @param result encoded; empty if the quota had no room for it
   */
  public record LastWrites(long sequence, Bytes result) {
    public static final LastWrites NONE = new LastWrites(0, Bytes.EMPTY);

    /**
     * {@link Session#WEIGHT_BYTES} covers a result of this size, such as that of one usual write.
     */
    private static final int COVERED_BYTES = 256;

    public long weightBytes() {
      return Math.max(0, result.length() - COVERED_BYTES);
    }
  }

  /** A session without nodes. */
  public Session(long id, Bytes passwordHash, Connection connection) {
    this(id, passwordHash, connection, LastWrites.NONE, NO_PATHS, 0);
  }

  public LeaseId lease() {
    return leaseOf(id);
  }

  public static LeaseId leaseOf(long session) {
    return new LeaseId(session, 0);
  }

  public Session with(Connection next) {
    return new Session(id, passwordHash, next, LastWrites.NONE, ephemerals, ephemeralCharacters);
  }

  public Session with(LastWrites next) {
    return new Session(id, passwordHash, connection, next, ephemerals, ephemeralCharacters);
  }

  /**
   * A page of the paths of the ephemeral nodes that begin with {@code prefix}, in ascending order.
   *
   * @param after the last path of the previous page; null for the first page
   * @param limit a page with fewer paths is the last
   */
  public List<String> ephemerals(String prefix, @Nullable String after, int limit) {
    List<String> page = new ArrayList<>();
    for (String path : ephemerals.startingAt(after == null ? prefix : after + '\0').keys()) {
      if (page.size() >= limit || !path.startsWith(prefix)) {
        break;
      }
      page.add(path);
    }
    return page;
  }

  /** Whether the session may own one more node, with this path. */
  public boolean hasRoomFor(String path) {
    return ephemerals.size() < TreeLimits.EPHEMERALS_MAX
        && ephemeralCharacters + path.length() <= TreeLimits.EPHEMERAL_CHARACTERS_MAX;
  }

  Session withEphemeral(String path) {
    long characters = ephemeralCharacters + path.length();
    return new Session(
        id, passwordHash, connection, written, ephemerals.put(path, true), characters);
  }

  Session withoutEphemeral(String path) {
    long characters = ephemeralCharacters - path.length();
    return new Session(id, passwordHash, connection, written, ephemerals.remove(path), characters);
  }

  @Override
  public long weightBytes() {
    return WEIGHT_BYTES + written.weightBytes();
  }

  long digest() {
    return new Digest(id)
        .add(passwordHash)
        .add(connection.number)
        .add(connection.timeoutMillis)
        .add(connection.origin.address())
        .add(connection.origin.member())
        .add(connection.owner)
        .add(written.sequence)
        .add(written.result)
        .value();
  }
}
