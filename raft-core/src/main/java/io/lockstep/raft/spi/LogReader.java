package io.lockstep.raft.spi;

import io.lockstep.raft.Entry;
import io.lockstep.raft.EntryKind;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Reads entries of a log. Owned by one thread. */
public interface LogReader {
  /**
   * Reads the entries from {@code from} on, in order, with about {@code bytesMax} bytes in all.
   * Returns at least one entry, and stops before {@code toExclusive}. All entries of the range must
   * exist.
   */
  List<Entry> read(long from, long toExclusive, int bytesMax) throws IOException;

  /** Finds the membership entries of a range by reading all of it. The range may be empty. */
  default List<Entry> memberships(long from, long toExclusive) throws IOException {
    List<Entry> found = new ArrayList<>();
    for (long next = from; next < toExclusive; ) {
      List<Entry> entries = read(next, toExclusive, 1 << 20);
      for (Entry entry : entries) {
        if (entry.kind() == EntryKind.MEMBERSHIP) {
          found.add(entry);
        }
      }
      next = entries.getLast().index() + 1;
    }
    return found;
  }
}
