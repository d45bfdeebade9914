package io.lockstep.kv.watch;

import io.lockstep.kv.command.KeyRange;
import io.lockstep.raft.bytes.Bytes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Caches the least and the greatest name in each block of a large revision's events. A watch skips
 * the blocks outside its selection, so many narrow watches do not each read a whole range delete.
 * Owned by one thread.
 */
public final class EventBlocks {
  /** The number of events in a block. A revision with more events is large. */
  public static final int BLOCK_EVENTS = 256;

  /** The number of blocks in a group, which is skipped with one comparison. */
  private static final int GROUP_BLOCKS = 32;

  private record Bounds(Bytes least, Bytes greatest) {}

  /** The bounds of the first blocks of {@code revision}, and of their complete groups. */
  private record Known(Revision revision, List<Bounds> blocks, List<Bounds> groups) {
    void addBlock() {
      blocks.add(boundsOf(events(revision, blocks.size()).stream().map(Topic::name).toList()));
      if (blocks.size() % GROUP_BLOCKS == 0) {
        groups.add(
            boundsOf(
                blocks.subList(blocks.size() - GROUP_BLOCKS, blocks.size()).stream()
                    .flatMap(block -> Stream.of(block.least(), block.greatest()))
                    .toList()));
      }
    }
  }

  private final TreeMap<Long, Known> revisions = new TreeMap<>();

  /** Drops the bounds of the revisions up to {@code compacted}. */
  public void compact(long compacted) {
    revisions.headMap(compacted, true).clear();
  }

  /**
   * Returns the first block from {@code from} on that may have a name in {@code names}, or {@code
   * end} if there is none before it. Reads the events of at most one block.
   */
  // A node that installs a snapshot gets other objects, perhaps with other events.
  @SuppressWarnings("ReferenceEquality")
  int seek(Revision revision, KeyRange names, int from, int end) {
    Known known = revisions.get(revision.number());
    if (known == null || known.revision() != revision) {
      known = new Known(revision, new ArrayList<>(), new ArrayList<>());
      revisions.put(revision.number(), known);
    }
    List<Bounds> blocks = known.blocks();
    int block = from;
    while (block < Math.min(end, blocks.size()) && !overlap(blocks.get(block), names)) {
      int group = block / GROUP_BLOCKS;
      boolean skipsGroup =
          group < known.groups().size() && !overlap(known.groups().get(group), names);
      block = skipsGroup ? Math.min(end, (group + 1) * GROUP_BLOCKS) : block + 1;
    }
    if (block < end && block == blocks.size()) {
      known.addBlock();
    }
    return block;
  }

  static int count(Revision revision) {
    return Math.ceilDiv(revision.events().size(), BLOCK_EVENTS);
  }

  static List<Event> events(Revision revision, int block) {
    List<Event> all = revision.events();
    return all.subList(block * BLOCK_EVENTS, Math.min(all.size(), (block + 1) * BLOCK_EVENTS));
  }

  private static boolean overlap(Bounds bounds, KeyRange names) {
    return names.isBeforeEnd(bounds.least()) && names.from().compareTo(bounds.greatest()) <= 0;
  }

  private static Bounds boundsOf(List<Bytes> names) {
    return new Bounds(Collections.min(names), Collections.max(names));
  }
}
