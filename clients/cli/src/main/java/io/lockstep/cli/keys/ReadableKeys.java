package io.lockstep.cli.keys;

import io.lockstep.cli.common.Fields;
import io.lockstep.client.ApiRequest;
import io.lockstep.client.Bytes;
import io.lockstep.client.Consistency;
import io.lockstep.client.HttpApi;
import io.lockstep.client.Json;
import io.lockstep.client.KeyValue;
import io.lockstep.client.KeyValues;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Reads the prefixes and single keys that the user's permissions name, at one revision. */
final class ReadableKeys {
  private ReadableKeys() {}

  /** Returns nothing if the user may read no prefix. */
  static Optional<KeyScan> scan(HttpApi http, KeyValues keys, long limit) {
    List<Json> parts =
        http
            .call(ApiRequest.get("/v1/auth").query("permissions", true))
            .json()
            .list("permissions")
            .stream()
            .filter(part -> part.text("on").equals("key") && part.text("may").equals("read"))
            .toList();
    return parts.stream()
        .filter(part -> has(part, "prefix"))
        .findFirst()
        .map(part -> keys.page(Fields.bytes(part, "prefix"), 1).revision())
        .map(revision -> read(keys, parts, revision, limit));
  }

  private static KeyScan read(KeyValues keys, List<Json> parts, long revision, long limit) {
    KeyValues fixed = keys.withConsistency(Consistency.atRevision(revision));
    List<KeyValue> found = new ArrayList<>();
    long count = 0;
    for (Json part : parts) {
      if (has(part, "prefix")) {
        Bytes prefix = Fields.bytes(part, "prefix");
        KeyScan scan = new KeyScan(fixed, prefix, Math.max(1, limit - found.size()));
        scan.forEachRemaining(found::add);
        count += scan.count();
      } else if (has(part, "name")) {
        Optional<KeyValue> key = fixed.get(Fields.bytes(part, "name"));
        key.ifPresent(found::add);
        count += key.isPresent() ? 1 : 0;
      }
    }
    return new KeyScan(found.stream().limit(limit).toList(), count, revision);
  }

  private static boolean has(Json part, String field) {
    return part.has(field) || part.has(field + "_b64");
  }
}
