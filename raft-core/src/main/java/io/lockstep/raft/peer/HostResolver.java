package io.lockstep.raft.peer;

import io.netty.util.NetUtil;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.WorkerExecutor;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Resolves host names with the resolver of the operating system. A lookup can take many seconds if
 * no name server answers, so it runs on a worker thread. If a lookup fails or takes too long, the
 * result is the last known addresses of the host. Owned by the event loop.
 */
final class HostResolver {
  private static final int THREADS = 8;

  private final Vertx vertx;
  private final Lookup lookup;
  private final long timeoutMillis;
  private final PeerLogger log;
  private final WorkerExecutor threads;
  private final SortedMap<String, Future<List<InetAddress>>> pendingLookups = new TreeMap<>();
  private final SortedMap<String, List<InetAddress>> lastKnown = new TreeMap<>();

  /** The resolver of the operating system. */
  @FunctionalInterface
  interface Lookup {
    /** Returns at least one address. Blocks until the resolver answers. */
    InetAddress[] addresses(String name) throws UnknownHostException;
  }

  /**
   * Creates a resolver that waits {@code timeoutMillis} for a lookup before it falls back to the
   * last known addresses.
   */
  HostResolver(Vertx vertx, Lookup lookup, long timeoutMillis, PeerLogger log) {
    this.vertx = vertx;
    this.lookup = lookup;
    this.timeoutMillis = timeoutMillis;
    this.log = log;
    this.threads = vertx.createSharedWorkerExecutor("lockstep-names", THREADS);
  }

  /**
   * All addresses of {@code host}, which is a name or an IP address. The future fails if the lookup
   * fails and no earlier one has succeeded.
   */
  Future<List<InetAddress>> addresses(String host) {
    InetAddress literal = NetUtil.createInetAddressFromIpAddressString(host);
    if (literal != null) {
      return Future.succeededFuture(List.of(literal));
    }
    Future<List<InetAddress>> current = pendingLookups.get(host);
    if (current == null) {
      current = lookUp(host);
    }
    List<InetAddress> known = lastKnown.get(host);
    if (known == null) {
      return current;
    }
    Promise<List<InetAddress>> inTime = Promise.promise();
    long timer = vertx.setTimer(timeoutMillis, id -> inTime.tryComplete(known));
    current.onComplete(found -> {
      vertx.cancelTimer(timer);
      inTime.tryComplete(found.succeeded() ? found.result() : known);
    });
    return inTime.future();
  }

  private Future<List<InetAddress>> lookUp(String host) {
    Promise<List<InetAddress>> answer = Promise.promise();
    pendingLookups.put(host, answer.future());
    threads
        .executeBlocking(() -> List.of(lookup.addresses(host)), false)
        .onComplete(found -> {
          pendingLookups.remove(host);
          if (found.succeeded()) {
            lastKnown.put(host, found.result());
            answer.complete(found.result());
          } else {
            String why = "cannot resolve " + host + ": " + cause(host, found.cause());
            log.unresolved(host, why, lastKnown.get(host));
            answer.fail(new UnknownHostException(why));
          }
        });
    return answer.future();
  }

  /** Returns the message of {@code failure} without the leading host name that the JDK adds. */
  private static String cause(String host, Throwable failure) {
    String message = String.valueOf(failure.getMessage());
    String prefix = host + ": ";
    return message.startsWith(prefix)
        ? message.substring(prefix.length())
        : message.equals(host) ? "the name is unknown" : message;
  }

  Future<Void> close() {
    return threads.close();
  }
}
