package io.lockstep.client;

import io.lockstep.client.internal.Request;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A request for {@link HttpApi}, and the rule for its retries. The setters change this object, so
 * do not call them during a call. An invalid path or header causes an IllegalArgumentException. Do
 * not implement this interface.
 *
 * <pre>{@code ApiRequest.get("/v1/locks/" + ApiRequest.escape(name)).query("history", true)}</pre>
 */
public interface ApiRequest {
  /** Says how the client may repeat a request whose response it did not get. */
  enum Retry {
    /** The request changes nothing. This is the default for GET. */
    READ,
    /**
     * The request gets an {@code Idempotency-Key}. This is the default for other methods. Choose
     * another rule if the route does not list that header, as those for members, users and quotas
     * do not.
     */
    KEYED,
    /** The request has no key, because a second application does no harm. */
    REPEATABLE,
    /** The request has no key, and is repeated only while it is certainly not applied. */
    AT_MOST_ONCE,
    /** The request has no key, and gets one attempt. */
    NEVER
  }

  /** Returns a GET. The names in the path must be {@linkplain #escape escaped}. */
  static ApiRequest get(String path) {
    return Request.get(path);
  }

  /** Returns a POST. The names in the path must be {@linkplain #escape escaped}. */
  static ApiRequest post(String path) {
    return Request.post(path);
  }

  /** Returns a PUT. The names in the path must be {@linkplain #escape escaped}. */
  static ApiRequest put(String path) {
    return Request.put(path);
  }

  /** Returns a DELETE. The names in the path must be {@linkplain #escape escaped}. */
  static ApiRequest delete(String path) {
    return Request.delete(path);
  }

  /** Escapes a key or name for a path. */
  static String escape(String name) {
    return Request.escape(name);
  }

  /** Adds a query parameter. A byte array becomes base64, and null adds nothing. */
  ApiRequest query(String name, @Nullable Object value);

  /** Adds a header. A second value of the same name is appended after a comma. */
  ApiRequest header(String name, String value);

  /** Sets a JSON body. */
  ApiRequest body(Json json);

  /** Sets the bytes of the body. The caller must not change them afterwards. */
  ApiRequest body(byte[] bytes);

  /** Sets the rule for retries. */
  ApiRequest retry(Retry retry);

  /** Declares the {@code wait} in the body or query, so that the timeouts allow for it. */
  ApiRequest waits(Duration wait);

  /** Replaces the client's timeout for all attempts together. */
  ApiRequest timeout(Duration timeout);

  /** Sets the time for one attempt, which is by default a third of the timeout. */
  ApiRequest attemptTimeout(Duration timeout);

  /** Adds conditions to a write. */
  ApiRequest conditions(Condition... conditions);
}
