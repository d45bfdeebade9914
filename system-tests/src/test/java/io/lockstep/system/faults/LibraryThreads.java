package io.lockstep.system.faults;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.client.Grant;
import io.lockstep.client.Lockstep;
import io.lockstep.client.Outcome;
import io.lockstep.client.UnavailableException;
import io.lockstep.linearizability.Operation;
import io.lockstep.linearizability.VersionedModel.Call;
import io.lockstep.linearizability.VersionedModel.Condition;
import io.lockstep.linearizability.VersionedModel.Response;
import io.lockstep.raft.sim.check.LockSafety;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import org.awaitility.Awaitility;

/** Threads that share one client of the Java library, and record their calls for the checkers. */
final class LibraryThreads implements AutoCloseable {
  private static final int THREADS = 32;
  private static final int KEYS = 12;
  private static final int CALLS_ON_A_KEY = 60;

  /** No grant expires during a test. */
  private static final Duration TTL = Duration.ofMinutes(30);

  /** The calls that the threads make. */
  enum Work {
    KEYS,
    KEYS_COUNTERS_AND_LOCKS
  }

  private final Lockstep client;
  private final Work work;
  private final History history = new History();
  private final Queue<LockSafety.Grant> grants = new ConcurrentLinkedQueue<>();
  private final AtomicLong calls = new AtomicLong();
  private final List<FutureTask<?>> threads = new ArrayList<>();
  private volatile boolean stopped;

  LibraryThreads(Lockstep client, Work work) {
    this.client = client;
    this.work = work;
    for (int i = 0; i < THREADS; i++) {
      FutureTask<?> task = new FutureTask<>(new Caller(i)::run, null);
      threads.add(task);
      Thread.ofPlatform().start(task);
    }
  }

  void awaitCalls(int more) {
    long goal = calls.get() + more;
    Awaitility.await(more + " further calls")
        .atMost(Duration.ofMinutes(2))
        .pollInterval(Duration.ofMillis(10))
        .until(() -> calls.get() >= goal || threads.stream().anyMatch(FutureTask::isDone));
  }

  /** Stops the threads. Throws a {@code Violation} if the contract does not allow a response. */
  void check() throws ExecutionException, InterruptedException {
    stopped = true;
    for (FutureTask<?> thread : threads) {
      thread.get();
    }
    history.checkLinearizable();
    LockSafety locks = new LockSafety();
    grants.forEach(locks::granted);
    locks.check();
  }

  @Override
  public void close() {
    stopped = true;
  }

  private final class Caller {
    private final String name;
    private final Random random;

    /** The least and the greatest value that this thread's counter can have. */
    private long countMin;

    private long countMax;

    Caller(int number) {
      this.name = "thread-" + number;
      this.random = new Random(number);
    }

    void run() {
      while (!stopped) {
        long number = calls.getAndIncrement();
        String key = "key-" + random.nextInt(KEYS) + "." + number / (KEYS * CALLS_ON_A_KEY);
        try {
          switch (random.nextInt(work == Work.KEYS ? 2 : 4)) {
            case 0 -> get(key);
            case 1 -> put(key, "value-" + number);
            case 2 -> count();
            default -> lock("lock-" + random.nextInt(KEYS));
          }
        } catch (UnavailableException expected) {
          // A call may outlast its timeout while the cluster has no leader.
        }
      }
    }

    private void get(String key) {
      long invoked = System.nanoTime();
      Response response =
          client
              .kv()
              .get(key)
              .<Response>map(at -> new Response.Found(at.text(), at.modRevision(), at.version()))
              .orElseGet(Response.Missing::new);
      history.add(
          Operation.answered(name, new Call.Get(key), response, invoked, System.nanoTime()));
    }

    private void put(String key, String value) {
      Call call = new Call.Put(key, value, new Condition.Always());
      long invoked = System.nanoTime();
      try {
        Response response = new Response.Written(client.kv().put(key, value));
        history.add(Operation.answered(name, call, response, invoked, System.nanoTime()));
      } catch (UnavailableException e) {
        if (e.outcome() != Outcome.NOT_APPLIED) {
          history.add(Operation.unknown(name, call, invoked));
        }
      }
    }

    private void count() {
      try {
        long sum = client.kv().add(name, 1);
        assertTrue(++countMin <= sum && sum <= ++countMax, name + " counted " + sum);
      } catch (UnavailableException e) {
        countMax += e.outcome() == Outcome.NOT_APPLIED ? 0 : 1;
      }
    }

    private void lock(String lock) {
      long asked = System.nanoTime();
      Optional<Grant> acquired = client.lock(lock).ttl(TTL).tryAcquire();
      if (acquired.isPresent()) {
        try (Grant grant = acquired.get()) {
          long granted = System.nanoTime();
          client.kv().put("guarded/" + lock, name, io.lockstep.client.Condition.ifHeld(grant));
          grants.add(
              new LockSafety.Grant(lock, grant.token(), name, asked, granted, System.nanoTime()));
        }
      }
    }
  }
}
