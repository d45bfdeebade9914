package io.lockstep.kv.command;

import io.lockstep.raft.bytes.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A persistent node of another ZooKeeper. The state machine checks each field.
 *
 * @param children how many children the import will add. The other fields already count them
 * @param childrenCreated the next sequence number
 * @param isAncestor whether the import copies only a subtree below this node. Any present node
 *     whose ACL allows no more can then take its place
 */
public record ImportedNode(
    String path,
    @Nullable Bytes data,
    List<AclEntry> acl,
    long czxid,
    long mzxid,
    long pzxid,
    long ctime,
    long mtime,
    int version,
    int aversion,
    int children,
    int childrenCreated,
    boolean isAncestor) {
  public ImportedNode {
    acl = List.copyOf(acl);
  }
}
