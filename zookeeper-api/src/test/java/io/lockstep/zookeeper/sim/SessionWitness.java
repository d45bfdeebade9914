package io.lockstep.zookeeper.sim;

import io.lockstep.kv.tree.ZnodePaths;
import io.lockstep.zookeeper.wire.OpCode;
import io.lockstep.zookeeper.wire.Replies;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.EnumSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.proto.ExistsResponse;
import org.apache.zookeeper.proto.GetChildrenResponse;
import org.apache.zookeeper.proto.GetDataResponse;
import org.apache.zookeeper.proto.MultiHeader;
import org.apache.zookeeper.proto.ReplyHeader;

/** Compares the replies and events of one session with the true history. */
final class SessionWitness {
  final WatchWitness watches;

  /** The client's requests without a reply on the present connection. */
  final Queue<Call> pending = new ArrayDeque<>();

  private final ZooKeeperWorkload workload;
  private final TreeHistory history;

  /** The writes that may still take effect, in their order. */
  private final Queue<Call> openWrites = new ArrayDeque<>();

  private long lastEffect;
  private long lastShown;
  private long lastShownByReply;

  SessionWitness(ZooKeeperWorkload workload) {
    this.workload = workload;
    history = workload.history;
    watches = new WatchWitness(workload);
  }

  void sent(Call call) {
    call.sentAfter = history.revision();
    pending.add(call);
    if (call.isWrite()) {
      openWrites.add(call);
    }
  }

  /** The session has a new connection, so no earlier write may take effect any more. */
  void connected() {
    if (pending.stream().anyMatch(call -> call.revision > 0)) {
      workload.occurred(Occurrence.WRITE_WITHOUT_REPLY);
    }
    pending.clear();
    openWrites.clear();
  }

  /** The first change of a revision belongs to an open write. It ends the writes before that. */
  void tookEffect(TreeHistory.Change change) {
    if (change.revision() == lastEffect) {
      return;
    }
    lastEffect = change.revision();
    for (Call write = openWrites.poll(); write != null; write = openWrites.poll()) {
      if (write.data.equals(change.data())
          && (!write.data.isEmpty() || write.path.equals(change.event().path()))) {
        write.revision = change.revision();
        return;
      }
    }
    workload.check(false, Property.WRITES, () -> "no open write explains " + change);
  }

  void event(TreeHistory.Notice event) {
    watches.event(event);
    if (event.revision() != Replies.NO_ZXID) {
      show(event.revision());
    }
  }

  /** Checks a reply, and returns its request. */
  Call reply(ReplyHeader header, ByteArrayInputStream body) {
    Call call = pending.remove();
    long zxid = header.getZxid();
    workload.check(
        call.xid == header.getXid(),
        Property.REPLIES,
        () -> header.getXid() + " in place of " + call);
    if (call.operation == OpCode.SET_WATCHES2) {
      workload.check(
          zxid == lastShownByReply && header.getErr() == 0,
          Property.REPLIES,
          () -> call + " has failed, or has moved the zxid to " + zxid);
      watches.restored(call.sentAfter);
      return call;
    }
    workload.check(
        zxid >= call.sentAfter && zxid <= history.revision(),
        Property.READS,
        () -> call + " was sent after " + call.sentAfter + " and shows " + zxid);
    watches.reply(zxid);
    boolean hasOwnRevision = zxid > lastShownByReply;
    show(zxid);
    lastShownByReply = zxid;
    Code code = Code.get(header.getErr());
    if (call.isWrite()) {
      boolean applied =
          code == Code.OK
              && (call.operation != OpCode.MULTI
                  || Frames.read(body, new MultiHeader()).getType() >= 0);
      openWrites.remove(call);
      workload.check(
          applied
              ? call.revision == zxid && hasOwnRevision
              : call.revision == 0 && explains(call, code, zxid),
          Property.WRITES,
          () -> call + " took effect at " + call.revision + ", and got " + code + " at " + zxid);
    } else {
      workload.check(
          isTrue(call, code, zxid, body),
          Property.READS,
          () -> call + " got " + code + " or other data than at " + zxid);
      addWatch(call, code);
    }
    return call;
  }

  private void show(long revision) {
    long before = lastShown;
    workload.check(revision >= before, Property.REPLIES, () -> revision + " after " + before);
    lastShown = revision;
  }

  /** Whether the state at a revision refuses the write in this way. */
  private boolean explains(Call write, Code code, long revision) {
    Set<String> paths = history.at(revision).keySet();
    String parent = ZnodePaths.parentOf(write.path);
    return switch (code) {
      case OK -> !paths.containsAll(ClientProgram.MULTI_PATHS);
      case NODEEXISTS -> paths.contains(write.path);
      case NOTEMPTY -> !history.children(write.path, revision).isEmpty();
      case NONODE ->
          write.operation == OpCode.CREATE
              ? !parent.equals(ZnodePaths.ROOT) && !paths.contains(parent)
              : !paths.contains(write.path);
      default -> false;
    };
  }

  private boolean isTrue(Call read, Code code, long revision, ByteArrayInputStream body) {
    if (!EnumSet.of(OpCode.EXISTS, OpCode.GET_DATA, OpCode.GET_CHILDREN).contains(read.operation)) {
      return code == Code.OK;
    }
    TreeHistory.Version node = history.at(revision).get(read.path);
    if (node == null || code != Code.OK) {
      return node == null && code == Code.NONODE;
    }
    if (read.operation == OpCode.EXISTS) {
      return Frames.read(body, new ExistsResponse()).getStat().getMzxid() == node.revision();
    }
    if (read.operation == OpCode.GET_CHILDREN) {
      List<String> names = Frames.read(body, new GetChildrenResponse()).getChildren();
      return names.stream().sorted().toList().equals(history.children(read.path, revision));
    }
    GetDataResponse got = Frames.read(body, new GetDataResponse());
    return node.equals(
        new TreeHistory.Version(
            new String(got.getData(), StandardCharsets.UTF_8), got.getStat().getMzxid()));
  }

  private void addWatch(Call read, Code code) {
    if (read.watch != null && code == Code.OK) {
      watches.add(read.watch, read.path);
    } else if (read.watch != null && read.operation == OpCode.EXISTS) {
      watches.add(WatchWitness.Kind.EXISTENCE, read.path);
    }
  }
}
