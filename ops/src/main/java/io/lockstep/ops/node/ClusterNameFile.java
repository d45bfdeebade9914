package io.lockstep.ops.node;

import io.lockstep.raft.tls.CertificateName;
import io.lockstep.raft.tls.TlsFilesException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A file in the data directory that stores the cluster name from this node's first certificate. It
 * keeps the node from starting with a certificate of another cluster.
 */
final class ClusterNameFile {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterNameFile.class);

  private final Path file;

  ClusterNameFile(Path data) {
    this.file = data.resolve("cluster-name");
  }

  /** Throws if the certificate belongs to another cluster. */
  void check(CertificateName member, Path certificate) throws TlsFilesException {
    String kept;
    try {
      kept = Files.exists(file) ? Files.readString(file).strip() : "";
    } catch (IOException unreadable) {
      return; // NodeStorage reports an unreadable data directory.
    }
    if (!kept.isEmpty() && !kept.equals(member.cluster())) {
      throw new TlsFilesException(
          certificate
              + " belongs to cluster "
              + member.cluster()
              + ", but the data of this node belong to cluster "
              + kept
              + ". Use a certificate from the CA of "
              + kept
              + ". If you are moving all members to a CA with the new name, delete "
              + file);
    }
  }

  /** Writes the name if the file is missing. */
  void write(CertificateName member) {
    try {
      if (Files.notExists(file)) {
        Files.writeString(file, member.cluster() + "\n");
      }
    } catch (IOException failed) {
      LOG.warn(
          "cannot write {}, so this node would also start with a certificate of another cluster:"
              + " {}",
          file,
          failed.toString());
    }
  }
}
