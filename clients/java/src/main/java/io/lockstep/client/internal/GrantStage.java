package io.lockstep.client.internal;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** A stage in the chains that hang on a {@link GrantFuture}. It knows if anybody waits for it. */
abstract class GrantStage<T> extends CompletableFuture<T> {
  private static final class Dependent<T> extends GrantStage<T> {
    private final GrantFuture root;

    Dependent(GrantFuture root) {
      this.root = root;
    }

    @Override
    GrantFuture root() {
      return root;
    }
  }

  /** The lock of the root guards this and the following fields. */
  final List<GrantStage<?>> dependents = new ArrayList<>();

  /** The JDK adds a dependent to stop the timer of a timeout. That one waits for no grant. */
  boolean addsTimeout;

  private int timeouts;

  abstract GrantFuture root();

  /** Returns whether the end of a chain from this stage is still open. */
  boolean isAwaited() {
    return !isDone() && (dependents.isEmpty() || hasOtherWaiters() || hasAwaitedDependent());
  }

  boolean hasAwaitedDependent() {
    return dependents.stream().anyMatch(GrantStage::isAwaited);
  }

  /** A thread in {@code get} and a future from {@code allOf} wait without a stage of this class. */
  boolean hasOtherWaiters() {
    return getNumberOfDependents() > dependents.size() + timeouts;
  }

  @Override
  public <U> CompletableFuture<U> newIncompleteFuture() {
    return root()
        .locked(
            () -> {
              if (addsTimeout) {
                timeouts++;
                return new CompletableFuture<U>();
              }
              Dependent<U> dependent = new Dependent<>(root());
              dependents.add(dependent);
              return dependent;
            });
  }

  @Override
  public CompletableFuture<T> orTimeout(long timeout, TimeUnit unit) {
    return addTimeout(() -> super.orTimeout(timeout, unit));
  }

  @Override
  public CompletableFuture<T> completeOnTimeout(T value, long timeout, TimeUnit unit) {
    return addTimeout(() -> super.completeOnTimeout(value, timeout, unit));
  }

  @Override
  public boolean complete(T value) {
    return reportEnd(super.complete(value));
  }

  @Override
  public boolean completeExceptionally(Throwable failure) {
    return reportEnd(super.completeExceptionally(failure));
  }

  @Override
  public boolean cancel(boolean interrupt) {
    return reportEnd(super.cancel(interrupt));
  }

  private boolean reportEnd(boolean ended) {
    if (ended) {
      root().stageEnded();
    }
    return ended;
  }

  private CompletableFuture<T> addTimeout(Supplier<CompletableFuture<T>> action) {
    return root()
        .locked(
            () -> {
              addsTimeout = true;
              try {
                return action.get();
              } finally {
                addsTimeout = false;
              }
            });
  }
}
