package io.lockstep.system.faults;

import io.lockstep.system.harness.Http;
import io.lockstep.system.harness.TestNodeProcess;
import java.net.ConnectException;
import java.net.http.HttpConnectTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** What all clients of a run share: the random choice of a node, a deadline, and pauses. */
final class ClientContext {
  /** The timeout of the socket. */
  static final Duration SOCKET_TIMEOUT = Pace.FAST.socketTimeout();

  final History history;
  final Random random;
  private final Supplier<List<TestNodeProcess>> nodes;
  private final CountDownLatch stopped;
  private final Pace pace;

  /**
   * Creates the state of one client.
   *
   * @param nodes supplies the current nodes for each request; a returned list must not change
   */
  ClientContext(
      History history,
      Supplier<List<TestNodeProcess>> nodes,
      CountDownLatch stopped,
      Pace pace,
      long seed) {
    this.pace = pace;
    this.history = history;
    this.nodes = nodes;
    this.stopped = stopped;
    this.random = new Random(seed);
  }

  TestNodeProcess node() {
    List<TestNodeProcess> current = nodes.get();
    return current.get(random.nextInt(current.size()));
  }

  boolean isStopped() {
    return stopped.getCount() == 0;
  }

  /** Pauses. Returns whether the clients continue. */
  boolean pause(long millis) throws InterruptedException {
    return !stopped.await(millis, TimeUnit.MILLISECONDS);
  }

  /** Pauses between two operations: for the rest of the pace, and a random time below a bound. */
  void rest(int boundMillis) throws InterruptedException {
    pause(pace.rest().toMillis() + random.nextInt(boundMillis));
  }

  Http.Answer send(String method, String path, String body, String... headers) {
    return send(node(), method, path, body, headers);
  }

  Http.Answer send(
      TestNodeProcess node, String method, String path, String body, String... headers) {
    history.begins();
    String[] all = new String[headers.length + 2];
    System.arraycopy(headers, 0, all, 0, headers.length);
    all[headers.length] = "Request-Timeout";
    all[headers.length + 1] = pace.deadline().toMillis() + "ms";
    Http.Answer answer = Http.send(method, node.uri(path), body, pace.socketTimeout(), all);
    if (answer.status() != 0 && answer.status() < 500 && answer.status() != 429) {
      history.answered();
    }
    return answer;
  }

  /** Whether the request certainly had no effect. */
  static boolean hadNoEffect(Http.Answer answer) {
    return answer.notApplied()
        || answer.failure() instanceof ConnectException
        || answer.failure() instanceof HttpConnectTimeoutException;
  }
}
