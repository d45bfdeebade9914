package io.lockstep.zookeeper.session;

import io.lockstep.frontend.auth.Caller;
import io.lockstep.frontend.tls.ClientIdentity;
import io.lockstep.kv.KvView;
import io.lockstep.kv.access.TreeAccess;
import io.lockstep.kv.access.TreeAccess.Action;
import io.lockstep.kv.command.AuthMode;
import io.lockstep.kv.command.Identity;
import io.lockstep.kv.command.Need;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.TreeError;
import io.lockstep.kv.command.TreeLimits;
import io.lockstep.kv.command.Verb;
import io.lockstep.kv.tree.Acl;
import io.lockstep.kv.tree.Tree;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.service.Coordinator;
import io.lockstep.zookeeper.access.AuditTrail;
import io.lockstep.zookeeper.access.ClientQuota;
import io.lockstep.zookeeper.access.ClientUser;
import io.lockstep.zookeeper.access.Identities;
import io.lockstep.zookeeper.wire.ClientRequest;
import io.lockstep.zookeeper.wire.ClientRequest.ReadNode;
import io.lockstep.zookeeper.wire.OpCode;
import io.lockstep.zookeeper.wire.Packet;
import io.lockstep.zookeeper.wire.WatchKind;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Knows the user and the identities of a connection, and decides what they may do. */
final class SessionAccess {
  private static final Tree.Lookup NO_AUTH = new Tree.Refused(TreeError.NO_AUTH);

  final ClientUser user;
  final ClientQuota quota;
  final Identities identities = new Identities();

  private final Coordinator coordinator;
  private final Peer peer;

  SessionAccess(SessionParts parts, Peer peer) {
    this.coordinator = parts.coordinator();
    this.peer = peer;
    user = new ClientUser(parts.access(), peer.host(), peer.certificate(), peer.isLocal());
    quota = new ClientQuota(user);
    identities.add(new Identity(Identity.IP, peer.host()));
    if (peer.certificate() instanceof ClientIdentity.Known) {
      identities.add(new Identity(Identity.X509, peer.subject()));
    }
  }

  /** Why the client gets no session in this state; null if it gets one. */
  @Nullable String refusal(KvView view) {
    return user.refusal(view);
  }

  /** Why the client gets no figures of the node in this state; null if it gets them. */
  @Nullable String refusalOfFigures(KvView view) {
    boolean mayRead =
        user.mode(view) != AuthMode.ENFORCE
            || view.authorization(principal()).allows(Need.on(ObjectKind.CLUSTER, Verb.READ));
    return mayRead
        ? user.refusalOfRequests(view)
        : "the user '" + user.name() + "' lacks the permission cluster:read";
  }

  /** Acts for a user from now on. */
  void logIn(KvView view, Caller proved, long session) {
    user.logIn(view, proved);
    user.ownerMayHaveChanged(view, session);
    quota.userHasChanged();
  }

  /** The client as log entries name it. */
  String principal() {
    return user.caller().principal().text();
  }

  /** What the client may do in this state. */
  TreeAccess in(KvView view) {
    return view.treeAccess(principal(), identities.all());
  }

  /** Whether the connection has an identity of a scheme that needs no credentials. */
  boolean hasScheme(String scheme) {
    return scheme.equals(Identity.IP)
        || scheme.equals(Identity.X509) && peer.certificate() instanceof ClientIdentity.Known;
  }

  /** The node, if the client may read it with this operation. */
  Tree.Lookup read(KvView view, ReadNode read) {
    TreeAccess access = in(view);
    return read.operation() != OpCode.GET_ALL_CHILDREN_NUMBER
            || access.roleCoversSubtree(Verb.READ, read.path())
        ? access.read(view.tree(), actionOf(read), read.path())
        : NO_AUTH;
  }

  /**
   * Whether a watch may report a change of the node with this path and ACL. The latest roles
   * decide, so a revocation also stops the events that wait.
   */
  boolean mayWatch(WatchKind kind, String path, Acl acl) {
    Action action = kind == WatchKind.DATA ? Action.EXISTS : Action.READ;
    return in(coordinator.view()).allows(action, path, acl);
  }

  /** Reports a request that does not write, if the client lacks a right for it. */
  void report(KvView view, Packet packet, AuditTrail audit) {
    Need missing = user.mode(view) == AuthMode.OFF ? null : missing(in(view), packet.request());
    if (missing != null) {
      audit.readLacks(view, packet.operation(), missing);
    } else if (audit.isOn()
        && packet.request() instanceof ReadNode read
        && read(view, read).equals(NO_AUTH)) {
      audit.readRefused(view, packet.operation(), actionOf(read).need(read.path()));
    }
  }

  private static @Nullable Need missing(TreeAccess access, ClientRequest request) {
    if (request instanceof ReadNode read) {
      String path = AuditTrail.shortened(read.path());
      return read.operation() == OpCode.GET_ALL_CHILDREN_NUMBER
          ? access.missingOnSubtree(Verb.READ, path)
          : access.missing(actionOf(read), path);
    }
    if (request instanceof ClientRequest.MultiRead(List<ReadNode> reads)) {
      Need missing = null;
      for (int i = 0; missing == null && i < Math.min(reads.size(), TreeLimits.STEPS_MAX); i++) {
        missing = missing(access, reads.get(i));
      }
      return missing;
    }
    return request instanceof ClientRequest.AddWatch watch
        ? access.missing(Action.READ, AuditTrail.shortened(watch.path()))
        : null;
  }

  private static Action actionOf(ReadNode read) {
    return switch (read.operation()) {
      case EXISTS -> Action.EXISTS;
      case GET_ACL -> Action.READ_ACL;
      default -> Action.READ;
    };
  }

  /** The work of a check of the roles and of this ACL, as a number of items of a step. */
  int cost(String path, Acl acl) {
    return 1 + path.length() / 64 + acl.visitsOfCheck(identities.all()) / 8;
  }

  static Bytes hash(String algorithm, Bytes bytes) {
    try {
      return Bytes.wrap(MessageDigest.getInstance(algorithm).digest(bytes.toArray()));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has " + algorithm, e);
    }
  }
}
