package io.lockstep.client.internal;

import io.lockstep.client.Json;
import io.lockstep.client.LockstepException;
import io.lockstep.client.Outcome;
import io.lockstep.client.WatchEvent;
import java.util.Set;

/** Reads a watch of keys on a thread of its own, and passes its events to a receiver. */
final class WatchThread {
  /** Gets the results of the watch, on the watch's thread. */
  interface Receiver {
    void event(WatchEvent event) throws InterruptedException;

    /** No change up to this revision is missing. */
    default void progress(long revision) {}

    /** The watch has ended. This is the last call. */
    void ended(LockstepException reason);
  }

  private final ResumingWatch frames;
  private final Receiver receiver;
  private final Set<WatchThread> running;
  private final Thread thread = Threads.daemon("watch", this::run);

  /** Creates a thread that is in the set {@code running} from its start to its end. */
  WatchThread(ResumingWatch frames, Receiver receiver, Set<WatchThread> running) {
    this.frames = frames;
    this.receiver = receiver;
    this.running = running;
  }

  void start() {
    running.add(this);
    thread.start();
  }

  void stop() {
    frames.close();
    thread.interrupt();
  }

  private void run() {
    LockstepException reason = ResumingWatch.closedError();
    try (frames) {
      while (true) {
        deliver(frames.next());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (LockstepException e) {
      reason = e;
    } catch (RuntimeException e) {
      String message = "The client cannot read a frame of the watch: " + e.getMessage();
      reason = new LockstepException("bad-response", Outcome.NOT_APPLIED, 0, message, e);
    } finally {
      running.remove(this);
      receiver.ended(reason);
    }
  }

  private void deliver(Json frame) throws InterruptedException {
    switch (frame.text("event")) {
      case "change" ->
          receiver.event(
              new WatchEvent.Changes(
                  frame.number("revision"),
                  KeyJson.stamp(frame),
                  frame.list("events").stream()
                      .map(event -> KeyJson.change(event, frame))
                      .toList()));
      case "state" ->
          receiver.event(new WatchEvent.State(frame.number("revision"), KeyJson.items(frame)));
      case "reset" -> receiver.event(new WatchEvent.Reset(frame.text("reason")));
      default -> receiver.progress(frame.number("revision"));
    }
  }
}
