package io.lockstep.client;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The operations for administrators. They have the client's timeout and failover.
 *
 * <p>The client retries reads, and changes that set a value. A retry can overwrite a concurrent
 * change of the same value. It sends a change that is marked <em>at most once</em> again only while
 * the change is certainly not applied. After a {@link LockstepException} with {@link
 * Outcome#UNKNOWN}, read the state before you repeat such a change.
 */
public interface Admin {
  /** Reads the state of the cluster, as {@link Lockstep#status} does. */
  ClusterStatus status();

  /** Returns the operations on the members of the cluster. */
  Members members();

  /** Returns the users, roles and tokens. */
  AccessControl access();

  /** Returns the quotas, as {@link Lockstep#quotas} does. */
  Quotas quotas();

  /** Reads the limits of the cluster. */
  Map<ClusterLimit, Long> limits();

  /**
   * Changes these limits, all or none, and returns all limits. Existing data may exceed a lowered
   * limit.
   */
  Map<ClusterLimit, Long> setLimits(Map<ClusterLimit, Long> limits);

  /**
   * Saves a backup for {@code lockstep restore}, and returns its revision. The file appears, or
   * replaces an older one, only when the download is complete. On a POSIX file system only its
   * owner can read it.
   *
   * @throws IOException if the file cannot be written, or the download breaks off
   */
  long backup(Path file) throws IOException, InterruptedException;

  /**
   * Writes a backup to a stream, which stays open, and returns its revision. The download may take
   * any time, but fails if the node is silent for the client's timeout. {@code lockstep backup
   * verify} compares the checksums.
   *
   * @throws IOException if the stream fails or the download breaks off; discard the written bytes
   */
  long backup(OutputStream out) throws IOException, InterruptedException;

  /**
   * Lists the locks with a prefix that have a holder, a waiter or a lock delay, by name. The stream
   * reads pages as you consume it, so it may throw {@link LockstepException}, and pages may show
   * different revisions. It needs no closing.
   */
  Stream<LockInfo> locks(String prefix);

  /**
   * Lists the elections with a prefix that have a leader, a candidate or a lock delay, as {@link
   * #locks} does.
   */
  Stream<ElectionInfo> elections(String prefix);

  /** Lists the leases, the oldest first. The stream reads pages as that of {@link #locks} does. */
  Stream<LeaseInfo> leases();

  /** Lists the groups of shards with a prefix, as {@link #locks} does. */
  Stream<ShardGroupInfo> shardGroups(String prefix);

  /**
   * Lists the groups of shards that {@linkplain ShardGroupHealth.Summary#hasProblems have
   * problems}.
   */
  Stream<ShardGroupHealth.Summary> shardGroupsWithProblems(String prefix);
}
