package io.lockstep.ops.node;

import io.lockstep.raft.identity.ClusterId;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Groups backups by cluster. Two backups belong to one cluster if they share a mark: its id, the id
 * of a data directory, or a member's public key. No mark survives a restore.
 */
final class BackupHistories {
  private static final Comparator<BackupCandidate> NEWEST_FIRST =
      Comparator.comparingLong((BackupCandidate one) -> one.last().term())
          .thenComparingLong(one -> one.last().index())
          .thenComparing(BackupCandidate::taken, Comparator.nullsFirst(Instant::compareTo))
          .thenComparing(BackupCandidate::file)
          .reversed();

  private static final int LISTED_OF_A_CLUSTER = 3;

  /** The backups of one cluster, the newest first. */
  record History(List<BackupCandidate> backups, Set<Object> marks) {
    @Nullable ClusterId cluster() {
      return backups.stream()
          .map(BackupCandidate::cluster)
          .filter(Objects::nonNull)
          .findFirst()
          .orElse(null);
    }

    /** Copies of a data directory keep its id, and then write different logs. */
    private boolean hasOneLog() {
      for (int i = 1; i < backups.size(); i++) {
        if (backups.get(i - 1).last().index() < backups.get(i).last().index()) {
          return false;
        }
      }
      return true;
    }

    private boolean hasReplaced(History older, Map<BackupCandidate, Instant> timesOfStates) {
      BackupCandidate first = backups.getLast();
      BackupCandidate last = older.backups.getFirst();
      return first.epoch() > last.epoch()
          && first.isTakenAfter(last, timesOfStates)
          && backups.stream().anyMatch(own -> older.backups.stream().anyMatch(own::takesPlaceOf));
    }
  }

  private final List<History> histories = new ArrayList<>();
  private final Map<BackupCandidate, Instant> timesOfStates = new HashMap<>();

  /** Adds a backup with the marks in its header. */
  void add(BackupCandidate backup) {
    Set<Object> marks = new HashSet<>();
    if (backup.cluster() != null) {
      marks.add(backup.cluster());
    }
    backup.contacts().forEach(contact -> marks.add(contact.storage()));
    marks.remove("");
    marks.add(backup.file());
    merge(new ArrayList<>(List.of(backup)), marks);
  }

  /** Adds the marks in the state of a backup that was added before. */
  void addState(BackupCandidate backup, BackupChoice.Chosen read) {
    timesOfStates.put(backup, read.time());
    Set<Object> marks = new HashSet<>(Set.of(backup.file()));
    read.backup().state().members().keys().keys().forEach(key -> marks.add(key.bytes()));
    merge(new ArrayList<>(), marks);
  }

  private void merge(List<BackupCandidate> backups, Set<Object> marks) {
    for (var others = histories.iterator(); others.hasNext(); ) {
      History other = others.next();
      if (!Collections.disjoint(other.marks, marks)) {
        backups.addAll(other.backups);
        marks.addAll(other.marks);
        others.remove();
      }
    }
    backups.sort(NEWEST_FIRST);
    histories.add(new History(backups, marks));
  }

  void remove(BackupCandidate backup) {
    histories.forEach(history -> history.backups.remove(backup));
    histories.removeIf(history -> history.backups.isEmpty());
  }

  void keepOnly(ClusterId cluster) {
    histories.removeIf(history -> !cluster.equals(history.cluster()));
  }

  /** All backups, the newest first. */
  List<BackupCandidate> backups() {
    return histories.stream().flatMap(one -> one.backups.stream()).sorted(NEWEST_FIRST).toList();
  }

  /** The backups that no mark connects with the id of a cluster. */
  List<BackupCandidate> ofUnknownClusters() {
    return sorted().stream()
        .filter(history -> history.cluster() == null)
        .flatMap(history -> history.backups.stream())
        .toList();
  }

  /** Whether further marks could show that two groups are one. */
  boolean needsStates() {
    return histories.size() > 1 && !ofUnknownClusters().isEmpty();
  }

  /** Whether each cluster has replaced the one before it, so that the order is certain. */
  boolean isOneLine() {
    List<History> sorted = sorted();
    for (int i = 1; i < sorted.size(); i++) {
      if (!sorted.get(i - 1).hasReplaced(sorted.get(i), timesOfStates)) {
        return false;
      }
    }
    return sorted.stream().allMatch(History::hasOneLog);
  }

  List<String> clusterIds() {
    return sorted().stream()
        .map(History::cluster)
        .filter(Objects::nonNull)
        .map(String::valueOf)
        .toList();
  }

  /** A line for each of the newest backups of each cluster. */
  List<String> describe() throws IOException {
    List<String> lines = new ArrayList<>();
    for (History history : sorted()) {
      int count = history.backups.size();
      int listed = history.hasOneLog() ? Math.min(count, LISTED_OF_A_CLUSTER) : count;
      for (BackupCandidate backup : history.backups.subList(0, listed)) {
        lines.add(backup.describe(timesOfStates.get(backup)));
      }
      if (listed < count) {
        lines.add("and " + (count - listed) + " older of that cluster");
      }
    }
    return lines;
  }

  private List<History> sorted() {
    return histories.stream()
        .sorted(Comparator.comparing(history -> history.backups.getFirst(), NEWEST_FIRST))
        .toList();
  }
}
