package io.lockstep.raft.os;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.net.Inet4Address;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Asks Linux which user owns a TCP socket, as sock_diag(7) describes. The kernel answers within the
 * call that sends the request, so a method takes only microseconds. Thread-safe.
 */
final class SocketOwners {
  private static final int AF_NETLINK = 16;
  private static final int DGRAM_NONBLOCK_CLOEXEC = 0x2 | 0x800 | 0x80000;
  private static final int NETLINK_SOCK_DIAG = 4;
  private static final short SOCK_DIAG_BY_FAMILY = 20;
  private static final short NLM_F_REQUEST = 1;
  private static final byte AF_INET = 2;
  private static final byte AF_INET6 = 10;
  private static final byte IPPROTO_TCP = 6;
  private static final int ALL_STATES = -1;
  private static final long NO_COOKIE = -1;
  private static final int ADDRESS_BYTES = 16;
  private static final int REQUEST_BYTES = 72;

  /** A response has a {@code nlmsghdr} and an {@code inet_diag_msg}, and then attributes. */
  private static final int RESPONSE_BYTES = 88;

  private static final int TYPE_AT = 4;
  private static final int REMOTE_PORT_AT = 22;
  private static final int USER_AT = 80;
  private static final int INODE_AT = 84;

  private final MethodHandle socket;
  private final MethodHandle write;
  private final MethodHandle read;

  /** Netlink sockets that no thread uses now. They stay open until the process ends. */
  private final Queue<Integer> idle = new ConcurrentLinkedQueue<>();

  private SocketOwners(MethodHandle socket) {
    FunctionDescriptor transfer = FunctionDescriptor.of(JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG);
    this.socket = socket;
    this.write = CLibrary.find("write", transfer).orElseThrow();
    this.read = CLibrary.find("read", transfer).orElseThrow();
  }

  /** Empty if this is not Linux, or if it refuses a netlink socket. */
  static Optional<SocketOwners> ofSystem() {
    return CLibrary.find("socket", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT))
        .map(SocketOwners::new)
        .filter(SocketOwners::openSocket);
  }

  private boolean openSocket() {
    try {
      int descriptor =
          (int) socket.invokeExact(AF_NETLINK, DGRAM_NONBLOCK_CLOEXEC, NETLINK_SOCK_DIAG);
      return descriptor >= 0 && idle.add(descriptor);
    } catch (Throwable unexpected) {
      throw new IllegalStateException("cannot call the C library", unexpected);
    }
  }

  /** If the process has no free file descriptor, another thread returns a socket at once. */
  private int takeSocket() {
    while (true) {
      Integer descriptor = idle.poll();
      if (descriptor != null) {
        return descriptor;
      }
      if (!openSocket()) {
        Thread.onSpinWait();
      }
    }
  }

  /** The user id of the socket that listens at {@code address}; empty if the kernel names none. */
  OptionalInt ofListener(InetSocketAddress address) {
    return of(address, new InetSocketAddress(address.getAddress(), 0));
  }

  /**
   * The user id of the socket at {@code address} that is connected to {@code remote}. Empty if the
   * kernel names none, or if no process has that socket open.
   */
  OptionalInt of(InetSocketAddress address, InetSocketAddress remote) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment message = arena.allocate(RESPONSE_BYTES, Long.BYTES);
      writeRequest(message.asByteBuffer(), address, remote);
      return ask(message) ? ownerIn(message.asByteBuffer(), remote) : OptionalInt.empty();
    }
  }

  private static void writeRequest(
      ByteBuffer request, InetSocketAddress address, InetSocketAddress remote) {
    request.order(ByteOrder.nativeOrder());
    request.putInt(REQUEST_BYTES).putShort(SOCK_DIAG_BY_FAMILY).putShort(NLM_F_REQUEST);
    request.putInt(/* sequence number */ 0).putInt(/* sender */ 0);
    request.put(address.getAddress() instanceof Inet4Address ? AF_INET : AF_INET6).put(IPPROTO_TCP);
    request.putShort(/* extensions */ (short) 0).putInt(ALL_STATES);
    request.order(ByteOrder.BIG_ENDIAN);
    request.putShort((short) address.getPort()).putShort((short) remote.getPort());
    request.put(Arrays.copyOf(address.getAddress().getAddress(), ADDRESS_BYTES));
    request.put(Arrays.copyOf(remote.getAddress().getAddress(), ADDRESS_BYTES));
    request.putInt(/* interface */ 0).putLong(NO_COOKIE);
  }

  private static OptionalInt ownerIn(ByteBuffer response, InetSocketAddress remote) {
    // If the connection is gone, the kernel describes a listener at its address instead.
    boolean isWanted = Short.toUnsignedInt(response.getShort(REMOTE_PORT_AT)) == remote.getPort();
    response.order(ByteOrder.nativeOrder());
    // A socket that its owner has closed has no inode, and can show the user id of root.
    boolean isOpen = response.getInt(INODE_AT) != 0;
    return response.getShort(TYPE_AT) == SOCK_DIAG_BY_FAMILY && isWanted && isOpen
        ? OptionalInt.of(response.getInt(USER_AT))
        : OptionalInt.empty();
  }

  /** Sends the request in {@code message}, and replaces it by the start of the response. */
  private boolean ask(MemorySegment message) {
    int descriptor = takeSocket();
    try {
      return (long) write.invokeExact(descriptor, message, (long) REQUEST_BYTES) == REQUEST_BYTES
          && (long) read.invokeExact(descriptor, message, message.byteSize()) == RESPONSE_BYTES;
    } catch (Throwable unexpected) {
      throw new IllegalStateException("cannot call the C library", unexpected);
    } finally {
      idle.add(descriptor);
    }
  }
}
