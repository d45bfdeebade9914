package io.lockstep.cli.agent;

import io.lockstep.cli.common.CommandException;
import io.lockstep.cli.common.Durations;
import io.lockstep.cli.common.Output;
import io.lockstep.client.Watch;
import io.lockstep.client.WatchEvent;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Updates a target and runs the user's command. One thread does both, so the command sees one
 * revision.
 *
 * @param noKeys the beginning of the warning if no key gives a file, and the files stay
 */
record Sync(
    WorkFolder work,
    Target target,
    @Nullable ReloadCommand reload,
    Absence absence,
    String noKeys,
    Output output) {
  private static final Duration POLL = Duration.ofMillis(100);

  /** Follows a watch that begins with the whole state, until the request to stop. */
  void follow(Watch watch, Stop stop) throws InterruptedException {
    UpdateTimer timer = new UpdateTimer();
    boolean isFirst = true;
    while (!stop.isRequested()) {
      WatchEvent event = watch.poll(POLL).orElse(null);
      // The target keeps its revision from a reset until the state that follows.
      boolean hasKeys = event != null && !(event instanceof WatchEvent.Reset);
      if (event != null && hasKeys) {
        accept(event);
        timer.changed(System.nanoTime());
      }
      if (((isFirst && hasKeys) || timer.isDue(System.nanoTime())) && !stop.isRequested()) {
        isFirst = false;
        CommandException failure = update();
        if (failure == null) {
          timer.succeeded();
        } else {
          String pause = "in " + Durations.format(timer.failed(System.nanoTime()));
          String when = stop.isRequested() ? "at the next start" : pause;
          output.warn(failure.getMessage() + ". The next attempt is " + when);
        }
      }
    }
  }

  void accept(WatchEvent event) {
    target.accept(event);
    if (event instanceof WatchEvent.State) {
      absence.stateArrived();
    }
  }

  /** Returns a failure that another attempt can overcome, or null. */
  @Nullable CommandException update() throws InterruptedException {
    work.requirePresent();
    Path path = work.location().target();
    try {
      if (target.isEmpty() && !absence.deletesFiles()) {
        output.warn(noKeys + ": " + path + " stays as it is. With --delete it would follow");
      } else {
        if (target.write(reload == null ? () -> {} : work::setCommandDue)) {
          output.note("updated " + path);
        }
        absence.filesUpdated();
      }
    } catch (IOException e) {
      return CommandException.refused("cannot update " + path + ": " + Disk.cause(e));
    }
    try {
      if (reload != null && work.isCommandDue()) {
        int status = reload.run();
        if (status != 0) {
          return new CommandException(status, "the command failed with status " + status);
        }
        work.clearCommandDue();
      }
      return null;
    } catch (IOException e) {
      return CommandException.refused("cannot run the command: " + Disk.cause(e));
    }
  }
}
