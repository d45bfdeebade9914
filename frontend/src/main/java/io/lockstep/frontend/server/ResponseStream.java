package io.lockstep.frontend.server;

import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.frontend.request.Problem;
import io.lockstep.frontend.request.ProblemCause;
import io.vertx.core.buffer.Buffer;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A streamed response. It pauses when the client leaves too much unread, and continues when there
 * is room again. It checks the client's permissions before each write. Owned by the exchange's
 * loop.
 */
public final class ResponseStream {
  private final Exchange exchange;
  private Runnable drained;
  private boolean paused;
  private boolean resumeScheduled;

  /**
   * The revision of the state from which the response is read. {@link Long#MAX_VALUE} if the
   * response needs no past state.
   */
  private long stateRevision = Long.MAX_VALUE;

  /** Whether the response keeps a state in memory, so that a load must end it. */
  private boolean keepsState;

  private boolean endedEarly;
  private Runnable beforeEarlyEnd = () -> {};
  private int retainedSlot = RetainedStateLimit.NONE;
  private int status;

  /** Writes the last frame for a client that has lost a permission; null if there is none. */
  private @Nullable BiConsumer<JsonWriter, Problem> deniedFrame;

  private boolean denied;

  /** Whether the data of the next write is a piece of a longer frame. */
  private boolean writesPieces;

  /** Whether the client has received only a part of a frame. */
  private boolean insideFrame;

  /**
   * Creates a stream.
   *
   * @param drained called each time there is room again after the stream was {@link #full}
   */
  public ResponseStream(Exchange exchange, Runnable drained) {
    this.exchange = exchange;
    this.drained = drained;
  }

  /** Sends the status and headers. */
  public void begin(int statusCode, long revision, CharSequence contentType) {
    status = statusCode;
    exchange.response().begin(statusCode, revision, contentType);
    exchange.loop().addStream(this);
    exchange.streamAccess().streamsTo(this);
  }

  /**
   * Sets the writer of the last frame, which tells a client that it has lost its token or a
   * permission. Without one, the response is cut, so that it is incomplete.
   */
  public void onDenied(BiConsumer<JsonWriter, Problem> frame) {
    deniedFrame = frame;
  }

  /** Declares that the following writes are the pieces of one frame. */
  public void beginPieces() {
    writesPieces = true;
  }

  /** Declares that the last piece of the frame was written. */
  public void endPieces() {
    writesPieces = false;
    insideFrame &= denied;
  }

  /**
   * Whether the client must read before more can be written. Then {@code drained} is called later,
   * unless the client disconnects.
   */
  public boolean full() {
    if (!paused && !exchange.isOver()) {
      paused = !exchange.channel().hasRoom(exchange.loop().options().sizes().streamBytesMax());
    }
    return paused || denied || endedEarly || exchange.isOver();
  }

  /** Sends a copy of {@code text}. Returns false if the stream takes no more data. */
  public boolean write(JsonWriter text) {
    boolean isOpen = isOpen();
    if (isOpen && text.size() > 0) {
      send(Buffer.buffer(text.size()).appendBytes(text.array(), 0, text.size()));
    }
    return isOpen;
  }

  /** Sends a copy of {@code bytes}. */
  public void write(byte[] bytes) {
    if (isOpen()) {
      send(Buffer.buffer(bytes));
    }
  }

  private boolean isOpen() {
    return !endedEarly && !exchange.isOver() && exchange.isStillAllowed();
  }

  private void send(Buffer buffer) {
    insideFrame = writesPieces;
    exchange.channel().write(buffer, this::sent);
  }

  /**
   * Declares that the response is read from the state at {@code revision}, which keeps that state
   * in memory. Once the revision is compacted, only a few slow clients may keep reading (see {@link
   * RetainedStateLimit}). The streams of other slow clients end early, and all do when the node
   * loads a snapshot.
   *
   * @param beforeEnd called before an early end; may write the reason to the stream
   */
  public void readsFrom(long revision, Runnable beforeEnd) {
    stateRevision = revision;
    keepsState(beforeEnd);
  }

  /** As {@link #readsFrom}, for a response that outlasts a compaction. Only a load ends it. */
  public void keepsState(Runnable beforeEnd) {
    keepsState = true;
    beforeEarlyEnd = beforeEnd;
  }

  /** Undoes {@link #readsFrom}. */
  public void readsNoState() {
    stateRevision = Long.MAX_VALUE;
    keepsState = false;
    beforeEarlyEnd = () -> {};
  }

  /** Ends the response. */
  public void end() {
    end(() -> exchange.response().end(status));
  }

  /** Runs {@code ending}, unless the response is about to end with a refusal instead. */
  public void end(Runnable ending) {
    if (denied) {
      exchange.onDisconnect(() -> {}); // The writer has finished, so there is nothing to cancel.
    } else if (!endedEarly) {
      ending.run();
    }
  }

  /**
   * Sends no more data, because the client has lost its token or a permission. Ends the response in
   * a separate task, because this may be called while the writer is in the middle of its work.
   */
  void deny(Problem reason) {
    denied = true;
    exchange
        .loop()
        .context()
        .runOnContext(_ -> exchange.loop().attempt("ending a stream", () -> endDenied(reason)));
  }

  private void endDenied(Problem reason) {
    if (exchange.isOver()) {
      return;
    }
    if (exchange.response().delegatesProblems() && !insideFrame) {
      exchange.cancel(() -> exchange.problem(reason));
      return;
    }
    // A client takes the frame as final, but reconnects after a cut.
    if (deniedFrame == null || insideFrame || reason.cause() == ProblemCause.NODE_NOT_READY) {
      exchange.channel().cut();
      return;
    }
    JsonWriter text = exchange.json();
    deniedFrame.accept(text, reason);
    send(Buffer.buffer(text.toArray()));
    exchange.cancel(() -> exchange.response().end(status));
  }

  /**
   * Continues a paused stream if there is room again, perhaps because other clients have read their
   * data. Returns whether the response is over.
   */
  boolean sweep() {
    resume();
    boolean over = exchange.isOver();
    if (over) {
      dropWriter();
    } else if (keepsState && exchange.serverContext().nodeInfo().isLoading()) {
      endEarly();
    }
    RetainedStateLimit limit = exchange.serverContext().retainedStates();
    boolean retainsState = retainedSlot != RetainedStateLimit.NONE;
    if (retainsState && (over || !isStateCompacted())) {
      limit.release(retainedSlot);
      retainedSlot = RetainedStateLimit.NONE;
    } else if (retainsState && JvmHeap.isNearlyFull()) {
      endEarly();
    } else if (!retainsState && !over && paused && isStateCompacted()) {
      retainedSlot = limit.tryRetain(exchange.identity().user(), exchange.quota().isSet());
      if (retainedSlot == RetainedStateLimit.NONE) {
        endEarly();
      }
    }
    return over;
  }

  private boolean isStateCompacted() {
    return stateRevision <= exchange.serverContext().nodeInfo().compactedRevision();
  }

  private void endEarly() {
    Runnable beforeEnd = beforeEarlyEnd;
    dropWriter();
    exchange.run(beforeEnd);
    endedEarly = true;
    exchange.channel().cut();
  }

  /** Removes every reference to the state, as the client may take long to read the rest. */
  private void dropWriter() {
    readsNoState();
    drained = () -> {};
    deniedFrame = null;
  }

  /** Resumes the stream in a separate task, because this is called inside a socket write. */
  private void sent() {
    if (paused && !resumeScheduled) {
      resumeScheduled = true;
      exchange
          .loop()
          .context()
          .runOnContext(turn -> {
            resumeScheduled = false;
            resume();
          });
    }
  }

  private void resume() {
    int half = exchange.loop().options().sizes().streamBytesMax() / 2;
    if (paused && !exchange.isOver() && exchange.channel().hasRoom(half)) {
      paused = false;
      exchange.run(drained);
    }
  }
}
