package io.lockstep.zookeeper.session;

import io.lockstep.raft.bytes.Bytes;
import io.lockstep.zookeeper.session.RequestQueue.Waiting;
import io.lockstep.zookeeper.wire.ErrorCodes;
import io.lockstep.zookeeper.wire.FrameWriter;
import io.lockstep.zookeeper.wire.OpCode;
import io.lockstep.zookeeper.wire.Replies;
import java.util.List;
import org.jspecify.annotations.Nullable;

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

  /** Answers a step of SASL. Returns false, as {@link #answerAuth} does. */
  boolean answerSasl(Waiting first, @Nullable Bytes token) {
    answerWithoutState(new FrameWriter().data(token).reply(first.packet().xid(), 0));
    connection.wake();
    return false;
  }

  /** Ends the connection with an error. Java's client expects a token even then. */
  boolean refuseSasl(Waiting first, int error) {
    answerWithoutState(Replies.withoutToken(first.packet().xid(), error));
    connection.end();
    connection.wake();
    return false;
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

    String name = operation == OpCode.UNKNOWN ? Integer.toString(code) : operation.text();
    connection.log("has sent the operation " + name + ", which Lockstep does not serve");
    boolean isReconfig = operation == OpCode.RECONFIG;
    answer(
        first,
        outbox.lastZxid(),
        isReconfig ? ErrorCodes.RECONFIG_DISABLED : ErrorCodes.UNIMPLEMENTED);
    if (!isReconfig) {
      connection.end();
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
