package io.lockstep.client.internal;

import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;

/** Opens sockets. Renewals and releases each have a spare one, for a process without free files. */
final class Sockets {
  /** The reason for which the client sends a request. */
  enum Purpose {
    CALL,
    RENEWAL,
    RELEASE,
    /** Shares the spare of releases, and takes the connection of renewals only without it. */
    CLEANUP
  }

  /** The process has no socket for an attempt. That is no fault of the node. */
  static final class Exhausted extends IOException {
    private static final long serialVersionUID = 1;

    Exhausted(IOException cause) {
      super("the client cannot open a socket: " + cause.getMessage(), cause);
    }
  }

  private static final List<Purpose> WITH_SPARE = List.of(Purpose.RENEWAL, Purpose.RELEASE);

  private final Resources resources;
  private final boolean unix;
  private final ReentrantLock lock = new ReentrantLock();
  private final Map<Purpose, SocketChannel> spares = new EnumMap<>(Purpose.class);
  private boolean reserved;
  private boolean reserveEnded;

  Sockets(Settings settings) {
    this.resources = settings.resources();
    this.unix = settings.endpoints().get(0).startsWith(Endpoint.UNIX);
  }

  /** Keeps the spare sockets from now on. Returns false if one is missing. */
  boolean reserve() {
    lock.lock();
    try {
      reserved = !reserveEnded;
      return refill();
    } finally {
      lock.unlock();
    }
  }

  SocketChannel open(Purpose purpose) throws Exhausted {
    lock.lock();
    try {
      refill();
      return resources.openSocket(unix);
    } catch (IOException e) {
      SocketChannel spare = spares.remove(purpose == Purpose.CLEANUP ? Purpose.RELEASE : purpose);
      if (spare == null) {
        throw new Exhausted(e);
      }
      return spare;
    } finally {
      lock.unlock();
    }
  }

  void endReserve() {
    lock.lock();
    try {
      reserved = false;
      reserveEnded = true;
      spares.values().forEach(Sockets::closeQuietly);
      spares.clear();
    } finally {
      lock.unlock();
    }
  }

  /** Replaces a missing spare at once, before the program takes the file that this frees. */
  void close(SocketChannel channel) {
    closeQuietly(channel);
    lock.lock();
    try {
      refill();
    } finally {
      lock.unlock();
    }
  }

  private static void closeQuietly(SocketChannel channel) {
    try {
      channel.close();
    } catch (IOException ignored) {
      // The channel counts as closed all the same.
    }
  }

  private boolean refill() {
    try {
      for (Purpose purpose : WITH_SPARE) {
        if (reserved && !spares.containsKey(purpose)) {
          spares.put(purpose, resources.openSocket(unix));
        }
      }
      return true;
    } catch (IOException e) {
      return false;
    }
  }
}
