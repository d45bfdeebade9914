package io.lockstep.ops.node;

import io.lockstep.ops.config.ExitCode;
import io.lockstep.ops.config.StartupException;
import io.lockstep.raft.NodeId;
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
 * A file outside the data directory with the id of its cluster. If the disk of the directory is not
 * mounted, or an operator has emptied it or named another one, this file keeps the node from
 * forming a new cluster.
 */
final class ClusterMarkerFile {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterMarkerFile.class);

  /** Follows the path of the data directory in the second line. */
  private static final String BELONGS = " belongs to node ";

  private final Path data;
  private final Path file;

  private ClusterMarkerFile(Path data, Path file) {
    this.data = data;
    this.file = file;
  }

  /** The file in the state folder of a systemd unit. */
  static ClusterMarkerFile in(Path folder, NodeId node, Path data) {
    return new ClusterMarkerFile(data, folder.resolve("." + node + ".cluster"));
  }

  /** The file next to a data directory: {@code /srv/.n1.cluster} for {@code /srv/n1}. */
  static ClusterMarkerFile of(Path data) {
    return new ClusterMarkerFile(data, data.resolveSibling("." + data.getFileName() + ".cluster"));
  }

  boolean exists() {
    return Files.exists(file);
  }

  /** Writes the file if it is missing or its content differs. A failure is only logged. */
  void write(Identity member) {
    String text =
        member.cluster()
            + "\n"
            + data
            + BELONGS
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
      FileModes.closeIfPublic(file);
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
    if (!exists()) {
      return;
    }
    String cluster = cluster();
    if (abandoned == null || !abandoned.text().equals(cluster)) {
      throw new StartupException(
          ExitCode.DATA_REFUSED,
          cause(cluster)
              + " Check that its disk is mounted. If the data is lost and the cluster has"
              + " other members, remove this node from the cluster and start it with --join. To"
              + " give up the old data and form a new cluster, start with --abandon-cluster "
              + cluster);
    }
  }

  private String cause(String cluster) throws StartupException {
    String line = line(1);
    String earlier = line.substring(0, Math.max(0, line.lastIndexOf(BELONGS)));
    if (earlier.isEmpty() || earlier.equals(data.toString())) {
      return "%s is empty, but it belonged to cluster %s, as %s says."
          .formatted(data, cluster, file);
    }
    return ("%1$s is empty, but this node had the data of cluster %2$s in %3$s, as %4$s says. Set"
            + " data=%3$s again, or move that directory to %1$s.")
        .formatted(data, cluster, earlier, file);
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
    return line(0);
  }

  private String line(int index) throws StartupException {
    try {
      return Files.readString(file).lines().skip(index).findFirst().orElse("");
    } catch (IOException unreadable) {
      throw new StartupException(
          ExitCode.DATA_REFUSED, "cannot read " + file + ": " + unreadable, unreadable);
    }
  }
}
