package io.lockstep.kv.tree;

import io.lockstep.kv.command.FieldCodec;
import io.lockstep.kv.command.Fields;
import io.lockstep.kv.command.TreeCodec;
import io.lockstep.kv.command.TreeResult;
import io.lockstep.kv.tree.Znode.Children;
import io.lockstep.kv.tree.Znode.Content;
import io.lockstep.kv.tree.Znode.Lifetime;
import io.lockstep.raft.bytes.ByteReader;
import io.lockstep.raft.bytes.ByteReader.Malformed;
import io.lockstep.raft.bytes.ByteWriter;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.spi.ItemReader;
import io.lockstep.raft.spi.ItemWriter;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the tree and its events in a snapshot: the sessions in the order of their ids, and then
 * the nodes in the order of their keys. An unused tree has no items.
 */
public final class TreeTableCodec {
  private static final List<ZnodeKind> KINDS = List.of(ZnodeKind.values());
  private static final List<ZnodeChange> CHANGES = List.of(ZnodeChange.values());

  private TreeTableCodec() {}

  public static void write(ItemWriter out, Tree tree) throws IOException {
    Tree written = tree.isUnused() ? Tree.BLANK : tree;
    Fields.writeCount(out, written.sessions().size());
    for (Session session : written.sessions().values()) {
      Session.Connection connection = session.connection();
      ByteWriter item = out.begin().varint(session.id()).bytes(session.passwordHash());
      item.varint(connection.number()).varint(connection.timeoutMillis());
      TreeCodec.write(item, connection.origin()).text(connection.owner());
      item.varint(session.written().sequence()).bytes(session.written().result());
      out.end();
    }
    Fields.writeCount(out, written.nodes().size());
    for (Znode node : written.nodes().values()) {
      write(out.begin().text(node.path()), node);
      out.end();
    }
  }

  public static Tree read(ItemReader in) throws IOException {
    Tree tree = Tree.BLANK;
    for (long left = Fields.readCount(in); left > 0; left--) {
      ByteReader item = in.next();
      long id = Fields.ascending(tree.sessions().lastKey(), Fields.number(item));
      Bytes hash = TreeCodec.passwordHash(item);
      Session.Connection connection =
          new Session.Connection(
              Fields.number(item),
              TreeCodec.timeout(item),
              TreeCodec.origin(item),
              FieldCodec.text(item));
      tree = tree.with(new Session(id, hash, connection).with(readLastWrites(item)));
      item.end();
    }
    for (long left = Fields.readCount(in); left > 0; left--) {
      ByteReader item = in.next();
      Znode node = readNode(item, path(item));
      Fields.ascending(tree.nodes().lastKey(), node.key());
      tree = tree.with(node);
      item.end();
    }
    return tree == Tree.BLANK ? Tree.INITIAL : checked(tree);
  }

  private static Session.LastWrites readLastWrites(ByteReader in) {
    Session.LastWrites written = new Session.LastWrites(Fields.number(in), in.bytes());
    if (!written.result().isEmpty()
        && !(TreeCodec.decode(written.result()) instanceof TreeResult.Written)) {
      throw new Malformed("a session has a result that is not that of writes");
    }
    return written;
  }

  /** Checks what the commands rely on: each node has its parent, its children and its owner. */
  private static Tree checked(Tree tree) {
    long children = 0;
    for (Znode node : tree.nodes().values()) {
      int count = node.children().count();
      boolean fits =
          node.kind() == ZnodeKind.EPHEMERAL
              ? count == 0 && tree.session(node.lifetime().session()) != null
              : count == 0 || count == tree.countChildren(node.path());
      if (!fits) {
        throw new Malformed("a node lacks its session or some of its children");
      }
      children += count;
    }
    if (tree.node(ZnodePaths.ROOT) == null || children != tree.nodes().size() - 1) {
      throw new Malformed("a node has no parent");
    }
    return tree;
  }

  public static void write(ByteWriter out, ZnodeEvent event) {
    out.u8(Fields.code(CHANGES, event.change())).text(event.path());
    Znode previous = event.previous();
    if (previous == null) {
      out.u8(Fields.code(KINDS, event.kind()));
    } else {
      write(out, previous);
    }
    if (event.hasNewAcl()) {
      write(out, event.acl());
    }
    out.bool(event.repeatsParentAcl());
    if (!event.repeatsParentAcl()) {
      write(out, event.parentAcl());
    }
    out.varint(event.session()).text(event.address());
  }

  /** Reads an event. {@code before} is the one before it in its revision, or null. */
  public static ZnodeEvent readEvent(ByteReader in, @Nullable ZnodeEvent before) {
    ZnodeChange change = Fields.constant(CHANGES, in);
    String path = path(in);
    Znode previous = change == ZnodeChange.CREATED ? null : readNode(in, path);
    ZnodeKind kind = previous == null ? Fields.constant(KINDS, in) : previous.kind();
    Acl acl = previous == null || change == ZnodeChange.ACL_SET ? readAcl(in) : previous.acl();
    boolean repeats = in.bool();
    if (repeats && before == null) {
      throw new Malformed("the first event of a revision repeats an ACL");
    }
    Acl parentAcl = repeats && before != null ? before.parentAcl() : readAcl(in);
    return new ZnodeEvent(
        change,
        path,
        kind,
        acl,
        parentAcl,
        repeats,
        previous,
        Fields.number(in),
        FieldCodec.text(in));
  }

  private static void write(ByteWriter out, Znode node) {
    Content content = node.content();
    TreeCodec.writeData(out.varint(node.czxid()).varint(node.ctime()), content.data());
    out.i32(content.version()).varint(content.mzxid()).varint(content.mtime());
    write(out, node.acl());
    Children children = node.children();
    out.i32(node.aversion()).varint(children.count()).i32(children.created());
    Lifetime life = node.lifetime();
    out.varint(children.pzxid()).varint(children.awaited()).u8(Fields.code(KINDS, life.kind()));
    switch (life.kind()) {
      case PERSISTENT -> {}
      case EPHEMERAL -> out.varint(life.session());
      case CONTAINER, WITH_TTL -> out.varint(life.ttlMillis()).i64(life.dueMillis());
    }
  }

  private static Znode readNode(ByteReader in, String path) {
    return new Znode(
        ZnodePaths.keyOf(path),
        Fields.number(in),
        Fields.number(in),
        new Content(TreeCodec.data(in), in.i32(), Fields.number(in), Fields.number(in)),
        readAcl(in),
        in.i32(),
        new Children(count(in), in.i32(), Fields.number(in), count(in)),
        readLifetime(in));
  }

  private static int count(ByteReader in) {
    return (int) FieldCodec.number(in, Integer.MAX_VALUE);
  }

  private static Lifetime readLifetime(ByteReader in) {
    ZnodeKind kind = Fields.constant(KINDS, in);
    return switch (kind) {
      case PERSISTENT -> Lifetime.PERSISTENT;
      case EPHEMERAL -> new Lifetime(kind, Fields.number(in), 0, Lifetime.NEVER);
      case CONTAINER, WITH_TTL -> new Lifetime(kind, 0, Fields.number(in), in.i64());
    };
  }

  private static String path(ByteReader in) {
    String path = TreeCodec.text(in);
    if (!ZnodePaths.isValid(path)) {
      throw new Malformed("the path of a node is not valid");
    }
    return path;
  }

  /** No entries stand for the open ACL. */
  private static void write(ByteWriter out, Acl acl) {
    TreeCodec.writeAcl(out, acl.equals(Acl.OPEN) ? List.of() : acl.entries());
  }

  private static Acl readAcl(ByteReader in) {
    var entries = TreeCodec.acl(in);
    return entries.isEmpty() ? Acl.OPEN : Acl.of(entries);
  }
}
