package io.lockstep.client.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.net.SocketTimeoutException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class UnixSocketTest {
  @Test
  void readSurvivesATimeoutAndEndsAtAnInterrupt(@TempDir Path folder) throws IOException {
    UnixDomainSocketAddress address = UnixDomainSocketAddress.of(folder.resolve("s"));
    try (ServerSocketChannel server =
            ServerSocketChannel.open(StandardProtocolFamily.UNIX).bind(address);
        SocketChannel channel = SocketChannel.open(address);
        SocketChannel peer = server.accept()) {
      UnixSocket socket = new UnixSocket(channel);
      InputStream in = socket.getInputStream();
      socket.setSoTimeout(10);
      assertThrows(SocketTimeoutException.class, in::read);

      socket.setSoTimeout(Integer.MAX_VALUE);
      peer.write(ByteBuffer.wrap(new byte[] {7}));
      assertEquals(7, in.read());

      Thread.currentThread().interrupt();
      assertThrows(IOException.class, in::read);
      assertTrue(Thread.interrupted());
    }
  }
}
