package io.lockstep.cli.etcd;

import io.lockstep.client.Bytes;
import io.lockstep.client.Json;
import java.util.Base64;

/**
 * A key as the gateway returns it.
 *
 * @param value in base64
 * @param lease 0 for none
 */
record Entry(Bytes key, String value, long lease, long createRevision) {
  static Entry of(Json kv) {
    return new Entry(
        Bytes.of(Base64.getDecoder().decode(kv.text("key"))),
        kv.text("value", ""),
        Gateway.number(kv, "lease"),
        Gateway.number(kv, "create_revision"));
  }

  boolean hasContentOf(Entry other) {
    return lease == other.lease && value.equals(other.value);
  }

  /**
   * Whether this key holds or waits for a lock or an election of etcd. Such a key ends with its
   * lease, and the order of creation decides which one is the holder.
   */
  boolean isContender() {
    return lease != 0 && key.text().endsWith(Long.toString(lease, 16));
  }
}
