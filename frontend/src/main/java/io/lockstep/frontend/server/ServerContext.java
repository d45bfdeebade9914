package io.lockstep.frontend.server;

import io.lockstep.frontend.audit.AuditLog;
import io.lockstep.frontend.connection.UnsentLimit;
import io.lockstep.frontend.tls.ClientPortTls;
import io.lockstep.raft.Invariant;
import io.lockstep.raft.RecoveryStatus;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The objects that all event loops of a server share.
 *
 * @param nodeInfo the data about this node for responses
 * @param listener is called after each response
 * @param idPrefix the start of generated request ids, which differs in each run of each node
 * @param ids counts the generated request ids
 * @param unsent limits the data that clients leave unread
 * @param requestMemory limits the heap that large requests use
 * @param retainedStates limits how many old states slow clients keep in memory after compaction
 * @param tls null if the port uses plain HTTP
 * @param access null while the node is starting and serves no data yet
 * @param audit null if there is no audit log
 * @param port the port that this server listens on
 * @param isLocal whether the port has no TLS and listens only on loopback
 */
public record ServerContext(
    NodeInfo nodeInfo,
    RequestListener listener,
    String idPrefix,
    AtomicLong ids,
    UnsentLimit unsent,
    RequestMemory requestMemory,
    RetainedStateLimit retainedStates,
    @Nullable ClientPortTls tls,
    @Nullable AccessControl access,
    @Nullable AuditLog audit,
    Port port,
    boolean isLocal) {
  /** The kinds of ports. */
  public enum Port {
    CLIENT,
    /** Has no TLS, and needs a token for administration in every mode. */
    PLAIN,
    /** Has no TLS, and treats every client as an administrator. */
    ADMIN_SOCKET
  }

  /** A copy for a further port, which has no TLS. */
  public ServerContext at(Port other, boolean isLoopback) {
    return new ServerContext(
        nodeInfo,
        listener,
        idPrefix,
        ids,
        unsent,
        requestMemory,
        retainedStates,
        null,
        access,
        audit,
        other,
        isLoopback);
  }

  public boolean forAdministrator() {
    return port == Port.ADMIN_SOCKET;
  }

  public boolean isPlainPort() {
    return port == Port.PLAIN;
  }

  /** The access control, for code that runs only on a node that serves data. */
  public AccessControl requireAccess() {
    return Invariant.present(access, "a node that serves data has access control");
  }

  /** Whether this node serves data, and its state enforces permissions for some clients. */
  public boolean enforcesPermissions() {
    return access != null && access.isEnforced();
  }

  /**
   * The recovery that the clients of this port must wait for. Administrators wait for none, and
   * neither do the clients of a server without data.
   */
  public RecoveryStatus recovery() {
    return access == null || forAdministrator() ? RecoveryStatus.DONE : access.recovery();
  }

  /** Whether the node still lacks its permissions, or has no leader. */
  public boolean isStarting() {
    return access == null || !recovery().isDone() || nodeInfo.leader().equals("none");
  }
}
