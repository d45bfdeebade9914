package io.lockstep.raft.os;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.SocketAddress;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether this process trusts the other end of a loopback connection. It trusts root and
 * its own user, because they could also change its files. Thread-safe.
 */
public final class LoopbackTrust {
  /** If it is 1, a node trusts all users on a system that cannot name the owner of a socket. */
  public static final String VARIABLE = "LOCKSTEP_TRUST_LOCAL_USERS";

  private static final int ROOT = 0;

  /** Null if this system cannot name the owner of a socket. */
  private static final @Nullable Kernel KERNEL =
      SocketOwners.ofSystem().flatMap(Kernel::tried).orElse(null);

  private static volatile boolean trustsAllWithoutOwners;

  /** The result of a check. */
  public enum Verdict {
    TRUSTED,
    UNTRUSTED,
    /** No process has the other end open any more. */
    CLOSED
  }

  private record Kernel(SocketOwners owners, int ownUser) {
    /** Some sandboxes lack sock_diag, so this asks for a socket of this process. */
    static Optional<Kernel> tried(SocketOwners owners) {
      try (ServerSocket own = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
        return owners.ofListener((InetSocketAddress) own.getLocalSocketAddress()).stream()
            .mapToObj(user -> new Kernel(owners, user))
            .findAny();
      } catch (IOException noLoopback) {
        return Optional.empty();
      }
    }
  }

  private LoopbackTrust() {}

  /** Whether this system can name the owner of a socket. */
  public static boolean knowsOwners() {
    return KERNEL != null;
  }

  /**
   * Sets the rule for a system that cannot name owners. Call this before any port opens, because
   * the first use of this class takes too long for an event loop.
   */
  public static void trustAllWithoutOwners(boolean trustsAll) {
    trustsAllWithoutOwners = trustsAll;
  }

  /** Checks the other end of a connection. An address is null if the connection has closed. */
  public static Verdict ofPeer(@Nullable SocketAddress own, @Nullable SocketAddress peer) {
    return own instanceof InetSocketAddress here && peer instanceof InetSocketAddress there
        ? check(owners -> owners.of(there, here))
        : Verdict.CLOSED;
  }

  /** Checks the socket that listens at {@code address}. */
  public static Verdict ofListener(InetSocketAddress address) {
    return check(owners -> owners.ofListener(address));
  }

  /** Says whom this process trusts, and what another client can do. */
  public static String rule() {
    if (knowsOwners()) {
      return "without TLS and credentials, the node trusts only root and its own user: run the"
          + " program as one of them, for example with sudo";
    }
    return trustsAllWithoutOwners
        ? "without TLS and credentials, the node trusts only the users of its machine"
        : "this system cannot tell which user owns a connection, so the node trusts no program"
            + " without credentials: to trust all users of the machine, start the node with "
            + VARIABLE
            + "=1";
  }

  private static Verdict check(Function<SocketOwners, OptionalInt> query) {
    Kernel kernel = KERNEL;
    if (kernel == null) {
      return trustsAllWithoutOwners ? Verdict.TRUSTED : Verdict.UNTRUSTED;
    }
    OptionalInt owner = query.apply(kernel.owners);
    if (owner.isEmpty()) {
      return Verdict.CLOSED;
    }
    return owner.getAsInt() == ROOT || owner.getAsInt() == kernel.ownUser
        ? Verdict.TRUSTED
        : Verdict.UNTRUSTED;
  }
}
