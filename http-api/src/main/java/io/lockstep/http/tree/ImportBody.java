package io.lockstep.http.tree;

import io.lockstep.frontend.request.JsonBody;
import io.lockstep.kv.command.AclEntry;
import io.lockstep.kv.command.Identity;
import io.lockstep.kv.command.ImportBatch;
import io.lockstep.kv.command.ImportedNode;
import io.lockstep.kv.tree.Acl;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Reads the nodes of an import. It checks their types, and the state machine their values. */
final class ImportBody {
  /** Above the limit of an ACL, so that a longer one gets a state of its own. */
  private static final int ACL_ENTRIES_MAX = 1_000;

  private ImportBody() {}

  static List<ImportedNode> nodes(JsonBody json) {
    List<JsonBody> nodes = required(json, "nodes", json.objects("nodes", ImportBatch.NODES_MAX));
    json.finish();
    return nodes.stream().map(ImportBody::node).toList();
  }

  private static ImportedNode node(JsonBody json) {

    ImportedNode node =
        new ImportedNode(
            required(json, "path", json.text("path")),
            json.bytes("data", "data_base64"),
            Objects.requireNonNullElse(unmaskedAcl(json), Acl.OPEN.entries()),
            json.integer("czxid", 0),
            json.integer("mzxid", 0),
            json.integer("pzxid", 0),
            json.integer("ctime_ms", 0),
            json.integer("mtime_ms", 0),
            counter(json, "version"),
            counter(json, "aversion"),
            counter(json, "children"),
            counter(json, "children_created"),
            json.bool("ancestor", false));
    json.finish();
    return node;
  }

  /** The field {@code acl}; null if it is absent. */
  static @Nullable List<AclEntry> acl(JsonBody json) {
    List<JsonBody> acl = json.objects("acl", ACL_ENTRIES_MAX);
    return acl == null ? null : acl.stream().map(ImportBody::entry).toList();
  }

  /** As {@link #acl}, for an ACL that a person may have copied from a response. */
  static @Nullable List<AclEntry> unmaskedAcl(JsonBody json) {
    List<AclEntry> acl = acl(json);
    if (acl != null && acl.stream().anyMatch(entry -> entry.identity().isMasked())) {
      throw json.refuse(
          "acl",
          "has x in place of a digest, which no password matches. Give the real digest,"
              + " or the scheme auth together with the credentials");
    }
    return acl;
  }

  static int counter(JsonBody json, String name) {
    return json.numberIn(name, Integer.MIN_VALUE, Integer.MAX_VALUE, 0);
  }

  private static AclEntry entry(JsonBody json) {
    Identity named =
        new Identity(
            required(json, "scheme", json.text("scheme")), required(json, "id", json.text("id")));
    int rights = 0;
    for (String right : required(json, "rights", json.texts("rights", TreeFields.RIGHTS.size()))) {
      if (!TreeFields.RIGHTS.contains(right)) {
        throw json.refuse("rights", "may have only " + String.join(", ", TreeFields.RIGHTS));
      }
      rights |= 1 << TreeFields.RIGHTS.indexOf(right);
    }
    json.finish();
    return new AclEntry(rights, named);
  }

  static <T> T required(JsonBody json, String name, @Nullable T value) {
    if (value == null) {
      throw json.refuse(name, "is missing");
    }
    return value;
  }
}
