package io.lockstep.ops.node;

import io.lockstep.kv.apply.State;
import io.lockstep.kv.watch.RevisionClock;
import io.lockstep.ops.config.ErrorMessage;
import io.lockstep.ops.config.ExitCode;
import io.lockstep.ops.config.StartupException;
import io.lockstep.raft.EntryId;
import io.lockstep.raft.identity.ClusterId;
import io.lockstep.raft.spi.SnapshotSource;
import io.lockstep.raft.spi.UnreadableSnapshotException;
import io.lockstep.raft.storage.SnapshotFiles;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the newest intact backup of a folder. The position in the log orders the backups, so
 * neither a wrong clock nor a copy of the files changes the choice.
 *
 * @param before the backup must be older; null for no limit
 * @param cluster the file's name must contain this id; null for any
 * @param warnings gets a line for each damaged backup that might have been the choice
 */
public record BackupChoice(
    @Nullable Instant before, @Nullable ClusterId cluster, Consumer<String> warnings) {
  /** The names that {@code backup run} and {@code GET /v1/backup} give. */
  private static final Pattern NAME =
      Pattern.compile("lockstep-(?:.+-)?([0-9a-f]{32})-(?:(\\d{8}T\\d{6}Z)|\\d+)\\.backup(\\.gz)?");

  private static final DateTimeFormatter PERIOD =
      DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'").withZone(ZoneOffset.UTC);

  /**
   * A backup that was read.
   *
   * @param time the time of its last log entry; below level 3, that of the file
   * @param above the last known revision of a cluster that has replaced the backup's cluster; 0 if
   *     the folder shows none
   */
  public record Chosen(Path file, RecoveredState backup, Instant time, long above) {}

  /** A file that begins like a backup. The cluster and the period come from its name. */
  private record Candidate(
      Path file, EntryId last, @Nullable ClusterId cluster, @Nullable Instant period) {
    long epoch() {
      return NewCluster.epochOf(last.term());
    }

    /** Whether this is a backup of a cluster that a restore has started after {@code other}. */
    boolean succeeds(Candidate other) {
      return epoch() > other.epoch()
          && period != null
          && other.period != null
          && !period.isBefore(other.period);
    }
  }

  /** Reads the backup that this choice selects in {@code folder}. */
  public Chosen in(Path folder) throws StartupException {
    try {
      List<Candidate> candidates = candidates(folder);
      requireOneHistory(folder, candidates);
      Chosen chosen = firstMatch(candidates);
      if (chosen != null) {
        return chosen;
      }
    } catch (IOException e) {
      throw new StartupException(
          ExitCode.DATA_REFUSED, "cannot read " + folder + ": " + ErrorMessage.of(e), e);
    }
    throw new StartupException(
        ExitCode.DATA_REFUSED,
        folder
            + " has no intact backup"
            + (cluster == null ? "" : " of the cluster " + cluster)
            + (before == null ? "" : " from before " + before)
            + ". Name another folder or a file, or use 'lockstep recover' for a data directory");
  }

  /**
   * Returns the first intact backup that is old enough. If a later cluster has replaced its
   * cluster, a restore must not repeat the revisions, tokens and terms of the later one.
   */
  private @Nullable Chosen firstMatch(List<Candidate> candidates)
      throws IOException, StartupException {
    long above = 0;
    for (Candidate candidate : candidates) {
      Candidate newest = candidates.getFirst();
      boolean isLatestCluster = candidate.epoch() == newest.epoch();
      boolean needsRevision =
          above == 0 && isLatestCluster && candidate.epoch() > candidates.getLast().epoch();
      boolean isLater =
          before != null && candidate.period != null && !candidate.period.isBefore(before);
      Chosen found = isLater && !needsRevision ? null : read(candidate.file);
      if (found == null) {
        continue;
      }
      if (!isLater && (before == null || found.time.isBefore(before))) {
        return isLatestCluster ? found : replacedBy(newest, found, above);
      }
      above = Math.max(above, found.backup.state().revision());
    }
    return null;
  }

  private Chosen replacedBy(Candidate successor, Chosen found, long above) {
    if (above == 0) {
      warnings.accept(
          "a later cluster has no intact backup here, so the new cluster can repeat its revisions"
              + " and tokens. Unless you gave --above with its greatest revision, restore again"
              + " with that option");
    }
    RecoveredState old = found.backup;
    RecoveredState backup =
        new RecoveredState(
            old.state(), successor.last.term(), old.committedRevision(), old.predecessor());
    return new Chosen(found.file, backup, found.time, above);
  }

  /** The files that begin like a backup, the newest first. */
  private List<Candidate> candidates(Path folder) throws IOException {
    List<Path> files;
    try (Stream<Path> all = Files.list(folder)) {
      files = all.filter(Files::isRegularFile).sorted().toList();
    }
    List<Candidate> candidates = new ArrayList<>();
    for (Path file : files) {
      String name = String.valueOf(file.getFileName());
      Matcher parts = NAME.matcher(name);
      ClusterId of = parts.matches() ? new ClusterId(parts.group(1)) : null;
      if (name.startsWith(".") || (cluster != null && !cluster.equals(of))) {
        continue;
      }
      try (SnapshotSource source = SnapshotFiles.read(BackupFile.open(file), file.toString())) {
        Instant period = of == null ? null : period(parts.group(2));
        candidates.add(new Candidate(file, source.meta().last(), of, period));
      } catch (IOException e) {
        if (name.matches(".*\\.backup(\\.gz)?")) {
          if (mayBeIntact(e)) {
            throw e;
          }
          warnings.accept("skipped " + name + ": " + ErrorMessage.of(e));
        }
      }
    }
    candidates.sort(
        Comparator.comparingLong((Candidate candidate) -> candidate.last.term())
            .thenComparingLong(candidate -> candidate.last.index())
            .reversed());
    return candidates;
  }

  private static @Nullable Instant period(@Nullable String text) {
    try {
      return text == null ? null : PERIOD.parse(text, Instant::from);
    } catch (DateTimeParseException noTime) {
      return null;
    }
  }

  /** Refuses backups of several clusters, unless each has replaced the one before it. */
  private static void requireOneHistory(Path folder, List<Candidate> candidates)
      throws StartupException {
    List<Candidate> named = candidates.stream().filter(one -> one.cluster != null).toList();
    for (int i = 1; i < named.size(); i++) {
      Candidate newer = named.get(i - 1);
      Candidate older = named.get(i);
      if (!Objects.equals(newer.cluster, older.cluster) && !newer.succeeds(older)) {
        throw new StartupException(
            ExitCode.USAGE,
            folder
                + " has backups of several clusters. Choose one with --from-cluster: "
                + named.stream()
                    .map(one -> String.valueOf(one.cluster))
                    .distinct()
                    .collect(Collectors.joining(", ")));
      }
    }
  }

  private @Nullable Chosen read(Path file) throws IOException, StartupException {
    RecoveredState backup;
    try {
      backup = BackupReader.read(file);
    } catch (StartupException e) {
      if (!(e.getCause() instanceof IOException cause) || mayBeIntact(cause)) {
        throw e;
      }
      warnings.accept("skipped " + file.getFileName() + ": " + ErrorMessage.of(cause));
      return null;
    }
    State state = backup.state();
    RevisionClock clock = state.log().clock();
    Instant time =
        clock.isSet()
            ? Instant.ofEpochMilli(clock.wallMillisAt(state.clusterTimeMillis()))
            : Files.getLastModifiedTime(file).toInstant();
    return new Chosen(file, backup, time, 0);
  }

  /** An older backup must not replace one that another user or a newer program could read. */
  private static boolean mayBeIntact(IOException failure) {
    return failure instanceof AccessDeniedException
        || (failure instanceof UnreadableSnapshotException unreadable
            && unreadable.reason() == UnreadableSnapshotException.Reason.NEWER);
  }
}
