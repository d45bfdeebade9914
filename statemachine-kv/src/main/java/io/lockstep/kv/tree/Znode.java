package io.lockstep.kv.tree;

import io.lockstep.kv.command.ImportedNode;
import io.lockstep.kv.command.Stat;
import io.lockstep.kv.command.TreeLimits;
import io.lockstep.kv.map.Digest;
import io.lockstep.kv.map.Surcharge;
import io.lockstep.kv.map.Weighted;
import io.lockstep.raft.bytes.Bytes;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A node of the tree. Immutable.
 *
 * @param key see {@link ZnodePaths}
 * @param ctime the wall clock of the revision {@code czxid}
 */
public record Znode(
    Bytes key,
    long czxid,
    long ctime,
    Content content,
    Acl acl,
    int aversion,
    Children children,
    Lifetime lifetime)
    implements Weighted {
  /** How many bytes a node counts against the quota, without its path, data and ACL. */
  private static final long WEIGHT_BYTES = 280;

  /** The size of an entry in the index of a session's nodes or of due nodes. */
  private static final long INDEX_BYTES = 80;

  /** The data of a node and its last change. */
  public record Content(@Nullable Bytes data, int version, long mzxid, long mtime) {
    public Content {
      data = data == null ? null : data.paged();
    }
  }

  /**
   * The children of a node.
   *
   * @param created how many were ever created, which is the next sequence number
   * @param pzxid the revision that has last created or deleted one
   * @param awaited how many an import still has to add. {@code created} and {@code pzxid} already
   *     count them. Any other change of the children ends the wait
   */
  public record Children(int count, int created, long pzxid, int awaited) {
    public Children(int count, int created, long pzxid) {
      this(count, created, pzxid, 0);
    }
  }

  /**
   * What ends a node.
   *
   * @param session the owner of an ephemeral node; otherwise 0
   * @param ttlMillis 0 unless the node has a TTL
   * @param dueMillis the cluster time after which the node is deleted if it has no children
   */
  public record Lifetime(ZnodeKind kind, long session, long ttlMillis, long dueMillis) {
    public static final long NEVER = Long.MAX_VALUE;
    public static final Lifetime PERSISTENT = new Lifetime(ZnodeKind.PERSISTENT, 0, 0, NEVER);

    /** A container that has never had a child. */
    public static final Lifetime CONTAINER = new Lifetime(ZnodeKind.CONTAINER, 0, 0, NEVER);

    public static Lifetime of(Session owner) {
      return new Lifetime(ZnodeKind.EPHEMERAL, owner.id(), 0, NEVER);
    }

    /** A TTL that begins at the cluster time {@code now}. */
    public static Lifetime ofTtl(long ttlMillis, long now) {
      return new Lifetime(ZnodeKind.WITH_TTL, 0, ttlMillis, now + ttlMillis);
    }

    private Lifetime afterLastChild(long now) {
      long earliest = now + TreeLimits.CHILDLESS_MILLIS;
      return switch (kind) {
        case PERSISTENT, EPHEMERAL -> this;
        case CONTAINER -> new Lifetime(kind, 0, 0, earliest);
        case WITH_TTL -> new Lifetime(kind, 0, ttlMillis, Math.max(dueMillis, earliest));
      };
    }
  }

  /** A node that the revision {@code zxid} creates at the wall clock {@code time}. */
  public static Znode create(
      String path, @Nullable Bytes data, Acl acl, Lifetime lifetime, long zxid, long time) {
    Content content = new Content(data, 0, zxid, time);
    return new Znode(
        ZnodePaths.keyOf(path), zxid, time, content, acl, 0, new Children(0, 0, zxid), lifetime);
  }

  /** A node of another ZooKeeper, which awaits its children. */
  public static Znode imported(ImportedNode node, Acl acl) {
    return new Znode(
        ZnodePaths.keyOf(node.path()),
        node.czxid(),
        node.ctime(),
        new Content(node.data(), node.version(), node.mzxid(), node.mtime()),
        acl,
        node.aversion(),
        new Children(0, node.childrenCreated(), node.pzxid(), node.children()),
        Lifetime.PERSISTENT);
  }

  public String path() {
    return ZnodePaths.pathOf(key);
  }

  public @Nullable Bytes data() {
    return content.data;
  }

  public ZnodeKind kind() {
    return lifetime.kind;
  }

  public Stat stat() {
    return new Stat(
        czxid,
        content.mzxid,
        ctime,
        content.mtime,
        content.version,
        2 * children.created - children.count,
        aversion,
        lifetime.session,
        dataLength(),
        children.count,
        children.pzxid);
  }

  /** This node with new data. Its TTL begins again at the cluster time {@code now}. */
  public Znode withData(@Nullable Bytes data, long zxid, long time, long now) {
    Content changed = new Content(data, next(content.version), zxid, time);
    Lifetime life =
        kind() == ZnodeKind.WITH_TTL ? Lifetime.ofTtl(lifetime.ttlMillis, now) : lifetime;
    return new Znode(key, czxid, ctime, changed, acl, aversion, children, life);
  }

  public Znode withAcl(Acl changed) {
    return new Znode(key, czxid, ctime, content, changed, next(aversion), children, lifetime);
  }

  /** This node with a version above {@code used}, which is -1 for none. */
  public Znode withVersionAbove(int used) {
    int version = above(content.version, used);
    Content raised = new Content(content.data, version, content.mzxid, content.mtime);
    return new Znode(key, czxid, ctime, raised, acl, aversion, children, lifetime);
  }

  /** As {@link #withVersionAbove}, for the version of the ACL. */
  public Znode withAversionAbove(int used) {
    return new Znode(key, czxid, ctime, content, acl, above(aversion, used), children, lifetime);
  }

  /**
   * This node with a sequence number and a {@code cversion} above those of a deleted node.
   *
   * @param used the {@link Children#created} of that node; -1 for none
   */
  public Znode withCreatedAbove(int used) {
    int created = used == -1 ? children.created : above(children.created, used + children.count);
    return with(new Children(children.count, created, children.pzxid), lifetime);
  }

  private static int above(int number, int used) {
    return used == -1 || number > used ? number : next(used);
  }

  public Znode asPersistent() {
    return with(children, Lifetime.PERSISTENT);
  }

  public Znode withoutData() {
    Content none = new Content(null, content.version, content.mzxid, content.mtime);
    return new Znode(key, czxid, ctime, none, acl, aversion, children, lifetime);
  }

  /** This node with each of its revisions replaced. */
  Znode renumbered(LongUnaryOperator zxids) {
    long mzxid = zxids.applyAsLong(content.mzxid);
    return new Znode(
        key,
        zxids.applyAsLong(czxid),
        ctime,
        new Content(content.data, content.version, mzxid, content.mtime),
        acl,
        aversion,
        new Children(
            children.count, children.created, zxids.applyAsLong(children.pzxid), children.awaited),
        lifetime);
  }

  /** This node with the ACL of {@code other} and its version. */
  public Znode withSameAclAs(Znode other) {
    return new Znode(key, czxid, ctime, content, other.acl, other.aversion, children, lifetime);
  }

  public Znode withPzxid(long zxid) {
    return with(new Children(children.count, children.created, zxid, children.awaited), lifetime);
  }

  public Znode withAwaitedChild() {
    Children old = children;
    return with(new Children(old.count + 1, old.created, old.pzxid, old.awaited - 1), lifetime);
  }

  public Znode withNewChild(long zxid) {
    return with(new Children(children.count + 1, children.created + 1, zxid), lifetime);
  }

  Znode withoutChild(long zxid, long now) {
    Children fewer = new Children(children.count - 1, children.created, zxid);
    return with(fewer, fewer.count == 0 ? lifetime.afterLastChild(now) : lifetime);
  }

  private Znode with(Children newChildren, Lifetime newLifetime) {
    return new Znode(key, czxid, ctime, content, acl, aversion, newChildren, newLifetime);
  }

  /** The cluster time after which the node is deleted; {@link Lifetime#NEVER} if there is none. */
  public long dueMillis() {
    return children.count == 0 ? lifetime.dueMillis : Lifetime.NEVER;
  }

  int dataLength() {
    return content.data == null ? 0 : content.data.length();
  }

  @Override
  public long weightBytes() {
    long index = kind() == ZnodeKind.PERSISTENT ? 0 : INDEX_BYTES + key.length();
    return WEIGHT_BYTES + key.length() + dataLength() + acl.weightBytes() + index;
  }

  /** A session keeps the path of its ephemeral node as a text. */
  long surchargeBytes() {
    return acl.surchargeBytes() + (kind() == ZnodeKind.EPHEMERAL ? Surcharge.of(path()) : 0);
  }

  /** A hash of all fields. */
  public long digest() {
    Digest digest = new Digest(czxid).add(key).add(ctime).add(content.data != null);
    return (content.data == null ? digest : digest.add(content.data))
        .add(content.version)
        .add(content.mzxid)
        .add(content.mtime)
        .add(acl.digest())
        .add(aversion)
        .add(children.count)
        .add(children.created)
        .add(children.pzxid)
        .add(children.awaited)
        .add(lifetime.kind.name())
        .add(lifetime.session)
        .add(lifetime.ttlMillis)
        .add(lifetime.dueMillis)
        .value();
  }

  /** A version that overflows skips -1, which a client could not ask for. */
  private static int next(int version) {
    return version == -2 ? 0 : version + 1;
  }
}
