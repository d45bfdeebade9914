package io.lockstep.frontend.watch;

import io.lockstep.frontend.request.Problems;
import io.lockstep.frontend.request.RecoveryProblem;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.kv.KvView;
import io.lockstep.kv.watch.Selection;
import io.lockstep.kv.watch.WatchCursor;
import io.lockstep.kv.watch.WatchStep;
import io.lockstep.service.LocalState;
import io.lockstep.service.RequestRefusal;
import io.vertx.core.Vertx;

/**
 * A request that waits for the next change that matches its selection. It gets one response, either
 * after the change or when it times out. Changes outside its selection cost nothing. Use it only on
 * the event loop of its hub.
 */
public final class LongPoll implements Watcher {
  private static final int STEP_BYTES = 64 << 10;
  private static final long NO_TIMER = -1;

  /** Writes the response. One of the methods with an exchange is called, once. */
  public interface Ending {
    /** A selected object has changed; {@code state} has the current values. */
    void changed(Exchange exchange, LocalState state);

    /** The approximate size of the response after a change. */
    int changedBytes(KvView view);

    /** No selected object has changed up to the revision of {@code state}. */
    void unchanged(Exchange exchange, LocalState state);

    /**
     * The changes since the start revision are compacted, so it is unknown whether a selected
     * object has changed.
     */
    void compacted(Exchange exchange, LocalState state);
  }

  private final WatchHub hub;
  private final WatchQueue queue;
  private final Exchange exchange;
  private final WatchCursor cursor;
  private final Ending ending;
  private boolean idle;
  private boolean timedOut;
  private boolean ended;
  private long timer = NO_TIMER;

  LongPoll(WatchHub hub, Exchange exchange, Selection selection, long after, Ending ending) {
    this.hub = hub;
    this.exchange = exchange;
    this.cursor = hub.cursor(selection, after, false);
    this.queue = new WatchQueue(hub);
    this.ending = ending;
  }

  /**
   * Starts to wait.
   *
   * @param waitMillis the time limit; 0 to respond at once
   */
  void start(long waitMillis) {
    exchange.onDisconnect(this::end);
    if (exchange.loop().closing()) {
      stopping(hub.position());
      return;
    }
    if (waitMillis == 0) {
      timedOut = true;
    } else {
      timer = vertx().setTimer(waitMillis, id -> onTimeout());
    }
    hub.ready(this);
  }

  @Override
  public WatchQueue queue() {
    return queue;
  }

  @Override
  public Selection selection() {
    return cursor.selection();
  }

  @Override
  public void wake(long hubPosition) {
    if (idle) {
      cursor.skipTo(hubPosition);
      idle = false;
      hub.ready(this);
    }
  }

  @Override
  public int serve(KvView view) {
    if (ended) {
      return 0;
    }
    // Use hub.local() instead of view, because the response also needs the age of the state.
    // That state is at least as new as view.
    LocalState state = hub.local();
    switch (cursor.next(state.view().events(), STEP_BYTES)) {
      case WatchStep.Gap gap -> finish(() -> ending.compacted(exchange, state));
      case WatchStep.Changes changes -> {
        if (!changes.frames().isEmpty()) {
          finish(() -> ending.changed(exchange, state));
          return cursor.costBytes() + ending.changedBytes(state.view());
        } else if (changes.more()) {
          hub.ready(this);
        } else if (timedOut) {
          finish(() -> ending.unchanged(exchange, state));
        } else {
          idle = true;
          hub.idle(this, cursor.position());
        }
      }
    }
    return cursor.costBytes();
  }

  private void onTimeout() {
    timer = NO_TIMER;
    timedOut = true;
    if (idle) {
      wake(hub.position());
    }
  }

  @Override
  public void stopping(long hubPosition) {
    if (!ended) {
      boolean isLoading = hub.local().view().isUnloaded();
      finish(() ->
          exchange.problem(
              isLoading ? RecoveryProblem.loading() : Problems.of(RequestRefusal.SHUTTING_DOWN)));
    }
  }

  @Override
  public void diverged() {
    if (!ended) {
      finish(() -> exchange.problem(Problems.of(RequestRefusal.DIVERGED)));
    }
  }

  @Override
  public void abort() {
    if (!ended) {
      end();
      exchange.channel().cut();
    }
  }

  private void finish(Runnable answer) {
    end();
    exchange.run(answer);
  }

  private void end() {
    ended = true;
    hub.remove(this);
    if (timer != NO_TIMER) {
      vertx().cancelTimer(timer);
      timer = NO_TIMER;
    }
  }

  private Vertx vertx() {
    return exchange.loop().context().owner();
  }
}
