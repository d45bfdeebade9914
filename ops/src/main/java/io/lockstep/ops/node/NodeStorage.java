package io.lockstep.ops.node;

import io.lockstep.ops.config.ErrorMessage;
import io.lockstep.ops.config.ExitCode;
import io.lockstep.ops.config.NodeConfig;
import io.lockstep.ops.config.NodeConfig.Journal;
import io.lockstep.ops.config.StartupException;
import io.lockstep.ops.metrics.NodeMetrics;
import io.lockstep.raft.HardState;
import io.lockstep.raft.identity.Identity;
import io.lockstep.raft.identity.StorageId;
import io.lockstep.raft.journal.JournalOptions;
import io.lockstep.raft.journal.SegmentedJournal;
import io.lockstep.raft.journal.chronicle.ChronicleLibrary;
import io.lockstep.raft.node.NodeClock;
import io.lockstep.raft.node.PeerRepairPolicy;
import io.lockstep.raft.spi.SnapshotStore;
import io.lockstep.raft.storage.DataDirectory;
import io.lockstep.raft.storage.DivergenceFile;
import io.lockstep.raft.storage.LocalSnapshotDirectory;
import io.lockstep.raft.storage.SnapshotFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.security.SecureRandom;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Opens the data of a node. If a file cannot be used, the node does not start. */
final class NodeStorage {
  private static final Logger LOG = LoggerFactory.getLogger(NodeStorage.class);

  private NodeStorage() {}

  /** Reads files. */
  @FunctionalInterface
  interface Read<T> {
    T read() throws IOException;
  }

  /** Runs {@code files}. Converts an I/O error into {@link ExitCode#DATA_REFUSED}. */
  static <T> T read(Read<T> files) throws StartupException {
    try {
      return files.read();
    } catch (IOException refused) {
      throw new StartupException(ExitCode.DATA_REFUSED, ErrorMessage.of(refused), refused);
    }
  }

  static DataDirectory openDirectory(NodeConfig config, SecureRandom random)
      throws StartupException {
    if (config.join() == null && config.cluster().size() == 1 && Files.notExists(config.data())) {
      // A new directory would be in the way of the operator who moves the data here.
      ClusterMarkers.of(config).allowFounding(config.abandoned());
    }
    DataDirectory directory =
        read(() -> {
          DataDirectory opened =
              DataDirectory.open(
                  config.data(),
                  config.id(),
                  () -> StorageId.generate(random),
                  WaitingDisk.INSTANCE);
          FileModes.closeDirectory(config.data());
          return opened;
        });
    Optional<DivergenceFile.Found> diverged =
        read(() -> Optional.ofNullable(directory.divergence().load()));
    if (diverged.isPresent()) {
      throw new StartupException(ExitCode.DATA_REFUSED, diverged(config, diverged.get()));
    }
    Identity identity = directory.identity();
    if (!identity.hasCluster()) {
      // NewCluster writes the term first and the identity last.
      if (!read(directory.hardState()::load).equals(HardState.INITIAL)) {
        throw new StartupException(
            ExitCode.DATA_REFUSED,
            config.data() + " holds an incomplete restore: empty it, and restore again");
      }
      checkFounders(config);
    }
    return directory;
  }

  static void checkFounders(NodeConfig config) throws StartupException {
    try {
      if (config.isFounder()) {
        config.checkFounders();
      }
    } catch (IllegalArgumentException wrong) {
      throw new StartupException(ExitCode.USAGE, ErrorMessage.of(wrong), wrong);
    }
  }

  private static String diverged(NodeConfig config, DivergenceFile.Found found) {
    return config.data()
        + ": the state of "
        + config.id()
        + " differed from that of a majority of the voters at index "
        + found.own().index()
        + " (%016x, theirs %016x)".formatted(found.own().hash(), found.majority().hash())
        + ": remove "
        + config.id()
        + " from the cluster, and start a new member with an empty directory and --join";
  }

  /**
   * Records that the state diverged. If this fails, the next comparison after a restart finds the
   * divergence again.
   */
  static void markDiverged(DataDirectory directory, DivergenceFile.Found found) {
    try {
      directory.divergence().save(found);
    } catch (IOException failed) {
      LOG.error(
          "cannot record on disk that the state of this node diverged: {}",
          ErrorMessage.of(failed));
    }
  }

  /** Initializes the library of the log. Must have ended before {@link #openJournal} begins. */
  static void initialize(Journal journal) throws StartupException {
    try {
      if (journal == Journal.CHRONICLE) {
        ChronicleLibrary.initialize();
      }
    } catch (IOException failed) {
      throw new StartupException(ExitCode.DATA_REFUSED, ErrorMessage.of(failed), failed);
    }
  }

  static SegmentedJournal openJournal(
      NodeConfig config, DataDirectory directory, PeerRepairPolicy policy, NodeClock clock)
      throws StartupException {
    return read(() ->
        SegmentedJournal.openRepaired(
            config.journal().open(directory.log(), WaitingDisk.INSTANCE),
            JournalOptions.of(directory).withSegmentBytes(config.segmentMebibytes() << 20),
            NodeThreads.bulk(),
            clock::nanoTime,
            directory.repair(),
            policy));
  }

  static SnapshotStore openSnapshots(DataDirectory directory, NodeMetrics metrics)
      throws StartupException {
    return read(() ->
        SnapshotFiles.open(
            new LocalSnapshotDirectory(directory.snapshots(), WaitingDisk.INSTANCE),
            metrics::damaged));
  }
}
