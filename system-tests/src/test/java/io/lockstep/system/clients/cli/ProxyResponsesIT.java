package io.lockstep.system.clients.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.junit.jupiter.api.Test;

/** The command line draws no conclusion from a proxy's own response. It needs no node. */
class ProxyResponsesIT {
  @Test
  void status423OfAProxyIsAnOutageAndNoSkippedCommand() throws IOException {
    HttpServer proxy =
        HttpServer.create(
            new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0),
            0,
            "/",
            exchange -> {
              exchange.sendResponseHeaders(423, -1);
              exchange.close();
            });
    proxy.start();
    String endpoint = "http://127.0.0.1:" + proxy.getAddress().getPort();
    String[] arguments = "lock a --conflict-exit-code=0 --timeout=1s -- echo ran".split(" ", -1);
    try {
      // On a busy machine the timeout can pass before the first response.
      Job.until(
          "a run that gets the status",
          () -> {
            CliRun run = CliRun.ofProcess(endpoint, arguments);
            assertEquals("", run.out());
            String error = run.failed(69);
            return error.contains("status 423, but not from Lockstep")
                && error.contains("passes the headers Lockstep-*");
          });
    } finally {
      proxy.stop(0);
    }
  }
}
