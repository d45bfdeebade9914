package io.lockstep.ops.node;

import io.lockstep.ops.config.ExitCode;
import io.lockstep.ops.config.StartupException;
import io.lockstep.raft.identity.ClusterId;
import io.lockstep.raft.identity.Identity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A file next to the data directory with the id of its cluster: {@code /srv/.n1.cluster} for {@code
 * /srv/n1}. If the disk of the data directory is not mounted, or an operator has emptied the
 * directory, this file keeps the node from forming a new cluster.
 */
final class ClusterMarkerFile {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterMarkerFile.class);

  private final Path data;
  private final Path file;

  private ClusterMarkerFile(Path data, Path file) {
    this.data = data;
    this.file = file;
  }

  /** The marker file of this data directory. */
  static ClusterMarkerFile of(Path data) {
    return new ClusterMarkerFile(data, data.resolveSibling("." + data.getFileName() + ".cluster"));
  }

  /** Writes the file if it is missing or its content differs. A failure is only logged. */
  void write(Identity member) {
    String text =
        member.cluster()
            + "\n"
            + data
            + " belongs to node "
            + member.node()
            + " of this cluster.\n"
            + "While this file exists, the node founds no other cluster when that directory is"
            + " empty.\n";
    try {
      if (!Files.exists(file) || !Files.readString(file).equals(text)) {
        Files.writeString(
            file,
            text,
            StandardOpenOption.CREATE,
            StandardOpenOption.TRUNCATE_EXISTING,
            StandardOpenOption.WRITE,
            StandardOpenOption.DSYNC);
      }
    } catch (IOException failed) {
      LOG.info(
          "cannot write {}, so {} is not protected against a start on an unmounted disk: {}",
          file,
          member.node(),
          failed.toString());
    }
  }

  /**
   * Checks that a node with an empty directory may form a cluster.
   *
   * @param abandoned the cluster whose data the operator gives up; null for none
   * @throws StartupException if the directory belonged to a cluster other than {@code abandoned}
   */
  void allowFounding(@Nullable ClusterId abandoned) throws StartupException {
    if (!Files.exists(file)) {
      return;
    }
    String cluster = cluster();
    if (abandoned == null || !abandoned.text().equals(cluster)) {
      throw new StartupException(
          ExitCode.DATA_REFUSED,
          data
              + " is empty, but it belonged to cluster "
              + cluster
              + ", as "
              + file
              + " says. Check that its disk is mounted. If the data is lost and the cluster has"
              + " other members, remove this node from the cluster and start it with --join. To"
              + " give up the old data and form a new cluster, start with --abandon-cluster "
              + cluster);
    }
  }

  /** The cluster to which the directory belonged; null if the file is missing or names none. */
  @Nullable ClusterId markedCluster() {
    try {
      return Files.isRegularFile(file) ? new ClusterId(cluster()) : null;
    } catch (StartupException | IllegalArgumentException unusable) {
      return null;
    }
  }

  private String cluster() throws StartupException {
    try {
      return Files.readString(file).lines().findFirst().orElse("");
    } catch (IOException unreadable) {
      throw new StartupException(
          ExitCode.DATA_REFUSED, "cannot read " + file + ": " + unreadable, unreadable);
    }
  }
}
