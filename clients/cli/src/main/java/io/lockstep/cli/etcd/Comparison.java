package io.lockstep.cli.etcd;

import io.lockstep.client.Bytes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * One pass over a range of etcd and of Lockstep, which reports each difference. A copy equals its
 * original if it has the same value and lease, and was created above etcd's revision.
 */
final class Comparison {
  /** Receives a key that differs. */
  interface Listener {
    /**
     * Handles a difference.
     *
     * @param original null if Lockstep must not have the key
     * @param copy null if Lockstep does not have the key
     */
    void differs(Bytes key, @Nullable Entry original, @Nullable Entry copy)
        throws InterruptedException;
  }

  private record Pair(Entry original, @Nullable Entry copy) {}

  private final LeaseCopies leases;
  private final long etcdRevision;
  private final Listener listener;
  private final List<Pair> contenders = new ArrayList<>();
  private final AtomicLong keys = new AtomicLong();
  private long differences;

  Comparison(LeaseCopies leases, long etcdRevision, Listener listener) {
    this.leases = leases;
    this.etcdRevision = etcdRevision;
    this.listener = listener;
  }

  /** The number of etcd's keys that were compared so far. Any thread may ask. */
  long keys() {
    return keys.get();
  }

  long differences() {
    return differences;
  }

  void run(RangeScan originals, RangeScan copies) throws InterruptedException {
    Entry copy = copies.next();
    for (Entry original = originals.next(); original != null; original = originals.next()) {
      // etcd has already deleted a key whose lease has ended since the revision of the scan.
      if (!leases.copy(original.lease())) {
        continue;
      }
      while (copy != null && copy.key().compareTo(original.key()) < 0) {
        report(copy.key(), null, copy);
        copy = copies.next();
      }
      if (copy != null && copy.key().equals(original.key())) {
        compare(original, copy);
        copy = copies.next();
      } else {
        compare(original, null);
      }
    }
    while (copy != null) {
      report(copy.key(), null, copy);
      copy = copies.next();
    }
    compareContenders();
  }

  private void compare(Entry original, @Nullable Entry copy) throws InterruptedException {
    keys.incrementAndGet();
    if (original.isContender()) {
      contenders.add(new Pair(original, copy));
    } else if (copy == null || !matches(original, copy, etcdRevision)) {
      report(original.key(), original, copy);
    }
  }

  /** Contenders must also be in etcd's order, so all that follow a difference differ too. */
  private void compareContenders() throws InterruptedException {
    contenders.sort(Comparator.comparingLong(pair -> pair.original().createRevision()));
    long previous = etcdRevision;
    for (Pair pair : contenders) {
      Entry copy = pair.copy();
      if (copy != null && matches(pair.original(), copy, previous)) {
        previous = copy.createRevision();
      } else {
        previous = Long.MAX_VALUE;
        report(pair.original().key(), pair.original(), copy);
      }
    }
  }

  private static boolean matches(Entry original, Entry copy, long createdAfter) {
    return copy.hasContentOf(original) && copy.createRevision() > createdAfter;
  }

  private void report(Bytes key, @Nullable Entry original, @Nullable Entry copy)
      throws InterruptedException {
    differences++;
    listener.differs(key, original, copy);
  }
}
