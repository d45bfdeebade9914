package io.lockstep.client.internal;

import io.lockstep.client.ApiRequest;
import io.lockstep.client.IdGenerator;
import io.lockstep.client.Ids;
import io.lockstep.client.Json;
import io.lockstep.client.LockstepException;
import io.lockstep.client.SequenceInfo;
import io.lockstep.client.SnowflakeGenerator;
import io.lockstep.client.SnowflakeLayout;
import io.lockstep.client.WorkerId;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Sends the requests for sequences and pools of worker ids. */
record IdClient(Api api, LeaseClient leases) implements Ids {
  @Override
  public Range next(String sequence, int count) {
    // A retry without a key only leaves a gap, whereas a key costs a log entry for each call.
    Request request =
        Request.post("/v1/ids/" + Request.escape(sequence) + ":next")
            .query("count", count)
            .retry(ApiRequest.Retry.REPEATABLE)
            .batchable();
    Json json = api.call(request).json();
    return new Range(Long.parseLong(json.text("first")), Long.parseLong(json.text("last")));
  }

  @Override
  public SnowflakeGenerator snowflake(String pool, SnowflakeLayout layout, Duration ttl) {
    Objects.requireNonNull(pool, "pool");
    if (ttl.compareTo(LeasedSnowflakes.TTL_MAX) > 0) {
      throw new IllegalArgumentException("The ttl is too long. Give at most 30 s.");
    }
    return new LeasedSnowflakes(
        layout,
        api.settings().clock(),
        api.settings().timeout(),
        () -> leaseForGenerator(pool, layout, ttl));
  }

  private LeasedSnowflakes.Worker leaseForGenerator(
      String pool, SnowflakeLayout layout, Duration ttl) {
    Response response = requestWithLayout(pool, layout, ttl);
    String cluster = response.head.clusterId;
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
  public SequenceInfo set(String sequence, long next) {
    return change(sequence, bounds(next));
  }

  @Override
  public SequenceInfo set(String sequence, long next, long max) {
    return change(sequence, bounds(next, max));
  }

  @Override
  public SequenceInfo force(String sequence, long next) {
    return change(sequence, bounds(next).put("force", true));
  }

  @Override
  public SequenceInfo force(String sequence, long next, long max) {
    return change(sequence, bounds(next, max).put("force", true));
  }

  private static Json bounds(long next) {
    return Json.object().put("next", Long.toString(next));
  }

  private static Json bounds(long next, long max) {
    return bounds(next).put("max", Long.toString(max));
  }

  @Override
  public SequenceInfo setMax(String sequence, long max) {
    return change(sequence, Json.object().put("max", Long.toString(max)));
  }

  private SequenceInfo change(String sequence, Json body) {
    Request request = Request.post("/v1/ids/" + Request.escape(sequence) + ":set").body(body);
    return Listings.sequence(api.call(request).json());
  }

  @Override
  public Optional<SequenceInfo> sequence(String name) {
    try {
      Request request = Request.get("/v1/ids/" + Request.escape(name));
      return Optional.of(Listings.sequence(api.call(request).json()));
    } catch (LockstepException e) {
      if (!e.code().equals("name-not-found")) {
        throw e;
      }
      return Optional.empty();
    }
  }

  @Override
  public Stream<SequenceInfo> sequences(String prefix) {
    Objects.requireNonNull(prefix, "prefix");
    return Listings.items(api, () -> Request.get("/v1/ids").query("prefix", prefix), "items")
        .map(Listings::sequence);
  }

  @Override
  public WorkerId leaseWorkerId(String pool, int bits, Duration ttl) {
    Response response = requestWorkerId(pool, wanted(bits, ttl));
    WorkerIdLease lease = new WorkerIdLease(leases, response);
    return new WorkerId((int) response.json().number("id"), lease.minTimestampMillis, lease);
  }

  private Response requestWithLayout(String pool, SnowflakeLayout layout, Duration ttl) {
    Json body =
        wanted(layout.workerBits(), ttl)
            .put("epoch_ms", layout.epoch().toEpochMilli())
            .put("counter_bits", layout.counterBits());
    try {
      return requestWorkerId(pool, body);
    } catch (LockstepException e) {
      if (!e.code().equals("unknown-field")) {
        throw e;
      }
      // Nodes of 0.10.0 store no layout.
      return requestWorkerId(pool, wanted(layout.workerBits(), ttl));
    }
  }

  private static Json wanted(int bits, Duration ttl) {
    return Json.object().put("bits", bits).put("ttl", ttl);
  }

  private Response requestWorkerId(String pool, Json body) {
    leases.reserve();
    return api.call(
        Request.post("/v1/worker-ids/" + Request.escape(pool) + ":lease")
            .body(body)
            .undoIfUnknown(
                "A worker id of '" + pool + "'",
                late -> LeaseClient.deletion(late.json().text("lease"))));
  }
}
