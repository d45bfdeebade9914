package io.lockstep.raft.journal;

import io.lockstep.raft.Entry;
import io.lockstep.raft.EntryId;
import io.lockstep.raft.spi.LogReader;
import io.lockstep.raft.storage.Disk;
import io.lockstep.raft.storage.ReadOnlyDirectory;
import java.io.IOException;
import java.nio.file.StandardOpenOption;
import java.util.EnumSet;
import java.util.List;

/**
 * The log of a stopped node, of either kind of journal. It has the entries that a start of the node
 * would find, so it ignores a torn tail. It opens files only for reading.
 */
public final class ReadOnlyJournal implements LogReader, AutoCloseable {
  private final JournalRecovery.Recovered log;
  private final JournalReader reader;

  private ReadOnlyJournal(JournalRecovery.Recovered log, JournalReader reader) {
    this.log = log;
    this.reader = reader;
  }

  /**
   * Checks all records of the log.
   *
   * @throws DamagedJournalException if forced entries are missing
   * @throws ForeignJournalException if another member or a later version wrote the log
   */
  public static ReadOnlyJournal open(ReadOnlyDirectory directory) throws IOException {
    JournalOptions options = JournalOptions.of(directory.identity(), directory.hardState());
    SegmentSource segments =
        new SegmentDirectories(directory.log(), Disk.LOCAL, EnumSet.of(StandardOpenOption.READ));
    RecordCodec codec = new RecordCodec(options.owner());
    JournalRecovery.Recovered log =
        new JournalRecovery(segments, codec, options, JournalRecovery.Mode.INSPECT).recover();
    return new ReadOnlyJournal(
        log, new JournalReader(segments, codec, log.segments(), log.entries()));
  }

  /** The index of the first entry; one after {@link #last} if the log is empty. */
  public long firstIndex() {
    return log.entries().first();
  }

  public EntryId last() {
    return log.entries().last();
  }

  @Override
  public List<Entry> read(long from, long toExclusive, int bytesMax) throws IOException {
    return reader.read(from, toExclusive, bytesMax);
  }

  @Override
  public void close() throws IOException {
    for (Segment segment : log.segments().values()) {
      segment.close();
    }
  }
}
