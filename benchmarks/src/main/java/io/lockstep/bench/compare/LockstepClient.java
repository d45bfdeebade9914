package io.lockstep.bench.compare;

import io.lockstep.bench.RequestGenerator;
import io.lockstep.bench.RequestGenerator.Kind;
import io.vertx.core.Future;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A client of Lockstep's own API. */
final class LockstepClient implements ClusterClient {
  private static final String WATCHED = "bench/watched";

  private final HttpCalls calls;
  private final EtcdClient etcd;
  private final RequestGenerator puts;
  private final RequestGenerator gets;
  private @Nullable Future<String> lease;

  LockstepClient(HttpCalls calls, int valueBytes, long seed, int keys, String token) {
    this.calls = calls;
    this.etcd = new EtcdClient(calls, valueBytes, seed);
    this.puts = new RequestGenerator(Kind.PUT, keys, valueBytes, 1, seed, token);
    this.gets = new RequestGenerator(Kind.GET, keys, valueBytes, 1, seed, token);
  }

  @Override
  public Future<Void> put() {
    return calls.send(puts.next("localhost")).mapEmpty();
  }

  @Override
  public Future<Void> get() {
    return calls.send(gets.next("localhost")).mapEmpty();
  }

  @Override
  public Future<Void> lock(String name) {
    String path = "/v1/locks/" + name;
    return calls
        .send("POST", path + ":acquire", "{\"ttl\":\"60s\",\"wait\":\"60s\"}")
        .compose(
            grant -> {
              long token = grant.json().path("token").asLong();
              return calls.send("POST", path + ":release", "{\"token\":" + token + "}");
            })
        .mapEmpty();
  }

  @Override
  public Future<Void> renew() {
    Future<String> known = lease;
    if (known == null) {
      known =
          calls
              .send("POST", "/v1/leases", "{\"ttl\":\"60s\"}")
              .map(created -> created.json().path("id").asText());
      lease = known;
    }
    return known.compose(id -> calls.send("POST", "/v1/leases/" + id + ":renew", "")).mapEmpty();
  }

  @Override
  public Future<Void> publish(String value) {
    return calls.send("PUT", "/v1/kv/" + WATCHED, value).mapEmpty();
  }

  @Override
  public Future<Void> watch(Consumer<String> values) {
    return calls.stream("GET", "/v1/watch/" + WATCHED, "", "value", values);
  }

  /** Lockstep's transactions have the same limits by either API. */
  @Override
  public Future<Void> fill(int first) {
    return etcd.fill(first);
  }

  @Override
  public void close() {
    calls.close();
  }
}
