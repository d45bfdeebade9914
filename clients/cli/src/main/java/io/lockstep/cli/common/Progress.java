package io.lockstep.cli.common;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Reports on work that takes more than a second. A terminal gets one line, which is updated and
 * finally erased. A file or pipe gets a line for a changed message, at most every ten seconds.
 */
public final class Progress implements AutoCloseable {
  private static final String ERASE_LINE = "\r\033[K";

  /** Without automatic wrapping, a long message stays on the one line that can be erased. */
  private static final String WRAP_OFF = "\033[?7l";

  private static final String WRAP_ON = "\033[?7h";

  private final CountDownLatch closed = new CountDownLatch(1);
  private final CompletableFuture<Boolean> ended = new CompletableFuture<>();
  private final Runnable erase;

  Progress(Supplier<String> message, Consumer<String> err, boolean terminal) {
    erase = terminal ? () -> err.accept(ERASE_LINE) : () -> {};
    Thread thread = new Thread(() -> report(message, err, terminal), "lockstep-progress");
    thread.setDaemon(true);
    thread.start();
  }

  private void report(Supplier<String> message, Consumer<String> err, boolean terminal) {
    String shown = "";
    try {
      long pause = 1_000;
      while (!closed.await(pause, TimeUnit.MILLISECONDS)) {
        String text = "lockstep: " + Text.printable(message.get()) + " ...";
        if (!text.equals(shown)) {
          err.accept(terminal ? ERASE_LINE + WRAP_OFF + text + WRAP_ON : text + "\n");
          shown = text;
        }
        pause = terminal ? 200 : 10_000;
      }
      if (terminal && !shown.isEmpty()) {
        err.accept(ERASE_LINE);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      ended.complete(true);
    }
  }

  /** Makes room for a message on a terminal. The next change shows the progress again. */
  public void erase() {
    erase.run();
  }

  /** Returns when the last report is written, so that it cannot mix with later output. */
  @Override
  public void close() {
    closed.countDown();
    ended.join();
  }
}
