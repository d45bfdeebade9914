package io.lockstep.client.internal;

import io.lockstep.client.ApiRequest;
import io.lockstep.client.Ids;
import io.lockstep.client.Json;
import io.lockstep.client.WorkerId;
import java.time.Duration;

/** Sends the requests for sequences and pools of worker ids. */
record IdClient(Api api, LeaseClient leases) implements Ids {
  @Override
  public Range next(String sequence, int count) {
    // A retry without a key only leaves a gap, whereas a key costs a log entry for each call.
    Request request =
        Request.post("/v1/ids/" + Request.escape(sequence) + ":next")
            .query("count", count)
            .retry(ApiRequest.Retry.REPEATABLE);
    Json json = api.call(request).json();
    return new Range(Long.parseLong(json.text("first")), Long.parseLong(json.text("last")));
  }

  @Override
  public WorkerId leaseWorkerId(String pool, int bits, Duration ttl) {
    leases.reserve();
    Response response =
        api.call(
            Request.post("/v1/worker-ids/" + Request.escape(pool) + ":lease")
                .body(Json.object().put("bits", bits).put("ttl", ttl))
                .undoIfUnknown(
                    "A worker id of '" + pool + "'",
                    late -> LeaseClient.deletion(late.json().text("lease"))));
    Json json = response.json();
    return new WorkerId(
        (int) json.number("id"), json.number("min_timestamp_ms"), leases.adopt(response));
  }
}
