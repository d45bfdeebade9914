package io.lockstep.client.internal;

import io.lockstep.client.Admin;
import io.lockstep.client.ApiRequest;
import io.lockstep.client.Bytes;
import io.lockstep.client.ClientStatistics;
import io.lockstep.client.ClusterStatus;
import io.lockstep.client.ConnectionState;
import io.lockstep.client.Consistency;
import io.lockstep.client.Election;
import io.lockstep.client.Grant.Kind;
import io.lockstep.client.HttpApi;
import io.lockstep.client.Ids;
import io.lockstep.client.Json;
import io.lockstep.client.KeyValues;
import io.lockstep.client.Latch;
import io.lockstep.client.LockBuilder;
import io.lockstep.client.Lockstep;
import io.lockstep.client.Once;
import io.lockstep.client.PrefixCache;
import io.lockstep.client.Quotas;
import io.lockstep.client.Registration;
import io.lockstep.client.Schedule;
import io.lockstep.client.SemaphoreBuilder;
import io.lockstep.client.ShardGroup;
import io.lockstep.client.Subscription;
import io.lockstep.client.Watch;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The client behind {@link Lockstep}. */
public final class Client implements Lockstep {
  private final Api api;
  private final LeaseClient leases;
  private final GrantClient grants;
  private final WatchClient watches;
  private final ShardClient shards;
  private final ConnectionMonitor connection;

  /** Creates a client that has not connected yet. */
  public Client(Settings settings) {
    this.api = new Api(settings);
    this.leases = new LeaseClient(api);
    this.watches = new WatchClient(api);
    this.connection = new ConnectionMonitor(api);
    this.grants = new GrantClient(api, leases);
    this.shards = new ShardClient(grants, watches);
  }

  /** Returns the layer that sends requests. */
  public Api api() {
    return api;
  }

  @Override
  public HttpApi http() {
    return new HttpApiClient(api);
  }

  @Override
  public LockBuilder lock(String name, String... moreNames) {
    List<String> names = Stream.concat(Stream.of(name), Stream.of(moreNames)).distinct().toList();
    return new LockRequest(grants, grants.request(Kind.LOCK, names));
  }

  @Override
  public SemaphoreBuilder semaphore(String name, int limit) {
    GrantRequest request = grants.request(Kind.SEMAPHORE, List.of(name));
    return new SemaphoreRequest(grants, request.with("limit", limit));
  }

  @Override
  public Election election(String name) {
    return new Candidate(grants, watches, grants.request(Kind.ELECTION, List.of(name)));
  }

  @Override
  public Once once(String name, Duration every) {
    if (every.compareTo(Duration.ofSeconds(1)) < 0) {
      throw new IllegalArgumentException("The period is too short. Give at least 1 s.");
    }
    GrantRequest request =
        claim(name)
            .withIntent(intent ->
                every.compareTo(CallerIntent.EVERY_MAX) > 0
                    ? intent
                    : intent.withPeriodLength(every));
    return new OnceRequest(
        grants, request, () -> OnceRequest.periodAt(Instant.now(), every), false);
  }

  @Override
  public Once once(String name, Schedule schedule) {
    Objects.requireNonNull(schedule, "schedule");
    return new OnceRequest(grants, claim(name).withSchedule(schedule), null, false);
  }

  @Override
  public Once once(String name, String period) {
    return new OnceRequest(grants, claim(name), () -> period, true);
  }

  private GrantRequest claim(String name) {
    return GrantRequest.of(Kind.ONCE, List.of(name))
        .withIntent(intent -> intent.withOwner(grants.owner()));
  }

  @Override
  public ShardGroup shards(String group, int count) {
    return shards.group(group, count);
  }

  @Override
  public ShardGroup shards(String group) {
    return shards.group(group, null);
  }

  @Override
  public LeaseClient leases() {
    return leases;
  }

  @Override
  public KeyValues kv() {
    return new KeyClient(api, Consistency.linearizable());
  }

  @Override
  public Watch.Builder watch(Bytes key) {
    return watches.watch(key);
  }

  @Override
  public PrefixCache cache(Bytes prefix) throws InterruptedException {
    return watches.cache(prefix);
  }

  @Override
  public Registration register(String key, String value, Duration ttl) {
    return RegisteredKey.create(leases, kv(), key, value, ttl);
  }

  @Override
  public Subscription onConnectionChange(Consumer<ConnectionState> listener) {
    return connection.subscribe(Objects.requireNonNull(listener, "listener"));
  }

  @Override
  public Latch latch(String name) {
    return new NamedLatch(api, name);
  }

  @Override
  public Ids ids() {
    return new IdClient(api, leases);
  }

  @Override
  public Admin admin() {
    return new AdminClient(api, this);
  }

  @Override
  public Quotas quotas() {
    return new QuotaClient(api);
  }

  @Override
  public ClusterStatus status() {
    Response response = api.call(Request.get("/v1/cluster"));
    ClusterStatus status = new StatusResponse(response.json());
    if (status.leader().isEmpty()) {
      api.failOver(response.head, "it knows no leader");
    }
    return status;
  }

  @Override
  public ClientStatistics statistics() {
    return api.counters.read(leases.heldGrants());
  }

  @Override
  public void setLeaderZone(String zone) {
    Json body = Json.object().put("leader_zone", zone);
    api.call(Request.post("/v1/cluster:configure").body(body).retry(ApiRequest.Retry.REPEATABLE));
  }

  @Override
  public void close() {
    BooleanSupplier isUrgent = leases.urgency();
    CloseWait wait =
        new CloseWait(api.isClosed() ? Duration.ZERO : api.settings().timeout(), isUrgent);
    shards.close(wait);
    watches.close();
    api.stopCalls();
    leases.close();
    leases.work.await(wait, api.log);
    api.close(isUrgent);
  }
}
