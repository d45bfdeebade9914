package io.lockstep.client.internal;

import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** The order in which a client tries all addresses of all endpoints, and the route that it uses. */
final class Routes {
  private static final Duration ADDRESS_AGE_MIN = Duration.ofSeconds(1);

  private final List<Endpoint> endpoints = new ArrayList<>();
  private final AtomicReference<Route> current;
  private final AtomicBoolean lookedUp = new AtomicBoolean();
  private final Log log;

  /** The first failure since the current route last responded. */
  private final AtomicReference<@Nullable Failure> unreported = new AtomicReference<>();

  /** The route that responded last and so has an open connection. A failed renewal clears it. */
  private final AtomicReference<@Nullable Route> renewalRoute = new AtomicReference<>();

  private record Failure(Route route, String reason) {}

  Routes(Settings settings, Log log, Workers threads) {
    for (String url : settings.endpoints()) {
      endpoints.add(new Endpoint(url, settings.resolver(), log, threads));
    }
    this.current = new AtomicReference<>(new Route(endpoints.get(0), null));
    this.log = log;
  }

  Route current() {
    return current.get();
  }

  Route forRenewal() {
    Route known = renewalRoute.get();
    return known == null ? current() : known;
  }

  void setRenewalRoute(Route route) {
    renewalRoute.set(route);
  }

  void moveTo(Route route) {
    current.set(route);
    renewalRoute.set(route);
  }

  /** Returns a new list of the routes that follow this one. */
  List<Route> except(Route route) {
    List<Route> others = new ArrayList<>();
    Route next = route;
    for (int left = count() - 1; left > 0; left--) {
      next = after(next).updated();
      others.add(next);
    }
    return others;
  }

  void clearRenewalRoute(Route failed) {
    Route known = renewalRoute.get();
    if (known != null && known.updated().equals(failed.updated())) {
      renewalRoute.compareAndSet(known, null);
    }
  }

  /** Starts the first look-up of each endpoint, so that a later failover does not need the DNS. */
  void lookUpOnce() {
    if (!lookedUp.get() && lookedUp.compareAndSet(false, true)) {
      for (Endpoint endpoint : endpoints) {
        endpoint.refreshIfOlder(Duration.ZERO);
      }
    }
  }

  /** Returns the number of routes. An endpoint without a known address counts as one. */
  int count() {
    int count = 0;
    for (Endpoint endpoint : endpoints) {
      count += Math.max(1, endpoint.knownAddresses().size());
    }
    return count;
  }

  /** Returns the next route. The client moves there, unless another call has moved it already. */
  Route failOver(Route failed, String reason) {
    // The node may have a new address.
    failed.endpoint().refreshIfOlder(ADDRESS_AGE_MIN);
    Route next = after(failed);
    Route present = current.get();
    if (present.updated().equals(failed.updated()) && current.compareAndSet(present, next)) {
      unreported.compareAndSet(null, new Failure(failed, reason));
    }
    return next;
  }

  /** Logs a change of the route when the new one works, so that an outage causes one line. */
  void responded(Route route) {
    Failure failure = unreported.get();
    if (failure != null
        && current.get().updated().equals(route)
        && unreported.compareAndSet(failure, null)
        && !failure.route.updated().equals(route)) {
      log.info(
          "The client changed from "
              + failure.route
              + " ("
              + failure.reason
              + ") to "
              + route
              + ".");
    }
  }

  Route after(Route route) {
    List<InetAddress> known = route.endpoint().knownAddresses();
    int next = route.address() == null ? known.size() : known.indexOf(route.address()) + 1;
    if (next < known.size()) {
      return new Route(route.endpoint(), known.get(next));
    }
    int index = (endpoints.indexOf(route.endpoint()) + 1) % endpoints.size();
    return new Route(endpoints.get(index), null);
  }
}
