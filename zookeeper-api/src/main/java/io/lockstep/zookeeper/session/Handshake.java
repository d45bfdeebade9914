package io.lockstep.zookeeper.session;

import io.lockstep.kv.KvView;
import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.SessionOrigin;
import io.lockstep.kv.command.SessionRefusal;
import io.lockstep.kv.command.TreeResult;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.service.Coordinator;
import io.lockstep.service.RequestRefusal;
import io.lockstep.zookeeper.wire.Hello;
import io.lockstep.zookeeper.wire.Replies;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Opens or resumes the session that the first frame of a connection asks for. */
final class Handshake implements Submitter.Listener {
  private final LoopSessions shared;
  private final ClientConnection connection;
  private final Hello hello;
  private final int timeoutMillis;
  private final long deadlineNanos;
  private final Bytes password;
  private Submitter.@Nullable Call call;

  Handshake(LoopSessions shared, ClientConnection connection, Hello hello) {
    this.shared = shared;
    this.connection = connection;
    this.hello = hello;
    timeoutMillis = shared.parts.timeouts().negotiate(hello.timeoutMillis());
    deadlineNanos = shared.nanoTime() + Submitter.attemptNanos(timeoutMillis);
    password = hello.session() == 0 ? newPassword(shared.coordinator) : hello.password();
  }

  private static Bytes newPassword(Coordinator coordinator) {
    ByteBuffer random = ByteBuffer.allocate(Replies.PASSWORD_BYTES);
    return Bytes.wrap(random.putLong(coordinator.nonce()).putLong(coordinator.nonce()).array());
  }

  /** The time at which the node gives up, so that the client tries another one. */
  long deadlineNanos() {
    return deadlineNanos;
  }

  int timeoutMillis() {
    return timeoutMillis;
  }

  void begin() {
    KvView view = shared.coordinator.view();
    String ofNode = Refusals.ofNode(shared.coordinator);
    String refusal = ofNode == null ? connection.access.refusal(view) : ofNode;
    if (refusal != null) {
      refuse(refusal);
    } else if (shared.coordinator.hasLostLeader()) {
      refused(RequestRefusal.NO_LEADER);
    } else if (hello.lastZxid() <= view.revision()) {
      submit();
    } else {
      connection.confirm(deadlineNanos, this::confirmed);
    }
  }

  void cancel() {
    if (call != null) {
      call.cancel();
    }
  }

  private void confirmed(@Nullable RequestRefusal refusal) {
    long revision = shared.coordinator.view().revision();
    if (refusal != null) {
      refused(refusal);
    } else if (hello.lastZxid() > revision) {
      refuse(
          "it has seen the zxid "
              + hello.lastZxid()
              + ", and this cluster is at "
              + revision
              + ". Restart the client if it comes from another cluster");
    } else {
      submit();
    }
  }

  private void submit() {
    if (!connection.access.user.enter(shared.coordinator.view(), hello.session())) {
      refuse(
          "too many sessions have no permission on the tree, from its address or in total."
              + " Give the clients a user");
      return;
    }
    Bytes hash = SessionAccess.hash("SHA-256", password);
    SessionOrigin origin =
        SessionOrigin.of(
            connection.peer.address(),
            shared.coordinator.self().text(),
            connection.peer.certificate() != null);
    Command command =
        hello.session() == 0
            ? new Command.OpenSession(timeoutMillis, hash, origin)
            : new Command.ResumeSession(hello.session(), timeoutMillis, hash, origin);
    call = shared.submitter.submit(connection, command, timeoutMillis, this);
  }

  @Override
  public void applied(AppliedResult applied, long submittedNanos) {
    Result result = applied.result();
    if (result instanceof TreeResult.Connected session) {
      connection.outbox.add(
          List.of(Replies.connected(hello, timeoutMillis, session.session(), password)));
      connection.established(session, applied.index(), submittedNanos);
    } else if (result instanceof Failure.SessionRefused(SessionRefusal reason)
        && (reason == SessionRefusal.ENDED || reason == SessionRefusal.WRONG_PASSWORD)) {
      connection.log("cannot resume: " + Refusals.of(reason));
      connection.outbox.add(List.of(Replies.expired(hello)));
      connection.end();
    } else {
      refuse(Refusals.of(result));
    }
  }

  @Override
  public void refused(RequestRefusal refusal) {
    refuse(Refusals.of(refusal));
  }

  private void refuse(String reason) {
    connection.close("gets no session: " + reason);
  }
}
