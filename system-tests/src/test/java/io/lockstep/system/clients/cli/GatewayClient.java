package io.lockstep.system.clients.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lockstep.client.Json;
import io.lockstep.client.internal.Api;
import io.lockstep.client.internal.Request;
import io.lockstep.client.internal.Settings;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;

/** Writes and reads keys and leases through the JSON gateway of etcd or of Lockstep. */
record GatewayClient(Api api) implements AutoCloseable {
  GatewayClient(String url) {
    this(
        new Api(
            Settings.builder()
                .endpoints(List.of(url))
                .timeout(Duration.ofMinutes(1))
                .build(Map.of())));
  }

  /** Also waits for a server that is starting. */
  Json call(String method, Json message) {
    return api.call(Request.post("/v3/" + method).body(message).retry(Request.Retry.REPEATABLE))
        .json();
  }

  void put(String key, String value, long lease) {
    call("kv/put", entry(key, value).put("lease", lease));
  }

  /** Writes each key with its name as the value, at one revision. */
  void putAll(List<String> keys) {
    Json puts = Json.array();
    keys.forEach(key -> puts.add(Json.object().put("request_put", entry(key, key))));
    call("kv/txn", Json.object().put("success", puts));
  }

  void delete(String prefix) {
    call("kv/deleterange", range(prefix));
  }

  long grant(long id, long ttl) {
    call("lease/grant", Json.object().put("ID", id).put("TTL", ttl));
    return id;
  }

  void renew(long lease) {
    call("lease/keepalive", Json.object().put("ID", lease));
  }

  /** Returns 0 for a lease that does not exist. */
  long grantedTtl(long lease) {
    return Long.parseLong(timeToLive(lease).text("grantedTTL", "0"));
  }

  long remainingTtl(long lease) {
    return Long.parseLong(timeToLive(lease).text("TTL", "0"));
  }

  private Json timeToLive(long lease) {
    return call("lease/timetolive", Json.object().put("ID", lease));
  }

  long revision() {
    Json response = call("kv/range", range("").put("count_only", true));
    return Long.parseLong(response.get("header").text("revision"));
  }

  List<Json> keys(String prefix) {
    return call("kv/range", range(prefix)).list("kvs");
  }

  /** The name, value and lease of each key. */
  List<List<String>> contents(String prefix) {
    return keys(prefix).stream()
        .map(kv -> List.of(kv.text("key"), kv.text("value", ""), kv.text("lease", "0")))
        .toList();
  }

  List<String> namesByCreation(String prefix) {
    Json request = range(prefix).put("sort_target", "CREATE").put("sort_order", "ASCEND");
    return call("kv/range", request).list("kvs").stream()
        .map(kv -> new String(Base64.getDecoder().decode(kv.text("key")), UTF_8))
        .toList();
  }

  private static Json entry(String key, String value) {
    return Json.object().put("key", key.getBytes(UTF_8)).put("value", value.getBytes(UTF_8));
  }

  private static Json range(String prefix) {
    if (prefix.isEmpty()) {
      return Json.object().put("key", new byte[1]).put("range_end", new byte[1]);
    }
    byte[] end = prefix.getBytes(UTF_8);
    end[end.length - 1]++;
    return Json.object().put("key", prefix.getBytes(UTF_8)).put("range_end", end);
  }

  @Override
  public void close() {
    api.close();
  }
}
