package io.lockstep.bench.fleet;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.net.httpserver.HttpServer;
import io.lockstep.bench.fleet.FleetClients.Counts;
import io.lockstep.bench.fleet.FleetClients.Fleet;
import io.lockstep.bench.fleet.FleetClients.Kind;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import io.lockstep.testing.Waiting;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The plain clients of a fleet. */
@InGroup(Group.CLIENTS)
class FleetClientsTest {
  private static final Path GO = Path.of("/opt/lockstep-tests/go-1.26/bin/go");

  @TempDir private static Path folder;
  private static Path program;

  @BeforeAll
  static void build() throws IOException {
    assumeTrue(Files.isExecutable(GO), "needs " + GO);
    program =
        FleetClients.build(GO.toString(), Path.of("src/main/go"), Path.of("../clients/go"), folder);
  }

  private static Fleet fleet(int size, int ttlSeconds) {
    return new Fleet(program, Kind.PLAIN, size, ttlSeconds, 1, folder);
  }

  @Test
  void clientsOfSeveralProcessesLeaveADeadNodeAndHoldALockEach() throws IOException {
    try (HttpTestNode node = HttpTestNode.lone(HttpOptions.listen("127.0.0.1", 0));
        Socket dead = new Socket()) {
      dead.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      List<Integer> ports = List.of(dead.getLocalPort(), node.port());
      try (FleetClients clients = new FleetClients(fleet(11, 600), ports, false, 4)) {
        Waiting.until("all hold", () -> clients.counts().equals(new Counts(11, 0)));
        for (int number = 0; number < 11; number++) {
          String lock = "/v1/locks/fleet/" + number + "-" + (number % 2 == 0 ? 2 : 1);
          assertEquals("held", node.client().get(lock).json().path("state").asText(), lock);
        }
      }
    }
  }

  @Test
  void holdersStopWithoutANode() throws IOException {
    HttpTestNode node = HttpTestNode.lone(HttpOptions.listen("127.0.0.1", 0));
    try (FleetClients clients = new FleetClients(fleet(3, 2), List.of(node.port()), false, 3)) {
      try (node) {
        Waiting.until("all hold", () -> clients.counts().holders() == 3);
      }
      Waiting.until("all stop", () -> clients.counts().holders() == 0);
    }
  }

  @Test
  void clientOfTheGatewayRenewsUntilItsLeaseHasEnded() throws IOException {
    Queue<String> calls = new ConcurrentLinkedQueue<>();
    AtomicInteger renewals = new AtomicInteger();
    HttpServer gateway =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    gateway.createContext(
        "/v3/",
        exchange -> {
          String call = exchange.getRequestURI().getPath().replaceFirst(".*/", "");
          if (call.equals("keepalive")) {
            call = renewals.getAndIncrement() % 2 == 0 ? "alive" : "ended";
          }
          calls.add(call);
          String json =
              switch (call) {
                case "alive" -> "{'result':{'ID':'7','TTL':'2'}}";
                case "ended" -> "{'result':{'ID':'7'}}";
                default -> "{'ID':'7'}";
              };
          byte[] body = json.replace('\'', '"').getBytes(UTF_8);
          exchange.sendResponseHeaders(200, body.length);
          exchange.getResponseBody().write(body);
          exchange.close();
        });
    gateway.start();
    List<Integer> ports = List.of(gateway.getAddress().getPort());
    try (FleetClients clients = new FleetClients(fleet(1, 2), ports, true, 1)) {
      Waiting.until(
          "a new lease", () -> String.join(" ", calls).contains("grant put alive ended grant"));
      assertTrue(clients.counts().stops() > 0);
    } finally {
      gateway.stop(0);
    }
  }
}
