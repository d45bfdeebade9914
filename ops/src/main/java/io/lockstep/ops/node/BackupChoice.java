package io.lockstep.ops.node;

import io.lockstep.kv.apply.State;
import io.lockstep.kv.watch.RevisionClock;
import io.lockstep.ops.config.ErrorMessage;
import io.lockstep.ops.config.ExitCode;
import io.lockstep.ops.config.StartupException;
import io.lockstep.raft.identity.ClusterId;
import io.lockstep.raft.spi.UnreadableSnapshotException;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the newest intact backup of a folder. The position in the log orders the backups, so
 * neither a wrong clock nor a copy of the files changes the choice. Logs of different clusters have
 * no order, unless one cluster has replaced the other.
 *
 * @param before the backup must be older; null for no limit
 * @param cluster the backup must belong to this cluster; null for any
 * @param warnings gets a line for each skipped backup that might have been the choice
 */
public record BackupChoice(
    @Nullable Instant before, @Nullable ClusterId cluster, Consumer<String> warnings) {
  /**
   * A backup that was read.
   *
   * @param time the time of its last log entry; if the entry has none, that of the file
   * @param above the last known revision of a cluster that has replaced the backup's cluster; 0 if
   *     the folder shows none
   * @param newerAccess the rights in the newest intact backup; null if that is this one, or if they
   *     are not wanted
   */
  public record Chosen(
      Path file,
      RecoveredState backup,
      Instant time,
      long above,
      @Nullable BackupAccess newerAccess) {}

  /** Whose users, roles, auth tokens and mode a restore takes. */
  public enum Access {
    OF_NEWEST,
    OF_CHOSEN
  }

  /** Reads the backup that this choice selects in {@code folder}. */
  public Chosen in(Path folder, Access wanted) throws StartupException {
    try {
      BackupHistories histories = histories(folder);
      addStates(histories);
      if (cluster != null) {
        for (BackupCandidate unknown : histories.ofUnknownClusters()) {
          warnings.accept("skipped " + unknown.file().getFileName() + ": its cluster is unknown");
        }
        histories.keepOnly(cluster);
      }
      requireOneLine(folder, histories);
      if (histories.needsStates()) {
        warnings.accept(
            "some backups do not name their cluster, so a restored cluster counts as the successor"
                + " of the one before it. If it was only a drill, restore again and name a file");
      }
      Chosen chosen = firstMatch(histories.backups(), wanted);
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
  private @Nullable Chosen firstMatch(List<BackupCandidate> candidates, Access wanted)
      throws IOException, StartupException {
    long above = 0;
    BackupAccess access = null;
    for (BackupCandidate candidate : candidates) {
      BackupCandidate newest = candidates.getFirst();
      boolean isLatestCluster = candidate.epoch() == newest.epoch();
      boolean isLater =
          before != null && candidate.period() != null && !candidate.period().isBefore(before);
      boolean needsRevision =
          above == 0 && isLatestCluster && candidate.epoch() > candidates.getLast().epoch();
      boolean needsAccess = wanted == Access.OF_NEWEST && access == null;
      Chosen found = isLater && !needsRevision && !needsAccess ? null : read(candidate.file());
      if (found == null) {
        continue;
      }
      if (!isLater && (before == null || found.time.isBefore(before))) {
        return isLatestCluster
            ? new Chosen(found.file, found.backup, found.time, /* above= */ 0, access)
            : new Chosen(found.file, replacedBy(newest, found.backup), found.time, above, access);
      }
      above = Math.max(above, found.backup.state().revision());
      if (needsAccess) {
        access = BackupAccess.of(found.file, found.backup.state());
      }
    }
    return null;
  }

  private static RecoveredState replacedBy(BackupCandidate successor, RecoveredState old) {
    return new RecoveredState(
        old.state(), successor.last().term(), old.committedRevision(), old.predecessor());
  }

  /** Groups the files that begin like a backup by their headers. */
  private BackupHistories histories(Path folder) throws IOException {
    List<Path> files;
    try (Stream<Path> all = Files.list(folder)) {
      files = all.filter(Files::isRegularFile).sorted().toList();
    }
    BackupHistories histories = new BackupHistories();
    for (Path file : files) {
      String name = String.valueOf(file.getFileName());
      if (name.startsWith(".")) {
        continue;
      }
      try {
        histories.add(BackupCandidate.of(file));
      } catch (IOException e) {
        if (name.matches(".*\\.backup(\\.gz)?")) {
          if (mayBeIntact(e)
              && (cluster == null || cluster.equals(BackupCandidate.clusterInName(file)))) {
            throw e;
          }
          warnings.accept("skipped " + name + ": " + ErrorMessage.of(e));
        }
      }
    }
    return histories;
  }

  /**
   * Loads one state after the other, while that may show the cluster of a backup without a label. A
   * given cluster needs none, so that the files of others cannot delay or prevent its restore.
   */
  private void addStates(BackupHistories histories) throws IOException, StartupException {
    Set<BackupCandidate> unknownFirst = new LinkedHashSet<>(histories.ofUnknownClusters());
    unknownFirst.addAll(histories.backups());
    for (BackupCandidate candidate : unknownFirst) {
      if (cluster != null || !histories.needsStates()) {
        return;
      }
      Chosen found = read(candidate.file());
      if (found != null) {
        histories.addState(candidate, found);
      } else if (candidate.cluster() == null) {
        histories.remove(candidate);
      }
    }
  }

  private static void requireOneLine(Path folder, BackupHistories histories)
      throws IOException, StartupException {
    if (!histories.isOneLine()) {
      List<String> ids = histories.clusterIds();
      throw new StartupException(
          ExitCode.USAGE,
          folder
              + " may have backups of several clusters, so the choice is not certain:\n  "
              + String.join("\n  ", histories.describe())
              + "\nName a file"
              + (ids.isEmpty()
                  ? ""
                  : ", or choose with --from-cluster: " + String.join(", ", ids)));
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
    return new Chosen(file, backup, time, /* above= */ 0, /* newerAccess= */ null);
  }

  /** An older backup must not replace one that another user or a newer program could read. */
  private static boolean mayBeIntact(IOException failure) {
    return failure instanceof AccessDeniedException
        || (failure instanceof UnreadableSnapshotException unreadable
            && unreadable.reason() == UnreadableSnapshotException.Reason.NEWER);
  }
}
