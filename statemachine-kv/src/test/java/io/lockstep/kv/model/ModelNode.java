package io.lockstep.kv.model;

import io.lockstep.kv.command.ImportedNode;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.tree.Acl;
import io.lockstep.kv.tree.ZnodeKind;
import io.lockstep.kv.work.WorkMeter;
import io.lockstep.raft.bytes.Bytes;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A node of the {@link ModelTree}. */
final class ModelNode implements Cloneable {
  ZnodeKind kind = ZnodeKind.PERSISTENT;
  @Nullable Bytes data = Bytes.EMPTY;
  Acl acl = Acl.OPEN;
  long czxid;
  long mzxid;
  long pzxid;
  long ctime;
  long mtime;
  int version;
  int cversion;
  int aversion;
  int created;
  int awaited;
  long owner;
  long ttl;
  long due = Long.MAX_VALUE;

  static ModelNode of(ImportedNode from) {
    ModelNode node = new ModelNode();
    node.data = from.data();
    node.acl =
        Objects.requireNonNull(Acl.requested(from.acl(), List.of(), Level.NEWEST, new WorkMeter()));
    node.czxid = from.czxid();
    node.mzxid = from.mzxid();
    node.pzxid = from.pzxid();
    node.ctime = from.ctime();
    node.mtime = from.mtime();
    node.version = from.version();
    node.aversion = from.aversion();
    node.created = from.childrenCreated();
    node.cversion = 2 * node.created;
    node.awaited = from.children();
    return node;
  }

  List<Object> numbers() {
    return List.of(kind, czxid, mzxid, pzxid, ctime, mtime, version, aversion, created);
  }

  ModelNode copy() {
    try {
      return (ModelNode) clone();
    } catch (CloneNotSupportedException e) {
      throw new AssertionError(e);
    }
  }
}
