package io.lockstep.ops.node;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.lockstep.raft.os.CLibrary;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;

/** Sends the messages of sd_notify(3). Java has no Unix sockets for datagrams. */
final class NotifySocket {
  private static final short AF_UNIX = 1;
  private static final int SOCK_DGRAM = 2;

  private final MethodHandle socket =
      function("socket", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT));
  private final MethodHandle sendTo =
      function(
          "sendto",
          FunctionDescriptor.of(
              JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG, JAVA_INT, ADDRESS, JAVA_INT));
  private final byte[] path;
  private int descriptor = -1;

  /** A name that begins with @ is abstract. */
  NotifySocket(String name) {
    path = name.replaceFirst("^@", "\0").getBytes(UTF_8);
  }

  /** Returns whether the message was sent. Only one thread may call it. */
  boolean send(String message) {
    try (Arena arena = Arena.ofConfined()) {
      if (descriptor < 0) {
        descriptor = (int) socket.invokeExact((int) AF_UNIX, SOCK_DGRAM, 0);
      }
      MemorySegment address = arena.allocate((long) Short.BYTES + path.length, Short.BYTES);
      address.set(JAVA_SHORT, 0, AF_UNIX);
      MemorySegment.copy(path, 0, address, JAVA_BYTE, Short.BYTES, path.length);
      MemorySegment text = arena.allocateFrom(JAVA_BYTE, message.getBytes(UTF_8));
      return (long)
              sendTo.invokeExact(
                  descriptor, text, text.byteSize(), 0, address, (int) address.byteSize())
          >= 0;
    } catch (Throwable e) {
      throw new IllegalStateException("cannot call the C library", e);
    }
  }

  private static MethodHandle function(String name, FunctionDescriptor signature) {
    return CLibrary.find(name, signature).orElseThrow();
  }
}
