package io.lockstep.client.internal;

import io.lockstep.client.Condition;
import io.lockstep.client.Consistency;
import io.lockstep.client.Json;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A query parameter or header that a user passes as an option, a condition or a consistency. */
public final class RequestOption implements Condition, Consistency {
  private static final String CONTENT_TYPE = "Content-Type";

  private final boolean header;
  private final String name;
  private final Object value;
  private final Map<Guard, LeaseTimer> guardedGrants;

  private RequestOption(boolean header, String name, Object value) {
    this(header, name, value, Map.of());
  }

  private RequestOption(
      boolean header, String name, Object value, Map<Guard, LeaseTimer> guardedGrants) {
    this.guardedGrants = guardedGrants;
    this.header = header;
    this.name = name;
    this.value = value;
  }

  /** Returns a query parameter. */
  public static RequestOption parameter(String name, Object value) {
    return new RequestOption(false, name, Objects.requireNonNull(value, name));
  }

  /** Returns a header. */
  public static RequestOption header(String name, String value) {
    return new RequestOption(true, name, value);
  }

  /** Returns a guard. The timer, if there is one, learns of its refusal. */
  static RequestOption guard(Guard guard, @Nullable LeaseTimer timer) {
    return new RequestOption(
        true, Guard.HEADER, guard.headerValue(), timer == null ? Map.of() : Map.of(guard, timer));
  }

  /** Returns the media type of a value. */
  public static RequestOption contentType(String type) {
    if (type.isBlank() || !type.chars().allMatch(c -> c >= ' ' && c <= '~')) {
      throw new IllegalArgumentException(
          "A content type needs printable ASCII characters, such as application/json.");
    }
    return header(CONTENT_TYPE, type);
  }

  /** Adds options to a request. */
  public static Request addAll(Request request, Object[] options) {
    for (Object option : options) {
      of(option).addTo(request);
    }
    return request;
  }

  static RequestOption of(Object option) {
    if (option instanceof RequestOption own) {
      return own;
    }
    throw new IllegalArgumentException(
        "Create options with the static methods of PutOption, Condition and Consistency.");
  }

  /** Returns whether this is a condition on a grant. */
  boolean isGuard() {
    return name.equals(Guard.HEADER);
  }

  Request addTo(Request request) {
    request.guardedGrants.putAll(guardedGrants);
    return header ? request.header(name, value.toString()) : request.query(name, value);
  }

  /** Adds this option to a put in a transaction. */
  void addTo(Json step) {
    if (name.regionMatches(/* ignoreCase= */ true, 0, "if", 0, "if".length())) {
      throw new IllegalArgumentException(
          "A step cannot have a condition. Pass a Comparison to Transaction.when.");
    }
    step.put(name.equals(CONTENT_TYPE) ? "content_type" : name, value);
  }

  @Override
  public String toString() {
    return name + (header ? ": " : "=") + value;
  }
}
