package io.lockstep.system.faults;

import io.lockstep.raft.sim.check.Violation;
import io.lockstep.raft.sim.check.WatchCompleteness.Frame;
import io.lockstep.raft.sim.check.WatchCompleteness.Watcher;
import io.lockstep.system.harness.HttpWatchReader;
import io.lockstep.system.harness.TestNodeProcess;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A client that watches a prefix. It switches to another node when its connection breaks or goes
 * silent, and sometimes at random. It resumes after the last revision that it saw.
 */
final class WatchingClient implements Runnable {
  private static final int SILENCE_MILLIS_MAX = 2_000;

  private final ClientContext context;
  private final String name;
  private final String prefix;
  private final long from;
  private final List<Frame> frames = new ArrayList<>();
  private final AtomicLong completeUpTo = new AtomicLong();
  private boolean gap;

  WatchingClient(ClientContext context, String name, String prefix, long from) {
    this.context = context;
    this.name = name;
    this.prefix = prefix;
    this.from = from;
    completeUpTo.set(from - 1);
  }

  /** The revision up to which the watcher has received all changes. */
  long completeUpTo() {
    return completeUpTo.get();
  }

  @Override
  public void run() {
    try {
      while (!context.isStopped() && !gap) {
        watch(context.node());
        context.pause(20);
      }
      context.history.add(
          new Watcher(
              name,
              from,
              change -> change.contains(" " + prefix),
              List.copyOf(frames),
              completeUpTo.get()));
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
  }

  /** Reads until the connection breaks. */
  private void watch(TestNodeProcess node) {
    try (HttpWatchReader stream =
        new HttpWatchReader(node, prefix, completeUpTo.get() + 1, SILENCE_MILLIS_MAX)) {
      HttpWatchReader.Line line = stream.next();
      while (line != null && !context.isStopped() && context.random.nextInt(300) != 0) {
        hear(line);
        line = stream.next();
      }
    } catch (IOException broken) {
      // The watch resumes on the next node, after the last revision received.
    }
  }

  private void hear(HttpWatchReader.Line line) {
    switch (line) {
      case HttpWatchReader.Line.Changes changes -> {
        frames.add(changes.frame());
        completeUpTo.accumulateAndGet(changes.frame().revision(), Math::max);
      }
      case HttpWatchReader.Line.Progress progress ->
          completeUpTo.accumulateAndGet(progress.revision(), Math::max);
      case HttpWatchReader.Line.Gap missing -> gap(missing.text());
      case HttpWatchReader.Line.Other other -> {}
    }
  }

  private void gap(String what) {
    gap = true;
    context.history.report(new Violation("a watcher that keeps up sees no gap", name + " " + what));
  }
}
