package io.lockstep.raft.journal;

import io.lockstep.raft.Entry;
import io.lockstep.raft.HardState;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.bytes.ByteWriter;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.identity.Identity;
import io.lockstep.raft.identity.StorageId;
import io.lockstep.raft.storage.DataDirectory;
import java.io.IOException;

/**
 * The owner and the sizes of a journal.
 *
 * @param owner identifies the member that owns the log; unique to each data directory
 * @param firstSegmentBytes the size of the segment that every start creates. It is small, so that
 *     restarts do not fill the disk
 * @param segmentBytes the size of all other segments
 * @param recordBytesMax the maximum size of a record, including its head. A segment must have space
 *     for at least four such records.
 * @param mayBeNew whether the log may be new. If false, a log without segments counts as damaged.
 */
public record JournalOptions(
    Bytes owner, int firstSegmentBytes, int segmentBytes, int recordBytesMax, boolean mayBeNew) {
  /** The minimum size of a segment. */
  public static final int BLOCK_BYTES_MIN = 64 << 10;

  private static final int BLOCK_BYTES_STEP = 4 << 10;

  public JournalOptions {
    checkBlock("firstSegmentBytes", firstSegmentBytes, recordBytesMax);
    checkBlock("segmentBytes", segmentBytes, recordBytesMax);
    if (recordBytesMax < 1024) {
      throw new IllegalArgumentException("recordBytesMax must be at least 1024: " + recordBytesMax);
    }
    if (owner.isEmpty()) {
      throw new IllegalArgumentException("owner is empty");
    }
  }

  /**
   * The options of a node: a first segment of 12 MiB, others of 64 MiB, and records that hold the
   * largest entry.
   */
  public static JournalOptions standard(Bytes owner, boolean mayBeNew) {
    return new JournalOptions(
        owner, 12 << 20, 64 << 20, RecordCodec.sizeOf(Entry.PAYLOAD_BYTES_MAX), mayBeNew);
  }

  /** Returns a copy with other segment sizes; the first segment is never larger than the rest. */
  public JournalOptions withSegmentBytes(int bytes) {
    int first = Math.min(firstSegmentBytes, bytes);
    return new JournalOptions(owner, first, bytes, recordBytesMax, mayBeNew);
  }

  /**
   * The options for the journal of {@code directory}. Its log may be new as long as no term was
   * saved, because a node opens its journal before it votes or appends.
   */
  public static JournalOptions of(DataDirectory directory) throws IOException {
    return of(directory.identity(), directory.hardState().load());
  }

  static JournalOptions of(Identity identity, HardState hardState) {
    boolean mayBeNew = hardState.equals(HardState.INITIAL);
    return standard(owner(identity.node(), identity.storage()), mayBeNew);
  }

  /** Encodes a node id and a storage id as the {@code owner} of a log. */
  public static Bytes owner(NodeId node, StorageId storage) {
    return new ByteWriter(64).text(node.text()).text(storage.text()).toBytes();
  }

  private static void checkBlock(String name, int blockBytes, int recordBytesMax) {
    if (blockBytes < BLOCK_BYTES_MIN || blockBytes % BLOCK_BYTES_STEP != 0) {
      throw new IllegalArgumentException(
          name + " must be at least 64 KiB and a multiple of 4 KiB: " + blockBytes);
    }
    if (blockBytes * 5L / 8 < 4L * recordBytesMax) {
      throw new IllegalArgumentException(
          name + " must hold four records of " + recordBytesMax + " bytes: " + blockBytes);
    }
  }
}
