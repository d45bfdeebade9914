package io.lockstep.http.watch;

import io.lockstep.http.server.Exchange;
import io.lockstep.http.service.Coordinator;
import io.lockstep.http.service.LocalState;
import io.lockstep.kv.KvView;
import io.lockstep.kv.watch.Event;
import io.lockstep.kv.watch.EventLog;
import io.lockstep.kv.watch.Revision;
import io.lockstep.kv.watch.RevisionCursor;
import io.lockstep.kv.watch.Selection;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Manages the watches of one event loop. When this node publishes a new state, the hub wakes once,
 * finds the watches that match one of the changes, and lets each of them send in turn. The other
 * watches cost nothing: they have no unsent changes up to the hub's {@link #position}.
 *
 * <p>The hub works in <em>turns</em>. A turn is one task on the event loop, and sends a limited
 * number of bytes.
 */
public final class WatchHub {
  private static final int TURN_BYTES = 128 << 10;
  private static final long RETRY_MILLIS_MIN = 500;
  private static final long RETRY_MILLIS_SPREAD = 1_000;

  private final WatchLoop loop;
  private final long progressMillis;
  private final Coordinator coordinator;
  private final WatchIndex index = new WatchIndex();
  private final FrameCache frames = new FrameCache();
  private final Set<Watcher> watchers = new LinkedHashSet<>();
  private final List<ProgressStream> progressStreams = new ArrayList<>();

  /** The streams that still send their initial state, and so keep it in memory. */
  private final List<WatchStream> sendingState = new ArrayList<>();

  private final ArrayDeque<Watcher> ready = new ArrayDeque<>();
  private final AtomicInteger count;
  private final AtomicBoolean wakePending = new AtomicBoolean();
  private final Runnable published = this::published;
  private long position;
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
    exchange.access().quota().openWatches(1);
    open(new HttpWatchOutput(exchange), format, selection, after, state);
  }

  /** Opens a watch that sends the changes after revision {@code after} to {@code output}. */
  public void open(
      WatchOutput output,
      WatchFormat format,
      Selection selection,
      long after,
      @Nullable WatchInitialState state) {
    WatchStream stream = new WatchStream(this, output, format, selection, after, state, null);
    progressStreams.add(stream);
    sendingState.add(stream);
    stream.start(register(stream));
  }

  /**
   * Opens several watches on the stream that responds to {@code exchange}.
   *
   * @param revision the revision of the state at which watches without a start revision begin
   */
  public void open(
      Exchange exchange, WatchFormat format, long revision, List<WatchRequest> requests) {
    exchange.access().quota().openWatches(requests.size());
    WatchGroup group = new WatchGroup(new HttpWatchOutput(exchange), format);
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
  }

  /**
   * The time after which a disconnected client should reconnect. It varies, so that clients do not
   * reconnect all at once.
   */
  long retryMillis() {
    return RETRY_MILLIS_MIN + Math.floorMod(coordinator.nonce(), RETRY_MILLIS_SPREAD);
  }

  /** Opens a watch that passes the changes after revision {@code after} to {@code callback}. */
  public CallbackWatch watch(Selection selection, long after, WatchCallback callback) {
    CallbackWatch watch = new CallbackWatch(this, selection, after, callback);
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
    exchange.access().quota().openWatches(1);
    LongPoll poll = new LongPoll(this, exchange, selection, after, ending);
    register(poll);
    poll.start(waitMillis);
  }

  /** Adds a watcher. Returns the current state. */
  private KvView register(Watcher watcher) {
    KvView view = coordinator.view();
    if (watchers.isEmpty()) {
      position = view.revision();
    }
    watchers.add(watcher);
    count.incrementAndGet();
    hasWatchers = true;
    return view;
  }

  /** The interval between progress messages. */
  public long progressMillis() {
    return progressMillis;
  }

  FrameCache frames() {
    return frames;
  }

  /** The revision up to which idle watches have sent all their changes. */
  long position() {
    return position;
  }

  /** The state of this node and its age. */
  LocalState local() {
    return coordinator.local();
  }

  /** Queues {@code watcher}, so that one of the next turns calls its {@link Watcher#serve}. */
  void ready(Watcher watcher) {
    index.remove(watcher);
    ready.add(watcher);
    wake();
  }

  /** Wakes {@code watcher} at the next change that it selects. */
  void idle(Watcher watcher) {
    if (watchers.contains(watcher)) {
      index.add(watcher);
    }
  }

  void remove(Watcher watcher) {
    if (watchers.remove(watcher)) {
      index.remove(watcher);
      count.decrementAndGet();
      hasWatchers = !watchers.isEmpty();
    }
  }

  private void published() {
    if (hasWatchers) {
      wake();
    }
  }

  private void wake() {
    if (!wakePending.get() && wakePending.compareAndSet(false, true)) {
      loop.wake();
    }
  }

  private void turn() {
    wakePending.set(false);
    if (stopping) {
      // End the watches that were requested before the shutdown began but opened after it.
      forEachWatcher(watcher -> watcher.stopping(position));
      return;
    }
    if (!coordinator.mayServe()) {
      forEachWatcher(Watcher::diverged);
      return;
    }
    KvView view = coordinator.view();
    wakeSelected(view);
    int budget = TURN_BYTES;
    // Serve only the watches that are in the queue now. A watch that queues itself again waits for
    // the next turn.
    for (int i = ready.size(); i > 0 && budget > 0; i--) {
      budget -= serve(ready.remove(), view);
    }
    if (ready.isEmpty()) {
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

  /** Wakes the watches whose selection matches a change made since the last turn. */
  private void wakeSelected(KvView view) {
    long head = view.revision();
    if (position < view.compactedRevision()) {
      forEachWatcher(Watcher::recheck);
      position = head;
      return;
    }
    EventLog events = view.events();
    long before = position;
    if (before < head) {
      RevisionCursor revisions = events.from(before + 1);
      for (Revision next = revisions.next(); next != null; next = revisions.next()) {
        for (Event event : next.events()) {
          for (Watcher found = index.take(event); found != null; found = index.take(event)) {
            found.wake(before);
          }
        }
      }
      position = head;
    }
  }

  private void sweep(long nowNanos) {
    boolean mayServe = coordinator.mayServe();
    if (hasWatchers && !mayServe) {
      wake();
    }
    long progressNanos =
        hasWatchers && mayServe && isCurrent()
            ? TimeUnit.MILLISECONDS.toNanos(progressMillis)
            : Long.MAX_VALUE;
    long compacted = coordinator.view().compactedRevision();
    sendingState.removeIf(stream -> stream.releaseStateIfUnneeded(compacted));
    progressStreams.removeIf(stream -> !sendProgress(stream, nowNanos, progressNanos));
  }

  private boolean sendProgress(ProgressStream stream, long nowNanos, long progressNanos) {
    try {
      return stream.sendProgress(nowNanos, position, progressNanos);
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
    forEachWatcher(watcher -> watcher.stopping(position));
  }

  private void forEachWatcher(Consumer<Watcher> action) {
    for (Watcher watcher : List.copyOf(watchers)) {
      try {
        action.accept(watcher);
      } catch (RuntimeException e) {
        loop.failed(e);
        watcher.abort();
      }
    }
  }
}
