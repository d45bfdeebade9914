package io.lockstep.http.locks;

import io.lockstep.frontend.request.Durations;
import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.frontend.request.Query;
import io.lockstep.kv.Listings;
import io.lockstep.kv.command.LockKind;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.lock.Grant;
import io.lockstep.kv.lock.Lock;
import io.lockstep.raft.bytes.Bytes;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Lists the locks, elections or semaphores that have a holder, a waiter or a lock delay.
 *
 * @param heldOverMillis selects those with a holder that has held for at least this long
 * @param waiting selects those with a waiter
 * @param sort null for the order of the names
 */
record LockList(
    LockKind kind, long heldOverMillis, boolean waiting, LockRanking.@Nullable Sort sort)
    implements Consumer<ListPage> {
  private static final long NO_FILTER = -1;

  /** Of a longer value of an election, the list shows only the length. */
  private static final int VALUE_BYTES_MAX = 1_024;

  /** Reads the filters of a request. */
  static LockList of(LockKind kind, Query query) {
    String heldOver = query.text("held_over");
    return new LockList(
        kind,
        heldOver == null ? NO_FILTER : Durations.millis("held_over", heldOver),
        query.flag("waiting"),
        LockRanking.Sort.of(query));
  }

  @Override
  public void accept(ListPage page) {
    page.write(
        from -> page.listings.locks(new LockName(kind, from)),
        name -> name.kind() == kind ? name.text() : null,
        lock -> selects(page.listings, lock),
        lock -> write(page, lock));
  }

  /** Writes the result of a {@link LockRanking}, as far as the page has room. */
  void writeSorted(ListPage page, List<Lock> first, int count) {
    page.json.name("items").beginArray();
    int items = 0;
    while (items < first.size() && (items == 0 || page.hasRoom())) {
      Lock lock = first.get(items++);
      page.json.begin().key("name", lock.name().text());
      write(page, lock);
      page.json.end();
    }
    page.json.endArray().field("count", count).field("more", items < count);
  }

  boolean selects(Listings listings, Lock lock) {
    if (lock.idle() || waiting && lock.queue().isEmpty()) {
      return false;
    }
    return heldOverMillis == NO_FILTER || longestHoldMillis(listings, lock) >= heldOverMillis;
  }

  /** The time for which the oldest holder has held; -1 without a holder. */
  static long longestHoldMillis(Listings listings, Lock lock) {
    return lock.grants().isEmpty() ? -1 : listings.heldMillis(lock.grants().oldest(1).getFirst());
  }

  private void write(ListPage page, Lock lock) {
    JsonWriter json = page.json.field("state", state(lock));
    if (lock.closed()) {
      json.field("opens_in_ms", page.listings.opensInMillis(lock));
    }
    if (kind == LockKind.SEMAPHORE) {
      json.field("limit", lock.limit()).field("permits_held", lock.grants().permits());
    }
    Grant latest = lock.grants().latest();
    if (kind == LockKind.ELECTION && latest != null) {
      Bytes value = latest.request().value();
      json.field("value_bytes", value.length());
      if (value.length() <= VALUE_BYTES_MAX) {
        json.content(value);
      }
    }
    json.name("holders").beginArray();
    lock.grants().oldest(ListPage.HOLDERS_MAX).forEach(grant -> write(page, grant));
    json.endArray()
        .field("holder_count", lock.grants().size())
        .field("waiters", lock.queue().size());
    if (!lock.queue().isEmpty()) {
      json.field("longest_wait_ms", page.listings.longestWaitMillis(lock));
      page.countScanned(Listings.waitersToScan(lock) - 1);
    }
  }

  private void write(ListPage page, Grant grant) {
    JsonWriter json = LockFields.write(page.json.begin(), page.listings.holder(grant), page.stale);
    page.writeUser(grant.lease());
    if (kind == LockKind.SEMAPHORE) {
      json.field("permits", grant.request().permits().count());
    }
    json.field("mode", LockFields.text(grant.request().mode()))
        .field("held_ms", page.listings.heldMillis(grant))
        .end();
  }

  /** The state as in the response to a GET of one name. */
  private String state(Lock lock) {
    if (!lock.grants().isEmpty()) {
      return LockFields.heldState(kind);
    }
    return switch (kind) {
      case LOCK -> lock.closed() ? "lock-delay" : "reserved";
      case ELECTION -> "vacant";
      case SEMAPHORE -> "free";
    };
  }
}
