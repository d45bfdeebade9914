package io.lockstep.zookeeper.session;

import io.lockstep.kv.command.TreeError;
import io.lockstep.kv.command.WriteOutcome;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.zookeeper.session.RequestQueue.Waiting;
import io.lockstep.zookeeper.wire.ErrorCodes;
import io.lockstep.zookeeper.wire.FrameWriter;
import io.lockstep.zookeeper.wire.OpCode;
import io.lockstep.zookeeper.wire.Replies;
import java.util.List;

/**
 * Answers the first request of a connection, and removes it from the queue. A result of true tells
 * the {@link Pipeline} that it may serve the next request. Owned by the loop.
 */
final class Responder {
  private final LoopSessions shared;
  private final ClientConnection connection;
  private final Outbox outbox;
  private final RequestQueue queue;

  Responder(LoopSessions shared, ClientConnection connection, RequestQueue queue) {
    this.shared = shared;
    this.connection = connection;
    this.outbox = connection.outbox;
    this.queue = queue;
  }

  /** The login holds even if the user has not got the session. Each write then tries again. */
  void answerLogin(Waiting first, WriteOutcome taken) {
    if (taken instanceof WriteOutcome.Refused refused) {
      connection.log(
          "can only read and delete, because the user '"
              + connection.access.user.name()
              + "' "
              + (refused.error() == TreeError.QUOTA_EXCEEDED
                  ? "has reached the limit leases of its quota"
                  : "may not write all ephemeral nodes of the session"));
    }
    answerAuth(first, true);
  }

  /** Returns false, because the next request must wait for the next step. */
  boolean answerAuth(Waiting first, boolean isProved) {
    answerWithoutState(
        Replies.status(first.packet().xid(), 0, isProved ? ErrorCodes.OK : ErrorCodes.AUTH_FAILED));
    if (!isProved) {
      connection.end();
    }
    connection.wake();
    return false;
  }

  /** Answers an operation that Lockstep lacks as a ZooKeeper without it does. */
  boolean refuse(Waiting first, int code) {
    OpCode operation = first.packet().operation();
    int xid = first.packet().xid();
    String name = operation == OpCode.UNKNOWN ? Integer.toString(code) : operation.text();
    connection.log("has sent the operation " + name + ", which Lockstep does not serve");
    switch (operation) {
      // A ZooKeeper without SASL answers with no token, and the client reports the failure.
      case SASL -> answerWithoutState(new FrameWriter().data(null).reply(xid, 0));
      case RECONFIG -> answer(first, outbox.lastZxid(), ErrorCodes.RECONFIG_DISABLED);
      default -> {
        answer(first, outbox.lastZxid(), ErrorCodes.UNIMPLEMENTED);
        connection.end();
      }
    }
    return true;
  }

  private void answerWithoutState(List<Bytes> frame) {
    outbox.add(frame);
    queue.answered(shared.nanoTime());
  }

  boolean answer(Waiting first, long revision, int error) {
    return answer(revision, Replies.status(first.packet().xid(), revision, error));
  }

  boolean answer(long revision, List<Bytes> frame) {
    outbox.addReply(revision, frame);
    queue.answered(shared.nanoTime());
    shared.endLongRead(connection);
    return true;
  }
}
