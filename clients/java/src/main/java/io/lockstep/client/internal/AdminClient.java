package io.lockstep.client.internal;

import io.lockstep.client.AccessControl;
import io.lockstep.client.Admin;
import io.lockstep.client.ClusterLimit;
import io.lockstep.client.ClusterStatus;
import io.lockstep.client.ElectionInfo;
import io.lockstep.client.Json;
import io.lockstep.client.LeaseInfo;
import io.lockstep.client.LockInfo;
import io.lockstep.client.Lockstep;
import io.lockstep.client.Members;
import io.lockstep.client.Quotas;
import io.lockstep.client.ShardGroupHealth;
import io.lockstep.client.ShardGroupInfo;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** Sends the requests of {@link Admin}. */
record AdminClient(Api api, Lockstep client) implements Admin {
  private static final String LIMITS = "/v1/cluster/limits";
  private static final String MILLIS = "_ms";

  @Override
  public ClusterStatus status() {
    return client.status();
  }

  @Override
  public Members members() {
    return new MemberClient(api, client);
  }

  @Override
  public AccessControl access() {
    return new AccessClient(api);
  }

  @Override
  public Quotas quotas() {
    return client.quotas();
  }

  @Override
  public Map<ClusterLimit, Long> limits() {
    return readLimits(api.call(Request.get(LIMITS)).json());
  }

  @Override
  public Map<ClusterLimit, Long> setLimits(Map<ClusterLimit, Long> limits) {
    Json body = Json.object();
    for (Map.Entry<ClusterLimit, Long> limit : limits.entrySet()) {
      String field = Names.of(limit.getKey());
      long value = limit.getValue();
      if (field.endsWith(MILLIS)) {
        body.put(field.substring(0, field.length() - MILLIS.length()), Duration.ofMillis(value));
      } else {
        body.put(field, value);
      }
    }
    return readLimits(api.call(Request.post(LIMITS).body(body)).json());
  }

  private static Map<ClusterLimit, Long> readLimits(Json json) {
    Map<ClusterLimit, Long> limits = new EnumMap<>(ClusterLimit.class);
    for (ClusterLimit limit : ClusterLimit.values()) {
      limits.put(limit, json.number(Names.of(limit)));
    }
    return Collections.unmodifiableMap(limits);
  }

  @Override
  public long backup(Path file) throws IOException, InterruptedException {
    return Backups.save(api, file);
  }

  @Override
  public long backup(OutputStream out) throws IOException, InterruptedException {
    return Backups.download(api, out);
  }

  @Override
  public Stream<LockInfo> locks(String prefix) {
    return named("/v1/locks", prefix).map(Listings::lock);
  }

  @Override
  public Stream<ElectionInfo> elections(String prefix) {
    return named("/v1/elections", prefix).map(Listings::election);
  }

  @Override
  public Stream<ShardGroupInfo> shardGroups(String prefix) {
    return named("/v1/shards", prefix).map(ShardJson::summary);
  }

  @Override
  public Stream<ShardGroupHealth.Summary> shardGroupsWithProblems(String prefix) {
    return named("/v1/shards?problems", prefix).map(ShardJson::healthSummary);
  }

  private Stream<Json> named(String path, String prefix) {
    Objects.requireNonNull(prefix, "prefix");
    return Listings.items(api, () -> Request.get(path).query("prefix", prefix), "items");
  }

  @Override
  public Stream<LeaseInfo> leases() {
    return Listings.items(api, () -> Request.get("/v1/leases"), "leases").map(Listings::lease);
  }
}
