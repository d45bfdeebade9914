package io.lockstep.system.server.overload;

import io.lockstep.system.harness.TestNodeProcess;
import io.lockstep.system.server.overload.SocketClient.Response;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** Many clients send the same request at once, and none reads before all have sent. */
final class Flood {
  private Flood() {}

  /** Returns the responses of the clients that the node has not disconnected. */
  static List<Response> send(
      TestNodeProcess node, String token, Variant request, int clients, int timeoutMillis)
      throws InterruptedException, ExecutionException {
    CountDownLatch sent = new CountDownLatch(clients);
    Callable<Optional<Response>> client =
        () -> {
          boolean counted = false;
          try (SocketClient connection = new SocketClient(node, token)) {
            connection.send(request);
            sent.countDown();
            counted = true;
            sent.await();
            return Optional.of(connection.receive(timeoutMillis));
          } catch (IOException disconnected) {
            if (!counted) {
              sent.countDown();
            }
            return Optional.empty();
          }
        };
    List<Response> responses = new ArrayList<>();
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (Future<Optional<Response>> one :
          threads.invokeAll(Collections.nCopies(clients, client))) {
        one.get().ifPresent(responses::add);
      }
    }
    return responses;
  }
}
