package io.lockstep.system.server.consistency;

import io.lockstep.system.harness.Http;
import io.lockstep.system.harness.Pause;
import io.lockstep.system.harness.TestNodeProcess;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CountDownLatch;

/**
 * A client that draws numbers from a sequence through any node. With an idempotency key, it retries
 * until it gets a response. Without one, the numbers in a lost response are never used.
 */
final class NumberClient implements Runnable {
  /** The sequence. */
  static final String SEQUENCE = "/v1/ids/users-id:next";

  private static final Duration PATIENCE = Duration.ofSeconds(3);

  private final List<TestNodeProcess> nodes;
  private final NumberBook book;
  private final String name;
  private final int size;
  private final long pauseMillis;
  private final CountDownLatch stop;
  private final Random random;
  private long requests;
  private long lost;

  /**
   * Creates a client.
   *
   * @param size how many numbers each request draws
   * @param pauseMillis the pause after each batch, which simulates using the numbers
   * @param stop ends the client after its current batch
   */
  NumberClient(
      List<TestNodeProcess> nodes,
      NumberBook book,
      String name,
      int size,
      long pauseMillis,
      CountDownLatch stop) {
    this.nodes = nodes;
    this.book = book;
    this.name = name;
    this.size = size;
    this.pauseMillis = pauseMillis;
    this.stop = stop;
    this.random = new Random(name.hashCode());
  }

  @Override
  public void run() {
    try {
      while (stop.getCount() > 0) {
        long invoked = System.nanoTime();
        long first = draw();
        if (first > 0) {
          long last = first + size - 1;
          book.drawn(new NumberBook.Draw(invoked, System.nanoTime(), first, last));
          for (long number = first; number <= last; number++) {
            book.owns(number, name);
          }
          Pause.ofMillis(pauseMillis);
        }
      }
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
  }

  /** The number of ids whose response was lost. Call after the client has ended. */
  long lost() {
    return lost;
  }

  /**
   * Draws numbers, with retries if it uses a key. Returns the first number, or 0 without a
   * response.
   */
  long draw() throws InterruptedException {
    String[] key =
        ++requests % 2 == 0
            ? new String[] {"Idempotency-Key", name + "-" + requests}
            : new String[0];
    Http.Answer answer = send(key);
    while (answer.status() != 200 && key.length > 0) {
      lost += answer.notApplied() ? 0 : size;
      Pause.ofMillis(20);
      answer = send(key);
    }
    if (answer.status() == 200) {
      return Long.parseLong(answer.text("first"));
    }
    lost += answer.notApplied() ? 0 : size;
    Pause.ofMillis(20);
    return 0;
  }

  private Http.Answer send(String... headers) {
    String[] all = new String[headers.length + 2];
    System.arraycopy(headers, 0, all, 0, headers.length);
    all[headers.length] = "Request-Timeout";
    all[headers.length + 1] = "1s";
    TestNodeProcess node = nodes.get(random.nextInt(nodes.size()));
    return Http.send("POST", node.uri(SEQUENCE + "?count=" + size), "", PATIENCE, all);
  }
}
