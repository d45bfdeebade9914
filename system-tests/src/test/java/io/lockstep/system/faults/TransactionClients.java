package io.lockstep.system.faults;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.lockstep.cli.check.HttpLists;
import io.lockstep.cli.check.ListHistory;
import io.lockstep.cli.check.ListStore;
import io.lockstep.cli.check.ListWorkload;
import io.lockstep.client.Json;
import io.lockstep.conformance.Await;
import io.lockstep.linearizability.ListTransaction;
import io.lockstep.linearizability.ListTransaction.Outcome;
import io.lockstep.linearizability.Verdict;
import io.lockstep.raft.sim.check.Violation;
import io.lockstep.system.harness.Http;
import io.lockstep.system.harness.TestNodeProcess;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.StringJoiner;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Runs the {@link ListWorkload}: through HTTP and etcd's API on the same keys, and on the tree. */
final class TransactionClients implements AutoCloseable {
  private static final List<String> PROTOCOLS = List.of("http", "etcd", "zookeeper");
  private static final int CLIENTS_OF_PROTOCOL = 2;

  private final CountDownLatch stop = new CountDownLatch(1);
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final List<Future<?>> running = new ArrayList<>();
  private final Queue<ListHistory> histories = new ConcurrentLinkedQueue<>();
  private final Set<String> committing = ConcurrentHashMap.newKeySet();
  private final long startNanos = System.nanoTime();
  private final ListWorkload onKeys;
  private final ListWorkload onTree;

  /** Starts the clients. The nodes need a plain port for ZooKeeper's protocol. */
  TransactionClients(Supplier<List<TestNodeProcess>> nodes, String name, long seed) {
    LongSupplier micros = () -> (System.nanoTime() - startNanos) / 1_000;
    onKeys = new ListWorkload("lists/" + name + "/", micros);
    onTree = new ListWorkload(name + "/", micros);
    for (int i = 0; i < CLIENTS_OF_PROTOCOL * PROTOCOLS.size(); i++) {
      ClientContext context =
          new ClientContext(new History(), nodes, stop, Pace.FAST, seed * 1_000 + 200 + i);
      String protocol = PROTOCOLS.get(i % PROTOCOLS.size());
      running.add(
          threads.submit(() -> {
            run(protocol, context);
            return protocol;
          }));
    }
  }

  private void run(String protocol, ClientContext context) throws InterruptedException {
    HttpLists.Sender sender = (path, query, body) -> send(context, path, query, body);
    try (TreeLists tree = new TreeLists(context)) {
      ListStore store =
          switch (protocol) {
            case "http" -> new HttpLists(sender, sender, null, context.random);
            case "etcd" -> new EtcdLists(sender, context.random);
            default -> tree;
          };
      while (!context.isStopped()) {
        ListHistory complete =
            (store instanceof TreeLists ? onTree : onKeys)
                .step(protocol, new Noting(protocol, store, committing), context.random);
        if (complete != null) {
          histories.add(complete);
        }
        context.rest(60);
      }
    }
  }

  /** Notes the protocols that have committed a write. */
  private record Noting(String protocol, ListStore store, Set<String> noted) implements ListStore {
    @Override
    public @Nullable Map<String, String> read(String folder, List<String> keys) {
      return store.read(folder, keys);
    }

    @Override
    public Outcome write(String folder, ListTransaction planned) {
      Outcome outcome = store.write(folder, planned);
      if (outcome == Outcome.COMMITTED) {
        noted.add(protocol);
      }
      return outcome;
    }
  }

  private static HttpLists.Reply send(
      ClientContext context, String path, Map<String, Object> query, @Nullable Json body) {
    StringJoiner parameters = new StringJoiner("&", "?", "").setEmptyValue("");
    query.forEach(
        (name, value) -> parameters.add(name + "=" + URLEncoder.encode(value.toString(), UTF_8)));
    Http.Answer answer =
        context.send(body == null ? "GET" : "POST", path + parameters, Objects.toString(body, ""));
    assertFalse(Set.of(400, 404, 422, 500).contains(answer.status()), answer::toString);
    return new HttpLists.Reply(
        answer.status() == 200 ? Json.parse(answer.body()) : null,
        !ClientContext.hadNoEffect(answer));
  }

  /** Waits until each protocol has committed another write. Fails if a client has failed. */
  void awaitCommits() throws Exception {
    committing.clear();
    Await.until(
        "a transaction of each protocol",
        () -> {
          for (Future<?> client : running) {
            if (client.state() == Future.State.FAILED) {
              throw new AssertionError("a client has failed", client.exceptionNow());
            }
          }
          return committing.containsAll(PROTOCOLS);
        });
  }

  /** Stops the clients, and reports each anomaly. Returns the number of transactions. */
  long check(History reported) throws InterruptedException, ExecutionException {
    stop.countDown();
    for (Future<?> client : running) {
      client.get();
    }
    histories.addAll(List.of(onKeys.remaining(), onTree.remaining()));
    for (ListHistory history : histories) {
      if (history.verdict() instanceof Verdict.Illegal(String explanation)) {
        reported.report(new Violation("transactions are strictly serializable", explanation));
      }
    }
    return histories.stream().mapToLong(history -> history.transactions().size()).sum();
  }

  @Override
  public void close() {
    stop.countDown();
    threads.close();
  }
}
