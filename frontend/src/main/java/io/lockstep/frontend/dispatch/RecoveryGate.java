package io.lockstep.frontend.dispatch;

import io.lockstep.frontend.request.RecoveryProblem;
import io.lockstep.frontend.server.ErrorFormat;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.frontend.server.HttpLoop;
import io.lockstep.frontend.server.ServerContext;
import io.lockstep.raft.RecoveryStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Keeps requests away from the state until the node has recovered its users and permissions, and
 * the leader has migrated older data; see {@link RecoveryStatus}. It does the same while the node
 * loads a snapshot in place of its keys. It comes before routing and authentication, so it covers
 * every protocol. Most recoveries are short, so a request waits briefly before it is refused. Owned
 * by one loop.
 */
public final class RecoveryGate {
  private static final long WAIT_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

  /** A new cluster waits up to 10 s for a founder before it takes a level. */
  private static final long SETUP_WAIT_NANOS_MAX = TimeUnit.SECONDS.toNanos(15);

  private static final long POLL_MILLIS = 10;

  /** These tell an operator why a migration waits. The node has its permissions by then. */
  private static final Set<String> STATUS_PATHS = Set.of("/v1/cluster", "/v1/diagnostics");

  private final HttpLoop loop;
  private final ServerContext parts;
  private final Predicate<String> showsNoData;
  private final Predicate<Exchange> needsNoKeys;
  private final Function<String, @Nullable ErrorFormat> errorFormats;

  /** The limits on connections and streams bound this list. */
  private List<Waiting> waiting = new ArrayList<>();

  private record Waiting(
      Exchange exchange, long sinceNanos, long patienceNanos, BooleanSupplier then) {}

  /**
   * Creates the gate of {@code loop}.
   *
   * @param showsNoData accepts the paths that are served during the recovery too
   * @param needsNoKeys accepts the further requests that are served during a load
   * @param errorFormats returns the error format of a path; null for Lockstep's own format
   */
  public RecoveryGate(
      HttpLoop loop,
      ServerContext parts,
      Predicate<String> showsNoData,
      Predicate<Exchange> needsNoKeys,
      Function<String, @Nullable ErrorFormat> errorFormats) {
    this.loop = loop;
    this.parts = parts;
    this.showsNoData = showsNoData;
    this.needsNoKeys = needsNoKeys;
    this.errorFormats = errorFormats;
  }

  boolean blocks(Exchange exchange) {
    return blocks(exchange, parts.recovery());
  }

  private boolean blocks(Exchange exchange, RecoveryStatus status) {
    if (status == RecoveryStatus.MIGRATING && STATUS_PATHS.contains(exchange.target().path())) {
      return false;
    }
    boolean lacksState =
        !status.isDone() || (parts.nodeInfo().isLoading() && !needsNoKeys.test(exchange));
    return lacksState && !showsNoData.test(exchange.target().path());
  }

  /**
   * Runs {@code then} after the recovery, or refuses the request. Call this before the body is
   * read.
   *
   * @param then returns true if it delays the request further, and will resume its body itself
   */
  void delay(Exchange exchange, BooleanSupplier then) {
    long now = parts.nodeInfo().nanoTime();
    exchange.channel().pause();
    add(new Waiting(exchange, now, (exchange.deadlineNanos(0) - now) / 2, then));
  }

  private void add(Waiting request) {
    if (waiting.isEmpty()) {
      loop.context().owner().setTimer(POLL_MILLIS, _ -> poll());
    }
    waiting.add(request);
  }

  private void poll() {
    List<Waiting> requests = waiting;
    waiting = new ArrayList<>();
    long now = parts.nodeInfo().nanoTime();
    RecoveryStatus status = parts.recovery();
    long waitNanosMax = status == RecoveryStatus.SETTING_UP ? SETUP_WAIT_NANOS_MAX : WAIT_NANOS_MAX;
    for (Waiting request : requests) {
      boolean isLate =
          now - request.sinceNanos() >= Math.min(waitNanosMax, request.patienceNanos());
      Exchange exchange = request.exchange();
      if (!blocks(exchange, status) || isLate || exchange.isOver()) {
        loop.later(() -> finish(request, status));
      } else {
        add(request);
      }
    }
  }

  private void finish(Waiting request, RecoveryStatus status) {
    Exchange exchange = request.exchange();
    AtomicBoolean delayed = new AtomicBoolean();
    if (!exchange.isOver()) {
      exchange.run(
          blocks(exchange, status)
              ? () -> refuse(exchange, status)
              : () -> delayed.set(request.then().getAsBoolean()));
    }
    if (!delayed.get()) {
      exchange.channel().resume();
    }
  }

  private void refuse(Exchange exchange, RecoveryStatus status) {
    ErrorFormat format = errorFormats.apply(exchange.target().path());
    if (format != null) {
      exchange.response().errorsAs(format);
    }
    if (!status.isDone()) {
      exchange.problem(RecoveryProblem.of(status));
    } else if (RequestDispatcher.wantsEvents(exchange)) {
      exchange.channel().cut();
    } else {
      exchange.problem(RecoveryProblem.loading());
    }
  }
}
