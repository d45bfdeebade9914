package io.lockstep.raft.spi;

import io.lockstep.raft.SnapshotMeta;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Stores the newest snapshot of a node, and at most one snapshot that is being received. A crash
 * leaves the old snapshot or the new one.
 *
 * <p>The node's snapshot loop calls {@link #save} and {@link #open}. The transport's file thread
 * calls {@link #receive}, and the log thread calls {@link #install}. Any thread may call {@link
 * #newest}.
 *
 * <p>After a {@link NoSpaceException} or an {@link AbandonedSnapshotException} the existing
 * snapshot is still there, and the operation may be tried again. After any other {@link
 * IOException} of {@link #save}, {@link #install} or a {@link SnapshotSink} the node stops.
 */
public interface SnapshotStore extends AutoCloseable {
  /** The newest complete snapshot; null if there is none. */
  @Nullable SnapshotMeta newest();

  /**
   * The header of the snapshot that was the newest when the store was opened. The rest of that
   * snapshot may be damaged, so use the header only to get the membership. Null if no header could
   * be read.
   */
  default @Nullable SnapshotMeta newestHeader() {
    return newest();
  }

  /** The disk space of the {@link #newest} snapshot; 0 if there is none. Any thread may ask. */
  default long newestBytes() throws IOException {
    return 0;
  }

  /** The disk space of the snapshots that are being saved or received. Any thread may ask. */
  default long unfinishedBytes() throws IOException {
    return 0;
  }

  /**
   * Writes a snapshot, and deletes older ones. Durable when this returns. The snapshot is then the
   * {@link #newest}, unless a newer one was installed at the same time.
   *
   * <p>No force comes before the end of {@link StateSnapshot#writeTo}, because the state takes
   * memory until then.
   */
  void save(SnapshotMeta meta, StateSnapshot state) throws IOException;

  /**
   * Opens the newest snapshot, which must exist. It can be read even after a newer one replaced it.
   *
   * @throws UnreadableSnapshotException if it is damaged or has a later format
   */
  SnapshotSource open() throws IOException;

  /**
   * Begins to receive a snapshot from another member. Replaces a received snapshot that is not
   * finished. A finished snapshot is kept until it is installed, a newer snapshot exists, or the
   * node restarts.
   */
  SnapshotSink receive(SnapshotMeta meta) throws IOException;

  /**
   * Makes a received snapshot the newest one, durably. The sink of the snapshot must be finished,
   * and the snapshot must not be older than {@link #newest}.
   */
  void install(SnapshotMeta meta) throws IOException;

  @Override
  void close() throws IOException;
}
