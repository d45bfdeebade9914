package io.lockstep.etcd;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.lockstep.frontend.auth.AccessCheck;
import io.lockstep.frontend.backup.BackupOutput;
import io.lockstep.frontend.request.Consistency;
import io.lockstep.frontend.resource.AnswerTask;
import io.lockstep.frontend.resource.Mutations;
import io.lockstep.frontend.server.AuditRecord;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.frontend.server.ReadTask;
import io.lockstep.frontend.server.RequestAccess;
import io.lockstep.frontend.server.RequestIdentity;
import io.lockstep.frontend.server.RequestMemory;
import io.lockstep.frontend.server.RequestQuota;
import io.lockstep.frontend.server.RequestRecord;
import io.lockstep.frontend.server.StreamAccess;
import io.lockstep.frontend.watch.WatchHub;
import io.lockstep.kv.KvView;
import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Need;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Result.TxnDone;
import io.lockstep.kv.command.Transaction;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.node.NodeClock;
import io.lockstep.service.Coordinator;
import io.lockstep.service.RequestRefusal;
import io.lockstep.service.SubmissionResult;
import io.vertx.core.AsyncResult;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * One call of an etcd client. The operations reach the client only through it, so that they work
 * with each {@link Transport}. Runs only on the call's event loop.
 */
public final class EtcdCall {
  /** The number of the field {@code header} in every response. */
  private static final int HEADER_FIELD = 1;

  /** The memory of the objects for the 10,000 keys that the result of a command may have. */
  private static final long KEY_MESSAGES_BYTES = 4 << 20;

  /** The interval between attempts to reserve memory or to submit a command. */
  private static final long RETRY_MILLIS = 20;

  private final EtcdService service;
  private final EtcdMethod method;
  private final Exchange exchange;
  private final Transport transport;

  /** Releases the watches and the memory of this call; null if it holds none. */
  private @Nullable Runnable cleanup;

  EtcdCall(EtcdService service, EtcdMethod method, Exchange exchange, Transport transport) {
    this.service = service;
    this.method = method;
    this.exchange = exchange;
    this.transport = transport;
  }

  /**
   * Receives the result of a command.
   *
   * @param <T> the kind of result that the command has
   */
  interface ResultHandler<T> {
    /** The command was applied at {@code revision}. */
    void handle(long revision, T result);
  }

  EtcdNode node() {
    return service.node();
  }

  Coordinator coordinator() {
    return node().coordinator();
  }

  WatchHub hub() {
    return service.hub();
  }

  /** The interval between the progress notifications of a watch. */
  long progressMillis() {
    return exchange.loop().options().times().etcdProgressMillis();
  }

  Transport transport() {
    return transport;
  }

  RequestIdentity identity() {
    return exchange.identity();
  }

  RequestAccess access() {
    return exchange.access();
  }

  RequestQuota quota() {
    return exchange.quota();
  }

  StreamAccess streamAccess() {
    return exchange.streamAccess();
  }

  AuditRecord auditRecord() {
    return exchange.auditRecord();
  }

  /** See {@link Exchange#isStillAllowed}. */
  boolean isStillAllowed() {
    return exchange.isStillAllowed();
  }

  /** The facts about this call that the logs and the metrics report. */
  RequestRecord record() {
    return exchange.record();
  }

  RequestMemory memory() {
    return exchange.serverContext().requestMemory();
  }

  /** The address of the client; empty for a Unix socket. */
  String address() {
    return exchange.address();
  }

  /** Whether the call came over TLS. */
  boolean isSecure() {
    return exchange.isSecure();
  }

  boolean isAtPlainPort() {
    return exchange.serverContext().isPlainPort();
  }

  /** The time at which the current request times out. */
  long deadlineNanos() {
    return exchange.deadlineNanos(0);
  }

  boolean isPastDeadline() {
    return coordinator().clock().nanoTime() - deadlineNanos() >= 0;
  }

  /** Gives the next request of a bidirectional call the full timeout. */
  void restartTimeout() {
    exchange.restartTimeout();
  }

  /** Whether the response is complete, or the client has disconnected. */
  boolean isOver() {
    return exchange.isOver();
  }

  /** Marks this call as one that may take long. It ends if the client loses a permission. */
  void waitForClients() {
    exchange.waitForClients();
  }

  /**
   * Runs {@code action} if the client disconnects or loses a permission before the response is
   * complete. A call uses either this method or {@link #onEnd}.
   */
  void onDisconnect(Runnable action) {
    exchange.onDisconnect(action);
  }

  /** Runs {@code action} once, when this call ends for any reason. */
  void onEnd(Runnable action) {
    Runnable earlier = cleanup;
    cleanup =
        earlier == null
            ? action
            : () -> {
              earlier.run();
              action.run();
            };
    exchange.onDisconnect(this::cleanUp);
  }

  private void cleanUp() {
    Runnable action = cleanup;
    cleanup = null;
    if (action != null) {
      action.run();
    }
  }

  /** Runs a step of this call. If it throws an {@link EtcdException}, responds with its error. */
  void run(Runnable step) {
    try {
      step.run();
    } catch (EtcdException e) {
      refuse(e.error());
    } catch (RuntimeException e) {
      cleanUp();
      throw e;
    }
  }

  /** Runs a step now. If the client has lost a permission, ends the call instead. */
  void runIfStillAllowed(Runnable step) {
    exchange.run(() -> run(step));
  }

  /** Ends the call with an error. */
  void refuse(EtcdError error) {
    cleanUp();
    if (!isOver()) {
      transport.fail(error);
    }
  }

  /** Ends the call successfully, after its {@link EtcdStream} has sent everything. */
  void end() {
    cleanUp();
    if (!isOver()) {
      transport.end();
    }
  }

  /** Aborts the call, so that the client sees an incomplete response. */
  void cut() {
    cleanUp();
    exchange.channel().cut();
  }

  /** Adds the header to a response. The header has no revision if {@code revision} is 0. */
  Message withHeader(long revision, Message.Builder response) {
    FieldDescriptor field = response.getDescriptorForType().findFieldByNumber(HEADER_FIELD);
    return response.setField(field, node().header(revision)).build();
  }

  /** Responds with nothing but the header. */
  void answerHeader(long revision) {
    answer(revision, method.response().newBuilderForType());
  }

  /** Adds the header to {@code response}, and responds. */
  void answer(long revision, Message.Builder response) {
    respond(revision, withHeader(revision, response));
  }

  /**
   * Responds to a unary call. Sends a large response in parts while the client reads it, if there
   * is memory to keep it that long. Otherwise it counts towards the node's limit of unsent bytes,
   * because the result of a change must not be refused.
   */
  void respond(long revision, Message response) {
    MessageParts parts = MessageParts.ofLarge(response);
    if (parts != null
        && reserve((long) parts.size() + KEY_MESSAGES_BYTES, node().largeResponses()::reserve)) {
      respondInParts(revision, revision, parts);
      return;
    }
    cleanUp();
    if (!isOver()) {
      transport.respond(revision, response);
    }
  }

  /** Runs {@code then} when there is memory for a response of {@code bytes}. */
  void reserveResponse(long bytes, Runnable then) {
    whenReserved(LargeResponseLimit.counted(bytes), node().largeResponses()::reserve, then);
  }

  /** Runs {@code then} when there is memory for a list from which the response is built. */
  void reserveList(long bytes, Runnable then) {
    whenReserved(LargeResponseLimit.counted(bytes), node().largeResponses()::reserveList, then);
  }

  /** Refuses the request if the memory cannot be reserved by its deadline. */
  private void whenReserved(long bytes, LongPredicate reserver, Runnable then) {
    if (bytes == 0 || reserve(bytes, reserver)) {
      then.run();
    } else if (coordinator().clock().nanoTime() - deadlineNanos() >= 0) {
      refuse(EtcdError.TOO_MANY_REQUESTS);
    } else {
      after(RETRY_MILLIS, () -> whenReserved(bytes, reserver, then));
    }
  }

  /** Reserves memory until this call ends. Returns false if there is not enough. */
  private boolean reserve(long bytes, LongPredicate reserver) {
    boolean reserved = reserver.test(bytes);
    if (reserved) {
      onEnd(() -> node().largeResponses().release(bytes));
    }
    return reserved;
  }

  /** Responds to a unary call with parts that keep the state of {@code stateRevision} in memory. */
  void respondInParts(long revision, long stateRevision, MessageParts parts) {
    EtcdStream out = new EtcdStream(this, () -> {});
    out.begin(revision);
    out.readsFrom(stateRevision);
    out.sendInParts(parts);
    out.end();
  }

  /** Sends a backup to the output that {@code outputs} returns for its revision. */
  void backUp(LongFunction<BackupOutput> outputs) {
    service.backups().serve(exchange, service.reads(), new Consistency.Linearizable(), outputs);
  }

  /** Hashes a password on a worker thread, and passes the hash to {@code then} on the loop. */
  void hashPassword(String password, Consumer<Bytes> then) {
    identity().passwordWorkers().hash(exchange, password, hash -> run(() -> then.accept(hash)));
  }

  /**
   * Performs a linearizable read and passes the state to {@code reader}.
   *
   * @param need the permission that the client needs
   */
  void read(Need need, Consumer<KvView> reader) {
    read(new Consistency.Linearizable(), need, reader);
  }

  /** Calls {@code reader} with a state that is as recent as {@code consistency} requires. */
  void read(Consistency consistency, Need need, Consumer<KvView> reader) {
    service.reads().read(exchange, consistency, need, (x, view) -> run(() -> reader.accept(view)));
  }

  /** As {@link #read(Need, Consumer)}, for each known client. See {@code Reads.readOwn}. */
  void readOwn(Consumer<KvView> reader) {
    service
        .reads()
        .readOwn(
            exchange, new Consistency.Linearizable(), (x, view) -> run(() -> reader.accept(view)));
  }

  /** Calls {@code reader} with this node's state, if the client has all of {@code needs}. */
  void readStale(List<Need> needs, Consumer<KvView> reader) {
    service
        .reads()
        .read(
            exchange, new Consistency.Stale(), needs, (x, view) -> run(() -> reader.accept(view)));
  }

  /** As {@link #read(Need, Consumer)}, for a request that every client may make. */
  void readPublic(Consumer<KvView> reader) {
    service
        .reads()
        .readPublic(
            exchange, new Consistency.Linearizable(), (x, view) -> run(() -> reader.accept(view)));
  }

  /**
   * Begins a linearizable read without any check. {@code then} gets null if the state is current.
   */
  void confirm(Consumer<@Nullable RequestRefusal> then) {
    ReadTask task =
        new ReadTask(exchange) {
          @Override
          protected void answered(@Nullable RequestRefusal refusal) {
            exchange().runFairly(() -> EtcdCall.this.run(() -> then.accept(refusal)));
          }
        };
    coordinator().read(deadlineNanos(), task);
  }

  /** Runs a step of this request if the client has the permission {@code need}. */
  void whenAllowed(Need need, Runnable step) {
    exchange.access().whenAllowed(need, () -> run(step));
  }

  /** Submits a transaction that has no lock guards. If it fails, responds with the error. */
  void submit(Transaction transaction, ResultHandler<TxnDone> handler) {
    submit(new Command.Txn(transaction, List.of()), TxnDone.class, handler);
  }

  /**
   * Submits a command and expects a result of type {@code kind}. If it fails, responds with the
   * error.
   */
  <T extends Result.Success> void submit(Command command, Class<T> kind, ResultHandler<T> handler) {
    submit(command, kind, handler, this::refuse);
  }

  /**
   * Submits a command and expects a result of type {@code kind}. If it fails, calls {@code
   * onError}.
   */
  <T extends Result.Success> void submit(
      Command command, Class<T> kind, ResultHandler<T> handler, Consumer<EtcdError> onError) {
    submit(new Write<>(command, kind, handler, onError, false));
  }

  /**
   * Submits a transaction that creates a key. The handler runs even if the client has disconnected,
   * so that it can delete the key.
   */
  void submitEvenIfDisconnected(Transaction transaction, ResultHandler<TxnDone> handler) {
    Command command = new Command.Txn(transaction, List.of());
    submit(new Write<>(command, TxnDone.class, handler, this::refuse, true));
  }

  /** Submits a transaction that has already passed the checks of its quota and permissions. */
  void submitAllowed(Command.Txn command, ResultHandler<TxnDone> handler) {
    send(
        new Write<>(
            command, TxnDone.class, handler, this::refuse, /* evenIfDisconnected= */ false));
  }

  /** A command, and the code that gets its result. */
  private record Write<T extends Result.Success>(
      Command command,
      Class<T> kind,
      ResultHandler<T> handler,
      Consumer<EtcdError> onError,
      boolean evenIfDisconnected) {}

  private void submit(Write<?> write) {
    access().whenAllowed(new AccessCheck.ForCommand(write.command()), () -> send(write));
  }

  private void send(Write<?> write) {
    coordinator()
        .submit(
            identity().request(null, write.command()),
            deadlineNanos(),
            !transport.hasRetryingClients() && !exchange.namesTimeout(),
            new Reply<>(this, write));
  }

  /** Waits as etcd does, because its clients do not retry after "too many requests". */
  private void sendWhenLeaderCommits(Write<?> write) {
    if (isPastDeadline()) {
      write.onError().accept(EtcdError.TIMED_OUT);
    } else if (coordinator().commitsNothing()) {
      after(RETRY_MILLIS, () -> sendWhenLeaderCommits(write));
    } else {
      send(write);
    }
  }

  /**
   * Runs slow {@code work} on a worker thread, then passes its result to {@code then} on the event
   * loop. If no worker is free before the request's deadline, the work is skipped and the request
   * times out.
   */
  <T> void offLoop(Callable<T> work, Consumer<T> then) {
    NodeClock clock = coordinator().clock();
    long deadline = exchange.deadlineNanos(0);
    node()
        .largeResponses()
        .workers()
        .executeBlocking(
            () -> clock.nanoTime() - deadline < 0 ? Optional.of(work.call()) : Optional.<T>empty(),
            false)
        .onComplete(done -> {
          if (!exchange.isOver()) {
            exchange.run(() -> run(() -> continueWith(done, then)));
          }
        });
  }

  private <T> void continueWith(AsyncResult<Optional<T>> done, Consumer<T> then) {
    if (done.failed()) {
      throw new IllegalStateException(done.cause());
    }
    done.result().ifPresentOrElse(then, () -> refuse(EtcdError.TIMED_OUT));
  }

  /** Runs a step on the event loop unless the client has disconnected. Callable from any thread. */
  void onLoop(Runnable step) {
    exchange.runOnLoop(() -> run(step));
  }

  /** Runs a step in a later turn of the event loop, unless the call is over by then. */
  void later(Runnable step) {
    exchange.later(() -> run(step));
  }

  /** Runs a step after {@code millis}, unless the call is over by then. */
  void after(long millis, Runnable step) {
    exchange.loop().context().owner().setTimer(millis, _ -> onLoop(step));
  }

  /** Passes the result of a command to its handler, on the request's event loop. */
  private static final class Reply<T extends Result.Success> extends AnswerTask {
    private final EtcdCall call;
    private final Write<T> write;
    private final boolean wasStalled;

    Reply(EtcdCall call, Write<T> write) {
      super(call.exchange);
      this.call = call;
      this.write = write;
      this.wasStalled = call.coordinator().commitsNothing();
    }

    private boolean isStall(RequestRefusal refusal) {
      return refusal == RequestRefusal.OVERLOADED
          && (wasStalled || call.coordinator().commitsNothing());
    }

    @Override
    protected void arrived(SubmissionResult result) {
      if (write.evenIfDisconnected()) {
        exchange().run(() -> answered(result));
      } else {
        super.arrived(result);
      }
    }

    @Override
    protected void answered(SubmissionResult result) {
      call.run(() -> finish(result));
    }

    private void finish(SubmissionResult result) {
      switch (result) {
        case SubmissionResult.Done done -> finish(done.applied());
        case SubmissionResult.NotApplied not when isStall(not.refusal()) ->
            call.sendWhenLeaderCommits(write);
        case SubmissionResult.NotApplied not -> write.onError().accept(EtcdError.of(not.refusal()));
        case SubmissionResult.Unknown _ -> write.onError().accept(EtcdError.TIMED_OUT);
        case SubmissionResult.WaitTimedOut _ ->
            throw new IllegalStateException("a command of etcd's API never waits for a lock");
      }
    }

    private void finish(AppliedResult applied) {
      exchange().record().applied(applied);
      switch (applied.result()) {
        case Result.Success success ->
            write.handler().handle(applied.revision(), Mutations.expect(write.kind(), success));
        case Failure failure -> write.onError().accept(EtcdError.of(failure));
        case Result.OutcomeOnly _ ->
            throw new IllegalStateException("only a request with an idempotency key is replayed");
      }
    }
  }
}
