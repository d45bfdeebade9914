package io.lockstep.frontend.server;

import io.lockstep.frontend.auth.Login;
import io.lockstep.frontend.auth.LoginQueue;
import io.lockstep.frontend.auth.PasswordCheck;
import io.lockstep.frontend.auth.PasswordHash;
import io.lockstep.frontend.request.Problem;
import io.lockstep.frontend.request.ProblemCode;
import io.lockstep.frontend.request.Problems;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.node.NodeClock;
import io.vertx.core.Vertx;
import io.vertx.core.WorkerExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks and hashes passwords on threads that do nothing else, so that logins cannot delay other
 * requests. Thread-safe.
 */
public final class PasswordWorkers {
  private static final int HASHERS = 2;

  private static final Logger LOG = LoggerFactory.getLogger(PasswordWorkers.class);

  private final LoginQueue.Threads workers;
  private final LoginQueue logins;

  public PasswordWorkers(Vertx vertx, NodeClock clock) {
    this(
        new Workers(
            vertx,
            vertx.createSharedWorkerExecutor("logins", 1),
            vertx.createSharedWorkerExecutor("password-hashes", HASHERS),
            clock));
  }

  /** Works on these threads, which may be simulated. */
  public PasswordWorkers(LoginQueue.Threads workers) {
    this.workers = workers;
    this.logins = new LoginQueue(workers, new PasswordCheck());
  }

  /** Checks the password of a login, and passes the verdict to its callback. */
  public void check(Login login) {
    logins.submit(login);
  }

  /**
   * Hashes a new password, and passes the hash to {@code then} on the loop of the exchange. Refuses
   * the request if no thread is free before its deadline.
   */
  public void hash(Exchange exchange, String password, Consumer<Bytes> then) {
    long deadline = exchange.deadlineNanos(0);
    workers.onHasher(() -> {
      if (workers.nanoTime() - deadline < 0) {
        Bytes hash = PasswordHash.of(password);
        exchange.runOnLoop(() -> then.accept(hash));
      } else {
        exchange.runOnLoop(() -> exchange.problem(busy()));
      }
    });
  }

  private static Problem busy() {
    return Problem.of(
            ProblemCode.OVERLOADED,
            "this node is busy with other passwords: retry later, or use another node")
        .retryAfter(Problems.jittered());
  }

  private record Workers(Vertx vertx, WorkerExecutor owner, WorkerExecutor hashers, NodeClock clock)
      implements LoginQueue.Threads {
    @Override
    public void onOwner(Runnable task) {
      run(owner, task);
    }

    @Override
    public void onHasher(Runnable task) {
      run(hashers, task);
    }

    private static void run(WorkerExecutor pool, Runnable task) {
      pool.executeBlocking(
              () -> {
                task.run();
                return null;
              },
              false)
          .onFailure(failure -> LOG.error("a password could not be checked or hashed", failure));
    }

    @Override
    public void after(long nanos, Runnable task) {
      vertx.setTimer(1 + TimeUnit.NANOSECONDS.toMillis(nanos), timer -> task.run());
    }

    @Override
    public long nanoTime() {
      return clock.nanoTime();
    }
  }
}
