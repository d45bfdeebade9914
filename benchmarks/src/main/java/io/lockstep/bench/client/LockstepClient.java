package io.lockstep.bench.client;

import io.lockstep.bench.client.RequestGenerator.Kind;
import io.vertx.core.Future;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A client of Lockstep's own API. */
public final class LockstepClient implements ClusterClient {
  public static final int LEASES_PER_REQUEST = 50;

  private static final String WATCHED = "bench/watched";

  private final HttpCalls calls;
  private final EtcdClient etcd;
  private final RequestGenerator puts;
  private final RequestGenerator gets;
  private final RequestGenerator staleGets;
  private final List<String> leases = new ArrayList<>();
  private @Nullable Future<String> lockLease;

  public LockstepClient(HttpCalls calls, int valueBytes, long seed, int keys, String token) {
    this.calls = calls;
    this.etcd = new EtcdClient(calls, valueBytes, seed);
    this.puts = new RequestGenerator(Kind.PUT, keys, valueBytes, seed, token);
    this.gets = new RequestGenerator(Kind.GET, keys, valueBytes, seed, token);
    this.staleGets = new RequestGenerator(Kind.STALE_GET, keys, valueBytes, seed, token);
  }

  @Override
  public Future<Void> put() {
    return calls.send(puts.next()).mapEmpty();
  }

  @Override
  public Future<Void> get() {
    return calls.send(gets.next()).mapEmpty();
  }

  @Override
  public Future<Void> staleGet() {
    return calls.send(staleGets.next()).mapEmpty();
  }

  @Override
  public Future<Void> lock(String name) {
    return lock(name, "\"ttl\":\"60s\"");
  }

  @Override
  public Future<Void> lockWithLease(String name) {
    Future<String> lease = lockLease;
    if (lease == null) {
      lease = createLease(EtcdClient.LEASE_SECONDS);
      lockLease = lease;
    }
    return lease.compose(id -> lock(name, "\"lease\":\"" + id + "\""));
  }

  private Future<Void> lock(String name, String leaseField) {
    String path = "/v1/locks/" + name;
    return calls
        .send("POST", path + ":acquire", "{" + leaseField + ",\"wait\":\"60s\"}")
        .compose(grant -> {
          long token = grant.json().path("token").asLong();
          return calls.send("POST", path + ":release", "{\"token\":" + token + "}");
        })
        .mapEmpty();
  }

  @Override
  public Future<Void> lockAsEtcd(String name) {
    return etcd.lock(name);
  }

  @Override
  public Future<Void> nextId() {
    return calls.send("POST", "/v1/ids/bench:next", "").mapEmpty();
  }

  @Override
  public Future<Void> renew() {
    return createLeases(1)
        .compose(ignored -> calls.send("POST", "/v1/leases/" + leases.getFirst() + ":renew", ""))
        .mapEmpty();
  }

  /** The status is 200 also if some leases were not renewed, so their results are counted. */
  @Override
  public Future<Void> renewInBulk() {
    return createLeases(LEASES_PER_REQUEST)
        .map(ignored -> "{\"ids\":[\"" + String.join("\",\"", leases) + "\"]}")
        .compose(ids -> calls.send("POST", "/v1/leases:renew", ids))
        .compose(answer ->
            answer.json().findValues("expires_in_ms").size() == leases.size()
                ? Future.succeededFuture()
                : Future.failedFuture(new IOException("not all renewed: " + answer.body())));
  }

  /** Creates leases until the client has {@code count}. */
  private Future<Void> createLeases(int count) {
    if (leases.size() >= count) {
      return Future.succeededFuture();
    }
    return createLease(60).map(leases::add).compose(added -> createLeases(count));
  }

  private Future<String> createLease(int seconds) {
    return calls
        .send("POST", "/v1/leases", "{\"ttl\":\"" + seconds + "s\"}")
        .map(created -> created.json().path("id").asText());
  }

  @Override
  public Future<Void> publish(String value) {
    return calls.send("PUT", "/v1/kv/" + WATCHED, value).mapEmpty();
  }

  @Override
  public Future<Void> watch(Consumer<String> values, Consumer<String> ended) {
    return calls.stream("GET", "/v1/watch/" + WATCHED, "", new FieldReader("value", values), ended);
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
