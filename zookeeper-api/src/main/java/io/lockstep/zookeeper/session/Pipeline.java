package io.lockstep.zookeeper.session;

import io.lockstep.frontend.request.RecoveryProblem;
import io.lockstep.kv.KvView;
import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.SessionRefusal;
import io.lockstep.kv.command.TreeError;
import io.lockstep.kv.command.TreeResult;
import io.lockstep.kv.command.TreeStep;
import io.lockstep.kv.command.TreeWrite;
import io.lockstep.kv.command.WriteOutcome;
import io.lockstep.kv.tree.Session;
import io.lockstep.service.RequestRefusal;
import io.lockstep.zookeeper.access.AuditTrail;
import io.lockstep.zookeeper.session.RequestQueue.Waiting;
import io.lockstep.zookeeper.wire.ClientRequest;
import io.lockstep.zookeeper.wire.ErrorCodes;
import io.lockstep.zookeeper.wire.FrameWriter;
import io.lockstep.zookeeper.wire.Packet;
import io.lockstep.zookeeper.wire.Replies;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Executes and answers the requests of a connection in their order. At most one entry is in flight.
 * Owned by the loop.
 */
final class Pipeline {
  private static final int STEP_REQUESTS = 64;

  /** Bounds the age of the data and the permissions that a local read uses. */
  private static final long STALE_MILLIS_MAX = 5_000;

  final RequestQueue queue;
  final WatchTable.Owner watches;
  private final LoopSessions shared;
  private final ClientConnection connection;
  private final Outbox outbox;
  private final Responder responder;
  private final TreeResult.Connected session;
  private final WatchRequests watchRequests;
  private final SessionAccess access;
  private final AuditTrail audit;
  private final Logins logins;

  /** Each further read needs a state with the entry that has this index. */
  private long floorIndex;

  /** The reads up to this number had arrived before a state at {@link #floorIndex} was current. */
  private long confirmed;

  /** The requests up to this number are counted against the user's rate. */
  private long admitted;

  /** The reads up to this number are checked for the audit log. */
  private long reported;

  /** The number of writes in {@link #batch}. */
  private int batchWrites;

  private long sequence;
  private @Nullable WriteBatch batch;
  private @Nullable ReadReply longRead;
  private boolean confirming;
  private boolean awaitsFeed;
  private boolean closesSession;

  /** Whether a request waits for something that will not wake the connection. */
  private boolean polls;

  private long confirmAtNanos;

  Pipeline(
      LoopSessions shared, ClientConnection connection, TreeResult.Connected session, long index) {
    this.shared = shared;
    this.connection = connection;
    this.outbox = connection.outbox;
    this.session = session;
    access = connection.access;
    audit = new AuditTrail(access.user, session.session());
    queue = new RequestQueue(shared.parts);
    responder = new Responder(shared, connection, queue);
    watches = shared.watches.new Owner(connection);
    watchRequests = new WatchRequests(connection, watches);
    logins = new Logins(shared, connection, session, responder, audit);
    floorIndex = index;
    confirmAtNanos = shared.nanoTime();
  }

  /** Whether the node has submitted the client's request to end the session. */
  boolean closesSession() {
    return closesSession;
  }

  boolean hasEntryInFlight() {
    return batch != null;
  }

  boolean polls() {
    return polls;
  }

  void close() {
    if (batch != null) {
      batch.cancel();
      Iterator<Waiting> unanswered = queue.iterator();
      for (int i = 0; i < batchWrites; i++) {
        Packet packet = unanswered.next().packet();
        audit.outcomeUnknown(packet.operation(), stepsOf(packet));
      }
    }
    longRead = null;
    queue.clear();
    watches.close();
  }

  /** Does a bounded part of the work that is possible now. */
  void advance() {
    polls = false;
    for (int i = 0; i < STEP_REQUESTS; i++) {
      Waiting first = queue.first();
      if (first == null || !connection.takesRequests() || !serve(first)) {
        return;
      }
    }
    connection.wake();
  }

  /** Returns whether the request has its reply. */
  private boolean serve(Waiting first) {
    if (batch != null) {
      return answerWrites(batch, first);
    }
    if (longRead != null) {
      return continueRead(longRead, first);
    }
    if (outbox.isBacklogged()) {
      shared.endLongRead(connection);
      return false;
    }
    if (!logins.permits(first)) {
      return false;
    }
    if (!admits(first)) {
      polls = true;
      return false;
    }
    return switch (first.packet().request()) {
      case ClientRequest.Write _ -> {
        List<TreeWrite> writes = WriteBatch.firstWrites(queue, this::admits);
        batchWrites = writes.size();
        yield submit(writes);
      }
      case ClientRequest.Close _ -> {
        closesSession = true;
        yield submit(new Command.CloseSession(session.session(), session.connection()));
      }
      case ClientRequest.Read read ->
          withState(first, WatchRequests.asksForWatch(read), view -> beginRead(first, read, view));
      case ClientRequest.AddWatch watch ->
          withState(
              first, true, view -> answerAddWatch(first, view, watchRequests.add(watch, view)));
      case ClientRequest.FindWatches find ->
          withState(
              first,
              true,
              view -> responder.answer(first, view.revision(), watchRequests.find(find, view)));
      case ClientRequest.RestoreWatches restore ->
          withState(first, true, view -> restore(first, restore, view));
      case ClientRequest.Login login ->
          logins.serve(
              first,
              login,
              action -> withState(first, false, action),
              () -> submit(List.of(TreeWrite.of())));
      case ClientRequest.Unsupported(int code) -> responder.refuse(first, code);
      case ClientRequest.Ping _ -> throw new IllegalStateException("a ping waits in no queue");
    };
  }

  private boolean admits(Waiting request) {
    if (request.number() > admitted && access.quota.admit(request.packet().request())) {
      admitted = request.number();
    }
    return request.number() <= admitted;
  }

  private boolean submit(List<TreeWrite> writes) {
    return submit(
        new Command.WriteTree(
            session.session(),
            session.connection(),
            ++sequence,
            access.identities.forLog(),
            writes));
  }

  private boolean submit(Command command) {
    batch = new WriteBatch(shared, connection, queue.arrived());
    batch.submit(command, session.timeoutMillis());
    return false;
  }

  private boolean answerWrites(WriteBatch submitted, Waiting first) {
    AppliedResult applied = submitted.result();
    if (applied == null) {
      return false;
    }
    if (shared.parts.rules().replyAwaitsEvents(!watches.isEmpty())
        && !shared.feed.hasPassed(applied.index())) {
      return awaitFeed(applied.index());
    }
    batch = null;
    batchWrites = 0;
    if (applied.index() >= floorIndex) {
      floorIndex = applied.index();
      confirmed = submitted.arrived;
    }
    if (applied.result() instanceof TreeResult.Written(List<WriteOutcome> outcomes)) {
      access.user.ownerMayHaveChanged(shared.coordinator.view(), session.session());
      if (first.packet().request() instanceof ClientRequest.Login) {
        logins.sessionTaken(first, outcomes.getFirst());
      } else {
        outcomes.forEach(this::answerWrite);
      }
      outbox.releaseEvents();
    } else if (applied.result() instanceof Failure.QuotaReached reached) {
      access.quota.refused(reached);
      answerWrite(new WriteOutcome.Refused(applied.revision(), 0, TreeError.QUOTA_EXCEEDED));
      outbox.releaseEvents();
    } else if (closesSession && hasEnded(applied.result())) {
      responder.answer(first, applied.revision(), ErrorCodes.OK);
      audit.closed(first.packet().operation(), applied.revision());
      connection.sessionClosed();
    } else {
      connection.close("is disconnected: " + Refusals.of(applied.result()));
    }
    return true;
  }

  /** An earlier attempt may have ended the session. */
  private static boolean hasEnded(Result result) {
    return result instanceof Result.Done
        || result.equals(new Failure.SessionRefused(SessionRefusal.ENDED));
  }

  private void answerWrite(WriteOutcome outcome) {
    Packet packet = Objects.requireNonNull(queue.first()).packet();
    KvView view = shared.coordinator.view();
    List<TreeStep> steps = stepsOf(packet);
    if (outcome instanceof WriteOutcome.Refused refused
        && !steps.isEmpty()
        && refused.error() == TreeError.NO_AUTH
        && access.identities.revealFor(view.tree(), steps, steps.get(refused.step()))) {
      // The entry has ended at this write, so the write keeps its place when it is submitted again.
      return;
    }
    access.quota.written(steps, outcome);
    audit.written(view, packet.operation(), steps, outcome);
    responder.answer(
        outcome.revision(),
        Replies.written(packet, (ClientRequest.Write) packet.request(), outcome));
  }

  private static List<TreeStep> stepsOf(Packet write) {
    return ((ClientRequest.Write) write.request()).write().steps();
  }

  /** Passes a state to {@code action} as soon as there is one that is recent enough. */
  private boolean withState(Waiting first, boolean changesWatches, Predicate<KvView> action) {
    if (shared.coordinator.isLoading()) {
      connection.close("is disconnected: " + RecoveryProblem.LOADING);
      return false;
    }
    if (shared.coordinator.isBehind()) {
      connection.close("is disconnected: " + RecoveryProblem.BEHIND);
      return false;
    }
    if (first.number() > confirmed && !isLocal(first.packet().request())) {
      return confirm();
    }
    KvView view =
        changesWatches || !watches.isEmpty()
            ? shared.feed.settled(floorIndex)
            : shared.coordinator.view();
    if (view == null || view.appliedIndex() < floorIndex) {
      return awaitFeed(floorIndex);
    }
    floorIndex = view.appliedIndex();
    String refusal = refusal(view);
    if (refusal != null) {
      connection.close("is disconnected: " + refusal);
      return false;
    }
    if (first.number() > reported) {
      reported = first.number();
      access.report(view, first.packet(), audit);
    }
    return action.test(view);
  }

  /**
   * Whether a request needs only {@link #floorIndex}, which keeps the session's order. A node that
   * may not serve asks for a round, and so gets its refusal.
   */
  private boolean isLocal(ClientRequest request) {
    return shared.parts.access().rules().localReads()
        && shared.coordinator.mayServe()
        && shared.coordinator.local().within(STALE_MILLIS_MAX)
        && !(request instanceof ClientRequest.Sync || request instanceof ClientRequest.Login);
  }

  private @Nullable String refusal(KvView view) {
    Session present = view.tree().session(session.session());
    if (present == null || present.connection().number() != session.connection()) {
      return Refusals.of(present == null ? SessionRefusal.ENDED : SessionRefusal.MOVED);
    }
    return connection.access.refusal(view);
  }

  /** One round confirms all reads that wait. */
  private boolean confirm() {
    long now = shared.nanoTime();
    polls = now - confirmAtNanos < 0;
    if (!confirming && !polls) {
      confirming = true;
      long arrived = queue.arrived();
      connection.confirm(
          now + Submitter.attemptNanos(session.timeoutMillis()),
          refusal -> confirmed(arrived, refusal));
    }
    return false;
  }

  private void confirmed(long arrived, @Nullable RequestRefusal refusal) {
    confirming = false;
    if (refusal == null) {
      confirmed = arrived;
      floorIndex = Math.max(floorIndex, shared.coordinator.view().appliedIndex());
    } else if (Submitter.isFinal(refusal)) {
      connection.close("is disconnected: " + Refusals.of(refusal));
    } else {
      confirmAtNanos = shared.nanoTime() + ClientConnection.POLL_NANOS;
    }
  }

  private boolean awaitFeed(long index) {
    if (!awaitsFeed) {
      awaitsFeed = true;
      shared.feed.await(index, () -> connection.runNow(() -> awaitsFeed = false));
    }
    return false;
  }

  private boolean beginRead(Waiting first, ClientRequest.Read read, KvView view) {
    ReadReply reply =
        new ReadReply(
            view, read, connection.access, view.tree().sessions().require(session.session()));
    boolean isComplete = reply.step();
    if (isComplete
        ? reply.isLarge() && !outbox.takesLargeReply()
        : shared.parts.unsent().excess() > 0) {
      shared.endLongRead(connection);
      polls = true;
      return false;
    }
    if (!isComplete) {
      shared.longReads.add(connection);
      if (shared.longReads.getFirst() != connection) {
        return false;
      }
    }
    int error = watchRequests.add(read, view);
    if (error != ErrorCodes.OK) {
      return responder.answer(first, view.revision(), error);
    }
    if (isComplete) {
      reply.report(audit);
      return responder.answer(view.revision(), reply.frame(first.packet().xid()));
    }
    longRead = reply;
    outbox.holdEventsAfter(view.revision());
    connection.wake();
    return false;
  }

  private boolean continueRead(ReadReply reply, Waiting first) {
    if (reply.step()) {
      if (reply.isTooLong()) {
        connection.log(
            "has asked for a reply of more than "
                + (ReadReply.BYTES_MAX >> 20)
                + " MiB, and gets an error");
      }
      longRead = null;
      reply.report(audit);
      responder.answer(reply.view.revision(), reply.frame(first.packet().xid()));
      outbox.releaseEvents();
    }
    connection.wake();
    return false;
  }

  private boolean answerAddWatch(Waiting first, KvView view, int error) {
    return error == ErrorCodes.OK
        ? responder.answer(
            view.revision(),
            new FrameWriter().number(error).reply(first.packet().xid(), view.revision()))
        : responder.answer(first, view.revision(), error);
  }

  private boolean restore(Waiting first, ClientRequest.RestoreWatches request, KvView view) {
    if (watchRequests.restore(request, view)) {
      long zxid = WatchRequests.zxidOfReply(request, view);
      responder.answer(view.revision(), Replies.status(first.packet().xid(), zxid, ErrorCodes.OK));
    }
    connection.wake();
    return false;
  }
}
