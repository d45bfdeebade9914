package io.lockstep.service;

import io.lockstep.kv.KvView;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.watch.Event;
import io.lockstep.kv.watch.EventLog;
import io.lockstep.kv.watch.Revision;
import io.lockstep.kv.watch.RevisionCursor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Finds the leases that newly published events refer to. Owned by the service loop. */
final class LeaseEvents {
  /** The most events that one call reads. One revision can have a million. */
  static final int EVENTS_MAX = 4_096;

  private long seenRevision;

  /** Skips the events up to {@code revision}. */
  void skipTo(long revision) {
    seenRevision = revision;
  }

  /**
   * Passes the lease of each new event to {@code consumer}. Returns false if some new events are
   * compacted, or if there are too many to read, so that any lease may have changed.
   */
  boolean forEachLease(KvView view, Consumer<LeaseId> consumer) {
    EventLog log = view.events();
    long head = view.revision();
    if (seenRevision < log.grantsCompacted()) {
      seenRevision = head;
      return false;
    }
    if (seenRevision >= head) {
      return true;
    }
    RevisionCursor revisions = log.from(seenRevision + 1);
    seenRevision = head;
    long count = 0;
    for (Revision next = revisions.next(); next != null; next = revisions.next()) {
      count += next.events().size();
      if (count > EVENTS_MAX) {
        return false;
      }
      for (Event event : next.events()) {
        LeaseId lease = leaseOf(event);
        if (lease != null) {
          consumer.accept(lease);
        }
      }
    }
    return true;
  }

  private static @Nullable LeaseId leaseOf(Event event) {
    return switch (event) {
      case Event.OfKey key -> null;
      case Event.OfNumber number -> null;
      case Event.OfNode node -> null;
      case Event.OfOnce once -> null;
      case Event.OfShard shard -> null;
      case Event.OfMember member -> null;
      case Event.OfLock lock -> lock.lease();
      case Event.OfElection election -> election.lease();
      case Event.OfSemaphore semaphore -> semaphore.lease();
      case Event.OfLease lease -> lease.lease();
    };
  }
}
