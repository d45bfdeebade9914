package io.lockstep.http.locks;

import io.lockstep.frontend.request.Query;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.http.resource.VisibleNames;
import io.lockstep.kv.Listings;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.lock.Lock;
import io.lockstep.kv.map.MapCursor;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds the locks of a list with the longest hold or the longest wait. It scans the whole prefix in
 * short steps of the event loop, and keeps only the locks that the response shows.
 */
final class LockRanking {
  /** The largest {@code limit} of a sorted list. */
  static final int LIMIT_MAX = 1_000;

  private static final int SCANNED_PER_STEP = 1_000;

  /** The value of the parameter {@code sort}. */
  enum Sort {
    HELD,
    WAITED;

    /** Reads the parameter. Returns null for the order of the names. */
    static @Nullable Sort of(Query query) {
      return switch (query.text("sort")) {
        case null -> null;
        case "name" -> null;
        case "held" -> HELD;
        case "waited" -> WAITED;
        default -> throw Query.bad("sort", "must be name, held or waited");
      };
    }
  }

  /** A lock with its times. A time is -1 if the lock has no waiter or no holder. */
  private record Ranked(Lock lock, long waitedMillis, long heldMillis) {}

  private static final Comparator<Ranked> LONGEST_FIRST =
      Comparator.comparingLong(Ranked::waitedMillis)
          .thenComparingLong(Ranked::heldMillis)
          .reversed()
          .thenComparing(ranked -> ranked.lock().name());

  private final LockList list;
  private final Listings listings;
  private final ListPage.Range range;
  private final VisibleNames visible;
  private final MapCursor<LockName, Lock> cursor;
  private final TreeSet<Ranked> longest = new TreeSet<>(LONGEST_FIRST);
  private int count;

  LockRanking(LockList list, Listings listings, ListPage.Range range, VisibleNames visible) {
    this.visible = visible;
    this.list = list;
    this.listings = listings;
    this.range = range;
    this.cursor = listings.locks(new LockName(list.kind(), range.prefix())).cursor();
  }

  /** Scans the list, and then passes the first locks and the number of all to {@code then}. */
  void scan(Exchange exchange, BiConsumer<List<Lock>, Integer> then) {
    int scanned = 0;
    while (scanned < SCANNED_PER_STEP) {
      Lock lock = cursor.nextValue();
      if (lock == null
          || lock.name().kind() != list.kind()
          || !lock.name().text().startsWith(range.prefix())) {
        then.accept(longest.stream().map(Ranked::lock).toList(), count);
        return;
      }
      if (visible.mayRead(lock.name()) && list.selects(listings, lock)) {
        add(lock);
      }
      scanned += 1 + Listings.waitersToScan(lock);
    }
    exchange.later(() -> scan(exchange, then));
  }

  private void add(Lock lock) {
    long waited = list.sort() == Sort.WAITED ? listings.longestWaitMillis(lock) : -1;
    longest.add(new Ranked(lock, waited, LockList.longestHoldMillis(listings, lock)));
    if (longest.size() > range.limit()) {
      longest.pollLast();
    }
    count++;
  }
}
