package io.lockstep.cli.backup;

import io.lockstep.cli.backup.BackupHost.Space;
import io.lockstep.cli.common.CommandException;
import io.lockstep.cli.common.Text;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The value of {@code --min-free}: the space that backups leave for a node on the same disk.
 *
 * @param given null for the default, which grows with the backup
 */
record DiskReserve(@Nullable Long given) {
  private static final Pattern SIZE = Pattern.compile("([0-9]{1,6}) *([kmgt])(ib?)?");

  /** Four segments of a node's log. */
  private static final long LOG_BYTES = 256L << 20;

  /** Two snapshots, and as many bytes of log between them. */
  private static final int STATES = 3;

  static DiskReserve parse(@Nullable String option) {
    if (option == null) {
      return new DiskReserve(null);
    }
    String text = option.strip().toLowerCase(Locale.ROOT);
    if (text.equals("0")) {
      return new DiskReserve(0L);
    }
    Matcher size = SIZE.matcher(text);
    if (!size.matches()) {
      throw CommandException.usage(
          "--min-free is '" + option + "': give 0, or a whole number of KiB, MiB, GiB or TiB");
    }
    return new DiskReserve(
        Long.parseLong(size.group(1)) << (10 + 10 * "kmgt".indexOf(size.group(2))));
  }

  /** The default reserves nothing on a disk without a node. */
  DiskReserve onDisk(boolean hasNode) {
    return given == null && !hasNode ? new DiskReserve(0L) : this;
  }

  /** Throws unless a backup that has {@code written} bytes may grow by {@code more}. */
  void requireRoom(Space space, long written, long more, String directory) {
    long reserve = given != null ? given : forNode(space.total(), written + more);
    if (space.total() > 0 && space.free() - more < reserve) {
      throw new BackupObstacle(
          BackupObstacle.Kind.NO_ROOM,
          "the backup would leave less than "
              + Text.size(reserve)
              + " free on the disk of "
              + directory
              + ": free some space, or lower --keep or --min-free");
    }
  }

  /** The caps keep a small disk usable. */
  private static long forNode(long diskBytes, long backupBytes) {
    return Math.max(
        Math.min(LOG_BYTES, diskBytes / 2),
        Math.min(LOG_BYTES + STATES * backupBytes, diskBytes / 4));
  }
}
