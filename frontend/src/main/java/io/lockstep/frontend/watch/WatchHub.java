package io.lockstep.frontend.watch;

import io.lockstep.frontend.server.Exchange;
import io.lockstep.kv.KvView;
import io.lockstep.kv.watch.EventBlocks;
import io.lockstep.kv.watch.Selection;
import io.lockstep.kv.watch.WatchCursor;
import io.lockstep.service.Coordinator;
import io.lockstep.service.LocalState;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.SequencedSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Manages the watches of one event loop. When this node publishes a new state, the hub wakes once,
 * finds the watches that match one of the changes, and lets each of them send in turn. The other
 * watches cost nothing: they have no unsent changes up to the hub's {@link #position}.
 *
 * <p>The hub works in steps. In one turn of the event loop it runs a step of its tasks, a step of
 * the search for matches and a step of sending. Each step does a limited amount of work, whatever
 * the number of watches and events.
 */
public final class WatchHub {
  private static final int STEP_BYTES = 128 << 10;

  /** The most watches that one step serves, ends or visits. */
  private static final int STEP_WATCHES = 256;

  private static final long RETRY_MILLIS_MIN = 500;
  private static final long RETRY_MILLIS_SPREAD = 1_000;

  private final WatchLoop loop;
  private final long progressMillis;
  private final Coordinator coordinator;
  private final IdleWatches idle = new IdleWatches();
  private final EventBlocks blocks = new EventBlocks();
  private final FrameCache frames = new FrameCache();
  private final SequencedSet<Watcher> watchers = new LinkedHashSet<>();
  private final Queue<ProgressStream> progressStreams = new ArrayDeque<>();

  /** The streams that still send their initial state, and so keep it in memory. */
  private final Queue<WatchStream> sendingState = new ArrayDeque<>();

  private final SequencedSet<WatchQueue> ready = new LinkedHashSet<>();

  /** The unfinished tasks of {@link #inSteps}. */
  private final Queue<BooleanSupplier> tasks = new ArrayDeque<>();

  private final AtomicInteger count;
  private final AtomicBoolean wakePending = new AtomicBoolean();
  private final Runnable published = this::published;

  /** The number of streams that the current sweep has not visited. */
  private int unswept;

  private boolean inTurn;
  private boolean stopping;
  private volatile boolean hasWatchers;

  /**
   * Creates the hub of {@code loop}.
   *
   * @param progressMillis the interval between progress messages. None are sent while this node's
   *     state may be staler than this
   * @param count counts the watches of all loops
   */
  public WatchHub(
      WatchLoop loop, long progressMillis, Coordinator coordinator, AtomicInteger count) {
    this.loop = loop;
    this.progressMillis = progressMillis;
    this.coordinator = coordinator;
    this.count = count;
    coordinator.onPublish(published);
    loop.attach(this::turn, this::sweep, this::stop);
  }

  /**
   * Opens a watch that responds to {@code exchange} with the changes after revision {@code after}.
   */
  public void open(
      Exchange exchange,
      WatchFormat format,
      Selection selection,
      long after,
      @Nullable WatchInitialState state) {
    exchange.quota().openWatches(1);
    endAtDismissal(
        exchange, List.of(start(new HttpWatchOutput(exchange), format, selection, after, state)));
  }

  /** Opens a watch that sends the changes after revision {@code after} to {@code output}. */
  public void open(
      WatchOutput output,
      WatchFormat format,
      Selection selection,
      long after,
      @Nullable WatchInitialState state) {
    start(output, format, selection, after, state);
  }

  private WatchStream start(
      WatchOutput output,
      WatchFormat format,
      Selection selection,
      long after,
      @Nullable WatchInitialState state) {
    WatchStream stream = new WatchStream(this, output, format, selection, after, state, null);
    progressStreams.add(stream);
    sendingState.add(stream);
    stream.start(register(stream));
    return stream;
  }

  private void endAtDismissal(Exchange exchange, List<? extends Watcher> ofRequest) {
    exchange.onDismissal(() -> {
      Iterator<? extends Watcher> rest = ofRequest.iterator();
      inSteps(() -> {
        Watcher watcher = rest.next();
        if (watchers.contains(watcher)) {
          remove(watcher);
          watcher.stopping(position());
        }
        return rest.hasNext();
      });
    });
  }

  /**
   * Opens several watches on the stream that responds to {@code exchange}.
   *
   * @param revision the revision of the state at which watches without a start revision begin
   */
  public void open(
      Exchange exchange, WatchFormat format, long revision, List<WatchRequest> requests) {
    exchange.quota().openWatches(requests.size());
    WatchGroup group = new WatchGroup(new WatchQueue(this), new HttpWatchOutput(exchange), format);
    List<WatchStream> streams = new ArrayList<>();
    long completeUntil = Long.MAX_VALUE;
    for (WatchRequest request : requests) {
      completeUntil = Math.min(completeUntil, request.state() == null ? request.after() : -1);
      streams.add(
          new WatchStream(
              this,
              group.newPart(),
              format.of(request.name()).withPrevious(request.previous()),
              request.selection(),
              request.after(),
              request.state(),
              group));
    }
    progressStreams.add(group);
    sendingState.addAll(streams);
    group.begin(streams, revision, isCurrent() ? completeUntil : -1);
    streams.forEach(stream -> stream.start(register(stream)));
    endAtDismissal(exchange, streams);
  }

  /**
   * The time after which a disconnected client should reconnect. It varies, so that clients do not
   * reconnect all at once.
   */
  long retryMillis() {
    return RETRY_MILLIS_MIN + Math.floorMod(coordinator.nonce(), RETRY_MILLIS_SPREAD);
  }

  /** Opens a watch that passes the changes after revision {@code after} to {@code callback}. */
  public CallbackWatch watch(
      WatchQueue queue, Selection selection, long after, WatchCallback callback) {
    CallbackWatch watch = new CallbackWatch(this, queue, cursor(selection, after, false), callback);
    register(watch);
    watch.start();
    return watch;
  }

  /**
   * Responds to {@code exchange} when there is a selected change after revision {@code after}.
   *
   * @param waitMillis the time limit; 0 to respond at once
   */
  public void poll(
      Exchange exchange, Selection selection, long after, long waitMillis, LongPoll.Ending ending) {
    exchange.quota().openWatches(1);
    LongPoll poll = new LongPoll(this, exchange, selection, after, ending);
    register(poll);
    poll.start(waitMillis);
    endAtDismissal(exchange, List.of(poll));
  }

  /** Adds a watcher. Returns the current state. */
  private KvView register(Watcher watcher) {
    KvView view = coordinator.view();
    watchers.add(watcher);
    count.incrementAndGet();
    hasWatchers = true;
    coordinator.clientWaits();
    return view;
  }

  FrameCache frames() {
    return frames;
  }

  /** The revision up to which idle watches have sent all their changes. */
  public long position() {
    return idle.position();
  }

  WatchCursor cursor(Selection selection, long after, boolean withPrevious) {
    return new WatchCursor(selection, after, withPrevious, blocks);
  }

  /** The state of this node and its age. */
  LocalState local() {
    return coordinator.local();
  }

  /** Queues {@code watcher}, so that one of the next turns calls its {@link Watcher#serve}. */
  void ready(Watcher watcher) {
    idle.remove(watcher);
    watcher.queue().add(watcher);
  }

  void schedule(WatchQueue queue) {
    ready.add(queue);
    if (!inTurn) {
      wake();
    }
  }

  /** Wakes {@code watcher} at the first change after {@code revision} that it selects. */
  void idle(Watcher watcher, long revision) {
    if (watchers.contains(watcher)) {
      idle.add(watcher, revision);
    }
  }

  /**
   * Calls {@code task} in later steps until it returns false. One call handles one watch. The calls
   * continue after the end of the request that the watches belong to.
   */
  public void inSteps(BooleanSupplier task) {
    tasks.add(task);
    wake();
  }

  void remove(Watcher watcher) {
    if (watchers.remove(watcher)) {
      idle.remove(watcher);
      watcher.queue().remove(watcher);
      count.decrementAndGet();
      hasWatchers = !watchers.isEmpty();
    }
  }

  private void published() {
    if (hasWatchers) {
      coordinator.clientWaits();
      wake();
    }
  }

  /** Schedules a turn, which advances the {@link #position}. Callable from any thread. */
  public void wake() {
    if (!wakePending.get() && wakePending.compareAndSet(false, true)) {
      loop.wake();
    }
  }

  private void turn() {
    wakePending.set(false);
    runTasks();
    KvView view = coordinator.view();
    if (stopping || view.isUnloaded()) {
      // Also ends the watches that were requested before the shutdown or load, but opened after it.
      endWatchers(watcher -> watcher.stopping(position()));
    } else if (!coordinator.mayServe()) {
      endWatchers(Watcher::diverged);
    } else {
      sendChanges(view);
    }
  }

  /** The first watch always fits, so that each step makes progress. */
  private static boolean fitsStep(int done, BooleanSupplier timeIsUp) {
    return done == 0 || done < STEP_WATCHES && !timeIsUp.getAsBoolean();
  }

  private void runTasks() {
    BooleanSupplier timeIsUp = loop.beginStep();
    for (int i = 0; fitsStep(i, timeIsUp) && !tasks.isEmpty(); i++) {
      BooleanSupplier task = tasks.remove();
      try {
        if (task.getAsBoolean()) {
          tasks.add(task);
        }
      } catch (RuntimeException e) {
        loop.failed(e);
      }
    }
    if (!tasks.isEmpty()) {
      wake();
    }
  }

  private void sendChanges(KvView view) {
    inTurn = true;
    boolean dispatched = idle.dispatch(view.events());
    long budget = STEP_BYTES;
    BooleanSupplier timeIsUp = loop.beginStep();
    for (int i = 0; fitsStep(i, timeIsUp) && budget > 0 && !ready.isEmpty(); i++) {
      Watcher watcher = ready.removeFirst().poll();
      budget -= watcher == null ? 0 : serve(watcher, view);
    }
    inTurn = false;
    if (dispatched && ready.isEmpty()) {
      frames.clear();
    } else {
      wake();
    }
  }

  private int serve(Watcher watcher, KvView view) {
    try {
      return watcher.serve(view);
    } catch (RuntimeException e) {
      loop.failed(e);
      watcher.abort();
      return 0;
    }
  }

  private void sweep(long nowNanos) {
    if (hasWatchers && !coordinator.mayServe()) {
      wake();
    }
    long compacted = coordinator.view().compactedRevision();
    blocks.compact(coordinator.view().events().grantsCompacted());
    if (unswept == 0) {
      long progressNanos =
          hasWatchers && coordinator.mayServe() && isCurrent()
              ? TimeUnit.MILLISECONDS.toNanos(progressMillis)
              : Long.MAX_VALUE;
      sweep(sendingState, stream -> !stream.releaseStateIfUnneeded(compacted));
      sweep(progressStreams, stream -> sendProgress(stream, nowNanos, progressNanos));
      runTasks();
    }
  }

  /** Visits each stream once, and removes those for which {@code visit} returns false. */
  private <T> void sweep(Queue<T> streams, Predicate<T> visit) {
    if (streams.isEmpty()) {
      return;
    }
    unswept += streams.size();
    int[] remaining = {streams.size()};
    tasks.add(() -> {
      unswept--;
      T stream = streams.remove();
      if (visit.test(stream)) {
        streams.add(stream);
      }
      return --remaining[0] > 0;
    });
  }

  private boolean sendProgress(ProgressStream stream, long nowNanos, long progressNanos) {
    try {
      return stream.sendProgress(nowNanos, position(), progressNanos);
    } catch (RuntimeException e) {
      loop.failed(e);
      stream.abort();
      return false;
    }
  }

  /**
   * Whether clients may get progress messages. A client that gets such a message assumes that its
   * data is current. So a node must not send progress messages while it is disconnected from the
   * cluster, or after it was removed.
   */
  public boolean isCurrent() {
    return coordinator.local().within(progressMillis);
  }

  private void stop() {
    stopping = true;
    coordinator.removePublishListener(published);
    endWatchers(watcher -> watcher.stopping(position()));
  }

  /** Ends some watchers, and schedules a turn for the others. */
  private void endWatchers(Consumer<Watcher> ending) {
    BooleanSupplier timeIsUp = loop.beginStep();
    for (int i = 0; fitsStep(i, timeIsUp) && !watchers.isEmpty(); i++) {
      Watcher watcher = watchers.getFirst();
      remove(watcher);
      try {
        ending.accept(watcher);
      } catch (RuntimeException e) {
        loop.failed(e);
        watcher.abort();
      }
    }
    if (hasWatchers) {
      wake();
    }
  }
}
