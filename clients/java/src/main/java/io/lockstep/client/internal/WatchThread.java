package io.lockstep.client.internal;

import io.lockstep.client.Json;
import io.lockstep.client.LockstepException;
import io.lockstep.client.Outcome;
import java.util.Set;

/** Reads a watch on a thread of its own, and passes its frames to a receiver. */
final class WatchThread {
  /** Gets the results of the watch, on the watch's thread. */
  interface Receiver {
    void frame(Json frame) throws InterruptedException;

    /** No further frame may follow for some time. This call must not block. */
    default void flush() {}

    /** The watch has ended. This is the last call. */
    void ended(LockstepException reason);
  }

  private final ResumingWatch frames;
  private final Receiver receiver;
  private final Set<WatchThread> running;
  private volatile Thread thread = Threads.daemon("watch", this::run);

  /** Creates a thread that is in the set {@code running} from its start to its end. */
  WatchThread(ResumingWatch frames, Receiver receiver, Set<WatchThread> running) {
    this.frames = frames;
    this.receiver = receiver;
    this.running = running;
  }

  void start() {
    running.add(this);
    try {
      thread.start();
    } catch (OutOfMemoryError e) {
      running.remove(this);
      frames.close();
      throw Threads.noResources("start a thread");
    }
  }

  void start(SpareThreads spares) {
    running.add(this);
    thread = spares.run("watch", this::run);
  }

  void stop() {
    frames.close();
    thread.interrupt();
  }

  private void run() {
    LockstepException reason = ResumingWatch.closedError();
    Runnable flush = receiver::flush;
    try (frames) {
      while (true) {
        receiver.frame(frames.next(flush));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (LockstepException e) {
      reason = e;
    } catch (RuntimeException e) {
      String message = "The client cannot read a frame of the watch: " + e.getMessage();
      reason = new LockstepException("bad-response", Outcome.NOT_APPLIED, 0, message, e);
    } catch (OutOfMemoryError e) {
      String message = "The watch has run out of memory. Give Java a larger heap with -Xmx.";
      reason = new LockstepException("no-resources", Outcome.NOT_APPLIED, 0, message, e);
    } catch (Error e) {
      reason =
          new LockstepException("internal", Outcome.NOT_APPLIED, 0, "The watch failed: " + e, e);
    } finally {
      running.remove(this);
      receiver.flush();
      receiver.ended(reason);
    }
  }
}
