package io.lockstep.cli.agent;

import io.lockstep.client.ApiRequest;
import io.lockstep.client.HttpApi;
import io.lockstep.client.LockstepException;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a sync deletes its last files when no key is left. A folder follows, unless its
 * files are from another cluster: a cluster that was recreated by mistake has no keys either.
 */
final class Absence {
  private final WorkFolder work;
  private final HttpApi api;
  private final boolean isFolder;
  private final boolean deletesAlways;

  /** The id of the cluster of the last state; null if no node has told it yet. */
  private @Nullable String cluster;

  Absence(WorkFolder work, HttpApi api, boolean isFolder, boolean deletesAlways) {
    this.work = work;
    this.api = api;
    this.isFolder = isFolder;
    this.deletesAlways = deletesAlways;
  }

  /** The watch has sent the whole state, which may be from another cluster. */
  void stateArrived() {
    cluster = null;
    askForCluster();
  }

  boolean deletesFiles() throws IOException {
    if (deletesAlways || !isFolder) {
      return deletesAlways;
    }
    String id = askForCluster();
    if (id == null) {
      throw new IOException("no node tells the id of its cluster");
    }
    return work.isFrom(id);
  }

  /** The files now show the last state. */
  void filesUpdated() throws IOException {
    String id = askForCluster();
    if (id != null) {
      work.setCluster(id);
    }
  }

  private @Nullable String askForCluster() {
    if (cluster == null && isFolder) {
      try {
        ApiRequest request = ApiRequest.get("/v1/auth").query("consistency", "stale");
        cluster = api.call(request).header("Lockstep-Cluster").orElse(null);
      } catch (LockstepException unreachable) {
        return null; // The next update asks again.
      }
    }
    return cluster;
  }
}
