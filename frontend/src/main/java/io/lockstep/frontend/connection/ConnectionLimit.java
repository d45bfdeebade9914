package io.lockstep.frontend.connection;

import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/** Counts the connections of all event loops, in total and by address. Thread-safe. */
public final class ConnectionLimit {
  private final int max;
  private final int perAddressMax;
  private final AtomicInteger open = new AtomicInteger();
  private final ConcurrentHashMap<String, Integer> byAddress = new ConcurrentHashMap<>();

  public ConnectionLimit(int max, int perAddressMax) {
    this.max = max;
    this.perAddressMax = perAddressMax;
  }

  /**
   * Counts a new connection, unless a limit is reached.
   *
   * @return the limit that was reached, or 0 if the connection was counted. After 0, call {@link
   *     #closed} when the connection closes
   */
  public int opened(String address) {
    if (open.incrementAndGet() > max) {
      open.decrementAndGet();
      return max;
    }
    if (byAddress.merge(address, 1, Integer::sum) > perAddressMax) {
      closed(address);
      return perAddressMax;
    }
    return 0;
  }

  /** Removes a connection from the counts. */
  public void closed(String address) {
    open.decrementAndGet();
    byAddress.computeIfPresent(address, (key, count) -> count == 1 ? null : count - 1);
  }

  /** The number of open connections. */
  public int count() {
    return open.get();
  }
}
