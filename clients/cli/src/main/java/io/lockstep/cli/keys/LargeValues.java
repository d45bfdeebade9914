package io.lockstep.cli.keys;

import io.lockstep.cli.common.CommandException;
import io.lockstep.cli.common.Failures;
import io.lockstep.cli.common.Input;
import io.lockstep.client.ApiRequest;
import io.lockstep.client.ApiRequest.Retry;
import io.lockstep.client.ApiResponse;
import io.lockstep.client.HttpApi;
import io.lockstep.client.Json;
import io.lockstep.client.LockstepException;
import java.util.List;

/** Writes the values that are too large for {@code /v1}. Only etcd's API accepts them. */
final class LargeValues {
  /** The largest value of a key. */
  static final int BYTES_MAX = 1536 * 1024;

  private LargeValues() {}

  static boolean isLarge(ImportEntry entry) {
    return entry.value().size() > Input.VALUE_BYTES_MAX;
  }

  static void put(HttpApi api, ImportEntry entry) {
    api.call(ApiRequest.post("/v3/kv/put").body(request(entry)).retry(Retry.REPEATABLE));
  }

  /**
   * Returns the new revision, or 0 if the key has another {@code modRevision}. A key that does not
   * exist has 0.
   */
  static long putIfUnchanged(HttpApi api, ImportEntry entry, long modRevision) {
    Json unchanged =
        Json.object()
            .put("key", entry.key().toArray())
            .put("target", "MOD")
            .put("mod_revision", modRevision);
    Json transaction =
        Json.object()
            .put("compare", List.of(unchanged))
            .put("success", List.of(Json.object().put("request_put", request(entry))));
    Json response =
        api.call(ApiRequest.post("/v3/kv/txn").body(transaction).retry(Retry.AT_MOST_ONCE)).json();
    return response.flag("succeeded") ? Long.parseLong(response.get("header").text("revision")) : 0;
  }

  /** As {@link Failures#of}, but also reads the errors of etcd's API. */
  static CommandException failure(LockstepException cause) {
    Json error = cause.response().map(LargeValues::jsonOrNull).orElse(Json.NULL);
    return error.get("code").isNumber()
        ? CommandException.refused(
            "cannot write a value above 512 KiB: "
                + error.text("message", "")
                + ". Check 'lockstep limits' and 'lockstep usage'")
        : Failures.of(cause);
  }

  private static Json jsonOrNull(ApiResponse response) {
    try {
      return Json.parse(response.body());
    } catch (IllegalArgumentException notJson) {
      return Json.NULL;
    }
  }

  private static Json request(ImportEntry entry) {
    return Json.object().put("key", entry.key().toArray()).put("value", entry.value().toArray());
  }
}
