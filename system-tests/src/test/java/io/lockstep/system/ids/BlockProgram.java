package io.lockstep.system.ids;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.lockstep.client.IdGenerator;
import io.lockstep.client.Json;
import io.lockstep.client.Lockstep;
import io.lockstep.client.internal.Clock;
import io.lockstep.client.internal.Settings;
import io.lockstep.kv.command.Command.TakeIds;
import io.lockstep.kv.command.Result.IdsTaken;
import io.lockstep.raft.bytes.Bytes;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** The Java client's generator with blocks, and a port that passes its requests to the cluster. */
final class BlockProgram implements AutoCloseable {
  /** The code of each refusal. The client does not retry it, so no call waits in an outage. */
  static final String REFUSED = "sequence-waiting";

  private static final int BLOCK_SIZE = 200;

  private final SimulatedCluster cluster;
  private final Bytes sequence;
  private final HttpServer server;
  private final Lockstep client;
  private final IdGenerator generator;

  BlockProgram(SimulatedCluster cluster, Bytes sequence, Clock clock) throws IOException {
    this.cluster = cluster;
    this.sequence = sequence;
    server =
        HttpServer.create(
            new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0, "/", this::serve);
    server.start();
    client =
        Settings.builder()
            .endpoints(List.of("http://127.0.0.1:" + server.getAddress().getPort()))
            .timeout(Duration.ofHours(1))
            .clock(clock)
            .withoutLogging()
            .build(Map.of())
            .connect();
    generator = client.ids().generator(sequence.utf8(), BLOCK_SIZE);
  }

  long next() {
    return generator.next();
  }

  private void serve(HttpExchange exchange) throws IOException {
    long count =
        Long.parseLong(exchange.getRequestURI().getQuery().replaceAll(".*count=(\\d+).*", "$1"));
    SimulatedCluster.Answer answer = cluster.submit(new TakeIds(sequence, count, false));
    Json body =
        answer.result() instanceof IdsTaken ids
            ? Json.object().put("first", "" + ids.first()).put("last", "" + ids.last())
            : Json.object().put("code", REFUSED).put("outcome", "not_applied");
    exchange.getResponseHeaders().set("Lockstep-Node", "simulated");
    exchange.getResponseHeaders().set("Lockstep-Cluster", "%032x".formatted(answer.epoch() + 1));
    exchange.getResponseHeaders().set("Lockstep-Epoch", "" + answer.epoch());
    byte[] bytes = body.toString().getBytes(UTF_8);
    exchange.sendResponseHeaders(body.has("first") ? 200 : 409, bytes.length);
    exchange.getResponseBody().write(bytes);
    exchange.close();
  }

  @Override
  public void close() {
    client.close();
    server.stop(0);
  }
}
