package io.lockstep.client.internal;

import io.lockstep.client.LockstepException;
import io.lockstep.client.Outcome;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * Sends requests to a cluster, with retries and failover. A status of 300 or more becomes a {@link
 * ProblemException}, and every other failure a {@link LockstepException}.
 */
public final class Api implements AutoCloseable {
  private static final int ASYNC_CALLS_MAX = 64;

  final Transport transport;
  final IdempotencyKeys keys = new IdempotencyKeys();
  final Counters counters = new Counters();
  private final Settings settings;
  private final AtomicInteger current = new AtomicInteger();
  private final CountDownLatch closed = new CountDownLatch(1);
  private final ExecutorService asyncCalls = Threads.pool("call", ASYNC_CALLS_MAX);

  /** Throws IllegalArgumentException if the folder of certificates is not usable. */
  public Api(Settings settings) {
    this(settings, null);
  }

  /** Uses {@code context}, if there is one, in place of the folder of certificates. */
  public Api(Settings settings, @Nullable SSLContext context) {
    this.settings = settings;
    this.transport = new Transport(settings, context);
  }

  /** Returns the settings. */
  public Settings settings() {
    return settings;
  }

  /** Makes a short call. An interrupt causes the code {@code interrupted} and stays set. */
  public Response call(Request request) {
    Call call = new Call(this, request);
    try {
      return call.response();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new LockstepException("interrupted", call.outcome(), 0, "The call was interrupted.", e);
    }
  }

  /** Makes a call that may wait for long. */
  public Response callInterruptibly(Request request) throws InterruptedException {
    return new Call(this, request).response();
  }

  /** Makes a short call on another thread. Up to 64 run at once, and the others queue. */
  public CompletableFuture<Response> callAsync(Request request) {
    Call call = new Call(this, request);
    CompletableFuture<Response> result = new CompletableFuture<>();
    asyncCalls.execute(
        () -> {
          try {
            if (!result.isDone()) {
              result.complete(call.response());
            }
          } catch (InterruptedException | RuntimeException e) {
            result.completeExceptionally(e);
          }
        });
    return result;
  }

  /** Retries until the headers of a successful response arrive. The caller closes the stream. */
  public ResponseStream open(Request request) throws InterruptedException {
    return new Call(this, request).stream();
  }

  /** Moves to the next endpoint, unless another call has already left this one. */
  public void failOver(String endpoint) {
    List<String> endpoints = settings.endpoints();
    int index = current.get();
    if (endpoints.get(index).equals(endpoint)) {
      current.compareAndSet(index, (index + 1) % endpoints.size());
    }
  }

  /** Returns whether {@link #close} was called. */
  public boolean isClosed() {
    return closed.getCount() == 0;
  }

  /** Waits for this time, or until the client is closed. */
  public void pause(Duration time) throws InterruptedException {
    closed.await(time.toNanos(), TimeUnit.NANOSECONDS);
  }

  int currentEndpoint() {
    return current.get();
  }

  static LockstepException closedError(Outcome outcome) {
    return new LockstepException("closed", outcome, "The client is closed. Create a new one.");
  }

  @Override
  public void close() {
    closed.countDown();
    transport.close();
  }
}
