package io.lockstep.cli.common;

import io.lockstep.client.ApiRequest;
import io.lockstep.client.Bytes;
import java.util.function.Function;

/** Creates the requests whose path ends with a key. */
public final class KeyRequests {
  private KeyRequests() {}

  /** A key that is not UTF-8 goes into the query. */
  public static ApiRequest of(Function<String, ApiRequest> method, String route, Bytes key) {
    return key.isText()
        ? method.apply(route + ApiRequest.escape(key.text()))
        : method.apply(route).query("key_b64", key.toArray());
  }
}
