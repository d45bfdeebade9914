package io.lockstep.client.internal;

import io.lockstep.client.Grant;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;

/** A future whose value is the grant of an acquire. It knows whether anybody can still get it. */
// The functions of handle and whenComplete get null, and the client's own ones cannot fail.
@SuppressWarnings({"NullAway", "FutureReturnValueIgnored"})
final class GrantStage extends CompletableFuture<Grant> {
  /** Ends together with this future. It has the timeouts, which would else count as dependents. */
  final CompletableFuture<Grant> waiting = new CompletableFuture<>();

  private final GrantDelivery delivery;

  /** A program uses a copy to limit one wait, and can read the original afterwards. */
  private final boolean isCopy;

  /** The dependents whose function takes the grant. */
  private final List<CompletableFuture<?>> takers = new CopyOnWriteArrayList<>();

  /** The dependents that pass the grant on. */
  private final List<GrantStage> relays = new CopyOnWriteArrayList<>();

  /** All dependents, without the client's own. */
  private final AtomicInteger stages = new AtomicInteger(-1);

  GrantStage(GrantDelivery delivery, boolean isCopy) {
    this.delivery = delivery;
    this.isCopy = isCopy;
    super.whenComplete((grant, failure) -> waiting.cancel(true));
    waiting.handle(this::end);
  }

  private boolean end(Grant value, Throwable failure) {
    return failure == null ? complete(value) : completeExceptionally(failure);
  }

  /** Whether a function or a reader of this future can still get the grant. */
  boolean isAwaited(Grant grant) {
    if (isDone() && (isCompletedExceptionally() || !grant.equals(super.getNow(null)))) {
      return isCopy && stages.get() == 0;
    }
    int known = takers.size() + relays.size();
    return known == 0
        || stages.get() > known
        || takers.stream().anyMatch(stage -> !stage.isDone())
        || relays.stream().anyMatch(stage -> stage.isAwaited(grant));
  }

  /** A thread in {@code get} and a future from {@code allOf} wait without a stage. */
  boolean hasOtherWaiters() {
    return getNumberOfDependents() > takers.size() + relays.size() + 1
        || relays.stream().anyMatch(GrantStage::hasOtherWaiters);
  }

  boolean hasCopy() {
    return relays.stream().anyMatch(relay -> relay.isCopy);
  }

  private <U> CompletableFuture<U> follow(CompletableFuture<U> stage) {
    takers.add(stage);
    stage.whenComplete((result, failure) -> delivery.withdrawIfUnwanted());
    return stage;
  }

  private CompletableFuture<Grant> relay(CompletableFuture<Grant> stage, boolean copies) {
    GrantStage relay = new GrantStage(delivery, copies);
    relays.add(relay);
    stage.handle(relay::end);
    relay.waiting.whenComplete((value, failure) -> {
      relay.end(value, failure);
      stage.cancel(false);
      delivery.withdrawIfUnwanted();
    });
    return relay;
  }

  private Grant take(Grant grant) {
    return delivery.take(grant);
  }

  private Consumer<Grant> consumer(Consumer<? super Grant> fn) {
    return ((Consumer<Grant>) this::take).andThen(fn);
  }

  private <T, U> BiFunction<Grant, T, U> handler(BiFunction<? super Grant, T, U> fn) {
    Objects.requireNonNull(fn);
    return (grant, other) -> fn.apply(take(grant), other);
  }

  private <T> BiConsumer<Grant, T> observer(BiConsumer<? super Grant, T> fn) {
    return ((BiConsumer<Grant, T>) (grant, other) -> take(grant)).andThen(fn);
  }

  @Override
  public <U> CompletableFuture<U> newIncompleteFuture() {
    stages.incrementAndGet();
    return new CompletableFuture<>();
  }

  @Override
  public CompletableFuture<Grant> copy() {
    return delivery
        .repeatFor(this)
        .map(GrantStage::copy)
        .orElseGet(() -> relay(super.copy(), true));
  }

  @Override
  public boolean cancel(boolean mayInterrupt) {
    boolean cancelled = super.cancel(mayInterrupt);
    return delivery.endRepeatFor(this).map(second -> second.cancel(mayInterrupt)).orElse(cancelled);
  }

  @Override
  public CompletableFuture<Grant> orTimeout(long timeout, TimeUnit unit) {
    waiting.orTimeout(timeout, unit);
    return this;
  }

  @Override
  public CompletableFuture<Grant> completeOnTimeout(Grant value, long timeout, TimeUnit unit) {
    waiting.completeOnTimeout(value, timeout, unit);
    return this;
  }

  @Override
  public Grant get() throws InterruptedException, ExecutionException {
    try {
      return take(super.get());
    } catch (CancellationException e) {
      GrantStage second = delivery.repeatFor(this).orElseThrow(() -> e);
      try {
        return second.get();
      } catch (InterruptedException gaveUp) {
        delivery.abandonRepeat(second);
        throw gaveUp;
      }
    }
  }

  @Override
  public Grant get(long timeout, TimeUnit unit)
      throws InterruptedException, ExecutionException, TimeoutException {
    try {
      return take(super.get(timeout, unit));
    } catch (CancellationException e) {
      GrantStage second = delivery.repeatFor(this).orElseThrow(() -> e);
      try {
        return second.get(timeout, unit);
      } catch (InterruptedException | TimeoutException gaveUp) {
        delivery.abandonRepeat(second);
        throw gaveUp;
      }
    }
  }

  @Override
  public Grant join() {
    try {
      return take(super.join());
    } catch (CancellationException e) {
      return delivery.repeatFor(this).orElseThrow(() -> e).join();
    }
  }

  @Override
  public Grant getNow(Grant valueIfAbsent) {
    return isDone() ? take(super.join()) : valueIfAbsent;
  }

  @Override
  public CompletableFuture<Void> thenAccept(Consumer<? super Grant> fn) {
    return follow(super.thenAccept(consumer(fn)));
  }

  @Override
  public CompletableFuture<Void> thenAcceptAsync(Consumer<? super Grant> fn) {
    return follow(super.thenAcceptAsync(consumer(fn)));
  }

  @Override
  public CompletableFuture<Void> thenAcceptAsync(Consumer<? super Grant> fn, Executor executor) {
    return follow(super.thenAcceptAsync(consumer(fn), executor));
  }

  @Override
  public <U> CompletableFuture<U> thenApply(Function<? super Grant, ? extends U> fn) {
    return follow(super.thenApply(fn.compose(this::take)));
  }

  @Override
  public <U> CompletableFuture<U> thenApplyAsync(Function<? super Grant, ? extends U> fn) {
    return follow(super.thenApplyAsync(fn.compose(this::take)));
  }

  @Override
  public <U> CompletableFuture<U> thenApplyAsync(
      Function<? super Grant, ? extends U> fn, Executor executor) {
    return follow(super.thenApplyAsync(fn.compose(this::take), executor));
  }

  @Override
  public <U> CompletableFuture<U> thenCompose(
      Function<? super Grant, ? extends CompletionStage<U>> fn) {
    return follow(super.thenCompose(fn.compose(this::take)));
  }

  @Override
  public <U> CompletableFuture<U> thenComposeAsync(
      Function<? super Grant, ? extends CompletionStage<U>> fn) {
    return follow(super.thenComposeAsync(fn.compose(this::take)));
  }

  @Override
  public <U> CompletableFuture<U> thenComposeAsync(
      Function<? super Grant, ? extends CompletionStage<U>> fn, Executor executor) {
    return follow(super.thenComposeAsync(fn.compose(this::take), executor));
  }

  @Override
  public <U> CompletableFuture<U> handle(BiFunction<? super Grant, Throwable, ? extends U> fn) {
    return follow(super.handle(handler(fn)));
  }

  @Override
  public <U> CompletableFuture<U> handleAsync(
      BiFunction<? super Grant, Throwable, ? extends U> fn) {
    return follow(super.handleAsync(handler(fn)));
  }

  @Override
  public <U> CompletableFuture<U> handleAsync(
      BiFunction<? super Grant, Throwable, ? extends U> fn, Executor executor) {
    return follow(super.handleAsync(handler(fn), executor));
  }

  @Override
  public CompletableFuture<Grant> whenComplete(BiConsumer<? super Grant, ? super Throwable> fn) {
    return relay(super.whenComplete(observer(fn)), false);
  }

  @Override
  public CompletableFuture<Grant> whenCompleteAsync(
      BiConsumer<? super Grant, ? super Throwable> fn) {
    return relay(super.whenCompleteAsync(observer(fn)), false);
  }

  @Override
  public CompletableFuture<Grant> whenCompleteAsync(
      BiConsumer<? super Grant, ? super Throwable> fn, Executor executor) {
    return relay(super.whenCompleteAsync(observer(fn), executor), false);
  }

  @Override
  public <U> CompletableFuture<Void> thenAcceptBoth(
      CompletionStage<? extends U> other, BiConsumer<? super Grant, ? super U> fn) {
    return follow(super.thenAcceptBoth(other, observer(fn)));
  }

  @Override
  public <U> CompletableFuture<Void> thenAcceptBothAsync(
      CompletionStage<? extends U> other, BiConsumer<? super Grant, ? super U> fn) {
    return follow(super.thenAcceptBothAsync(other, observer(fn)));
  }

  @Override
  public <U> CompletableFuture<Void> thenAcceptBothAsync(
      CompletionStage<? extends U> other,
      BiConsumer<? super Grant, ? super U> fn,
      Executor executor) {
    return follow(super.thenAcceptBothAsync(other, observer(fn), executor));
  }

  @Override
  public <U, V> CompletableFuture<V> thenCombine(
      CompletionStage<? extends U> other, BiFunction<? super Grant, ? super U, ? extends V> fn) {
    return follow(super.thenCombine(other, handler(fn)));
  }

  @Override
  public <U, V> CompletableFuture<V> thenCombineAsync(
      CompletionStage<? extends U> other, BiFunction<? super Grant, ? super U, ? extends V> fn) {
    return follow(super.thenCombineAsync(other, handler(fn)));
  }

  @Override
  public <U, V> CompletableFuture<V> thenCombineAsync(
      CompletionStage<? extends U> other,
      BiFunction<? super Grant, ? super U, ? extends V> fn,
      Executor executor) {
    return follow(super.thenCombineAsync(other, handler(fn), executor));
  }

  @Override
  public CompletableFuture<Grant> exceptionally(Function<Throwable, ? extends Grant> fn) {
    return relay(super.exceptionally(fn), false);
  }

  @Override
  public CompletableFuture<Grant> exceptionallyAsync(Function<Throwable, ? extends Grant> fn) {
    return relay(super.exceptionallyAsync(fn), false);
  }

  @Override
  public CompletableFuture<Grant> exceptionallyAsync(
      Function<Throwable, ? extends Grant> fn, Executor executor) {
    return relay(super.exceptionallyAsync(fn, executor), false);
  }

  @Override
  public CompletableFuture<Grant> exceptionallyCompose(
      Function<Throwable, ? extends CompletionStage<Grant>> fn) {
    return relay(super.exceptionallyCompose(fn), false);
  }

  @Override
  public CompletableFuture<Grant> exceptionallyComposeAsync(
      Function<Throwable, ? extends CompletionStage<Grant>> fn) {
    return relay(super.exceptionallyComposeAsync(fn), false);
  }

  @Override
  public CompletableFuture<Grant> exceptionallyComposeAsync(
      Function<Throwable, ? extends CompletionStage<Grant>> fn, Executor executor) {
    return relay(super.exceptionallyComposeAsync(fn, executor), false);
  }
}
