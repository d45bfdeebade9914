package io.lockstep.client.internal;

import io.lockstep.client.Json;
import io.lockstep.client.WatchEvent;

/** Gets the frames of a watch of keys as events. */
interface KeyEventReceiver extends WatchThread.Receiver {
  void event(WatchEvent event) throws InterruptedException;

  /** No change up to this revision is missing. */
  default void progress(long revision) {}

  @Override
  default void frame(Json frame) throws InterruptedException {
    switch (frame.text("event")) {
      case "change" -> event(KeyJson.changes(frame));
      case "state" -> event(new WatchEvent.State(frame.number("revision"), KeyJson.items(frame)));
      case "reset" -> event(new WatchEvent.Reset(frame.text("reason")));
      default -> progress(frame.number("revision"));
    }
  }
}
