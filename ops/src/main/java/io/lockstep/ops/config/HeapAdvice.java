package io.lockstep.ops.config;

import java.util.Optional;

/** Tells an operator which heap to set. All sizes of heaps are in MiB. */
public final class HeapAdvice {
  private static final long DEFAULT_HEAP = 1024;
  private static final long OUTSIDE_HEAP = 256;

  private HeapAdvice() {}

  /** Returns the message of a command whose data did not fit into the heap. */
  public static String afterOutOfMemory() {
    long heap = Runtime.getRuntime().maxMemory() >> 20;
    // The launcher estimates this from the size of the files.
    long needed = Math.max(2 * heap, Long.getLong("lockstep.dataHeap", 0));
    return ("the data does not fit into the heap of %d MiB. It may need up to %d MiB, and then"
            + " %d MiB of memory. Run the command again as 'env LOCKSTEP_HEAP=%dm lockstep ...',"
            + " after sudo if you use it. If this machine or container has less memory, use a"
            + " larger one")
        .formatted(heap, needed, needed * 5 / 4 + OUTSIDE_HEAP, needed);
  }

  /** Returns the heap to set if a node with the default heap cannot hold this state or quota. */
  public static Optional<String> forNode(long usedBytes, long quotaBytes) {
    long heap = Long.getLong("lockstep.nodeHeap", DEFAULT_HEAP);
    long used = Math.ceilDiv(usedBytes, 1 << 20);
    long quota = quotaBytes >> 20;
    if (used <= heap / 2 && quota <= heap / 4 * 3) {
      return Optional.empty();
    }
    return Optional.of(
        ("the default heap of %d MiB is too small for a state of %d MiB with a quota of %d MiB:"
                + " give each node --heap %4$dm, or the line heap=%4$dm in its options file")
            .formatted(heap, used, quota, 2 * Math.max(used, quota)));
  }
}
