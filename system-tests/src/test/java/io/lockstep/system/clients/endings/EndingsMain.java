package io.lockstep.system.clients.endings;

import io.lockstep.client.Candidacy;
import io.lockstep.client.Claim;
import io.lockstep.client.Election;
import io.lockstep.client.FencedLock;
import io.lockstep.client.Grant;
import io.lockstep.client.LockBuilder;
import io.lockstep.client.Lockstep;
import io.lockstep.client.LockstepException;
import io.lockstep.client.Once;
import io.lockstep.client.SemaphoreBuilder;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiFunction;

/** The Java program of {@link EndingsIT}. */
final class EndingsMain {
  private static final Duration WAIT = Duration.ofMinutes(1);

  private final Lockstep client = Lockstep.connect();
  private final Thread caller = Thread.currentThread();
  private final CompletableFuture<Boolean> working = new CompletableFuture<>();
  private final CompletableFuture<Boolean> never = new CompletableFuture<>();
  private final String form;
  private final String ending;
  private final String name;
  private final Duration ttl;

  private EndingsMain(String[] arguments) {
    form = arguments[0];
    ending = arguments[1];
    name = arguments[2];
    ttl = Duration.ofSeconds(Long.parseLong(arguments[3]));
  }

  public static void main(String[] arguments) {
    EndingsMain program = new EndingsMain(arguments);
    Runtime.getRuntime().addShutdownHook(new Thread(program.client::close));
    try {
      program.hold();
      say("caller ok");
    } catch (InterruptedException | RuntimeException e) {
      say("caller " + describe(e));
    }
    if (program.ending.equals("sigterm")) {
      program.never.join(); // The signal decides the exit status.
    }
  }

  private void hold() throws InterruptedException {
    LockBuilder lock = limited(client.lock(name).ttl(ttl), LockBuilder::maxHold);
    Once once = limited(client.once(name, "p").ttl(ttl), Once::maxHold);
    Election election = client.election(name).ttl(ttl);
    LockBuilder inner = client.lock(name + "/inner").ttl(Duration.ofHours(1));
    switch (form) {
      case "lock.run" -> lock.run(WAIT, this::task);
      case "lock.runAsync" -> await(lock.runAsync(WAIT, this::task));
      case "lock.nested" -> lock.run(WAIT, outer -> inner.run(WAIT, _ -> task(outer)));
      case "lock.acquire" -> checkAndClose(lock.acquire(WAIT));
      case "lock.acquireAsync" -> lock.acquireAsync(WAIT).thenAccept(this::checkAndClose).join();
      case "lock.asLock" -> {
        FencedLock fenced = lock.asLock();
        fenced.lock();
        try {
          work(fenced.grant(), fenced.grant()::check);
        } finally {
          fenced.unlock();
        }
      }
      case "semaphore.async" ->
          await(
              limited(client.semaphore(name, 1).ttl(ttl), SemaphoreBuilder::maxHold)
                  .runAsync(WAIT, this::task));
      case "election.campaign" -> checkAndClose(election.campaign(WAIT));
      case "election.run" -> election.run(this::task);
      case "election.start" -> new Callbacks().campaign(election);
      case "once.run" -> once.run(this::task);
      case "once.claim" -> {
        try (Claim claim = once.claim()) {
          work(claim, claim::check);
          claim.complete();
        }
      }
      default -> throw new IllegalArgumentException(form);
    }
  }

  private <B> B limited(B builder, BiFunction<B, Duration, B> maxHold) {
    return ending.equals("max-hold") ? maxHold.apply(builder, Duration.ofSeconds(3)) : builder;
  }

  private void await(CompletableFuture<Void> future) {
    working.join();
    if (ending.equals("cancel")) {
      future.cancel(true);
    }
    future.orTimeout(ending.equals("timeout") ? 0 : 1, TimeUnit.HOURS).join();
  }

  private void checkAndClose(Grant grant) {
    try (grant) {
      work(grant, grant::check);
    } catch (InterruptedException e) {
      throw new CompletionException(e);
    }
  }

  private void task(Grant grant) {
    try {
      work(grant, () -> {});
    } catch (InterruptedException ignored) {
      // The client must not take this return for a success.
    }
  }

  private void work(Grant grant, Runnable check) throws InterruptedException {
    if (!begin()) {
      return;
    }
    try {
      switch (ending) {
        case "exception" -> throw new ArithmeticException();
        case "cancel" -> caller.interrupt();
        case "exit" -> {
          grant.onDoubt(() -> exit("onDoubt"));
          never.join();
        }
        default -> {}
      }
      while (!ending.equals("return")) {
        LockSupport.parkNanos(50_000_000);
        if (Thread.interrupted()) {
          throw new InterruptedException();
        }
        check.run();
      }
    } catch (InterruptedException | LockstepException e) {
      cleanUp(e instanceof InterruptedException ? "interrupt" : "check " + describe(e));
      throw e;
    } finally {
      say("ended");
    }
  }

  /** Returns false in a second term. */
  private boolean begin() {
    say(working.isDone() ? "again" : "working");
    if (ending.equals("close")) {
      new Thread(client::close).start();
    }
    return working.complete(true);
  }

  private final class Callbacks implements Candidacy.Listener {
    private final CompletableFuture<Boolean> finished = new CompletableFuture<>();

    void campaign(Election election) {
      try (Candidacy _ = election.start(this)) {
        (ending.equals("cancel") ? working : finished).join();
      }
    }

    @Override
    public void elected(Candidacy.Term term) {
      if (!begin()) {
        finished.complete(true);
      } else if (ending.equals("exception")) {
        throw new ArithmeticException();
      }
    }

    @Override
    public void revoked() {
      if (ending.equals("exit")) {
        exit("revoked");
      }
      cleanUp("revoked");
      say("ended");
    }

    @Override
    public void failed(Throwable error) {
      finished.completeExceptionally(error);
    }
  }

  private static void cleanUp(String cause) {
    say("told " + cause);
    new CompletableFuture<Boolean>().completeOnTimeout(true, 1, TimeUnit.SECONDS).join();
  }

  @SuppressWarnings("SystemExitOutsideMain") // The exit is the ending under test.
  private static void exit(String callback) {
    say("told " + callback);
    System.exit(3);
  }

  private static String describe(Throwable error) {
    if (error instanceof CompletionException && error.getCause() != null) {
      return describe(error.getCause());
    }
    return error instanceof LockstepException e ? e.code() : error.getClass().getSimpleName();
  }

  private static void say(String line) {
    System.out.println(line);
  }
}
