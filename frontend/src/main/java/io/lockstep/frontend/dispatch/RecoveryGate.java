package io.lockstep.frontend.dispatch;

import io.lockstep.frontend.request.RecoveryProblem;
import io.lockstep.frontend.server.AccessControl;
import io.lockstep.frontend.server.ErrorFormat;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.frontend.server.HttpLoop;
import io.lockstep.frontend.server.ServerContext;
import io.lockstep.frontend.tls.ClientIdentity;
import io.lockstep.raft.RecoveryStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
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

  /** These tell an operator why a migration waits, or to which cluster a node belongs. */
  public static final Set<String> STATUS_PATHS =
      Set.of("/v1/cluster", "/v1/findings", "/v1/diagnostics");

  private final HttpLoop loop;
  private final ServerContext parts;
  private final Predicate<String> showsNoData;
  private final Predicate<Exchange> needsNoKeys;
  private final Function<String, @Nullable ErrorFormat> errorFormats;

  /** The limits on connections and streams bound this list. */
  private List<Waiting> waiting = new ArrayList<>();

  private record Waiting(Exchange exchange, long sinceNanos, long patienceNanos, Runnable then) {}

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
    boolean hasPermissions =
        status == RecoveryStatus.MIGRATING || status == RecoveryStatus.REPLACED;
    if (hasPermissions && STATUS_PATHS.contains(exchange.target().path())) {
      return false;
    }
    boolean lacksState =
        !status.isDone() || (parts.nodeInfo().isLoading() && !needsNoKeys.test(exchange));
    return lacksState && !showsNoData.test(exchange.target().path());
  }

  /**
   * Runs {@code then} after the recovery, or refuses the request. Call this before the body is
   * read.
   */
  void delay(Exchange exchange, Runnable then) {
    long now = parts.nodeInfo().nanoTime();
    add(new Waiting(exchange, now, (exchange.deadlineNanos(0) - now) / 2, then));
    exchange.pauseBody();
  }

  /**
   * For a client that the present state does not admit: runs {@code then} when no newer state can
   * admit it, or responds with an error that clients retry. Call this before the body is read.
   */
  void whenUsersAreKnown(Exchange exchange, Runnable then) {
    useErrorFormat(exchange);
    AccessControl access = parts.access();
    RecoveryStatus status = parts.recovery();
    if (access == null) {
      exchange.closeAfterAnswer(); // The server of a starting node can stop at any moment.
      exchange.problem(RecoveryProblem.credentialsUnchecked());
    } else if (!status.isDone()) {
      refuse(exchange, status);
    } else if (dependsOnNewerState(exchange, access)) {
      access.whenCurrentBeforeBody(exchange, then);
    } else {
      then.run();
    }
  }

  /**
   * A token may be newer than the state of any follower. A client without a certificate passes once
   * permissions are enforced, which may have begun while this node was down.
   */
  private boolean dependsOnNewerState(Exchange exchange, AccessControl access) {
    return exchange.identity().authorization() != null
        || parts.tls() != null
            && exchange.client() instanceof ClientIdentity.Anonymous
            && !access.isConfirmed();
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
    if (!exchange.isOver()) {
      exchange.run(blocks(exchange, status) ? () -> refuse(exchange, status) : request.then());
    }
    exchange.resumeBody();
  }

  private void refuse(Exchange exchange, RecoveryStatus status) {
    useErrorFormat(exchange);
    if (RequestDispatcher.wantsEvents(exchange)) {
      exchange.channel().cut();
    } else {
      exchange.problem(status.isDone() ? RecoveryProblem.loading() : RecoveryProblem.of(status));
    }
  }

  private void useErrorFormat(Exchange exchange) {
    ErrorFormat format = errorFormats.apply(exchange.target().path());
    if (format != null) {
      exchange.response().errorsAs(format);
    }
  }
}
