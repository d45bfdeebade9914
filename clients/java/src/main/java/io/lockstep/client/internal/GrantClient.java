package io.lockstep.client.internal;

import io.lockstep.client.Grant.Kind;
import io.lockstep.client.Json;
import io.lockstep.client.LockstepException;
import io.lockstep.client.internal.HeldGrant.Acquired;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;

/** Acquires grants of every kind. */
final class GrantClient {
  /** Longer waits count as this one, so that their nanoseconds fit into a long. */
  static final Duration FOREVER = Duration.ofDays(36_500);

  private static final Set<String> BUSY = Set.of("lock-held", "period-running", "period-done");

  final Api api;
  final LeaseClient leases;
  final ThreadHolds holds = new ThreadHolds();
  private final LocalQueues queues;

  GrantClient(Api api, LeaseClient leases) {
    this.api = api;
    this.leases = leases;
    this.queues = new LocalQueues(api.settings().clock());
  }

  /** Describes a grant that names this client as its owner. */
  GrantRequest request(Kind kind, List<String> names) {
    return GrantRequest.of(kind, names).with("owner", owner());
  }

  String owner() {
    String owner = api.settings().owner();
    return owner == null ? ThisProcess.NAME : owner;
  }

  Optional<Acquired> tryAcquire(GrantRequest request) {
    return unlessBusy(() -> acquireNow(request, Duration.ZERO));
  }

  /** Continues the request after an interrupt, which stays set. */
  Optional<Acquired> tryAcquireUninterruptibly(GrantRequest request) {
    return unlessBusy(() -> hold(request, send(request, Duration.ZERO, api::callUninterruptibly)));
  }

  Optional<Acquired> tryAcquire(GrantRequest request, Duration wait) throws InterruptedException {
    try {
      return Optional.of(acquire(request, wait));
    } catch (LockstepException e) {
      if (BUSY.contains(e.code())) {
        return Optional.empty();
      }
      throw e;
    }
  }

  /** Returns the result of an acquire, or nothing if another client has the grant. */
  static <T> Optional<T> unlessBusy(Supplier<T> acquire) {
    try {
      return Optional.of(acquire.get());
    } catch (LockstepException e) {
      if (BUSY.contains(e.code())) {
        return Optional.empty();
      }
      throw e;
    }
  }

  /** Asks for the grant without a queue, and without renewing it. */
  Response send(GrantRequest request, Duration outageMax) {
    return send(request, outageMax, api::call);
  }

  private Response send(
      GrantRequest request, Duration outageMax, Function<Request, Response> call) {
    return call.apply(prepareImmediate(request, outageMax));
  }

  private Request prepareImmediate(GrantRequest request, Duration outageMax) {
    leases.reserve();
    return request
        .immediate()
        .outlastsOutage(outageMax)
        .undoIfUnknown(request.subject(), late -> request.granted(late.json()).release());
  }

  Acquired acquireNow(GrantRequest request, Duration outageMax) {
    return hold(request, send(request, outageMax));
  }

  private Acquired hold(GrantRequest request, Response response) {
    Json body = response.json();
    GrantId id = request.granted(body);
    LeaseTimer timer = leases.startRenewing(id.lease(), id, Expiry.of(body, response.sentAt()));
    timer.limitHold(request.intent().maxHold());
    return new Acquired(id, timer, null, id.kind() == Kind.SEMAPHORE, body);
  }

  /** Waits for other holders, and for a cluster that is unreachable or has no leader. */
  Acquired acquire(GrantRequest request, Duration wait) throws InterruptedException {
    checkWait(wait);
    Duration limited = wait.compareTo(FOREVER) > 0 ? FOREVER : wait;
    try {
      return wait.isZero()
          ? acquireNow(request, wait)
          : await(request, api.settings().clock().nanos() + limited.toNanos());
    } catch (LockstepException e) {
      if (e.code().equals("interrupted") && Thread.interrupted()) {
        throw new InterruptedException("The wait for " + request.names() + " was interrupted.");
      }
      throw e;
    }
  }

  private Acquired await(GrantRequest request, long end) throws InterruptedException {
    try (LocalQueues.Turn turn = queues.enter(request)) {
      if (!turn.await(end)) {
        if (turn.isKnownToBeBusy()) {
          throw Waiter.stayedBusy(request);
        }
        // The grant may be free for all, as a shared lock is, or the cluster may be unreachable.
        return hold(request, api.call(prepareImmediate(request, Duration.ZERO)));
      }
      Waiter waiter = new Waiter(this, request, turn, end);
      Acquired acquired = waiter.awaitWithIdleLease();
      if (acquired != null) {
        return acquired;
      }
      try {
        long left = end - api.settings().clock().nanos();
        return acquireNow(
            request.withIntent(CallerIntent::waiting), Duration.ofNanos(Math.max(1, left)));
      } catch (LockstepException e) {
        if (!waiter.continuesAfter(e)) {
          throw e;
        }
      }
      return waiter.await();
    }
  }

  static void checkWait(Duration wait) {
    if (wait.isNegative()) {
      throw new IllegalArgumentException("The wait is negative. Give zero or more.");
    }
  }

  /** The default owner. It avoids a lookup in the DNS, which can take seconds. */
  private static final class ThisProcess {
    static final String NAME = ProcessHandle.current().pid() + "@" + host();

    private static String host() {
      try {
        return Files.readAllLines(Path.of("/proc/sys/kernel/hostname")).get(0);
      } catch (IOException e) {
        String windows = System.getenv().getOrDefault("COMPUTERNAME", "unknown");
        return System.getenv().getOrDefault("HOSTNAME", windows);
      }
    }
  }
}
