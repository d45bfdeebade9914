package io.lockstep.client.internal;

import java.io.IOException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One attempt that waits for a batch, and then for its result. The caller's thread only waits, and
 * may stop at any time without harm to the other calls of the batch.
 */
final class BatchedCall {
  /** After this time in the queue, the call is sent alone. Its timeout counts from its creation. */
  static final long QUEUED_MAX = Duration.ofMillis(100).toNanos();

  private enum State {
    QUEUED,
    SENT,
    /** The batch has not carried the call, or the node has not run it. */
    NOT_RUN,
    ENDED
  }

  final Request request;
  final String target;

  /** The headers of this call, without those that the batch has for all its calls. */
  final Map<String, String> headers;

  final Deadline deadline;
  private final LongSupplier timeLeft;
  private final Thread caller = Thread.currentThread();
  private final AtomicReference<State> state = new AtomicReference<>(State.QUEUED);

  /** The batch sets one of these before the state becomes ENDED. */
  private @Nullable ResponseStream result;

  private @Nullable IOException failure;

  /** The callers of the batch that carries this call. */
  private volatile @Nullable WakingCallers callers;

  BatchedCall(
      Request request,
      String target,
      Map<String, String> headers,
      Deadline deadline,
      LongSupplier timeLeft) {
    this.request = request;
    this.target = target;
    this.headers = new LinkedHashMap<>(headers);
    this.headers.remove("Authorization");
    this.headers.remove(Mover.MOVABLE);
    this.deadline = deadline;
    this.timeLeft = timeLeft;
  }

  /** Returns the result, or null if the caller must send the call alone. */
  @Nullable ResponseStream await(Clock clock) throws IOException, InterruptedException {
    Deadline queuedUntil = Deadline.after(QUEUED_MAX, clock);
    try {
      while (true) {
        State present = state.get();
        if (present == State.NOT_RUN) {
          return null;
        } else if (present == State.ENDED && failure != null) {
          throw failure;
        } else if (present == State.ENDED) {
          return result;
        } else if (Thread.interrupted()) {
          throw new InterruptedException();
        }
        long left = present == State.QUEUED ? queuedUntil.left() : deadline.left();
        if (left > 0) {
          LockSupport.parkNanos(this, left);
        } else if (present == State.SENT) {
          throw new SocketTimeoutException("timed out");
        } else {
          state.compareAndSet(State.QUEUED, State.NOT_RUN);
        }
      }
    } finally {
      state.compareAndSet(State.QUEUED, State.NOT_RUN);
      WakingCallers ofBatch = callers;
      if (ofBatch != null) {
        ofBatch.remove();
      }
    }
  }

  /** Returns whether a node may have run the call. It is final once {@link #await} has ended. */
  boolean mayHaveRun() {
    return state.get() != State.NOT_RUN;
  }

  /** Returns false if the caller has left, or if the program has ended the call. */
  boolean board(WakingCallers ofBatch) {
    if (timeLeft.getAsLong() <= 0) {
      dismiss();
    }
    boolean boards = state.compareAndSet(State.QUEUED, State.SENT);
    if (boards) {
      ofBatch.add();
      callers = ofBatch;
    }
    return boards;
  }

  /** Lets the caller send the call alone. No node may have run it. */
  void dismiss() {
    end(State.NOT_RUN);
  }

  void complete(ResponseStream response) {
    result = response;
    end(State.ENDED);
  }

  void fail(IOException cause) {
    failure = cause;
    end(State.ENDED);
  }

  private void end(State last) {
    state.set(last);
    LockSupport.unpark(caller);
  }
}
