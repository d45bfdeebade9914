package io.lockstep.cli.etcd;

import io.lockstep.client.Bytes;
import io.lockstep.client.Json;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/** Collects changes of keys, and writes them to Lockstep in few transactions. */
final class KeyWriter {
  /** The most operations that etcd's API accepts in a transaction. */
  private static final int KEYS_MAX = 128;

  private static final int CHARS_MAX = 1 << 20;

  private final Gateway lockstep;

  /** Written before the puts, because a transaction can change a key only once. */
  private final Set<Bytes> deletions = new LinkedHashSet<>();

  private final Map<Bytes, Entry> puts = new LinkedHashMap<>();
  private long chars;

  KeyWriter(Gateway lockstep) {
    this.lockstep = lockstep;
  }

  /** The lease of the entry must exist in Lockstep. */
  void put(Entry entry) throws InterruptedException {
    int size = entry.key().size() + entry.value().length();
    if (puts.size() == KEYS_MAX || chars + size > CHARS_MAX) {
      flush();
    }
    puts.put(entry.key(), entry);
    chars += size;
    if (entry.isContender()) {
      flush(); // The next contender must get a later revision.
    }
  }

  void delete(Bytes key) throws InterruptedException {
    if (deletions.size() == KEYS_MAX) {
      flush();
    }
    puts.remove(key);
    deletions.add(key);
  }

  void flush() throws InterruptedException {
    if (!deletions.isEmpty()) {
      send(deletions.stream().map(KeyWriter::deletion).toList());
      deletions.clear();
    }
    if (!puts.isEmpty()) {
      sendPuts();
      puts.clear();
    }
    chars = 0;
  }

  private void sendPuts() throws InterruptedException {
    try {
      send(puts.values().stream().map(KeyWriter::operation).toList());
    } catch (GatewayException refusal) {
      if (!refusal.isTooLarge()) {
        throw refusal;
      }
      // The error does not name the key of a value that is too large.
      for (Entry entry : puts.values()) {
        sendAlone(entry);
      }
    }
  }

  private void sendAlone(Entry entry) throws InterruptedException {
    try {
      lockstep.call("kv/put", request(entry));
    } catch (GatewayException e) {
      if (!e.isTooLarge()) {
        throw e;
      }
      throw new GatewayException(
          e.code(),
          e.getMessage()
              + ", for the key '"
              + entry.key()
              + "'. Shorten or delete that key in etcd, or import a --prefix without it");
    }
  }

  private void send(Iterable<Json> operations) throws InterruptedException {
    lockstep.call("kv/txn", Json.object().put("success", operations));
  }

  private static Json deletion(Bytes key) {
    return Json.object().put("request_delete_range", Json.object().put("key", key.toArray()));
  }

  private static Json operation(Entry entry) {
    return Json.object().put("request_put", request(entry));
  }

  private static Json request(Entry entry) {
    return Json.object()
        .put("key", entry.key().toArray())
        .put("value", entry.value())
        .put("lease", Long.toString(entry.lease()));
  }
}
