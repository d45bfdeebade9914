package io.lockstep.ops.node;

import io.lockstep.ops.config.NodeConfig;
import io.lockstep.ops.config.StartupException;
import io.lockstep.raft.identity.ClusterId;
import io.lockstep.raft.identity.Identity;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The files in which a node remembers its cluster.
 *
 * @param ofUnit in the state folder of the systemd unit, so that it depends neither on {@code
 *     --data} nor on that disk; null if systemd does not run the node
 * @param ofMount takes the place of {@code ofUnit} outside systemd
 */
record ClusterMarkers(
    ClusterMarkerFile besideData, @Nullable ClusterMarkerFile ofUnit, MountMarkerFile ofMount) {
  static ClusterMarkers of(NodeConfig config) {
    String folder = System.getProperty("lockstep.unitFolder"); // The launcher sets it.
    return new ClusterMarkers(
        ClusterMarkerFile.of(config.data()),
        folder == null ? null : ClusterMarkerFile.in(Path.of(folder), config.id(), config.data()),
        MountMarkerFile.of(config.data()));
  }

  void write(Identity member) {
    besideData.write(member);
    if (ofUnit != null) {
      ofUnit.write(member);
    } else {
      ofMount.write(member);
    }
  }

  /** The unit's file decides if it exists, because it names the cluster of the last start. */
  void allowFounding(@Nullable ClusterId abandoned) throws StartupException {
    (ofUnit != null && ofUnit.exists() ? ofUnit : besideData).allowFounding(abandoned);
    if (ofUnit == null) {
      ofMount.allowFounding(abandoned);
    }
  }
}
