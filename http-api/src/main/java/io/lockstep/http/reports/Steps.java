package io.lockstep.http.reports;

import io.lockstep.frontend.server.Exchange;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads a table of any size on an event loop. Other requests run between the steps.
 *
 * @param stepItems the number of items in one step
 */
public record Steps(Exchange exchange, int stepItems) {
  /**
   * Passes the items of {@code source} to {@code action} until one is null. Then runs {@code then}.
   */
  public <T> void scan(Supplier<@Nullable T> source, Consumer<T> action, Runnable then) {
    for (int i = 0; i < stepItems; i++) {
      T next = source.get();
      if (next == null) {
        then.run();
        return;
      }
      action.accept(next);
    }
    exchange.later(() -> scan(source, action, then));
  }
}
