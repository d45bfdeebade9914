package io.lockstep.cli.zookeeper;

import io.lockstep.client.Json;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;

/**
 * A node as ZooKeeper has it.
 *
 * @param isAncestor whether the node is above the subtree that the user imports
 */
// The record only carries the array, and is never compared.
@SuppressWarnings("ArrayRecordComponent")
record SourceNode(
    String path, byte @Nullable [] data, List<ACL> acl, Stat stat, boolean isAncestor) {
  /** The subtree of ZooKeeper's own nodes. */
  static final String SYSTEM = "/zookeeper";

  static final List<ACL> OPEN = List.of(new ACL(31, new Id("world", "anyone")));
  private static final List<String> RIGHTS = List.of("read", "write", "create", "delete", "admin");

  static String parentOf(String path) {
    return path.substring(0, Math.max(1, path.lastIndexOf('/')));
  }

  /** Early versions of 3.5 mark a container with the least number. */
  boolean isEphemeral() {
    return stat.getEphemeralOwner() != 0 && stat.getEphemeralOwner() != Long.MIN_VALUE;
  }

  /** The zxid of the last change of the data or the children. */
  long lastZxid() {
    return Math.max(stat.getMzxid(), stat.getPzxid());
  }

  /** A hash of all that is copied. Other programs may use an ancestor, so only its ACL counts. */
  long fingerprint() {
    long hash = path.hashCode() * 31L + acl.hashCode();
    if (!isAncestor) {
      for (long field :
          new long[] {
            stat.getMzxid(), stat.getPzxid(), stat.getAversion(), Arrays.hashCode(data)
          }) {
        hash = Long.rotateLeft(hash * 0x9e3779b97f4a7c15L, 29) + field;
      }
    }
    return hash;
  }

  /** The node for Lockstep's API, if {@code ephemerals} of its children are left out. */
  Json toJson(int ephemerals) {
    int present = stat.getNumChildren() - (path.equals("/") ? 1 : 0);
    int children = isAncestor ? 1 : Math.max(0, present - ephemerals);
    // The sum can overflow, because ZooKeeper reports twice the counter less the children.
    int created = (stat.getCversion() + stat.getNumChildren()) >>> 1;
    Json json =
        Json.object()
            .put("path", path)
            .put("czxid", stat.getCzxid())
            .put("mzxid", stat.getMzxid())
            .put("pzxid", stat.getPzxid())
            .put("ctime_ms", stat.getCtime())
            .put("mtime_ms", stat.getMtime())
            .put("version", stat.getVersion())
            .put("aversion", stat.getAversion())
            .put("children", children)
            .put("children_created", Math.max(created, children));
    if (data != null) {
      json.put("data_base64", data);
    }
    if (!acl.equals(OPEN)) {
      json.put("acl", acl.stream().map(SourceNode::toJson).toList());
    }
    return isAncestor ? json.put("ancestor", true) : json;
  }

  private static Json toJson(ACL entry) {
    List<String> rights =
        IntStream.range(0, RIGHTS.size())
            .filter(bit -> (entry.getPerms() & (1 << bit)) != 0)
            .mapToObj(RIGHTS::get)
            .toList();
    return Json.object()
        .put("scheme", entry.getId().getScheme())
        .put("id", entry.getId().getId())
        .put("rights", rights);
  }
}
