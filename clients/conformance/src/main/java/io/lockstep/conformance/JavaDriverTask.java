package io.lockstep.conformance;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.lockstep.client.Claim;
import io.lockstep.client.Election;
import io.lockstep.client.Grant;
import io.lockstep.client.LockBuilder;
import io.lockstep.client.Lockstep;
import io.lockstep.client.LockstepException;
import io.lockstep.client.Once;
import io.lockstep.client.Outcome;
import io.lockstep.client.SemaphoreBuilder;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.Lock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Performs one {@code use} command: the code of a program that works under a grant. */
public final class JavaDriverTask {
  /** One of the methods that take a lock. It returns false if the lock stays busy. */
  public interface Locking {
    boolean take(Lock lock) throws InterruptedException;
  }

  public static final Locking LOCK =
      lock -> {
        lock.lock();
        return true;
      };

  public static final Locking LOCK_INTERRUPTIBLY =
      lock -> {
        lock.lockInterruptibly();
        return true;
      };

  private static final class BlockFailure extends RuntimeException {}

  private final JavaDriverClient client;
  private final String handle;
  private final CompletableFuture<Thread> thread = new CompletableFuture<>();
  private final AtomicBoolean interruptible = new AtomicBoolean(true);
  private final CompletableFuture<Boolean> interruptSent = new CompletableFuture<>();
  private final Semaphore leaves = new Semaphore(0);
  private volatile @Nullable Grant grant;
  private volatile int runningBlock;
  private volatile JsonNode command = MissingNode.getInstance();
  private ObjectNode result = JsonNodeFactory.instance.objectNode();
  private boolean stops;
  private int blocks;

  JavaDriverTask(JavaDriverClient client, String handle) {
    this.client = client;
    this.handle = handle;
  }

  void run(JsonNode use, JavaDriverWays ways, ObjectNode report) {
    command = use;
    result = report;
    thread.complete(Thread.currentThread());
    try {
      useOnce(ways);
    } catch (InterruptedException e) {
      result.put("error", "cancelled");
      Thread.currentThread().interrupt();
    } catch (LockstepException e) {
      JavaDriver.describe(e, result);
    } catch (BlockFailure e) {
      result.put("error", "own").withArrayProperty("caught").add("exception");
    }
    result.put("ended_ms", BootClock.millis());
    useAgain(command.path("again").asText());
    if (!interruptible.getAndSet(false) && interruptSent.join()) {
      result.withArrayProperty("raised").add("interrupt");
    }
    if (Thread.interrupted()) {
      result.withArrayProperty("caught").add("interrupt");
    }
  }

  /** Interrupts the task, unless it has ended. */
  void interrupt() {
    Thread target = thread.join();
    if (interruptible.getAndSet(false)) {
      target.interrupt();
      interruptSent.complete(true);
    }
  }

  /** Reads the state first, so that it is a state from within the reported block. */
  void inspect(ObjectNode view) {
    Grant held = grant;
    view.put("state", held == null ? "held" : JavaDriverClient.state(held));
    view.put("block", runningBlock);
  }

  void leave() {
    leaves.release();
  }

  public Lockstep lockstep() {
    return client.lockstep;
  }

  public String name() {
    return command.required("name").asText();
  }

  public Duration ttl() {
    return Duration.ofMillis(command.required("ttl_ms").asLong());
  }

  public Duration waitTime() {
    return Duration.ofMillis(command.path("wait_ms").asLong());
  }

  LockBuilder lock() {
    return client.lock(command);
  }

  SemaphoreBuilder semaphore() {
    return lockstep().semaphore(name(), 1).ttl(ttl());
  }

  Election election() {
    return lockstep().election(name()).ttl(ttl());
  }

  Once once() {
    return lockstep().once(name(), "p").ttl(ttl());
  }

  public boolean tryLock(Lock lock) throws InterruptedException {
    return lock.tryLock(waitTime().toMillis(), TimeUnit.MILLISECONDS);
  }

  public static <T> T orBusy(Optional<T> grant) {
    return grant.orElseThrow(JavaDriverTask::busy);
  }

  private static LockstepException busy() {
    return new LockstepException("busy", Outcome.NOT_APPLIED, "Busy.");
  }

  /** Runs the block under a grant that the program closes. */
  void use(Grant acquired) {
    try (Grant held = acquired) {
      follow(held);
      boolean finished = work("held") && held.isHeld();
      endBlock(command.required("block").asText(), held, finished);
    }
  }

  /** Runs the block under a grant that the client closes. It skips a later term of a leader. */
  boolean workUnder(Grant held) {
    if (grant != null) {
      return false;
    }
    result.put("quiet_release", true);
    follow(held);
    return work("held");
  }

  /** Runs the block under a claim that the client completes. */
  void runPeriod() throws InterruptedException {
    Once.Task block =
        claim -> {
          if (!workUnder(claim)) {
            throw new InterruptedException();
          }
          result.put("work_done", true);
        };
    if (!once().run(block)) {
      throw busy();
    }
  }

  /** Runs the block under a lock that belongs to this thread. */
  public void useLock(Lock lock, Locking how, Supplier<Grant> held, Runnable unlock)
      throws InterruptedException {
    if (!how.take(lock)) {
      throw busy();
    }
    try {
      workUnder(held.get());
    } finally {
      unlock.run();
    }
  }

  /** Runs the block under a lock that nothing renews. */
  public void useFixed(long token, Runnable release) {
    result.put("token", token);
    client.report(JavaDriverClient.event(handle, "held").put("lease", "").put("token", token));
    work("held");
    release.run();
  }

  private void useOnce(JavaDriverWays ways) throws InterruptedException {
    if (command.required("kind").asText().equals("counter")) {
      result.put("value", client.add(name(), 1));
      return;
    }
    JavaDriverWay way = ways.choose(command);
    result.put("way", String.join(" ", way.methods()));
    stops = way.stopsWork();
    way.code().run(this);
  }

  private void follow(Grant held) {
    grant = held;
    result.put("token", held.token());
    client.observe(handle, held, false);
    client.addFaultyListeners(held, command.path("callbacks").asText());
  }

  private void endBlock(String ending, Grant held, boolean finished) {
    if (ending.equals("throw")) {
      result.withArrayProperty("raised").add("exception");
      throw new BlockFailure();
    } else if (ending.equals("release")) {
      held.close();
    } else if (finished && held instanceof Claim claim) {
      result.put("work_done", true);
      claim.complete();
    }
  }

  /** Java has no call that enters a grant, so a second block begins with {@code check}. */
  private void useAgain(String how) {
    Grant used = grant;
    if (used == null || how.isEmpty()) {
      return;
    }
    try (used) {
      if (how.equals("enter")) {
        String before = JavaDriverClient.state(used);
        used.check();
        work(before);
      }
    } catch (LockstepException refused) {
      // The runner requires only that no block runs.
    }
  }

  /** Returns false if an interrupt has ended the block. */
  private boolean work(String stateBefore) {
    runningBlock = ++blocks;
    ObjectNode entered = JavaDriverClient.event(handle, "entered").put("block", blocks);
    client.report(entered.put("before", stateBefore).put("stops", stops));
    try {
      for (int swallow = command.path("swallow").asInt(); ; swallow--) {
        try {
          leaves.acquire();
          return true;
        } catch (InterruptedException e) {
          if (swallow == 0) {
            Thread.currentThread().interrupt();
            return false;
          }
        }
      }
    } finally {
      runningBlock = 0;
    }
  }
}
