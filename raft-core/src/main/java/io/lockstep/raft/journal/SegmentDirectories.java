package io.lockstep.raft.journal;

import io.lockstep.raft.storage.Disk;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The segments in the directory of a log, for both kinds of journal. Each segment has its own
 * directory, whose name is the ten-digit segment number. This class changes no file.
 */
final class SegmentDirectories implements SegmentSource {
  private static final Pattern NAME = Pattern.compile("\\d{10}");

  /** A glob for the record file of a segment. It matches the file names of all stores. */
  private static final String RECORDS = "{records,*.cq4}";

  private final Path root;
  private final Disk disk;
  private final Set<StandardOpenOption> access;

  /** {@link #open} opens the files with the options in {@code access}. */
  SegmentDirectories(Path root, Disk disk, Set<StandardOpenOption> access) {
    this.root = root;
    this.disk = disk;
    this.access = access;
  }

  @Override
  public long[] list() throws IOException {
    return disk.list(root, "*").stream()
        .map(child -> child.getFileName().toString())
        .filter(NAME.asMatchPredicate())
        .mapToLong(Long::parseLong)
        .sorted()
        .toArray();
  }

  @Override
  public Segment open(long number) throws IOException {
    Path directory = path(number);
    try {
      for (Path file : disk.list(directory, RECORDS)) {
        return new SegmentFile(number, disk.open(file, access));
      }
    } catch (NoSuchFileException e) {
      throw new DamagedJournalException(directory.toString(), 0, "the segment is missing");
    }
    throw new DamagedJournalException(
        directory.toString(), 0, "the file with the records is missing");
  }

  @Override
  public String describe(long number) {
    return path(number).toString();
  }

  Path path(long number) {
    return root.resolve(String.format(Locale.ROOT, "%010d", number));
  }
}
