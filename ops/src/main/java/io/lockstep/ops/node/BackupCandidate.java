package io.lockstep.ops.node;

import static java.util.stream.Collectors.joining;

import io.lockstep.frontend.request.Utf8;
import io.lockstep.raft.EntryId;
import io.lockstep.raft.MemberInfo;
import io.lockstep.raft.Membership;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.SnapshotMeta;
import io.lockstep.raft.identity.ClusterId;
import io.lockstep.raft.spi.SnapshotSource;
import io.lockstep.raft.storage.BackupLabel;
import io.lockstep.raft.storage.SnapshotFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A file that begins like a backup, as its header and its name describe it.
 *
 * @param cluster from the label, or else from the name; null if neither has it
 * @param taken the time in the label
 * @param period the period in the name that a scheduler has given
 */
public record BackupCandidate(
    Path file,
    EntryId last,
    Membership members,
    @Nullable ClusterId cluster,
    @Nullable Instant taken,
    @Nullable Instant period) {
  /** The names that {@code backup run} and {@code GET /v1/backup} give. */
  private static final Pattern NAME =
      Pattern.compile("lockstep-(?:.+-)?([0-9a-f]{32})-(?:(\\d{8}T\\d{6}Z)|\\d+)\\.backup(\\.gz)?");

  private static final DateTimeFormatter PERIOD =
      DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'").withZone(ZoneOffset.UTC);

  /** Reads only the header. */
  public static BackupCandidate of(Path file) throws IOException {
    SnapshotMeta meta;
    try (SnapshotSource source = SnapshotFiles.read(BackupFile.open(file), file.toString())) {
      meta = source.meta();
    }
    BackupLabel label = BackupLabel.of(meta);
    return new BackupCandidate(
        file,
        meta.last(),
        meta.membership(),
        label != null && label.cluster().matches("[0-9a-f]{32}")
            ? new ClusterId(label.cluster())
            : clusterInName(file),
        label == null ? null : Instant.ofEpochMilli(label.wallMillis()),
        periodInName(file));
  }

  static @Nullable ClusterId clusterInName(Path file) {
    Matcher name = NAME.matcher(String.valueOf(file.getFileName()));
    return name.matches() ? new ClusterId(name.group(1)) : null;
  }

  private static @Nullable Instant periodInName(Path file) {
    Matcher name = NAME.matcher(String.valueOf(file.getFileName()));
    try {
      return name.matches() && name.group(2) != null
          ? PERIOD.parse(name.group(2), Instant::from)
          : null;
    } catch (DateTimeParseException noTime) {
      return null;
    }
  }

  long epoch() {
    return NewCluster.epochOf(last.term());
  }

  List<MemberInfo> contacts() {
    return members.contacts().stream().filter(one -> members.isMember(one.id())).toList();
  }

  /** Whether both times are known, and this backup is not the earlier one. */
  boolean isTakenAfter(BackupCandidate other, Map<BackupCandidate, Instant> timesOfStates) {
    if (taken != null && other.taken != null) {
      return !taken.isBefore(other.taken);
    }
    Instant own = taken != null ? taken : period;
    Instant others = other.period != null ? other.period : other.taken;
    if (own == null || others == null) {
      own = timesOfStates.get(this);
      others = timesOfStates.get(other);
    }
    return own != null && others != null && !own.isBefore(others);
  }

  /**
   * Whether this backup's cluster can have taken the place of the other's: its id says so, or it
   * has a member at the same address. Only labeled backups have addresses.
   */
  boolean takesPlaceOf(BackupCandidate other) {
    if (cluster != null && other.cluster != null && cluster.succeeds(other.cluster)) {
      return true;
    }
    return taken == null || other.taken == null || !Collections.disjoint(peers(), other.peers());
  }

  private List<String> peers() {
    return contacts().stream().map(MemberInfo::peer).toList();
  }

  /** The id of the cluster, and its voters with their addresses as far as they are known. */
  public String origin() {
    String voters = members.voters().stream().map(this::withAddress).collect(joining(","));
    return (cluster == null ? "unknown" : cluster.text()) + " (" + Utf8.printable(voters) + ")";
  }

  private String withAddress(NodeId member) {
    MemberInfo contact = members.contact(member);
    return contact == null ? member.text() : member + "=" + contact.peer();
  }

  /** A line with the time, the size, the name and the origin. */
  String describe(@Nullable Instant timeOfState) throws IOException {
    Instant time = taken != null ? taken : timeOfState != null ? timeOfState : period;
    return String.format(
        Locale.ROOT,
        "%s  %,d bytes  %s  cluster %s",
        (time != null ? time : Files.getLastModifiedTime(file).toInstant())
            .truncatedTo(ChronoUnit.SECONDS),
        Files.size(file),
        Utf8.printable(String.valueOf(file.getFileName())),
        origin());
  }
}
