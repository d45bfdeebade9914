package io.lockstep.frontend.accept;

import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Counts the sockets of clients from {@code accept} to {@code close}. Near the limit, each new
 * socket replaces the oldest one that is not admitted, because it is in its handshake or waits for
 * its refusal. So a full node still answers probes. Thread-safe.
 */
final class SocketLimit {
  private static final int CLOSING_MAX = 128;

  /** The position of a socket in the order of arrival; null once it is admitted or closed. */
  private static final AttributeKey<Long> ARRIVAL_NUMBER =
      AttributeKey.valueOf(SocketLimit.class, "number");

  private final int max;

  /** Below {@link #max}, because a replaced socket stays open until its event loop closes it. */
  private final int replaceAbove;

  private final AtomicLong accepted = new AtomicLong();
  private final AtomicInteger open = new AtomicInteger();
  private final AtomicInteger closing = new AtomicInteger();
  private final NavigableMap<Long, Channel> unadmitted = new ConcurrentSkipListMap<>();
  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();

  SocketLimit(int max) {
    this.max = max;
    this.replaceAbove = max - Math.clamp(max / 32, 1, CLOSING_MAX);
  }

  /** Runs {@code listener} on any thread each time that a socket closes at the limit. */
  void onRoom(Runnable listener) {
    listeners.add(listener);
  }

  /** A port checks this after each accept, so each further port can exceed the limit by one. */
  boolean isFull() {
    return open.get() >= max;
  }

  int unadmitted() {
    return unadmitted.size();
  }

  /** Counts a new socket until it closes. */
  void add(Channel socket) {
    open.incrementAndGet();
    socket.attr(ARRIVAL_NUMBER).set(accepted.incrementAndGet());
    socket.closeFuture().addListener(_ -> remove(socket));
  }

  /** Makes an unadmitted socket replaceable, and closes any excess. Call on its event loop. */
  void endSetup(Channel socket) {
    Long number = socket.attr(ARRIVAL_NUMBER).get();
    if (number != null && socket.isOpen()) {
      unadmitted.put(number, socket);
    }
    while (open.get() - closing.get() > replaceAbove && !unadmitted.isEmpty()) {
      closeOldest();
    }
  }

  /** No socket replaces this one from now on. Call on its event loop. */
  void exemptFromReplacement(Channel socket) {
    Long number = socket.attr(ARRIVAL_NUMBER).getAndSet(null);
    if (number != null) {
      unadmitted.remove(number);
    }
  }

  private void remove(Channel socket) {
    exemptFromReplacement(socket);
    if (open.getAndDecrement() >= max) {
      listeners.forEach(Runnable::run);
    }
  }

  private void closeOldest() {
    Map.Entry<Long, Channel> oldest = unadmitted.pollFirstEntry();
    if (oldest == null) {
      return;
    }
    Channel socket = oldest.getValue();
    closing.incrementAndGet();
    Runnable close =
        () -> {
          closing.decrementAndGet();
          // Bypass the handlers, which would wait until the client has read their last bytes.
          socket.unsafe().close(socket.voidPromise());
        };
    socket.eventLoop().execute(close);
  }
}
