package io.lockstep.cli.etcd;

import io.lockstep.client.Json;
import java.util.ArrayDeque;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Reads a range in the order of its keys. etcd limits a page only by its number of keys, so the
 * scan adapts that number to the size of the values.
 */
final class RangeScan {
  private static final int PAGE_KEYS_FIRST = 16;
  private static final int PAGE_KEYS_MAX = 4_096;
  private static final int PAGE_BYTES = 4 << 20;
  private static final int PAGE_BYTES_MAX = 4 * PAGE_BYTES;

  private final Gateway gateway;
  private final KeyRange range;
  private final long revision;
  private final Queue<Entry> page = new ArrayDeque<>();
  private @Nullable Json nextRequest;
  private int pageKeys = PAGE_KEYS_FIRST;

  /** With the revision 0, each page shows the revision that is then current. */
  RangeScan(Gateway gateway, KeyRange range, long revision) {
    this.gateway = gateway;
    this.range = range;
    this.revision = revision;
    this.nextRequest = range.message();
  }

  /** Returns null after the last key. */
  @Nullable Entry next() throws InterruptedException {
    while (page.isEmpty() && nextRequest != null) {
      fetch(nextRequest.put("limit", pageKeys).put("revision", Long.toString(revision)));
    }
    return page.poll();
  }

  private void fetch(Json request) throws InterruptedException {
    int bytesMax = pageKeys == 1 ? Integer.MAX_VALUE : PAGE_BYTES_MAX;
    byte[] body = gateway.read("kv/range", request, bytesMax);
    if (body.length > bytesMax) {
      pageKeys = Math.max(1, pageKeys / 8);
      return;
    }
    Json response = gateway.parse(body);
    Entry last = null;
    for (Json kv : response.list("kvs")) {
      last = Entry.of(kv);
      page.add(last);
    }
    nextRequest = last != null && response.flag("more") ? range.after(last.key()) : null;
    long fitting = (long) pageKeys * PAGE_BYTES / body.length;
    pageKeys = (int) Math.max(1, Math.min(fitting, Math.min(2 * pageKeys, PAGE_KEYS_MAX)));
  }
}
