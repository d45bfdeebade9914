package io.lockstep.kv.watch;

import io.lockstep.kv.watch.Event.ElectionChange;
import io.lockstep.raft.bytes.Bytes;
import org.jspecify.annotations.Nullable;

/** The kinds of objects, other than keys, that can be watched by name. */
public enum Topic {
  /** Locks and their queues. */
  LOCK,
  /** Leaders of elections, and their values. */
  ELECTION,
  /** Permits of semaphores and their queues. */
  SEMAPHORE,
  /** Ends of leases that had keys, grants, waiters or a claim. The name is the lease id. */
  LEASE,
  /** The highest tokens of fences. */
  FENCE,
  /** Sequences: an event reports that a block of ids was reserved. */
  SEQUENCE,
  /** Claims of once-per-period work, and their ends. */
  ONCE,
  /** Members and their client URLs. */
  MEMBER,
  /** Groups of shards and their workers. The name is that of the group. */
  SHARD;

  /** The topic of an event; null for keys and for events that watches do not report. */
  public static @Nullable Topic of(Event event) {
    return switch (event) {
      case Event.OfKey change -> null;
      case Event.OfNode change -> null;
      case Event.OfLock change -> LOCK;
      case Event.OfElection election ->
          election.change() == ElectionChange.CANDIDATES ? null : ELECTION;
      case Event.OfSemaphore change -> SEMAPHORE;
      case Event.OfLease change -> LEASE;
      case Event.OfMember change -> MEMBER;
      case Event.OfOnce change -> ONCE;
      case Event.OfShard change -> SHARD;
      case Event.OfNumber change ->
          switch (change.kind()) {
            case SEQUENCE -> SEQUENCE;
            case FENCE -> FENCE;
          };
    };
  }

  /** The name of the object that changed. */
  public static Bytes name(Event event) {
    return switch (event) {
      case Event.OfKey change -> change.key();
      case Event.OfNode change -> Bytes.utf8(change.node().path());
      case Event.OfLock change -> change.name();
      case Event.OfElection change -> change.name();
      case Event.OfSemaphore change -> change.name();
      case Event.OfLease change -> Bytes.utf8(change.lease().toString());
      case Event.OfNumber change -> change.name();
      case Event.OfOnce change -> change.name();
      case Event.OfShard change -> change.group();
      case Event.OfMember change -> Bytes.utf8(change.member().text());
    };
  }
}
