package io.lockstep.cli.data;

import io.lockstep.client.KeyValue;
import io.lockstep.client.KeyValues;
import io.lockstep.client.Page;
import java.util.Iterator;
import java.util.concurrent.atomic.AtomicLong;

/** The keys with a prefix at one revision. It holds one page in memory. */
final class KeyScan implements Iterator<KeyValue> {
  private static final int PAGE_KEYS = 10_000;

  private final long revision;
  private final long count;
  private final long limit;
  private final AtomicLong returned = new AtomicLong();
  private Page page;
  private Iterator<KeyValue> items;

  /** Reads the first page. */
  KeyScan(KeyValues keys, String prefix, long limit) {
    this.page = keys.page(prefix, (int) Math.min(limit, PAGE_KEYS));
    this.items = page.items().iterator();
    this.revision = page.revision();
    this.count = page.count();
    this.limit = Math.min(limit, count);
  }

  long revision() {
    return revision;
  }

  /** The number of all keys with the prefix. */
  long count() {
    return count;
  }

  /** Whether the limit omits keys. */
  boolean isCut() {
    return limit < count;
  }

  /** The message for a progress report. Any thread may call this method. */
  String progress() {
    return "read " + returned.get() + " of " + limit + " keys";
  }

  @Override
  public boolean hasNext() {
    return returned.get() < limit;
  }

  @Override
  public KeyValue next() {
    while (!items.hasNext()) {
      page = page.next().orElseThrow();
      items = page.items().iterator();
    }
    returned.incrementAndGet();
    return items.next();
  }
}
