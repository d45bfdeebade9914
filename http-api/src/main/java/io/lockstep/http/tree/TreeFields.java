package io.lockstep.http.tree;

import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.frontend.request.PageCursor;
import io.lockstep.frontend.request.Times;
import io.lockstep.frontend.request.Utf8;
import io.lockstep.kv.KvView;
import io.lockstep.kv.command.AclEntry;
import io.lockstep.kv.command.Identity;
import io.lockstep.kv.command.Stat;
import io.lockstep.kv.command.TreeLimits;
import io.lockstep.kv.tree.Acl;
import io.lockstep.kv.tree.Session;
import io.lockstep.kv.tree.SubtreeSize;
import io.lockstep.kv.tree.Znode;
import io.lockstep.kv.tree.ZnodeKind;
import io.lockstep.raft.bytes.Bytes;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Writes nodes and sessions as JSON. A response gets no digest, and no hash of a password. */
final class TreeFields {
  /** In the order of the bits of {@link AclEntry#rights}. */
  static final List<String> RIGHTS = List.of("read", "write", "create", "delete", "admin");

  private TreeFields() {}

  static String kind(ZnodeKind kind) {
    return switch (kind) {
      case PERSISTENT -> "persistent";
      case EPHEMERAL -> "ephemeral";
      case CONTAINER -> "container";
      case WITH_TTL -> "ttl";
    };
  }

  /** Writes {@code data}, which can be null, or {@code data_base64} if it is not UTF-8. */
  static JsonWriter data(JsonWriter json, @Nullable Bytes data) {
    if (data == null) {
      return json.fieldNull("data");
    }
    // As text, large data could take six times its size.
    boolean isText = data.length() <= TreeLimits.DATA_BYTES_MAX && Utf8.valid(data);
    return isText ? json.name("data").utf8(data) : json.name("data_base64").base64(data);
  }

  static JsonWriter acl(JsonWriter json, Acl acl) {
    return acl(json, acl, Identity::withoutDigest);
  }

  static JsonWriter acl(JsonWriter json, Acl acl, UnaryOperator<Identity> shown) {
    json.name("acl").beginArray();
    for (AclEntry entry : acl.entries()) {
      Identity named = shown.apply(entry.identity());
      json.begin().field("scheme", named.scheme()).field("id", named.id());
      json.name("rights").beginArray();
      for (int bit = 0; bit < RIGHTS.size(); bit++) {
        if ((entry.rights() & (1 << bit)) != 0) {
          json.value(RIGHTS.get(bit));
        }
      }
      json.endArray().end();
    }
    return json.endArray();
  }

  static JsonWriter stat(JsonWriter json, Stat stat) {
    return json.name("stat")
        .begin()
        .field("czxid", stat.czxid())
        .field("mzxid", stat.mzxid())
        .field("pzxid", stat.pzxid())
        .field("ctime", time(stat.ctime()))
        .field("mtime", time(stat.mtime()))
        .field("version", stat.version())
        .field("cversion", stat.cversion())
        .field("aversion", stat.aversion())
        .field("ephemeral_owner", TreeTargets.sessionText(stat.ephemeralOwner()))
        .field("data_length", stat.dataLength())
        .field("num_children", stat.numChildren())
        .end();
  }

  /** An imported node can have any number as its time. */
  private static String time(long millis) {
    return Times.text(Math.clamp(millis, 0, Times.MILLIS_MAX));
  }

  static JsonWriter size(JsonWriter json, SubtreeSize size) {
    return json.field("nodes", size.nodes()).field("bytes", size.bytes());
  }

  /** Writes the fields of an ephemeral node that no ACL hides from an operator. */
  static JsonWriter ephemeral(JsonWriter json, Znode node) {
    return json.field("path", node.path())
        .field("czxid", node.czxid())
        .field("ctime", time(node.ctime()));
  }

  /** Writes the fields of a session into an open object. */
  static JsonWriter session(JsonWriter json, KvView view, Session session) {
    Session.Connection connection = session.connection();
    json.field("id", TreeTargets.sessionText(session.id()))
        .field("address", connection.origin().address())
        .field("member", connection.origin().memberId())
        .field("user", connection.user())
        .field("timeout_ms", connection.timeoutMillis())
        .field("expires_in_ms", view.sessionMillisLeft(session.id()))
        .field("removed", view.isSessionRemoved(session.id()))
        .field("ephemeral_count", session.ephemerals().size());
    String transport = connection.origin().transport();
    return transport.isEmpty() ? json : json.field("transport", transport);
  }

  /** Writes the field {@code session}, if the node is ephemeral. */
  static JsonWriter owner(JsonWriter json, KvView view, Znode node) {
    Session owner = view.tree().session(node.lifetime().session());
    return owner == null ? json : session(json.name("session").begin(), view, owner).end();
  }

  /** Writes {@code more}, and {@code next} if there is a page after the one that ends here. */
  static JsonWriter next(JsonWriter json, @Nullable String last) {
    json.field("more", last != null);
    return last == null ? json : json.field("next", PageCursor.of(Bytes.utf8(last)));
  }
}
