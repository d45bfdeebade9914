package io.lockstep.client.internal;

import io.lockstep.client.Grant;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The result of an acquire that runs on a thread of the client. If the program ends this future,
 * the wait ends. If it ends each chain that depends on it, the client releases the grant: the JDK
 * skips the function of a stage that has ended, so the grant would reach nobody.
 *
 * <p>A stage can also end after the grant has arrived, while its function waits for an executor. So
 * the usual methods record whether a function has got the grant.
 */
@SuppressWarnings("NullAway") // The functions of handle and whenComplete get null.
final class GrantFuture extends GrantStage<Grant> {
  private final ReentrantLock lock = new ReentrantLock();
  private @Nullable Thread acquiring;

  /** The grant, from its arrival until the program has it. */
  private @Nullable HeldGrant offered;

  private boolean withdrawn;
  private int recordingDependents;

  private GrantFuture() {}

  static CompletableFuture<Grant> start(Threads threads, Callable<HeldGrant> acquire) {
    GrantFuture future = new GrantFuture();
    if (!threads.tasks.tryExecuteNow(() -> future.run(acquire))) {
      future.completeExceptionally(Threads.noResources("start a thread"));
    }
    return future;
  }

  @Override
  GrantFuture root() {
    return this;
  }

  <T> T locked(Supplier<T> function) {
    lock.lock();
    try {
      return function.get();
    } finally {
      lock.unlock();
    }
  }

  /** Ends the wait or the grant, if the end of a stage has left it without a receiver. */
  void stageEnded() {
    HeldGrant unwanted = locked(this::interruptOrWithdraw);
    if (unwanted != null) {
      obtrudeException(reachedNobody());
      unwanted.abandon();
    }
  }

  private @Nullable HeldGrant interruptOrWithdraw() {
    if (acquiring != null && isDone()) {
      acquiring.interrupt();
      acquiring = null;
    }
    HeldGrant grant = offered;
    if (grant == null
        || dependents.isEmpty()
        || dependents.size() != recordingDependents
        || hasAwaitedDependent()) {
      return null;
    }
    offered = null;
    withdrawn = true;
    return grant;
  }

  private void run(Callable<HeldGrant> acquire) {
    HeldGrant grant;
    try {
      setAcquiring(Thread.currentThread());
      try {
        if (isDone()) {
          return;
        }
        grant = acquire.call();
      } finally {
        setAcquiring(null);
        Thread.interrupted(); // No interrupt may hit the program's functions.
      }
    } catch (Throwable e) {
      completeExceptionally(e);
      return;
    }
    if (!locked(() -> offer(grant)) || !complete(grant)) {
      completeExceptionally(reachedNobody());
      GuardedTask.release(grant);
    }
  }

  private void setAcquiring(@Nullable Thread thread) {
    locked(() -> acquiring = thread);
  }

  private boolean offer(HeldGrant grant) {
    boolean awaited = isAwaited();
    offered = awaited && !hasOtherWaiters() ? grant : null;
    return awaited;
  }

  /** Records that the program has the grant, unless the client has withdrawn it. */
  private Grant take(Grant grant) {
    return locked(
        () -> {
          if (grant != null && withdrawn) {
            throw reachedNobody();
          }
          offered = null;
          return grant;
        });
  }

  private static CancellationException reachedNobody() {
    return new CancellationException(
        "Each dependent future had ended, so the client released the grant. Acquire it again.");
  }

  private <F> F counted(Object function, F wrapper) {
    Objects.requireNonNull(function, "function");
    locked(() -> ++recordingDependents);
    return wrapper;
  }

  private Consumer<Grant> consumer(Consumer<? super Grant> function) {
    return counted(function, grant -> function.accept(take(grant)));
  }

  private <U> Function<Grant, U> function(Function<? super Grant, ? extends U> function) {
    return counted(function, grant -> function.apply(take(grant)));
  }

  private <U> Function<Grant, CompletionStage<U>> composer(
      Function<? super Grant, ? extends CompletionStage<U>> function) {
    return counted(function, grant -> function.apply(take(grant)));
  }

  private <U> BiFunction<Grant, Throwable, U> handler(
      BiFunction<? super Grant, Throwable, ? extends U> function) {
    return counted(function, (grant, failure) -> function.apply(take(grant), failure));
  }

  private BiConsumer<Grant, Throwable> observer(
      BiConsumer<? super Grant, ? super Throwable> function) {
    if (locked(() -> addsTimeout)) {
      return function::accept;
    }
    return counted(function, (grant, failure) -> function.accept(take(grant), failure));
  }

  @Override
  public Grant get() throws InterruptedException, ExecutionException {
    return take(super.get());
  }

  @Override
  public Grant get(long timeout, TimeUnit unit)
      throws InterruptedException, ExecutionException, TimeoutException {
    return take(super.get(timeout, unit));
  }

  @Override
  public Grant join() {
    return take(super.join());
  }

  @Override
  public Grant getNow(Grant valueIfAbsent) {
    return isDone() ? join() : valueIfAbsent;
  }

  @Override
  public CompletableFuture<Void> thenAccept(Consumer<? super Grant> function) {
    return super.thenAccept(consumer(function));
  }

  @Override
  public CompletableFuture<Void> thenAcceptAsync(Consumer<? super Grant> function) {
    return super.thenAcceptAsync(consumer(function));
  }

  @Override
  public CompletableFuture<Void> thenAcceptAsync(
      Consumer<? super Grant> function, Executor executor) {
    return super.thenAcceptAsync(consumer(function), executor);
  }

  @Override
  public <U> CompletableFuture<U> thenApply(Function<? super Grant, ? extends U> function) {
    return super.thenApply(this.<U>function(function));
  }

  @Override
  public <U> CompletableFuture<U> thenApplyAsync(Function<? super Grant, ? extends U> function) {
    return super.thenApplyAsync(this.<U>function(function));
  }

  @Override
  public <U> CompletableFuture<U> thenApplyAsync(
      Function<? super Grant, ? extends U> function, Executor executor) {
    return super.thenApplyAsync(this.<U>function(function), executor);
  }

  @Override
  public <U> CompletableFuture<U> thenCompose(
      Function<? super Grant, ? extends CompletionStage<U>> function) {
    return super.thenCompose(composer(function));
  }

  @Override
  public <U> CompletableFuture<U> thenComposeAsync(
      Function<? super Grant, ? extends CompletionStage<U>> function) {
    return super.thenComposeAsync(composer(function));
  }

  @Override
  public <U> CompletableFuture<U> thenComposeAsync(
      Function<? super Grant, ? extends CompletionStage<U>> function, Executor executor) {
    return super.thenComposeAsync(composer(function), executor);
  }

  @Override
  public <U> CompletableFuture<U> handle(
      BiFunction<? super Grant, Throwable, ? extends U> function) {
    return super.handle(this.<U>handler(function));
  }

  @Override
  public <U> CompletableFuture<U> handleAsync(
      BiFunction<? super Grant, Throwable, ? extends U> function) {
    return super.handleAsync(this.<U>handler(function));
  }

  @Override
  public <U> CompletableFuture<U> handleAsync(
      BiFunction<? super Grant, Throwable, ? extends U> function, Executor executor) {
    return super.handleAsync(this.<U>handler(function), executor);
  }

  @Override
  public CompletableFuture<Grant> whenComplete(
      BiConsumer<? super Grant, ? super Throwable> function) {
    return super.whenComplete(observer(function));
  }

  @Override
  public CompletableFuture<Grant> whenCompleteAsync(
      BiConsumer<? super Grant, ? super Throwable> function) {
    return super.whenCompleteAsync(observer(function));
  }

  @Override
  public CompletableFuture<Grant> whenCompleteAsync(
      BiConsumer<? super Grant, ? super Throwable> function, Executor executor) {
    return super.whenCompleteAsync(observer(function), executor);
  }
}
