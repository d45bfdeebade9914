package io.lockstep.client.internal;

import io.lockstep.client.LockstepException;
import io.lockstep.client.Outcome;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Sends requests to a cluster, with retries and failover. A status of 300 or more, like every other
 * failure, becomes a {@link LockstepException}.
 */
public final class Api implements AutoCloseable {
  private static final int ASYNC_CALLS_MAX = 64;

  final ConnectionPool connections = new ConnectionPool();
  final IdempotencyKeys keys = new IdempotencyKeys();
  final Counters counters = new Counters();
  final Log log;
  final Routes routes;
  final LeaderRoute leader;
  final Credentials credentials;
  final Cleanups cleanups;
  private final Settings settings;
  private final CountDownLatch closed = new CountDownLatch(1);
  private final ExecutorService asyncCalls = Threads.pool("call", ASYNC_CALLS_MAX);

  /** Throws IllegalArgumentException if the folder of certificates is not usable. */
  public Api(Settings settings) {
    this.settings = settings;
    this.log = new Log(settings.logger());
    this.routes = new Routes(settings, log);
    this.leader = new LeaderRoute(this);
    this.credentials = new Credentials(settings, settings.sslContext(), log);
    this.cleanups = new Cleanups(this);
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

  /** Makes a call without a key, and continues it after an interrupt, which stays set. */
  Response callUninterruptibly(Request request) {
    Call call = new Call(this, request);
    boolean interrupted = false;
    try {
      while (true) {
        try {
          return call.response();
        } catch (InterruptedException e) {
          interrupted = true;
        }
      }
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /**
   * Makes a short call on another thread. Up to 64 run at once, and the others queue. The timeout
   * includes the time in the queue. A cancellation prevents further attempts.
   */
  @SuppressWarnings("FutureReturnValueIgnored") // A cancellation cannot fail.
  public CompletableFuture<Response> callAsync(Request request) {
    Call call = new Call(this, request);
    CompletableFuture<Response> result = new CompletableFuture<>();
    result.whenComplete((response, failure) -> call.cancel());
    // The program's callbacks may block, also for another call, so they get threads of their own.
    asyncCalls.execute(
        () -> {
          try {
            Response response = call.response();
            Threads.unlimited().execute(() -> result.complete(response));
          } catch (InterruptedException | RuntimeException e) {
            Threads.unlimited().execute(() -> result.completeExceptionally(e));
          }
        });
    return result;
  }

  /** Retries until the headers of a successful response arrive. The caller closes the stream. */
  public ResponseStream open(Request request) throws InterruptedException {
    return new Call(this, request).stream();
  }

  /** Leaves the node of a response, unless another call has left it already. */
  void failOver(ResponseStream response, String reason) {
    routes.failOver(response.route, reason);
  }

  /** Returns whether {@link #close} was called. */
  public boolean isClosed() {
    return closed.getCount() == 0;
  }

  void requireOpen() {
    if (isClosed()) {
      throw closedError(Outcome.NOT_APPLIED);
    }
  }

  /** Waits for this time, or until the client is closed. */
  void pause(Duration time) throws InterruptedException {
    closed.await(time.toNanos(), TimeUnit.NANOSECONDS);
  }

  static LockstepException closedError(Outcome outcome) {
    return new LockstepException("closed", outcome, "The client is closed. Create a new one.");
  }

  /** Ends all calls but the clean-ups. */
  void stopCalls() {
    if (!isClosed()) {
      closed.countDown();
      connections.close();
    }
  }

  /** Ends all calls, and gives their clean-ups a short time. */
  @Override
  public void close() {
    stopCalls();
    cleanups.close();
    try {
      log.flush();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
