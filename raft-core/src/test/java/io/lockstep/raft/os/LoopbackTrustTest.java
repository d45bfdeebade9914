package io.lockstep.raft.os;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.abort;

import io.lockstep.raft.os.LoopbackTrust.Verdict;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.net.StandardProtocolFamily;
import java.nio.channels.SocketChannel;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Asks the real kernel about sockets of this process. */
class LoopbackTrustTest {
  private static final String IPV4 = "127.0.0.1";

  /** An IPv6 socket that connects to an IPv4 address has a mapped address. */
  @ParameterizedTest
  @CsvSource({"INET, 127.0.0.1", "INET, 127.0.0.2", "INET6, 127.0.0.1", "INET6, ::1"})
  void ownSocketIsTrustedUntilItIsClosed(StandardProtocolFamily family, String host)
      throws IOException {
    try (ServerSocket listener = listen(host)) {
      SocketChannel client = open(family);
      client.connect(listener.getLocalSocketAddress());
      try (Socket accepted = listener.accept()) {
        try (client) {
          assertEquals(Verdict.TRUSTED, ofPeer(accepted));
          client.shutdownOutput();
          assertEquals(Verdict.TRUSTED, ofPeer(accepted));
        }
        assertEquals(Verdict.CLOSED, ofPeer(accepted));
      }
    }
  }

  @Test
  void listenerAtThePortOfAConnectionThatIsGoneIsNotTakenForItsOwner() throws IOException {
    try (ServerSocket listener = listen(IPV4)) {
      InetSocketAddress address = (InetSocketAddress) listener.getLocalSocketAddress();
      InetSocketAddress own = new InetSocketAddress(address.getAddress(), 1);

      assertEquals(Verdict.TRUSTED, LoopbackTrust.ofListener(address));
      assertEquals(Verdict.CLOSED, LoopbackTrust.ofPeer(own, address));
    }
  }

  private static Verdict ofPeer(Socket socket) {
    return LoopbackTrust.ofPeer(socket.getLocalSocketAddress(), socket.getRemoteSocketAddress());
  }

  private static ServerSocket listen(String host) throws IOException {
    try {
      return new ServerSocket(0, 1, InetAddress.ofLiteral(host));
    } catch (SocketException missing) {
      return abort("needs the address " + host);
    }
  }

  private static SocketChannel open(StandardProtocolFamily family) throws IOException {
    try {
      return SocketChannel.open(family);
    } catch (UnsupportedOperationException missing) {
      return abort("needs " + family);
    }
  }
}
