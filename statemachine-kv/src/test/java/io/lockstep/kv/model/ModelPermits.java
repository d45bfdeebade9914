package io.lockstep.kv.model;

import io.lockstep.kv.command.Command.LockAcquire;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Failure.ModeConflict;
import io.lockstep.kv.command.Failure.PermitsDiffer;
import io.lockstep.kv.command.Failure.SemaphoreLimitDiffers;
import io.lockstep.kv.command.LockKind;
import io.lockstep.kv.command.Permits;
import io.lockstep.kv.model.ModelLocks.Grant;
import io.lockstep.kv.model.ModelLocks.Lock;
import io.lockstep.kv.model.ModelLocks.Waiter;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Contract (Semaphores): permits are granted in the order of requests, and never more than the
 * limit.
 */
public final class ModelPermits {
  private ModelPermits() {}

  static boolean isSemaphore(Lock lock) {
    return lock.name.kind() == LockKind.SEMAPHORE;
  }

  private static Permits permits(LockAcquire acquire) {
    return acquire.request().permits();
  }

  /** The limit that all holders and waiters have requested; 0 if there are none. */
  public static long limit(Lock lock) {
    List<LockAcquire> all = new ArrayList<>();
    lock.grants.forEach(grant -> all.add(grant.waiter().acquire));
    lock.queue.forEach(waiter -> all.add(waiter.acquire));
    long limits = all.stream().mapToLong(acquire -> permits(acquire).limit()).distinct().count();
    if (limits > 1) {
      throw new AssertionError("the requests of one semaphore have different limits");
    }
    return all.isEmpty() ? 0 : permits(all.getFirst()).limit();
  }

  public static long held(Lock lock) {
    return lock.grants.stream().mapToLong(grant -> permits(grant.waiter().acquire).count()).sum();
  }

  /** The failure for a request with another limit; null if the limit is the same. */
  static @Nullable Failure refusal(@Nullable Lock lock, LockAcquire acquire) {
    return lock == null || lock.idle() || limit(lock) == permits(acquire).limit()
        ? null
        : new SemaphoreLimitDiffers(permits(acquire).limit(), limit(lock));
  }

  /** The failure if a request differs from the lease's earlier request; otherwise null. */
  static @Nullable Failure conflict(LockAcquire present, LockAcquire requested) {
    if (present.request().mode() != requested.request().mode()) {
      return new ModeConflict(present.request().mode());
    }
    if (permits(present).limit() != permits(requested).limit()) {
      return new SemaphoreLimitDiffers(permits(requested).limit(), permits(present).limit());
    }
    return permits(present).count() == permits(requested).count()
        ? null
        : new PermitsDiffer(permits(present).count());
  }

  /** Whether a new request gets its permits at once. */
  static boolean isFree(Lock lock, LockAcquire acquire) {
    return lock.noneConnected()
        && held(lock) + permits(acquire).count() <= permits(acquire).limit();
  }

  /** The first waiters whose permits are free. A large request is not overtaken by smaller ones. */
  static List<Waiter> next(Lock lock, List<Waiter> eligible) {
    List<Waiter> next = new ArrayList<>();
    long held = held(lock);
    for (Waiter waiter : eligible) {
      held += permits(waiter.acquire).count();
      if (held > permits(waiter.acquire).limit()) {
        break;
      }
      next.add(waiter);
    }
    return next;
  }

  /** The grant whose end frees enough permits, if each lease ends at its deadline. */
  static Grant endingForRequest(Lock lock, LockAcquire acquire, ToLongFunction<Grant> expiresIn) {
    List<Grant> ending = new ArrayList<>(lock.grants);
    ending.sort((one, other) -> {
      int byTime = Long.compare(expiresIn.applyAsLong(one), expiresIn.applyAsLong(other));
      return byTime != 0 ? byTime : one.ticket().compareTo(other.ticket());
    });
    long held = held(lock);
    for (Grant grant : ending) {
      held -= permits(grant.waiter().acquire).count();
      if (held + permits(acquire).count() <= permits(acquire).limit()) {
        return grant;
      }
    }
    throw new AssertionError("the request has more permits than its limit");
  }
}
