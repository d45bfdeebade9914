package io.lockstep.client.internal;

import io.lockstep.client.LockstepException;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Finds the route to a certain node. A failed probe moves no call to another route. */
final class RouteSearch {
  private static final long PROBE_TIMEOUT = Duration.ofSeconds(1).toNanos();

  private RouteSearch() {}

  /** Returns the first route whose response to a probe is the wanted one, or null. */
  static @Nullable Route first(Api api, List<Route> routes, Predicate<ResponseStream> wanted) {
    try {
      for (Route route : routes) {
        if (!api.isClosed() && probe(api, route, wanted)) {
          return route.updated();
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return null;
  }

  private static boolean probe(Api api, Route route, Predicate<ResponseStream> wanted)
      throws InterruptedException {
    long end = System.nanoTime() + PROBE_TIMEOUT;
    Attempt attempt = new Attempt(api, route, PROBE_TIMEOUT, () -> end - System.nanoTime());
    try (ResponseStream response =
        attempt.send(
            Request.get("/livez"),
            new LinkedHashMap<>(),
            api.credentials.get(() -> end - System.nanoTime()))) {
      response.readAll();
      return wanted.test(response);
    } catch (IOException | LockstepException e) {
      return false; // The search goes on with the next route.
    }
  }
}
