package io.lockstep.frontend.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTimeout;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.frontend.connection.UnsentLimit;
import io.lockstep.testing.LogsError;
import io.lockstep.testing.Waiting;
import io.vertx.core.Vertx;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** An exception on an event loop does not affect other tasks. */
@LogsError("planted")
class HttpLoopTest {
  private final Vertx vertx = Vertx.vertx();
  private final HttpLoop loop =
      new HttpLoop(
          vertx.getOrCreateContext(), HttpOptions.listen("127.0.0.1", 0), new UnsentLimit(1));

  @AfterEach
  void stop() {
    vertx.close().toCompletionStage().toCompletableFuture().join();
  }

  @Test
  void otherSweepsRunAfterOneFails() {
    List<Long> swept = new ArrayList<>();
    loop.onSweep(now -> {
      throw new IllegalStateException("planted");
    });
    loop.onSweep(swept::add);
    loop.sweep(1);
    loop.sweep(2);
    assertEquals(List.of(1L, 2L), swept);
  }

  @Test
  void otherClosingActionsRunAfterOneFails() {
    List<String> closed = new ArrayList<>();
    loop.onClosing(() -> {
      throw new IllegalStateException("planted");
    });
    loop.onClosing(() -> closed.add("watches"));
    loop.beginClosing();
    assertEquals(List.of("watches"), closed);
  }

  @Test
  void connectionsAreServedBetweenTheStepsOfALongTask() throws Exception {
    AtomicBoolean stopped = new AtomicBoolean();
    AtomicInteger port = new AtomicInteger();
    Runnable endless =
        new Runnable() {
          @Override
          public void run() {
            if (!stopped.get()) {
              loop.later(this);
            }
          }
        };
    loop.context()
        .runOnContext(nothing -> {
          loop.later(endless);
          vertx
              .createNetServer()
              .connectHandler(socket -> socket.handler(socket::write))
              .listen(0, "127.0.0.1")
              .onSuccess(server -> port.set(server.actualPort()));
        });
    Waiting.until("it listens", () -> port.get() > 0);
    try (Socket client = new Socket(InetAddress.getLoopbackAddress(), port.get())) {
      // If the loop did not read between the steps, each response would take up to a second.
      assertTimeout(
          Duration.ofSeconds(15),
          () -> {
            for (int i = 0; i < 40; i++) {
              client.getOutputStream().write(i);
              assertEquals(i, client.getInputStream().read());
            }
          });
    } finally {
      stopped.set(true);
    }
  }

  @Test
  void slowTasksRunInOrder() {
    Queue<Integer> ran = new ConcurrentLinkedQueue<>();
    AtomicInteger turns = new AtomicInteger();
    loop.context()
        .runOnContext(nothing -> {
          for (int i = 0; i < 6; i++) {
            int number = i;
            postSlowTask(() -> {
              ran.add(number);
              loop.later(turns::incrementAndGet);
            });
          }
        });
    Waiting.until("the tasks ran", () -> turns.get() == 6);
    assertEquals(List.of(0, 1, 2, 3, 4, 5), List.copyOf(ran));
  }

  @Test
  void handshakeBeginsAfterTheWaitingResponsesButBeforeLaterOnes() {
    Queue<String> ran = new ConcurrentLinkedQueue<>();
    int waiting = 40;
    Runnable response =
        () -> {
          ran.add("response");
          if (ran.size() == waiting) {
            postSlowTask(() -> ran.add("later response"));
          }
        };
    loop.context()
        .runOnContext(_ -> {
          IntStream.range(0, waiting).forEach(_ -> postSlowTask(response));
          loop.handshakes().add("client", () -> ran.add("handshake"));
        });
    Waiting.until("all have run", () -> ran.size() == waiting + 2);
    assertEquals(waiting, List.copyOf(ran).indexOf("handshake"));
  }

  @Test
  void responsesGetTwiceTheTimeThatTheRestOfTheTurnTook() {
    long restNanos = 30 * LongWork.SHARE_NANOS;
    CompletableFuture<Long> respondedNanos = new CompletableFuture<>();
    Runnable restOfTurn =
        () -> {
          spin(restNanos);
          long ended = System.nanoTime();
          loop.later(() -> respondedNanos.complete(System.nanoTime() - ended));
        };
    loop.context()
        .runOnContext(_ -> {
          postSlowTask(() -> loop.later(restOfTurn));
          IntStream.range(0, 100).forEach(_ -> postSlowTask(() -> {}));
        });
    assertTrue(respondedNanos.join() >= 2 * restNanos);
  }

  private static void spin(long nanos) {
    long started = System.nanoTime();
    while (System.nanoTime() - started < nanos) {
      Thread.onSpinWait();
    }
  }

  private void postSlowTask(Runnable task) {
    loop.post(
        new LoopTask() {
          @Override
          protected void run() {
            spin(LongWork.SHARE_NANOS);
            task.run();
          }
        });
  }

  @Test
  void otherTasksRunAfterOneFails() {
    Queue<Integer> ran = new ConcurrentLinkedQueue<>();
    // Tasks that are posted from the loop itself wait in the inbox together.
    loop.context()
        .runOnContext(nothing -> {
          for (int i = 0; i < 4; i++) {
            int number = i;
            loop.post(
                new LoopTask() {
                  @Override
                  protected void run() {
                    if (number == 1) {
                      throw new IllegalStateException("planted");
                    }
                    ran.add(number);
                  }
                });
          }
        });
    Waiting.until("the tasks ran", () -> ran.contains(3));
    assertEquals(List.of(0, 2, 3), List.copyOf(ran));
  }

  @Test
  void slowItemsAreVisitedInSeveralTurns() {
    Queue<String> ran = new ConcurrentLinkedQueue<>();
    Consumer<String> slow =
        item -> {
          spin(LongWork.SHARE_NANOS);
          ran.add(item);
        };
    loop.context()
        .runOnContext(_ -> {
          loop.forEachInSteps(List.of("a", "b").iterator(), slow, () -> ran.add("done"));
          ran.add("other");
        });
    Waiting.until("all have run", () -> ran.size() == 4);
    assertEquals(List.of("a", "other", "b", "done"), List.copyOf(ran));
  }

  @Test
  void smallStepPassesWaitingBodies() {
    Queue<String> ran = new ConcurrentLinkedQueue<>();
    loop.context()
        .runOnContext(_ -> {
          // Uses up the time of this turn.
          while (loop.bodySteps().tryRun(() -> {})) {
            Thread.onSpinWait();
          }
          loop.bodySteps().defer("uploader", () -> false, () -> ran.add("body"));
          loop.runFairly("holder", () -> ran.add("ping"));
        });
    Waiting.until("both have run", () -> ran.size() == 2);
    assertEquals(List.of("ping", "body"), List.copyOf(ran));
  }
}
