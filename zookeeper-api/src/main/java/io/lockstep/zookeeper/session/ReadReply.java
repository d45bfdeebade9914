package io.lockstep.zookeeper.session;

import io.lockstep.frontend.connection.UnsentLimit;
import io.lockstep.kv.KvView;
import io.lockstep.kv.access.TreeAccess;
import io.lockstep.kv.command.Identity;
import io.lockstep.kv.command.TreeError;
import io.lockstep.kv.command.TreeLimits;
import io.lockstep.kv.tree.Acl;
import io.lockstep.kv.tree.ChildCursor;
import io.lockstep.kv.tree.Session;
import io.lockstep.kv.tree.Tree;
import io.lockstep.kv.tree.Znode;
import io.lockstep.kv.tree.ZnodePaths;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.zookeeper.access.AuditTrail;
import io.lockstep.zookeeper.wire.ClientRequest;
import io.lockstep.zookeeper.wire.ClientRequest.ReadNode;
import io.lockstep.zookeeper.wire.ErrorCodes;
import io.lockstep.zookeeper.wire.FrameWriter;
import io.lockstep.zookeeper.wire.OpCode;
import io.lockstep.zookeeper.wire.Replies;
import io.lockstep.zookeeper.wire.WatchKind;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Builds the reply to a read from one state, in steps. It changes nothing. */
final class ReadReply {
  /** A longer reply becomes an error. */
  static final int BYTES_MAX = 32 << 20;

  private static final int STEP_ITEMS = 2_048;
  private static final int STEP_BYTES = 256 << 10;
  private static final int PAGE_NAMES = 64;

  /** Writes the next page of a list, and returns whether another one may follow. */
  private interface Pages {
    boolean writeNext();
  }

  final KvView view;
  private final SessionAccess access;
  private final FrameWriter out = new FrameWriter();
  private Iterator<ReadNode> steps = Collections.emptyIterator();
  private Runnable afterSteps = () -> {};
  private @Nullable Pages pages;
  private Runnable afterPages = () -> {};
  private @Nullable String lastEphemeral;
  private int ephemerals;
  private int work;
  private int error = ErrorCodes.OK;
  private @Nullable String refusedPath;

  ReadReply(KvView view, ClientRequest.Read read, SessionAccess access, Session session) {
    this.view = view;
    this.access = access;
    switch (read) {
      case ReadNode node -> error = write(node, false);
      case ClientRequest.MultiRead(List<ReadNode> reads) when reads.size() > TreeLimits.STEPS_MAX ->
          error = TreeError.BAD_ARGUMENTS.code();
      case ClientRequest.MultiRead(List<ReadNode> reads) -> {
        steps = reads.iterator();
        afterSteps = out::endOfSteps;
      }
      case ClientRequest.GetEphemerals(String prefix) -> {
        String start = prefix.isBlank() || prefix.trim().equals(ZnodePaths.ROOT) ? "" : prefix;
        list(() -> writeEphemerals(session, start), () -> out.prepend(ephemerals));
      }
      case ClientRequest.Sync(String path) -> out.text(path);
      case ClientRequest.WhoAmI _ -> {
        out.number(access.identities.forLog().size());
        access
            .identities
            .forLog()
            .forEach(identity -> out.text(identity.scheme()).text(userOf(identity)));
      }
    }
  }

  /** The watch that a read sets in this state; null for none. */
  static @Nullable WatchKind watchOf(ReadNode read, KvView view, SessionAccess access) {
    if (!read.watch() || isInvalid(read)) {
      return null;
    }
    boolean watches =
        switch (access.read(view, read)) {
          case Tree.Found _ -> true;
          case Tree.Refused(TreeError refusal) ->
              refusal == TreeError.NO_NODE && read.operation() == OpCode.EXISTS;
        };
    boolean ofData = read.operation() == OpCode.EXISTS || read.operation() == OpCode.GET_DATA;
    return !watches ? null : ofData ? WatchKind.DATA : WatchKind.CHILDREN;
  }

  /** Writes a bounded part. Returns whether the reply is complete. */
  boolean step() {
    long end = out.length() + STEP_BYTES;
    for (work = 0; work < STEP_ITEMS && out.length() < end; ) {
      if (out.length() > BYTES_MAX) {
        error = ErrorCodes.MARSHALLING;
        return true;
      } else if (pages != null) {
        writePage(pages);
      } else if (steps.hasNext()) {
        ReadNode next = steps.next();
        int refusal = write(next, true);
        if (refusal == TreeError.NO_AUTH.code()
            && refusedPath == null
            && access.in(view).roleAllows(TreeAccess.Action.READ, next.path())) {
          refusedPath = next.path();
        }
        if (refusal != ErrorCodes.OK) {
          out.failedStep(refusal);
        }
      } else {
        afterSteps.run();
        return true;
      }
    }
    return false;
  }

  /** Reports the first step of a {@code multiRead} that an ACL has refused. */
  void report(AuditTrail audit) {
    if (refusedPath != null) {
      audit.readRefused(view, OpCode.MULTI_READ, TreeAccess.Action.READ.need(refusedPath));
    }
  }

  boolean isLarge() {
    return out.length() > UnsentLimit.SMALL_BODY_BYTES;
  }

  boolean isTooLong() {
    return error == ErrorCodes.MARSHALLING;
  }

  List<Bytes> frame(int xid) {
    return error == ErrorCodes.OK
        ? out.reply(xid, view.revision())
        : Replies.status(xid, view.revision(), error);
  }

  /** Returns the error, and then has written nothing. */
  private int write(ReadNode read, boolean isStep) {
    work += 4;
    if (isInvalid(read)) {
      return TreeError.BAD_ARGUMENTS.code();
    }
    Znode present = view.tree().node(read.path());
    work += access.cost(read.path(), present == null ? Acl.OPEN : present.acl());
    return switch (access.read(view, read)) {
      case Tree.Refused(TreeError refusal) -> refusal.code();
      case Tree.Found(Znode node) -> {
        if (isStep) {
          out.step(read.operation());
        }
        write(read, node);
        yield ErrorCodes.OK;
      }
    };
  }

  private void write(ReadNode read, Znode node) {
    Tree tree = view.tree();
    switch (read.operation()) {
      case GET_DATA -> out.data(node.data()).stat(node.stat());
      case GET_ACL -> out.acl(access.in(view).entriesOf(read.path(), node.acl())).stat(node.stat());
      case GET_ALL_CHILDREN_NUMBER -> out.number(tree.countBelow(read.path()));
      case GET_CHILDREN -> listChildren(read.path(), node, () -> {});
      case GET_CHILDREN2 -> listChildren(read.path(), node, () -> out.stat(node.stat()));
      default -> out.stat(node.stat());
    }
  }

  private static boolean isInvalid(ReadNode read) {
    return ZnodePaths.isTooLong(read.path())
        || (read.operation() == OpCode.EXISTS && read.path().indexOf('\0') >= 0);
  }

  private void listChildren(String path, Znode node, Runnable after) {
    out.number(node.children().count());
    ChildCursor children = new ChildCursor(view.tree(), path, null);
    list(() -> writeChildren(children), after);
  }

  private void list(Pages all, Runnable after) {
    pages = all;
    afterPages = after;
  }

  private void writePage(Pages all) {
    work += 4;
    if (!all.writeNext()) {
      pages = null;
      afterPages.run();
    }
  }

  /** Copies each name from its key, which has it in UTF-8. */
  private boolean writeChildren(ChildCursor children) {
    for (int i = 0; i < PAGE_NAMES; i++, work++) {
      Bytes key = children.nextKey();
      if (key == null) {
        return false;
      }
      out.textFrom(key, children.nameOffset());
    }
    return true;
  }

  private boolean writeEphemerals(Session session, String start) {
    List<String> page = session.ephemerals(start, lastEphemeral, PAGE_NAMES);
    for (String path : page) {
      if (access.in(view).roleAllows(TreeAccess.Action.EXISTS, path)) {
        out.text(path);
        ephemerals++;
      } else {
        work += path.length() / 64;
      }
      lastEphemeral = path;
    }
    work += page.size();
    return page.size() == PAGE_NAMES;
  }

  private static String userOf(Identity identity) {
    return identity.scheme().equals(Identity.DIGEST)
        ? identity.id().split(":", 2)[0]
        : identity.id();
  }
}
