package io.lockstep.ops.rehearsal;

import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import org.junit.jupiter.api.Test;

class ReservedPortsTest {
  @Test
  void portIsTakenBeforeAndAfterAServerUsesIt() throws IOException {
    try (ReservedPorts ports = new ReservedPorts()) {
      int port = ports.reserve();
      assertThrows(BindException.class, () -> listen(port, /* reuseAddress= */ false));

      listen(port, /* reuseAddress= */ true);

      assertThrows(BindException.class, () -> listen(port, /* reuseAddress= */ false));
    }
  }

  private static void listen(int port, boolean reuseAddress) throws IOException {
    try (ServerSocket server = new ServerSocket()) {
      server.setReuseAddress(reuseAddress);
      server.bind(new InetSocketAddress(InetAddress.ofLiteral(ReservedPorts.HOST), port));
    }
  }
}
