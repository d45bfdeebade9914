package io.lockstep.conformance;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.client.internal.Resources;
import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** The threads and files of one client, which the runner can exhaust. */
final class JavaDriverResources implements Resources {
  private final Queue<SocketChannel> open = new ConcurrentLinkedQueue<>();
  private volatile boolean threads = true;
  private volatile int filesMax = Integer.MAX_VALUE;

  /** At the limit of files, closing a socket makes room for another. */
  void change(JsonNode command) {
    threads = command.path("threads").asBoolean(true);
    filesMax = command.path("files").asBoolean(true) ? Integer.MAX_VALUE : countOpen();
  }

  @Override
  public void start(Thread thread) {
    if (!threads) {
      throw new OutOfMemoryError("unable to create native thread");
    }
    thread.start();
  }

  /** The client opens one socket at a time. */
  @Override
  public SocketChannel openSocket(boolean unix) throws IOException {
    if (countOpen() >= filesMax) {
      throw new IOException("Too many open files");
    }
    SocketChannel channel = Resources.SYSTEM.openSocket(unix);
    open.add(channel);
    return channel;
  }

  private int countOpen() {
    open.removeIf(channel -> !channel.isOpen());
    return open.size();
  }
}
