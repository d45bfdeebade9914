package io.lockstep.frontend.server;

import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.frontend.request.Problem;

/** The format of errors in another API, such as that of etcd. */
public interface ErrorFormat {
  /** Writes the response body, and returns the HTTP status. */
  int write(JsonWriter json, Problem problem, boolean hasToken);
}
