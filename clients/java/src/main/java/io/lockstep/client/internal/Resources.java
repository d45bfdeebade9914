package io.lockstep.client.internal;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.nio.channels.SocketChannel;

/**
 * The threads, sockets and processors of the operating system. Tests replace them to make them run
 * out.
 */
public interface Resources {
  /** The resources of this process. */
  Resources SYSTEM = new Resources() {};

  /** Throws OutOfMemoryError if the process can start no thread. */
  default void start(Thread thread) {
    thread.start();
  }

  /** Returns a socket that is not connected. */
  default SocketChannel openSocket(boolean unix) throws IOException {
    return unix ? SocketChannel.open(StandardProtocolFamily.UNIX) : SocketChannel.open();
  }

  /** Returns the time by which a call that this thread begins now may exceed its timeout. */
  default Clock processorWait() {
    return Boolean.getBoolean(ProcessorWait.PROPERTY)
        ? ProcessorWait.ofCurrentThread()
        : ProcessorWait.NONE;
  }

  /** Returns the nanoseconds by which a call grows once a node has not responded in time. */
  default long slowNodeAllowance() {
    return Boolean.getBoolean(ProcessorWait.PROPERTY) ? ProcessorWait.ofOtherStarts() : 0;
  }
}
