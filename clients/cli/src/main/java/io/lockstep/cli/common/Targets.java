package io.lockstep.cli.common;

import io.lockstep.client.ApiRequest;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Builds the target of a request as text. */
public final class Targets {
  private Targets() {}

  /** Appends a query parameter. Null appends nothing. */
  public static String query(String target, String name, @Nullable Object value) {
    if (value == null) {
      return target;
    }
    String text = value instanceof Duration time ? time.toMillis() + "ms" : value.toString();
    return target + (target.contains("?") ? "&" : "?") + name + "=" + ApiRequest.escape(text);
  }
}
