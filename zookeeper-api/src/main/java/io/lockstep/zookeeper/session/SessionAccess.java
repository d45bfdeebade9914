package io.lockstep.zookeeper.session;

import io.lockstep.http.tls.ClientIdentity;
import io.lockstep.kv.KvView;
import io.lockstep.kv.command.AclEntry;
import io.lockstep.kv.command.AuthMode;
import io.lockstep.kv.command.Identity;
import io.lockstep.kv.command.Principal;
import io.lockstep.kv.command.TreeLimits;
import io.lockstep.kv.tree.Acl;
import io.lockstep.kv.tree.Tree;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.zookeeper.wire.ClientRequest;
import io.lockstep.zookeeper.wire.OpCode;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Knows the user and the identities of a connection, and decides what they may do. */
final class SessionAccess {
  private final Peer peer;
  private List<Identity> identities;

  SessionAccess(Peer peer) {
    this.peer = peer;
    identities = List.of(new Identity(Identity.IP, peer.host()));
    if (peer.certificate() instanceof ClientIdentity.Known) {
      add(new Identity(Identity.X509, peer.subject()));
    }
  }

  /** Why the client gets no session and no figures in this state; null if it gets them. */
  @Nullable String refusal(KvView view) {
    return switch (peer.certificate()) {
      case ClientIdentity.Refused(String reason) -> reason;
      case ClientIdentity.Anonymous _ ->
          "it has sent no certificate. Create one: lockstep certs user NAME --ca CA --out DIR";
      case ClientIdentity.Known _ -> refusalByMode(view);
      case null -> refusalByMode(view);
    };
  }

  private static @Nullable String refusalByMode(KvView view) {
    return view.access().mode() == AuthMode.ENFORCE ? Refusals.ENFORCED : null;
  }

  /** The client as log entries name it. */
  String principal() {
    return peer.certificate() instanceof ClientIdentity.Known known && known.namesUser()
        ? known.toPrincipal().text()
        : Principal.ANONYMOUS.text();
  }

  /** The identities with which ACLs are compared. */
  List<Identity> identities() {
    return identities;
  }

  /** Adds the identity that a client proves. Returns false if it proves none, or has too many. */
  boolean authenticate(ClientRequest.Auth auth) {
    Bytes credentials = auth.credentials();
    return switch (auth.scheme()) {
      case Identity.DIGEST -> credentials != null && add(digestOf(credentials.utf8()));
      case Identity.IP -> true;
      case Identity.X509 -> peer.certificate() instanceof ClientIdentity.Known;
      default -> false;
    };
  }

  /** The node, if the client may read it with this operation. */
  Tree.Lookup read(KvView view, ClientRequest.ReadNode read) {
    int rights =
        read.operation() == OpCode.GET_ACL ? AclEntry.READ | AclEntry.ADMIN : AclEntry.READ;
    return view.tree().read(read.path(), rights, identities);
  }

  /** Whether a watch may report a change of the node with this path and ACL. */
  boolean mayWatch(KvView view, String path, Acl acl) {
    return refusalByMode(view) == null && acl.allows(AclEntry.READ, identities);
  }

  /** The work of a check of this ACL, as a number of items of a step. */
  int cost(Acl acl) {
    return 1 + acl.entries().size() * identities.size() / 16;
  }

  private boolean add(Identity identity) {
    if (identities.contains(identity)) {
      return true;
    }
    boolean fits =
        identities.size() < TreeLimits.IDENTITIES_MAX
            && Bytes.utf8(identity.id()).length() <= TreeLimits.ID_BYTES_MAX;
    if (fits) {
      identities = Stream.concat(identities.stream(), Stream.of(identity)).toList();
    }
    return fits;
  }

  private static Identity digestOf(String credentials) {
    String hash =
        Base64.getEncoder().encodeToString(hash("SHA-1", Bytes.utf8(credentials)).toArray());
    return new Identity(Identity.DIGEST, credentials.split(":", 2)[0] + ":" + hash);
  }

  static Bytes hash(String algorithm, Bytes bytes) {
    try {
      return Bytes.wrap(MessageDigest.getInstance(algorithm).digest(bytes.toArray()));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has " + algorithm, e);
    }
  }
}
