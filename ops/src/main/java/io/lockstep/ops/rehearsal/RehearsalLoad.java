package io.lockstep.ops.rehearsal;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.SocketFactory;

/** Sends typical client requests to all nodes: puts, gets, locks, batches and watches. */
final class RehearsalLoad {
  private static final int CLIENTS = 24;
  private static final int KEYS = 1_000;
  private static final int PUTS_PER_ROUND = 8;
  private static final int CONNECTIONS_PER_ROUND = 4;

  /** A closed connection keeps its local port for a minute, so their number needs a limit. */
  private static final int ROUNDS_WITH_CONNECTIONS = 120;

  private static final String VALUE = "rehearsal-".repeat(25);
  private static final String ACQUIRE = "{\"ttl\":\"15s\",\"wait\":\"5s\"}";
  private static final Pattern TOKEN = Pattern.compile("\"token\":([0-9]+)");
  private static final Pattern ID = Pattern.compile("\"id\":\"([^\"]+)\"");

  private static final Pattern LEASE = Pattern.compile("\"lease\":\"([^\"]+)\"");
  private static final String LIBRARY_HEADERS =
      "User-Agent: rehearsal\r\nAccept-Encoding: identity\r\nRequest-Timeout: 3333ms\r\n";

  private final RehearsalClient client;
  private final RehearsalGrpcClient grpc;
  private final int number;
  private final String lease;

  private RehearsalLoad(RehearsalClient client, RehearsalGrpcClient grpc, int number)
      throws IOException {
    this.client = client;
    this.grpc = grpc;
    this.number = number;
    this.lease = find(ID, client.send("POST", "/v1/leases", "{\"ttl\":\"60s\"}"));
  }

  /** Sends requests for the duration {@code time}. Throws if a connection fails. */
  static void run(List<Integer> ports, Duration time) throws IOException, InterruptedException {
    long endNanos = System.nanoTime() + time.toNanos();
    List<Callable<Integer>> clients = new ArrayList<>();
    for (int i = 0; i < CLIENTS; i++) {
      int number = i;
      clients.add(() -> repeat(ports.get(number % ports.size()), number, endNanos));
    }
    try (ExecutorService threads = Executors.newFixedThreadPool(CLIENTS)) {
      for (Future<Integer> ended : threads.invokeAll(clients)) {
        ended.get();
      }
    } catch (ExecutionException failed) {
      throw new IOException("a client of the rehearsal failed", failed);
    }
  }

  /** Sends rounds of requests until {@code endNanos}. Returns the number of rounds. */
  private static int repeat(int port, int number, long endNanos) throws IOException {
    try (RehearsalClient client = new RehearsalClient(SocketFactory.getDefault(), port);
        RehearsalClient watcher = new RehearsalClient(SocketFactory.getDefault(), port);
        RehearsalGrpcClient grpc = new RehearsalGrpcClient(SocketFactory.getDefault(), port)) {
      RehearsalLoad load = new RehearsalLoad(client, grpc, number);
      RehearsalGrpcCalls.begin(grpc, etcdLease(number), "rehearsal/watched");
      watcher.beginStream(
          "/v1/watch/rehearsal/watched",
          number % 2 == 0 ? "application/x-ndjson" : "text/event-stream");
      int round = 0;
      do {
        load.sendRound(round++);
        if (round <= ROUNDS_WITH_CONNECTIONS) {
          load.reconnect(port);
        }
        watcher.skipArrived();
      } while (System.nanoTime() - endNanos < 0);
      return round;
    }
  }

  private void sendRound(int round) throws IOException {
    for (int i = 0; i < PUTS_PER_ROUND; i++) {
      String path = "/v1/kv/" + randomKey();
      client.send("PUT", path, VALUE);
      if (i % 2 == 0) {
        client.send("GET", path, "");
      }
    }
    client.send("POST", "/v1/leases/" + lease + ":renew", "");
    String name = round % 2 == 0 ? "own-" + number : "shared-" + number % 2;
    lock(name);
    lockAsLibrary(round);
    RehearsalBatches.lock(client, "batch-" + number + "-", round + 1);
    RehearsalGatewayCalls.lock(client, etcdLease(number), name);
    RehearsalGrpcCalls.lock(grpc, etcdLease(number), name);
    RehearsalGrpcCalls.use(grpc, etcdLease(number), randomKey());
    if (round % 4 == 0) {
      client.send("PUT", "/v1/kv/rehearsal/watched", "round " + round);
      RehearsalGatewayCalls.use(client, randomKey());
    }
  }

  /** Makes the code for new connections hot, because a whole fleet connects after a restart. */
  private void reconnect(int port) throws IOException {
    for (int i = 0; i < CONNECTIONS_PER_ROUND; i++) {
      try (RehearsalClient returning = new RehearsalClient(SocketFactory.getDefault(), port)) {
        returning.send("POST", "/v1/leases/" + lease + ":renew", "");
      }
    }
  }

  /** Each client has its own lease, because clients that share one also share etcd's locks. */
  private static long etcdLease(int number) {
    return number + 1L;
  }

  private void lock(String name) throws IOException {
    String path = "/v1/locks/" + name;
    String token = token(client.send("POST", path + ":acquire", ACQUIRE));
    client.send("POST", path + ":release", "{\"token\":" + token + "}");
  }

  /** The client libraries acquire with an idempotency key, and release by the lease. */
  private void lockAsLibrary(int round) throws IOException {
    String path = "/v1/locks/library-" + number;
    String key = "Idempotency-Key: lockstep-session:" + lease + ":" + (round + 1) + "\r\n";
    String grant =
        client.send(
            "POST",
            path + ":acquire",
            LIBRARY_HEADERS + key,
            "{\"owner\":\"rehearsal\",\"ttl\":\"15000ms\"}");
    client.send(
        "POST", path + ":release", LIBRARY_HEADERS, "{\"lease\":\"" + find(LEASE, grant) + "\"}");
  }

  /** The token in the response to an acquire. */
  static String token(String grant) {
    return find(TOKEN, grant);
  }

  private static String randomKey() {
    return "rehearsal/" + ThreadLocalRandom.current().nextInt(KEYS);
  }

  /** Extracts a field. Returns "0" if the request failed, which can happen on a busy machine. */
  private static String find(Pattern field, String response) {
    Matcher found = field.matcher(response);
    return found.find() ? found.group(1) : "0";
  }
}
