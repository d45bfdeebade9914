package io.lockstep.conformance;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.lockstep.client.Claim;
import io.lockstep.client.Grant;
import io.lockstep.client.LockstepException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** Performs one {@code use} command: the code of a program that works under a grant. */
final class JavaDriverTask {
  private static final class BlockFailure extends RuntimeException {}

  private final JavaDriverClient client;
  private final String handle;
  private final CompletableFuture<Thread> thread = new CompletableFuture<>();
  private final AtomicBoolean interruptible = new AtomicBoolean(true);
  private final CompletableFuture<Boolean> interruptSent = new CompletableFuture<>();
  private final Semaphore leaves = new Semaphore(0);
  private volatile @Nullable Grant grant;
  private volatile int runningBlock;
  private int blocks;

  JavaDriverTask(JavaDriverClient client, String handle) {
    this.client = client;
    this.handle = handle;
  }

  void run(JsonNode command, ObjectNode result) {
    thread.complete(Thread.currentThread());
    try {
      useOnce(command, result);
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
  void inspect(ObjectNode result) {
    result.put("state", JavaDriverClient.state(Objects.requireNonNull(grant)));
    result.put("block", runningBlock);
  }

  void leave() {
    leaves.release();
  }

  private void useOnce(JsonNode command, ObjectNode result) throws InterruptedException {
    if (command.required("kind").asText().equals("counter")) {
      result.put("value", client.add(command.required("name").asText(), 1));
      return;
    }
    try (Grant held = client.acquire(command)) {
      grant = held;
      result.put("token", held.token());
      client.observe(handle, held, false);
      boolean finished = work("held") && held.isHeld();
      endBlock(command.required("block").asText(), held, finished, result);
    }
  }

  private static void endBlock(String ending, Grant held, boolean finished, ObjectNode result) {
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
    client.report(
        JavaDriverClient.event(handle, "entered").put("block", blocks).put("before", stateBefore));
    try {
      leaves.acquire();
      return true;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    } finally {
      runningBlock = 0;
    }
  }
}
