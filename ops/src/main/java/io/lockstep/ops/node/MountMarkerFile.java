package io.lockstep.ops.node;

import io.lockstep.ops.config.ExitCode;
import io.lockstep.ops.config.StartupException;
import io.lockstep.raft.identity.ClusterId;
import io.lockstep.raft.identity.Identity;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A file in the state folder of the node's user, with the cluster of a data directory and the mount
 * point of its file system. A {@link ClusterMarkerFile} is often on that file system, and then
 * disappears with it. This file says nothing about a directory that somebody has deleted.
 */
final class MountMarkerFile {
  private static final Logger LOG = LoggerFactory.getLogger(MountMarkerFile.class);

  private final Path data;
  private final Path folder;
  private final Path file;

  private MountMarkerFile(Path data, Path folder) {
    this.data = data.toAbsolutePath().normalize();
    this.folder = folder;
    byte[] path = this.data.toString().getBytes(StandardCharsets.UTF_8);
    this.file = folder.resolve(UUID.nameUUIDFromBytes(path) + ".mount");
  }

  /** The file of a data directory, in {@code $XDG_STATE_HOME/lockstep}. */
  static MountMarkerFile of(Path data) {
    String home = System.getenv().getOrDefault("HOME", System.getProperty("user.home"));
    String state = System.getenv().getOrDefault("XDG_STATE_HOME", "");
    return new MountMarkerFile(
        data,
        state.isEmpty() ? Path.of(home, ".local/state/lockstep") : Path.of(state, "lockstep"));
  }

  /** Records the file system, unless the node cannot run without it. A failure is only logged. */
  void write(Identity member) {
    try {
      Path mount = mountPointOf(data);
      // Data in the file system for temporary files belongs to a trial or a test.
      if (mount.getParent() == null
          || mount.equals(mountPointOf(folder))
          || mount.equals(mountPointOf(Path.of(System.getProperty("java.io.tmpdir"))))) {
        Files.deleteIfExists(file);
        return;
      }
      String text = member.cluster() + "\n" + mount;
      if (!Files.exists(file) || !Files.readString(file).equals(text)) {
        Files.createDirectories(folder);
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
          "cannot write {}, so {} may not notice that its disk is unmounted: {}",
          file,
          member.node(),
          failed.toString());
    }
  }

  /**
   * Checks that a node with an empty directory may form a cluster.
   *
   * @param abandoned the cluster whose data the operator gives up; null for none
   * @throws StartupException if the file system that held the data of another cluster is missing
   */
  void allowFounding(@Nullable ClusterId abandoned) throws StartupException {
    try {
      String[] lines = Files.exists(file) ? Files.readString(file).split("\n", 2) : new String[0];
      if (lines.length < 2 || (abandoned != null && abandoned.text().equals(lines[0]))) {
        return;
      }
      Path mount = Path.of(lines[1]);
      if (!mount.equals(mountPointOf(mount))) {
        throw new StartupException(
            ExitCode.DATA_REFUSED,
            ("%1$s is empty, and no file system is mounted at %2$s. That file system had the data"
                    + " of cluster %3$s, as %4$s says. Mount it, and start again. To give up"
                    + " the old data and form a new cluster, start with --abandon-cluster %3$s")
                .formatted(data, mount, lines[0], file));
      }
    } catch (IOException unreadable) {
      throw new StartupException(
          ExitCode.DATA_REFUSED, "cannot read " + file + ": " + unreadable, unreadable);
    }
  }

  /** The mount point of the file system that has {@code path}, or would get it. */
  private static Path mountPointOf(Path path) throws IOException {
    Path existing = path.toAbsolutePath();
    for (Path parent = existing.getParent(); parent != null && !Files.exists(existing); ) {
      existing = parent;
      parent = parent.getParent();
    }
    Path top = existing.toRealPath();
    Object device = Files.getAttribute(top, "unix:dev");
    for (Path parent = top.getParent();
        parent != null && Files.getAttribute(parent, "unix:dev").equals(device);
        parent = parent.getParent()) {
      top = parent;
    }
    return top;
  }
}
