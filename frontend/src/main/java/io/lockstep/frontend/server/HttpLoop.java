package io.lockstep.frontend.server;

import io.lockstep.frontend.connection.UnsentLimit;
import io.lockstep.frontend.request.DateText;
import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.raft.Invariant;
import io.lockstep.raft.node.CoalescedTask;
import io.lockstep.raft.vertx.ContextLoop;
import io.lockstep.raft.vertx.VertxInternals;
import io.lockstep.service.StepwiseWalk;
import io.vertx.core.Context;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The state of one event loop: its connections, the request bodies that it reads, scratch memory,
 * and an inbox for tasks of other threads. Only {@link #post}, {@link #isCurrent}, {@link
 * #describeRequestOn} and {@link #context} may be called from any thread; all other methods are
 * called on the loop.
 */
public final class HttpLoop {
  private static final int SCRATCH_BYTES = 4096;

  private final Context context;
  private final HttpOptions options;
  private final AtomicReference<@Nullable LoopTask> inbox = new AtomicReference<>();
  private final AtomicReference<@Nullable RequestRecord> request = new AtomicReference<>();
  private final CoalescedTask drain;
  private final JsonWriter scratch = new JsonWriter(SCRATCH_BYTES);
  private final DateText date = new DateText();
  private final RequestLog log = new RequestLog();
  private final Queue<LoopTask> tasks = new ArrayDeque<>();
  private final LongWork longWork = new LongWork(System::nanoTime, this::inNextTurn);
  private final FairSteps<Object> fairSteps = new FairSteps<>(System::nanoTime, this::inNextTurn);
  private final FairSteps<Object> bodySteps = new FairSteps<>(System::nanoTime, this::inNextTurn);
  private final HandshakeQueue handshakes = new HandshakeQueue(System::nanoTime, this::afterTurn);
  private final Set<Connection> connections = new LinkedHashSet<>();
  private final Set<BodyReader> bodies = new LinkedHashSet<>();
  private final Set<ResponseStream> streams = new LinkedHashSet<>();
  private final StepwiseWalk<BodyReader> bodyWalk = new StepwiseWalk<>(() -> bodies, this::later);
  private final StepwiseWalk<ResponseStream> streamWalk =
      new StepwiseWalk<>(() -> streams, this::later);
  private final List<LongConsumer> sweeps = new ArrayList<>();
  private final List<Runnable> closings = new ArrayList<>();
  private final List<Supplier<List<Runnable>>> otherConnections = new ArrayList<>();
  private final List<BooleanSupplier> closeConditions = new ArrayList<>();
  private final ConnectionSweep connectionSweep;
  private @Nullable Consumer<Exchange> callServer;
  private @Nullable GradualStop gradualStop;
  private boolean stopAnnounced;
  private boolean closing;

  /** Whether the rest of {@link #tasks} is scheduled for the next turn. */
  private boolean tasksScheduled;

  /** The time of the last sweep. It is precise enough for rate-limiting the log. */
  private long sweptNanos;

  /**
   * Creates the state of a loop.
   *
   * @param unsent counts the unsent bytes of all loops
   */
  public HttpLoop(Context context, HttpOptions options, UnsentLimit unsent) {
    this.context = context;
    this.options = options;
    this.drain = new CoalescedTask(new ContextLoop(context), this::drain);
    this.connectionSweep = new ConnectionSweep(this, unsent);
  }

  /** Adds a task to the inbox, and wakes the loop. Callable from any thread. */
  public void post(LoopTask task) {
    LoopTask previous;
    do {
      previous = inbox.get();
      task.next = previous;
    } while (!inbox.compareAndSet(previous, task));
    drain.schedule();
  }

  /**
   * Runs {@code step} in a later turn of the loop. Split a task that takes more than a millisecond
   * into such steps, so that the loop can serve other clients in between.
   */
  public void later(Runnable step) {
    longWork.add(() -> attempt("a step of a long task", step));
  }

  /**
   * Passes each item to {@code action}, in as many turns as that needs, and then runs {@code done}.
   */
  public <T> void forEachInSteps(Iterator<T> items, Consumer<T> action, Runnable done) {
    long started = System.nanoTime();
    while (items.hasNext()) {
      T item = items.next();
      attempt("a step of a long task", () -> action.accept(item));
      if (System.nanoTime() - started >= LongWork.SHARE_NANOS) {
        later(() -> forEachInSteps(items, action, done));
        return;
      }
    }
    done.run();
  }

  /** Runs a bounded step at once if the turn has time left, and else in rotation between owners. */
  public void runFairly(Object owner, Runnable step) {
    if (!fairSteps.tryRun(step)) {
      fairSteps.defer(owner, () -> false, step);
    }
  }

  /** Whether the caller runs on this loop. */
  public boolean isCurrent() {
    return VertxInternals.isOn(context);
  }

  /** Describes the request that this loop is serving on {@code thread}; empty if there is none. */
  public String describeRequestOn(Thread thread) {
    RequestRecord served = request.get();
    boolean isOwn = VertxInternals.eventLoop(context).inEventLoop(thread);
    return isOwn && served != null ? served.describe() : "";
  }

  /** Sets the request that this loop is serving, and returns the previous one. */
  @Nullable RequestRecord swapRequest(@Nullable RequestRecord next) {
    RequestRecord previous = request.getPlain();
    request.setRelease(next);
    return previous;
  }

  /** The Vert.x context of this loop. */
  public Context context() {
    return context;
  }

  /** The options of the HTTP server. */
  public HttpOptions options() {
    return options;
  }

  /** Whether this node is stopping, and new requests are refused. */
  public boolean closing() {
    return closing;
  }

  /** Calls {@code sweep} with the current time a few times per second. */
  public void onSweep(LongConsumer sweep) {
    sweeps.add(sweep);
  }

  /** Sets the code that {@link #serveCall} runs. */
  public void onCall(Consumer<Exchange> server) {
    callServer = server;
  }

  /** Passes a call in a batch to its route. */
  public void serveCall(Exchange call) {
    Invariant.present(callServer, "a loop that serves requests has a dispatcher").accept(call);
  }

  /** Calls {@code action} when this node begins to stop. */
  public void onClosing(Runnable action) {
    closings.add(action);
  }

  /** Adds another protocol to {@link #stopGradually}. Each action ends one of its connections. */
  public void onGradualStop(Supplier<List<Runnable>> endings) {
    otherConnections.add(endings);
  }

  /** Begins to send the clients to other nodes. Each is served until its turn. */
  public GradualStop stopGradually(long nowNanos, long millis) {
    stopAnnounced = true;
    GradualStop stop = new GradualStop(nowNanos, millis);
    for (Connection one : connections) {
      stop.add(one, one.nextRenewalNanos(), () -> attempt("ending a connection", one::dismiss));
    }
    for (Supplier<List<Runnable>> protocol : otherConnections) {
      for (Runnable one : protocol.get()) {
        stop.add(one, OptionalLong.empty(), () -> attempt("ending a connection", one));
      }
    }
    gradualStop = stop;
    return stop;
  }

  void renewed(Connection connection) {
    if (gradualStop != null) {
      gradualStop.renewed(connection, connection.nextRenewalNanos().orElseThrow());
    }
  }

  /** Tells the clients of HTTP/2 that this node will stop. Their requests are still served. */
  public void announceStop() {
    stopAnnounced = true;
    for (Connection connection : List.copyOf(connections)) {
      attempt("announcing the shutdown", connection::announceStop);
    }
  }

  public boolean stopAnnounced() {
    return stopAnnounced;
  }

  /** Whether all clients of HTTP/2 have read the announcement, and so send no new requests. */
  public boolean isStopAcknowledged() {
    return connections.stream().noneMatch(Connection::awaitsStopAcknowledgment);
  }

  /** Refuses new requests from now on, and closes each connection when it has no open request. */
  public void beginClosing() {
    closing = true;
    for (Connection connection : List.copyOf(connections)) {
      attempt("refusing further streams", connection::goAway);
    }
    closings.forEach(each -> attempt("a step of the shutdown", each));
    for (Connection connection : List.copyOf(connections)) {
      attempt("closing a connection", connection::closeWhenIdle);
    }
  }

  /** Makes a node that stops wait for this condition, as it waits for open requests. */
  public void closeAfter(BooleanSupplier isDone) {
    closeConditions.add(isDone);
  }

  /** Whether no request is open, and all conditions of {@link #closeAfter} hold. */
  public boolean isDrained() {
    return connections.stream().allMatch(connection -> connection.openExchanges() == 0)
        && closeConditions.stream().allMatch(BooleanSupplier::getAsBoolean);
  }

  /** Enforces the timeouts of requests and connections. Called a few times per second. */
  public void sweep(long nowNanos) {
    sweptNanos = nowNanos;
    fairSteps.sweep();
    bodySteps.sweep();
    // A walk can outlast this sweep, so its steps use the time of the latest one.
    bodyWalk.start(body -> removeIfFinished(bodies, body, one -> one.expireAt(sweptNanos)));
    streamWalk.start(stream -> removeIfFinished(streams, stream, ResponseStream::sweep));
    sweeps.forEach(each -> attempt("a periodic check", () -> each.accept(nowNanos)));
    connectionSweep.start(nowNanos);
  }

  /** Sweeps the streams at once, so that they free the old state before a load needs the room. */
  public void loadBegun() {
    context.runOnContext(_ ->
        forEachInSteps(
            List.copyOf(streams).iterator(),
            stream -> removeIfFinished(streams, stream, ResponseStream::sweep),
            () -> {}));
  }

  /** Removes an element if it is finished. An element whose check fails stays in the set. */
  private <T> void removeIfFinished(Set<T> all, T one, Predicate<T> isFinished) {
    attempt(
        "the check of a request",
        () -> {
          if (isFinished.test(one)) {
            all.remove(one);
          }
        });
  }

  /**
   * Runs a step. An exception is logged, so that the steps after it still run.
   *
   * @param work names the step in the log
   */
  public void attempt(String work, Runnable step) {
    try {
      step.run();
    } catch (RuntimeException e) {
      failed(work, e);
    }
  }

  /** Logs an unexpected exception from the step that {@code work} names. */
  public void failed(String work, RuntimeException cause) {
    log.bug(work, cause, sweptNanos);
  }

  public RequestLog log() {
    return log;
  }

  /** The time of the last sweep, which is precise enough for rate-limiting the log. */
  public long sweptNanos() {
    return sweptNanos;
  }

  public HandshakeQueue handshakes() {
    return handshakes;
  }

  FairSteps<Object> fairSteps() {
    return fairSteps;
  }

  /** Large bodies have their own rotation, so that reads and ZooKeeper's pings pass them. */
  FairSteps<Object> bodySteps() {
    return bodySteps;
  }

  DateText date() {
    return date;
  }

  JsonWriter scratch() {
    return scratch.clear();
  }

  void addBody(BodyReader body) {
    bodies.add(body);
  }

  void addStream(ResponseStream stream) {
    streams.add(stream);
  }

  void addConnection(Connection connection) {
    connections.add(connection);
    connectionSweep.add(connection);
  }

  void removeConnection(Connection connection) {
    connections.remove(connection);
    connectionSweep.remove(connection);
  }

  ConnectionSweep connectionSweep() {
    return connectionSweep;
  }

  /** Moves the tasks from the inbox to {@link #tasks}, oldest first, and runs them. */
  private void drain() {
    LoopTask newestFirst = inbox.getAndSet(null);
    @Nullable LoopTask oldestFirst = null;
    while (newestFirst != null) {
      LoopTask next = newestFirst.next;
      newestFirst.next = oldestFirst;
      oldestFirst = newestFirst;
      newestFirst = next;
    }
    while (oldestFirst != null) {
      LoopTask next = oldestFirst.next;
      oldestFirst.next = null;
      tasks.add(oldestFirst);
      oldestFirst = next;
    }
    if (!tasksScheduled) {
      runTasks(LongWork.SHARE_NANOS);
    }
  }

  /**
   * Runs a step for new clients after the loop has read its connections, and has sent the responses
   * that wait then. Otherwise new clients would add requests faster than the loop responds, and all
   * clients would time out.
   */
  public void afterTurn(Runnable step) {
    inNextTurn(() -> afterTasks(step));
  }

  private void afterTasks(Runnable step) {
    if (tasks.isEmpty()) {
      attempt("a step for a new client", step);
      return;
    }
    tasks.add(
        new LoopTask() {
          @Override
          protected void run() {
            step.run();
          }
        });
  }

  /**
   * Responses get twice the time that the rest of the turn took. With less, the loop could begin
   * requests faster than it finishes them.
   */
  private static long shareOfTasksAfter(long waitedNanos) {
    return Math.max(LongWork.SHARE_NANOS, 2 * waitedNanos);
  }

  /** Runs the waiting tasks until the time for one turn is used up. */
  private void runTasks(long shareNanos) {
    tasksScheduled = false;
    long started = System.nanoTime();
    for (LoopTask task = tasks.poll(); task != null; task = tasks.poll()) {
      attempt("a task", task::run);
      if (!tasks.isEmpty() && System.nanoTime() - started >= shareNanos) {
        tasksScheduled = true;
        long paused = System.nanoTime();
        inNextTurn(() -> runTasks(shareOfTasksAfter(System.nanoTime() - paused)));
        return;
      }
    }
  }

  /**
   * Runs {@code step} after the loop has read from its connections. {@link Context#runOnContext}
   * would run it before that: Netty reads again only when it has no task left, or after a second.
   */
  private void inNextTurn(Runnable step) {
    var _ =
        VertxInternals.eventLoop(context)
            .schedule(() -> VertxInternals.dispatch(context, step), 0, TimeUnit.NANOSECONDS);
  }
}
