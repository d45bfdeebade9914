package io.lockstep.kv.command;

import io.lockstep.raft.bytes.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One operation on a node, with the fields that the client has sent. Every value can be encoded:
 * the state machine checks it, and answers with a {@link TreeError}. Pass a null text or list of
 * the protocol as an empty one.
 */
public sealed interface TreeStep {
  /** The expected version that matches every version. */
  int ANY_VERSION = -1;

  String path();

  /** Whether the step deletes or checks a node. A full quota does not refuse such steps. */
  default boolean addsNothing() {
    return this instanceof Delete || this instanceof Check;
  }

  /**
   * Creates a node.
   *
   * @param flags the number of ZooKeeper's {@code CreateMode}: one of the constants below
   * @param ttlMillis negative unless the node has a TTL
   */
  record Create(String path, @Nullable Bytes data, List<AclEntry> acl, int flags, long ttlMillis)
      implements TreeStep {
    public static final int PERSISTENT = 0;
    public static final int EPHEMERAL = 1;
    public static final int PERSISTENT_SEQUENTIAL = 2;
    public static final int EPHEMERAL_SEQUENTIAL = 3;
    public static final int CONTAINER = 4;
    public static final int WITH_TTL = 5;
    public static final int SEQUENTIAL_WITH_TTL = 6;

    public Create {
      acl = List.copyOf(acl);
    }

    /** Creates a node without a TTL. */
    public Create(String path, @Nullable Bytes data, List<AclEntry> acl, int flags) {
      this(path, data, acl, flags, -1);
    }

    public boolean isSequential() {
      return flags == PERSISTENT_SEQUENTIAL
          || flags == EPHEMERAL_SEQUENTIAL
          || flags == SEQUENTIAL_WITH_TTL;
    }
  }

  /** Deletes a node that has no children. */
  record Delete(String path, int version) implements TreeStep {}

  /** Replaces the data of a node. */
  record SetData(String path, @Nullable Bytes data, int version) implements TreeStep {}

  /** Replaces the ACL of a node. {@code version} is the expected version of the ACL. */
  record SetAcl(String path, List<AclEntry> acl, int version) implements TreeStep {
    public SetAcl {
      acl = List.copyOf(acl);
    }
  }

  /** Requires that a node exists and has this version. */
  record Check(String path, int version) implements TreeStep {}
}
