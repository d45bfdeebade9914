package io.lockstep.ops.node;

import io.lockstep.frontend.request.Utf8;
import io.lockstep.kv.apply.State;
import io.lockstep.kv.primitive.SequenceCounts;
import io.lockstep.kv.primitive.SequenceFenceTable;
import io.lockstep.kv.snapshot.KvSnapshot;
import io.lockstep.kv.snapshot.NewEpoch;
import io.lockstep.ops.config.ErrorMessage;
import io.lockstep.ops.config.ExitCode;
import io.lockstep.ops.config.NodeConfig;
import io.lockstep.ops.config.StartupException;
import io.lockstep.raft.EntryId;
import io.lockstep.raft.HardState;
import io.lockstep.raft.Membership;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.SnapshotMeta;
import io.lockstep.raft.identity.ClusterId;
import io.lockstep.raft.identity.Identity;
import io.lockstep.raft.identity.StorageId;
import io.lockstep.raft.journal.JournalOptions;
import io.lockstep.raft.journal.SegmentStore;
import io.lockstep.raft.journal.SegmentedJournal;
import io.lockstep.raft.storage.DataDirectory;
import io.lockstep.raft.storage.Disk;
import io.lockstep.raft.storage.LocalSnapshotDirectory;
import io.lockstep.raft.storage.SnapshotFiles;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A new cluster with one member, whose state comes from a backup or a survivor of another cluster.
 * Other nodes join it with empty directories.
 *
 * <p>The identity is written last. A directory with a term but without an identity is the result of
 * a crash, and a node refuses to start on it.
 *
 * @param revision the first revision
 * @param index the log index of the restored state
 * @param sequences the restored sequences
 */
public record NewCluster(
    ClusterId cluster, long revision, long index, SequenceFenceTable sequences) {
  private static final int TERM_BITS = 20;
  private static final int NAMED_SEQUENCES_MAX = 10;

  /**
   * Writes the data directory.
   *
   * @param directory missing or empty
   * @param origin the state to begin with. If it names no predecessor, the new cluster replaces the
   *     cluster to which {@code directory} belonged before, if any.
   * @param wallMillis the present time, from which the revisions, tokens and ids follow
   * @param above the value of {@code --above}; the first revision of the new cluster is greater
   */
  public static NewCluster make(
      Path directory,
      NodeId id,
      NodeConfig.Journal journal,
      RecoveredState origin,
      long wallMillis,
      long above)
      throws StartupException {
    State before = origin.state();
    String refusal = NewEpoch.refusal(before, wallMillis, above);
    if (refusal != null) {
      throw new StartupException(ExitCode.USAGE, refusal);
    }
    State state = NewEpoch.begin(before, wallMillis, above, origin.committedRevision());
    try {
      requireEmpty(directory);
      ClusterId replaced =
          origin.predecessor() != null
              ? origin.predecessor()
              : ClusterMarkerFile.of(directory).markedCluster();
      return write(directory, id, journal, state, termAfter(origin.term()), replaced);
    } catch (IOException failed) {
      throw new StartupException(
          ExitCode.DATA_REFUSED,
          "cannot write " + directory + ": " + ErrorMessage.of(failed) + ". Empty it and try again",
          failed);
    }
  }

  /** Prints the id and the first revision of the cluster. */
  public void printResult(PrintWriter out, Path directory) {
    out.println(
        "created cluster " + cluster + " in " + directory + ", beginning at revision " + revision);
  }

  /** Prints what has happened to the sequences and counters. */
  public void printSequences(PrintWriter out) {
    SequenceCounts counts = sequences.counts();
    out.println(
        ("sequences: %s leaped, %s waiting. Those that leap, and all new ones, continue at %s or"
                + " above. To undo a leap, run 'lockstep id set NAME --next ID --force' with the"
                + " next unused id of your database")
            .formatted(counts.leaped(), counts.waiting(), sequences.firstValues().id()));
    int named = 0;
    for (var one : sequences.sequences()) {
      if (named == NAMED_SEQUENCES_MAX) {
        break;
      }
      if (one.value().isWaiting()) {
        named++;
        out.println(
            ("the sequence '%s' cannot leap within its maximum %s. It refuses ids until that"
                    + " command gives it a next id")
                .formatted(Utf8.printable(one.key().utf8()), one.value().max()));
      }
    }
    if (named < counts.waiting()) {
      out.println("'lockstep id list' will show the other waiting sequences");
    }
    out.println("counters are keys, and go back with them: a counter can repeat its values");
  }

  /**
   * Prints the steps that lead to a complete cluster, in the order in which they are safe.
   *
   * @param page the title of the manual's page with the commands for these steps
   */
  public static void printNextSteps(PrintWriter out, Path directory, NodeId id, String page) {
    out.println("next steps (the page '" + page + "' of the manual has the commands):");
    out.println(
        "1. stop all clients. Keep the other members of the old cluster from starting again: on"
            + " each of their hosts, run 'sudo systemctl disable --now lockstep@ID' and move the"
            + " data directory away");
    out.println(
        ("2. start this node with id=%1$s, data=%2$s and cluster=%1$s=HOST:PORT (its peer address)"
                + " in its options. Remove join, replace and peer-address, and keep the others,"
                + " such as tls")
            .formatted(id, directory));
    out.println(
        "3. start the other nodes with empty directories. In their options, replace cluster with"
            + " join=URL (this node's client URL) and peer-address=HOST:PORT (their own)");
    out.flush();
  }

  /** Returns a term that is greater than any term that the old cluster can have reached. */
  private static long termAfter(long term) {
    return (epochOf(term) + 2) << TERM_BITS;
  }

  /** A number that grows with each restore or recovery in the history of a cluster. */
  static long epochOf(long term) {
    return term >>> TERM_BITS;
  }

  private static void requireEmpty(Path directory) throws IOException, StartupException {
    if (!Files.exists(directory)) {
      return;
    }
    try (Stream<Path> children = Files.list(directory)) {
      if (children.anyMatch(child -> !child.getFileName().toString().equals("lost+found"))) {
        throw new StartupException(
            ExitCode.DATA_REFUSED, directory + " is not empty: name an empty directory");
      }
    }
  }

  private static NewCluster write(
      Path root,
      NodeId id,
      NodeConfig.Journal journal,
      State state,
      long term,
      @Nullable ClusterId predecessor)
      throws IOException {
    SecureRandom random = new SecureRandom();
    EntryId last = new EntryId(term, state.appliedIndex());
    SnapshotMeta meta =
        new SnapshotMeta(last, state.clusterTimeMillis(), new Membership(List.of(id)));
    try (DataDirectory directory =
        DataDirectory.open(root, id, () -> StorageId.generate(random), Disk.LOCAL)) {
      FileModes.closeDirectory(root);
      createLog(directory, journal, last);
      try (SnapshotFiles snapshots =
          SnapshotFiles.open(
              new LocalSnapshotDirectory(directory.snapshots(), Disk.LOCAL), damaged -> {})) {
        snapshots.saveOffline(meta, new KvSnapshot(state));
      }
      Identity own = directory.identity();
      ClusterId formed = ClusterId.formedBy(List.of(own.storage()));
      ClusterId cluster = predecessor == null ? formed : formed.asSuccessorOf(predecessor);
      TreeMap<NodeId, StorageId> members = new TreeMap<>();
      members.put(id, own.storage());
      directory.join(own.join(cluster, members));
      return new NewCluster(cluster, state.revision(), last.index(), state.sequencesAndFences());
    }
  }

  /** Creates an empty log that continues after {@code last}. */
  private static void createLog(DataDirectory directory, NodeConfig.Journal journal, EntryId last)
      throws IOException {
    JournalOptions ofNode = JournalOptions.of(directory);
    // The node begins a new segment when it starts, so no entry ever goes into these.
    JournalOptions options = ofNode.withSegmentBytes(ofNode.firstSegmentBytes());
    directory.hardState().save(new HardState(last.term(), null));
    SegmentStore store = journal.open(directory.log(), Disk.LOCAL);
    try (SegmentedJournal log =
        SegmentedJournal.open(store, options, Runnable::run, System::nanoTime)) {
      log.resetTo(last);
    }
  }
}
