package io.lockstep.http.etcd;

import io.lockstep.http.request.Consistency;
import io.lockstep.http.request.JsonWriter;
import io.lockstep.http.resource.AnswerTask;
import io.lockstep.http.resource.Mutations;
import io.lockstep.http.resource.Reads;
import io.lockstep.http.server.Exchange;
import io.lockstep.http.service.Coordinator;
import io.lockstep.http.service.SubmissionResult;
import io.lockstep.http.watch.WatchHub;
import io.lockstep.kv.KvView;
import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Need;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Result.TxnDone;
import io.lockstep.kv.command.Transaction;
import io.lockstep.raft.node.NodeClock;
import io.vertx.core.AsyncResult;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Consumer;

/** One request of an etcd client. Runs only on the request's event loop. */
record EtcdCall(EtcdNode node, Exchange exchange, Reads reads, WatchHub hub) {
  /**
   * Receives the result of a command.
   *
   * @param <T> the kind of result that the command has
   */
  interface ResultHandler<T> {
    /** The command was applied at {@code revision}. */
    void handle(long revision, T result);
  }

  Coordinator coordinator() {
    return node.coordinator();
  }

  /**
   * Runs a step of this request. If it throws an {@link EtcdException}, responds with its error.
   */
  void run(Runnable step) {
    try {
      step.run();
    } catch (EtcdException e) {
      refuse(e.error());
    }
  }

  /** Responds with an error. */
  void refuse(EtcdError error) {
    JsonWriter json = exchange.json();
    error.write(json);
    exchange.answer(error.status(), json);
  }

  /** Starts a response with its header. The object stays open until {@link #end}. */
  JsonWriter begin(long revision) {
    JsonWriter json = exchange.json().begin();
    node.header(json, revision);
    return json;
  }

  /** Closes the object and sends the response. */
  void end(JsonWriter json, long revision) {
    exchange.answer(200, revision, json.end());
  }

  /** Responds with nothing but the header. */
  void answerHeader(long revision) {
    end(begin(revision), revision);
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
    reads.read(exchange, consistency, need, (x, view) -> run(() -> reader.accept(view)));
  }

  /** As {@link #read(Need, Consumer)}, for a request that needs several permissions. */
  void read(List<Need> needs, Consumer<KvView> reader) {
    reads.currentIfAllowed(exchange, needs, (x, view) -> run(() -> reader.accept(view)));
  }

  /** As {@link #read(Need, Consumer)}, for a request that every client may make. */
  void readPublic(Consumer<KvView> reader) {
    reads.readPublic(
        exchange, new Consistency.Linearizable(), (x, view) -> run(() -> reader.accept(view)));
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
    submit(command, new Reply<>(this, kind, handler, onError, false));
  }

  /**
   * Submits a transaction that creates a key. The handler runs even if the client has disconnected,
   * so that it can delete the key.
   */
  void submitEvenIfDisconnected(Transaction transaction, ResultHandler<TxnDone> handler) {
    submit(
        new Command.Txn(transaction, List.of()),
        new Reply<>(this, TxnDone.class, handler, this::refuse, true));
  }

  private void submit(Command command, Reply<?> reply) {
    exchange
        .access()
        .whenAllowed(
            command,
            () ->
                coordinator()
                    .submit(
                        exchange.access().request(null, command),
                        exchange.deadlineNanos(0),
                        reply));
  }

  /**
   * Runs slow {@code work} on a worker thread, then passes its result to {@code then} on the event
   * loop. If no worker is free before the request's deadline, the work is skipped and the request
   * times out.
   */
  <T> void offLoop(Callable<T> work, Consumer<T> then) {
    NodeClock clock = coordinator().clock();
    long deadline = exchange.deadlineNanos(0);
    node.largeResponses()
        .workers()
        .executeBlocking(
            () -> clock.nanoTime() - deadline < 0 ? Optional.of(work.call()) : Optional.<T>empty(),
            false)
        .onComplete(
            done -> {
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

  /** Passes the result of a command to its handler, on the request's event loop. */
  private static final class Reply<T extends Result.Success> extends AnswerTask {
    private final EtcdCall call;
    private final Class<T> kind;
    private final ResultHandler<T> handler;
    private final Consumer<EtcdError> onError;
    private final boolean evenIfDisconnected;

    Reply(
        EtcdCall call,
        Class<T> kind,
        ResultHandler<T> handler,
        Consumer<EtcdError> onError,
        boolean evenIfDisconnected) {
      super(call.exchange());
      this.call = call;
      this.kind = kind;
      this.handler = handler;
      this.onError = onError;
      this.evenIfDisconnected = evenIfDisconnected;
    }

    @Override
    protected void arrived(SubmissionResult result) {
      if (evenIfDisconnected) {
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
        case SubmissionResult.NotApplied not -> onError.accept(EtcdError.of(not.refusal()));
        case SubmissionResult.Unknown _ -> onError.accept(EtcdError.TIMED_OUT);
        case SubmissionResult.WaitTimedOut _ ->
            throw new IllegalStateException("a command of etcd's gateway never waits for a lock");
      }
    }

    private void finish(AppliedResult applied) {
      exchange().record().applied(applied);
      switch (applied.result()) {
        case Result.Success success ->
            handler.handle(applied.revision(), Mutations.expect(kind, success));
        case Failure failure -> onError.accept(EtcdError.of(failure));
        case Result.OutcomeOnly _ ->
            throw new IllegalStateException("only a request with an idempotency key is replayed");
      }
    }
  }
}
