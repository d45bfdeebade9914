package io.lockstep.frontend.dispatch;

import io.lockstep.frontend.server.Connection;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * The connections that a loop accepted above a connection limit. Each gets one response. The loop
 * keeps at most {@link #MAX} of them. When it has that many, it closes the oldest, whose client has
 * had the most time to send a request.
 */
final class ExtraConnections {
  static final int MAX = 256;

  private final Set<Connection> open = new LinkedHashSet<>();

  void add(Connection connection) {
    if (open.size() == MAX) {
      Connection oldest = open.iterator().next();
      open.remove(oldest);
      oldest.socket().abort();
    }
    open.add(connection);
  }

  void remove(Connection connection) {
    open.remove(connection);
  }
}
