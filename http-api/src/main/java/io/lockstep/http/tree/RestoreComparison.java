package io.lockstep.http.tree;

import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.kv.access.TreeAccess.Action;
import io.lockstep.kv.command.AclEntry;
import io.lockstep.kv.command.ZnodeRestore;
import io.lockstep.kv.tree.Znode;
import io.lockstep.kv.tree.ZnodeKind;
import io.lockstep.kv.tree.ZnodePaths;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Compares the nodes of a backup with the tree. It lets no client test a guess of hidden data. */
final class RestoreComparison {
  private record Change(String path, String action, @Nullable String reason) {}

  private final TreeReader reader;
  private final Iterator<ZnodeRestore> wanted;
  private final long seenRevision;
  private final List<Change> changes = new ArrayList<>();
  private final List<ZnodeRestore> restores = new ArrayList<>();

  /** A node whose data is newer than {@code seenRevision} stays as it is. */
  RestoreComparison(TreeReader reader, List<ZnodeRestore> nodes, long seenRevision) {
    this.reader = reader;
    this.wanted = nodes.iterator();
    this.seenRevision = seenRevision;
  }

  /** Compares the next node. Returns false if none is left. */
  boolean advance() {
    if (!wanted.hasNext()) {
      return false;
    }
    ZnodeRestore node = wanted.next();
    reader.meter.search(10L + node.path().length() / 8);
    Znode current = reader.view.tree().node(node.path());
    if (current == null) {
      create(node);
    } else if (!allows(Action.READ, node, current)) {
      skip(node, "acl-denied");
    } else if (current.kind() == ZnodeKind.EPHEMERAL) {
      skip(node, "ephemeral");
    } else {
      update(node, current);
    }
    return true;
  }

  /** An earlier node of the backup may create the parent. */
  private void create(ZnodeRestore node) {
    Znode parent = reader.view.tree().node(ZnodePaths.parentOf(node.path()));
    if (parent == null || allows(Action.CREATE, node, parent)) {
      add("create", node);
    } else {
      skip(node, "acl-denied");
    }
  }

  private void update(ZnodeRestore node, Znode current) {
    ZnodeRestore.Content content = Objects.requireNonNull(node.content());
    reader.meter.bytes(current.weightBytes());
    // A node that a client has created again would repeat the numbers of the backup.
    boolean setsData =
        !Objects.equals(content.data(), current.data())
            || current.content().version() < node.used().version()
            || current.children().created() < node.used().created();
    boolean maySetAcl = allows(Action.SET_ACL, node, current);
    List<AclEntry> acl = current.acl().entries();
    boolean setsAcl = maySetAcl ? !acl.equals(node.acl()) : !masked(acl).equals(masked(node.acl()));
    if (!setsData && !setsAcl) {
      return;
    }
    boolean aclIsDenied = setsAcl && !maySetAcl;
    boolean dataIsDenied = setsData && !allows(Action.SET_DATA, node, current);
    if (current.content().mzxid() > seenRevision) {
      skip(node, "node-changed");
    } else if (aclIsDenied || dataIsDenied) {
      skip(node, "acl-denied");
    } else {
      add(
          "update",
          new ZnodeRestore(
              node.path(),
              setsData ? content : null,
              setsAcl ? node.acl() : List.of(),
              node.used(),
              -1));
    }
  }

  private static List<AclEntry> masked(List<AclEntry> acl) {
    return acl.stream()
        .map(one -> new AclEntry(one.rights(), one.identity().withoutDigest()))
        .toList();
  }

  private boolean allows(Action action, ZnodeRestore node, Znode checked) {
    return reader.access.aclAllows(action, node.path(), checked.acl(), reader.meter);
  }

  private void add(String action, ZnodeRestore node) {
    restores.add(node);
    changes.add(new Change(node.path(), action, null));
  }

  private void skip(ZnodeRestore node, String reason) {
    changes.add(new Change(node.path(), "skip", reason));
  }

  List<ZnodeRestore> restores() {
    return restores;
  }

  long count(String action) {
    return changes.stream().filter(change -> change.action.equals(action)).count();
  }

  /** Responds with the differences. */
  void send() {
    reader.send(
        reader
            .response()
            .then(json ->
                json.field("created", count("create"))
                    .field("updated", count("update"))
                    .field("skipped", count("skip")))
            .list("changes", changes, RestoreComparison::write));
  }

  private static void write(JsonWriter json, Change change) {
    json.begin().field("path", change.path).field("action", change.action);
    if (change.reason != null) {
      json.field("reason", change.reason);
    }
    json.end();
  }
}
