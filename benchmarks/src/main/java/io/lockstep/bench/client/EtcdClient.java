package io.lockstep.bench.client;

import io.lockstep.bench.client.RequestGenerator.Kind;
import io.vertx.core.Future;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A client of etcd's JSON gateway. */
public final class EtcdClient implements ClusterClient {
  /** The lease of a client outlasts its work, so that its locks need no renewals. */
  static final int LEASE_SECONDS = 3_600;

  private static final String WATCHED = base64("bench/watched");

  private final HttpCalls calls;
  private final RequestGenerator puts;
  private final RequestGenerator gets;
  private final RequestGenerator staleGets;
  private final String filler;
  private @Nullable Future<String> lease;
  private long lastId;

  public EtcdClient(HttpCalls calls, int valueBytes, long seed) {
    this.calls = calls;
    this.puts = new RequestGenerator(Kind.ETCD_PUT, KEYS, valueBytes, seed, "");
    this.gets = new RequestGenerator(Kind.ETCD_GET, KEYS, valueBytes, seed, "");
    this.staleGets = new RequestGenerator(Kind.ETCD_STALE_GET, KEYS, valueBytes, seed, "");
    this.filler = base64("x".repeat(valueBytes));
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

  private Future<String> lease() {
    Future<String> known = lease;
    if (known == null) {
      known =
          calls
              .send("POST", "/v3/lease/grant", "{\"TTL\":" + LEASE_SECONDS + "}")
              .map(granted -> granted.json().path("ID").asText());
      lease = known;
    }
    return known;
  }

  @Override
  public Future<Void> lock(String name) {
    return lease()
        .compose(id ->
            calls.send(
                "POST",
                "/v3/lock/lock",
                "{\"name\":\"" + base64(name) + "\",\"lease\":\"" + id + "\"}"))
        .compose(held -> {
          String key = held.json().path("key").asText();
          return calls.send("POST", "/v3/lock/unlock", "{\"key\":\"" + key + "\"}");
        })
        .mapEmpty();
  }

  /**
   * Increments a counter by compare-and-swap. Its version equals its value, and a failed attempt
   * also reads it, so each attempt is one request.
   */
  @Override
  public Future<Void> nextId() {
    String txn =
        """
        {"compare":[{"key":"%1$s","target":"VERSION","version":%2$s}],
         "success":[{"request_put":{"key":"%1$s","value":"%3$s"}}],
         "failure":[{"request_range":{"key":"%1$s"}}]}\
        """
            .formatted(base64("bench/ids"), lastId, base64("" + (lastId + 1)));
    return calls
        .send("POST", "/v3/kv/txn", txn)
        .map(RawResponse::json)
        .compose(result -> {
          if (result.path("succeeded").asBoolean()) {
            lastId++;
            return Future.succeededFuture();
          }
          lastId = result.at("/responses/0/response_range/kvs/0/version").asLong();
          return nextId();
        });
  }

  @Override
  public Future<Void> renew() {
    return lease()
        .compose(id -> calls.send("POST", "/v3/lease/keepalive", "{\"ID\":\"" + id + "\"}"))
        .mapEmpty();
  }

  @Override
  public Future<Void> publish(String value) {
    String put = "{\"key\":\"" + WATCHED + "\",\"value\":\"" + base64(value) + "\"}";
    return calls.send("POST", "/v3/kv/put", put).mapEmpty();
  }

  @Override
  public Future<Void> watch(Consumer<String> values, Consumer<String> ended) {
    return calls.stream(
        "POST",
        "/v3/watch",
        "{\"create_request\":{\"key\":\"" + WATCHED + "\"}}",
        new FieldReader(
            "value",
            value ->
                values.accept(
                    new String(Base64.getDecoder().decode(value), StandardCharsets.US_ASCII))),
        ended);
  }

  @Override
  public Future<Void> fill(int first) {
    StringBuilder puts = new StringBuilder("{\"success\":[");
    for (int key = first; key < first + FILLED_AT_ONCE; key++) {
      puts.append(key == first ? "" : ",")
          .append("{\"request_put\":{\"key\":\"")
          .append(base64("bench/" + key))
          .append("\",\"value\":\"")
          .append(filler)
          .append("\"}}");
    }
    return calls.send("POST", "/v3/kv/txn", puts.append("]}").toString()).mapEmpty();
  }

  @Override
  public void close() {
    calls.close();
  }

  public static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.US_ASCII));
  }
}
