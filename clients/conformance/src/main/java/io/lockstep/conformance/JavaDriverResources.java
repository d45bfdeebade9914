package io.lockstep.conformance;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.client.internal.Resources;
import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;

/** The threads and files of one client, which the runner can exhaust. */
final class JavaDriverResources implements Resources {
  private final List<SocketChannel> open = new ArrayList<>();
  private volatile boolean threads = true;
  private int filesMax = Integer.MAX_VALUE;

  /** At the limit of files, closing a socket makes room for another. */
  synchronized void change(JsonNode command) {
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

  @Override
  public synchronized SocketChannel openSocket(boolean unix) throws IOException {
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
