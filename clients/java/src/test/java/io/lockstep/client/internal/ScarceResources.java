package io.lockstep.client.internal;

import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/** The resources of a process that can reach its limits. */
final class ScarceResources implements Resources {
  final List<Thread> started = new CopyOnWriteArrayList<>();
  final Set<String> refused = ConcurrentHashMap.newKeySet();
  volatile boolean noThreads;
  volatile boolean noSockets;
  final AtomicInteger opened = new AtomicInteger();
  private final List<SocketChannel> sockets = new CopyOnWriteArrayList<>();

  @Override
  public void start(Thread thread) {
    if (noThreads) {
      refused.add(thread.getName());
      throw new OutOfMemoryError("unable to create native thread");
    }
    thread.start();
    started.add(thread);
  }

  @Override
  public SocketChannel openSocket(boolean unix) throws IOException {
    if (noSockets) {
      throw new IOException("Too many open files");
    }
    opened.incrementAndGet();
    SocketChannel socket = Resources.SYSTEM.openSocket(unix);
    sockets.add(socket);
    return socket;
  }

  long stillOpen() {
    return sockets.stream().filter(SocketChannel::isOpen).count();
  }
}
