package io.lockstep.cli.etcd;

import io.lockstep.client.Bytes;
import io.lockstep.client.Json;
import java.util.Arrays;

/** The keys that begin with a prefix, in the notation of etcd's requests. */
record KeyRange(Bytes prefix) {
  boolean isEverything() {
    return prefix.size() == 0;
  }

  /** Returns a new message with the fields {@code key} and {@code range_end}. */
  Json message() {
    if (isEverything()) {
      return Json.object().put("key", new byte[1]).put("range_end", new byte[1]);
    }
    byte[] end = prefix.toArray();
    end[end.length - 1]++; // The prefix is UTF-8, which has no byte 0xff.
    return Json.object().put("key", prefix.toArray()).put("range_end", end);
  }

  /** Returns a new message for the keys that follow {@code key}. */
  Json after(Bytes key) {
    return message().put("key", Arrays.copyOf(key.toArray(), key.size() + 1));
  }

  /** Asks for the number of keys and the current revision. */
  Json count(Gateway gateway) throws InterruptedException {
    return gateway.call("kv/range", message().put("count_only", true));
  }
}
