package io.lockstep.ops.rehearsal;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.StringJoiner;

/** The rehearsal's calls of etcd's JSON gateway. */
final class RehearsalGatewayCalls {
  private static final String VALUE = base64("rehearsal-".repeat(25));

  private RehearsalGatewayCalls() {}

  /** Writes and reads {@code key}, and grants a lease. */
  static void use(RehearsalClient client, String key) throws IOException {
    String field = "{\"key\":\"" + base64(key) + "\"";
    client.send("POST", "/v3/kv/put", field + ",\"value\":\"" + VALUE + "\"}");
    client.send("POST", "/v3/kv/range", field + "}");
    client.send("POST", "/v3/lease/grant", "{\"TTL\":5}");
  }

  /** Writes {@code count} keys with this prefix in one transaction. */
  static void putAll(RehearsalClient client, String prefix, int count) throws IOException {
    StringJoiner puts = new StringJoiner(",", "{\"success\":[", "]}");
    for (int i = 0; i < count; i++) {
      String put = "{\"key\":\"" + base64(prefix + i) + "\",\"value\":\"" + VALUE + "\"}";
      puts.add("{\"request_put\":" + put + "}");
    }
    client.send("POST", "/v3/kv/txn", puts.toString());
  }

  /** Acquires and releases a lock. Returns the response to the acquisition. */
  static String lock(RehearsalClient client, long lease, String name) throws IOException {
    String request = "{\"name\":\"" + base64(name) + "\",\"lease\":\"" + lease + "\"}";
    String response = client.send("POST", "/v3/lock/lock", request);
    String key = base64(name + "/" + Long.toHexString(lease));
    client.send("POST", "/v3/lock/unlock", "{\"key\":\"" + key + "\"}");
    return response;
  }

  private static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.US_ASCII));
  }
}
