package io.lockstep.cli.keys;

import io.lockstep.client.Bytes;
import io.lockstep.client.KeyValue;
import io.lockstep.client.KeyValues;
import io.lockstep.client.Page;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** The keys with a prefix at one revision. It reads one page ahead of its user. */
final class KeyScan implements Iterator<KeyValue> {
  private static final int PAGE_KEYS = 10_000;

  private final long revision;
  private final long count;
  private final long limit;
  private final AtomicLong returned = new AtomicLong();
  private Iterator<KeyValue> items;
  private long received;

  /** Null if the pages so far reach the limit. */
  private @Nullable Background<Page> following;

  /** Scans keys that the caller has read. */
  KeyScan(List<KeyValue> first, long count, long revision) {
    this.items = first.iterator();
    this.revision = revision;
    this.count = count;
    this.limit = first.size();
  }

  /** Reads the first page. */
  KeyScan(KeyValues keys, String prefix, long limit) {
    this(keys, Bytes.of(prefix), limit);
  }

  KeyScan(KeyValues keys, Bytes prefix, long limit) {
    Page page = keys.page(prefix, (int) Math.min(limit, PAGE_KEYS));
    this.items = page.items().iterator();
    this.revision = page.revision();
    this.count = page.count();
    this.limit = Math.min(limit, count);
    readAfter(page);
  }

  private void readAfter(Page page) {
    received += page.items().size();
    following = received < limit ? new Background<>(() -> page.next().orElseThrow()) : null;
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
      Page page = Objects.requireNonNull(following).await();
      items = page.items().iterator();
      readAfter(page);
    }
    returned.incrementAndGet();
    return items.next();
  }
}
