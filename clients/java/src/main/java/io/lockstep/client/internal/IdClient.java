package io.lockstep.client.internal;

import io.lockstep.client.ApiRequest;
import io.lockstep.client.IdGenerator;
import io.lockstep.client.Ids;
import io.lockstep.client.Json;
import io.lockstep.client.SnowflakeGenerator;
import io.lockstep.client.SnowflakeLayout;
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
  public SnowflakeGenerator snowflake(String pool, SnowflakeLayout layout, Duration ttl) {
    if (ttl.compareTo(LeasedSnowflakes.TTL_MAX) > 0) {
      throw new IllegalArgumentException("The ttl is too long. Give at most 30 s.");
    }
    return new LeasedSnowflakes(
        layout,
        api.settings().clock(),
        api.settings().timeout(),
        () -> leaseForGenerator(pool, layout.workerBits(), ttl));
  }

  private LeasedSnowflakes.Worker leaseForGenerator(String pool, int bits, Duration ttl) {
    Response response = requestWorkerId(pool, bits, ttl);
    String cluster = KnownCluster.idOf(response.head);
    WorkerIdLease lease = new WorkerIdLease(leases, response);
    return new LeasedSnowflakes.Worker(
        (int) response.json().number("id"),
        lease.minTimestampMillis,
        lease.timer,
        () -> !cluster.equals(api.cluster.id()),
        lease::close);
  }

  @Override
  public IdGenerator generator(String sequence, int blockSize) {
    return new BlockGenerator(api, sequence, blockSize);
  }

  @Override
  public WorkerId leaseWorkerId(String pool, int bits, Duration ttl) {
    Response response = requestWorkerId(pool, bits, ttl);
    WorkerIdLease lease = new WorkerIdLease(leases, response);
    return new WorkerId((int) response.json().number("id"), lease.minTimestampMillis, lease);
  }

  private Response requestWorkerId(String pool, int bits, Duration ttl) {
    leases.reserve();
    return api.call(
        Request.post("/v1/worker-ids/" + Request.escape(pool) + ":lease")
            .body(Json.object().put("bits", bits).put("ttl", ttl))
            .undoIfUnknown(
                "A worker id of '" + pool + "'",
                late -> LeaseClient.deletion(late.json().text("lease"))));
  }
}
