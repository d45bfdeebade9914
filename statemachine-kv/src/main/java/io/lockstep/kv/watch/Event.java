package io.lockstep.kv.watch;

import io.lockstep.kv.command.KeyRecord;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LockKind;
import io.lockstep.kv.command.LockMode;
import io.lockstep.kv.map.Digest;
import io.lockstep.kv.member.MemberRole;
import io.lockstep.kv.tree.ZnodeEvent;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.bytes.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One change of the state, as watches report it. The state digest contains the names of the enum
 * constants below: never rename one.
 */
public sealed interface Event {
  /** The revision of the change. */
  long revision();

  /** The zero-based position of this event within its revision. */
  int ordinal();

  /** A hash of all fields. */
  long digest();

  /**
   * The size that counts against the byte limit of a watch. It also counts against the quota,
   * unless the event is a change of a key.
   */
  long weightBytes();

  /** As {@link #weightBytes()}, for a reader that may also get the previous value of a key. */
  default long weightBytes(boolean withPrevious) {
    KeyRecord previous = withPrevious && this instanceof OfKey change ? change.previous() : null;
    return weightBytes() + (previous == null ? 0 : 64L + previous.value().length());
  }

  /** What happened to a key. */
  enum KeyChange {
    /** It has a new value. */
    PUT,
    /** It was deleted, or its lease ended without expiring. */
    DELETE,
    /** Its lease expired. */
    EXPIRE
  }

  /**
   * A key changed.
   *
   * @param current the new record; null unless the change is a put
   * @param previous the record before the change; null if the key did not exist
   */
  record OfKey(
      long revision,
      int ordinal,
      KeyChange change,
      Bytes key,
      @Nullable KeyRecord current,
      @Nullable KeyRecord previous)
      implements Event {
    @Override
    public long digest() {
      return new Digest(1)
          .add(change.name())
          .add(revision)
          .add(ordinal)
          .add(key)
          .add(current == null ? 0 : current.digest())
          .add(previous == null ? 0 : previous.digest())
          .value();
    }

    @Override
    public long weightBytes() {
      int value = current == null ? 0 : current.value().length();
      return 64L + key.length() + value;
    }
  }

  /** A change of a lock, an election or a semaphore. */
  sealed interface OfGrant extends Event {
    LockKind kind();

    Bytes name();

    long token();

    String owner();

    @Nullable LeaseId lease();

    /** Null unless a wait or a grant has ended. */
    @Nullable LockTimes times();
  }

  /** What happened to a lock. */
  enum LockChange {
    /** It has a new holder. */
    ACQUIRED,
    /** Its holder released it, or the lease of its holder was revoked. */
    RELEASED,
    /** Its holder's lease expired. */
    EXPIRED,
    /** An operator released it by force. */
    FORCED,
    /** A waiter joined or left its queue. */
    QUEUE
  }

  /**
   * A lock or its queue changed. The event describes the grant that began or ended. For {@link
   * LockChange#QUEUE}, it describes the newest current grant, if there is one.
   *
   * @param mode the mode of the grant; exclusive if there is no grant
   * @param token the token of the grant; 0 if there is no grant
   * @param owner the owner of the grant; empty if there is no grant
   * @param lease the lease of the grant; null if there is no grant
   * @param queueLength the number of waiters after the change
   * @param reason why an operator released the lock by force; else empty
   */
  record OfLock(
      long revision,
      int ordinal,
      LockChange change,
      Bytes name,
      LockMode mode,
      long token,
      String owner,
      @Nullable LeaseId lease,
      long queueLength,
      String reason,
      @Nullable LockTimes times)
      implements OfGrant {
    @Override
    public LockKind kind() {
      return LockKind.LOCK;
    }

    @Override
    public long digest() {
      Digest digest =
          LockTimes.addTo(new Digest(2), times)
              .add(change.name())
              .add(revision)
              .add(ordinal)
              .add(name)
              .add(mode.code())
              .add(token)
              .add(owner)
              .addNullable(lease)
              .add(queueLength);
      return change == LockChange.FORCED ? digest.add(reason).value() : digest.value();
    }

    @Override
    public long weightBytes() {
      return LockTimes.weightOf(times) + 96L + name.length() + owner.length() + reason.length();
    }
  }

  /** Which kind of number increased. */
  enum NumberKind {
    /** The next id of a sequence. */
    SEQUENCE,
    /** The highest token that a fence has accepted. */
    FENCE
  }

  /** A sequence or a fence advanced. */
  record OfNumber(long revision, int ordinal, NumberKind kind, Bytes name, long value)
      implements Event {
    @Override
    public long digest() {
      return new Digest(4).add(kind.name()).add(revision).add(ordinal).add(name).add(value).value();
    }

    @Override
    public long weightBytes() {
      return 64L + name.length();
    }
  }

  /** What happened to the work of one period. */
  enum OnceChange {
    /** A client claimed it. */
    CLAIMED,
    /** The client finished it. */
    DONE,
    /** The lease of the claim ended before the work was finished: it can be claimed again. */
    FREED
  }

  /**
   * A claim of once-per-period work began or ended.
   *
   * @param token the token of the claim
   */
  record OfOnce(long revision, int ordinal, OnceChange change, Bytes name, Bytes period, long token)
      implements Event {
    @Override
    public long digest() {
      return new Digest(9)
          .add(change.name())
          .add(revision)
          .add(ordinal)
          .add(name)
          .add(period)
          .add(token)
          .value();
    }

    @Override
    public long weightBytes() {
      return 64L + name.length() + period.length();
    }
  }

  /** What happened in a group of shards. The order is part of the snapshot format. */
  enum ShardChange {
    /** The group was created, or has another count. */
    RESIZED,
    /** The group was deleted. */
    DELETED,
    /** A worker has joined or returned. */
    JOINED,
    /** An operator has removed a worker. Its lease is no longer extended. */
    REMOVED,
    /** The lease of a worker has ended, and the shards are reserved for its return. */
    AWAY,
    /** A worker is no longer in the group. */
    LEFT,
    /** The shards were granted to a worker. */
    ACQUIRED,
    /** The owner is asked to release the shards. */
    MOVING,
    /** The owner has released the shards, or its lease was revoked. */
    RELEASED,
    /** The lease of the shards' owner has expired. */
    EXPIRED,
    /** The shards are no longer reserved for a worker. */
    FREED,
    /** A worker hands its shards over. This and the following need the fifth level. */
    DRAINING,
    /** A worker no longer drains. */
    DRAIN_CANCELLED,
    /** The owner has reported that the tasks of the shards keep failing. */
    GIVEN_BACK,
    /** The shards no longer count as given back. */
    CLEARED
  }

  /**
   * A group, a worker, or some shards of one worker changed.
   *
   * @param count the number of shards in the group
   * @param worker empty for a change of the whole group
   * @param lease the lease of the worker; null if there is no worker, or it was away already
   * @param shards in ascending order
   * @param token the token of {@link ShardChange#ACQUIRED} shards; otherwise 0
   * @param reason why shards were {@link ShardChange#GIVEN_BACK}; otherwise empty
   */
  record OfShard(
      long revision,
      int ordinal,
      ShardChange change,
      Bytes group,
      int count,
      String worker,
      @Nullable LeaseId lease,
      List<Integer> shards,
      long token,
      String reason)
      implements Event {
    public OfShard {
      shards = List.copyOf(shards);
    }

    @Override
    public long digest() {
      Digest digest =
          new Digest(10)
              .add(change.name())
              .add(revision)
              .add(ordinal)
              .add(group)
              .add(count)
              .add(worker)
              .addNullable(lease)
              .add(token);
      for (int shard : shards) {
        digest.add(shard);
      }
      return (reason.isEmpty() ? digest : digest.add(reason)).value();
    }

    @Override
    public long weightBytes() {
      return 96L + group.length() + worker.length() + reason.length() + 20L * shards.size();
    }
  }

  /** A node of ZooKeeper's tree changed. Only ZooKeeper's watches report this. */
  record OfNode(long revision, int ordinal, ZnodeEvent node) implements Event {
    @Override
    public long digest() {
      return node.addTo(new Digest(11).add(revision).add(ordinal)).value();
    }

    @Override
    public long weightBytes() {
      return node.weightBytes();
    }
  }

  /** What happened in an election. */
  enum ElectionChange {
    /** A candidate became leader. */
    ELECTED,
    /** The leader lost its leadership or gave it up. */
    VACANT,
    /** The leader published another value. */
    VALUE,
    /** A candidate joined or left the queue. Watches do not report this. */
    CANDIDATES;

    /** Whether the event has the leader's value. */
    public boolean hasValue() {
      return this == ELECTED || this == VALUE;
    }
  }

  /**
   * An election or its candidates changed. The event describes the leader that was elected, stopped
   * leading or published a value. For {@link ElectionChange#CANDIDATES}, it describes the current
   * leader, if there is one.
   *
   * @param token the leader's token; 0 if there is no leader
   * @param owner the leader's owner name; empty if there is no leader
   * @param lease the leader's lease; null if there is no leader
   * @param value the leader's value after the change; empty unless {@link ElectionChange#hasValue}
   * @param candidates the number of waiting candidates after the change
   */
  record OfElection(
      long revision,
      int ordinal,
      ElectionChange change,
      Bytes name,
      long token,
      String owner,
      @Nullable LeaseId lease,
      Bytes value,
      long candidates,
      @Nullable LockTimes times)
      implements OfGrant {
    @Override
    public LockKind kind() {
      return LockKind.ELECTION;
    }

    @Override
    public long digest() {
      return LockTimes.addTo(new Digest(5), times)
          .add(change.name())
          .add(revision)
          .add(ordinal)
          .add(name)
          .add(token)
          .add(owner)
          .addNullable(lease)
          .add(value)
          .add(candidates)
          .value();
    }

    @Override
    public long weightBytes() {
      return LockTimes.weightOf(times) + 96L + name.length() + owner.length() + value.length();
    }
  }

  /**
   * A semaphore or its queue changed. The event describes the grant that began or ended. For {@link
   * LockChange#QUEUE}, it describes the newest current grant, if there is one.
   *
   * @param token the token of the grant; 0 if there is no grant
   * @param owner the owner of the grant; empty if there is no grant
   * @param lease the lease of the grant; null if there is no grant
   * @param permits the number of permits of the grant; 0 if there is no grant
   * @param permitsHeld the permits of all grants together, after the change
   * @param queueLength the number of waiters after the change
   */
  record OfSemaphore(
      long revision,
      int ordinal,
      LockChange change,
      Bytes name,
      long token,
      String owner,
      @Nullable LeaseId lease,
      long permits,
      long permitsHeld,
      long queueLength,
      @Nullable LockTimes times)
      implements OfGrant {
    @Override
    public LockKind kind() {
      return LockKind.SEMAPHORE;
    }

    @Override
    public long digest() {
      return LockTimes.addTo(new Digest(8), times)
          .add(change.name())
          .add(revision)
          .add(ordinal)
          .add(name)
          .add(token)
          .add(owner)
          .addNullable(lease)
          .add(permits)
          .add(permitsHeld)
          .add(queueLength)
          .value();
    }

    @Override
    public long weightBytes() {
      return LockTimes.weightOf(times) + 96L + name.length() + owner.length();
    }
  }

  /** What happened to a member. */
  enum MemberChange {
    /** It joined the cluster. */
    ADDED,
    /** It became a voter. */
    PROMOTED,
    /** It left the cluster. */
    REMOVED,
    /** Its client URL changed. */
    ADDRESS
  }

  /**
   * A member joined, left or changed.
   *
   * @param role the role after the change, or the last role of a removed member
   * @param address the client URL; empty if unknown
   */
  record OfMember(
      long revision,
      int ordinal,
      MemberChange change,
      NodeId member,
      MemberRole role,
      String address)
      implements Event {
    @Override
    public long digest() {
      return new Digest(6)
          .add(change.name())
          .add(revision)
          .add(ordinal)
          .add(member.text())
          .add(role.name())
          .add(address)
          .value();
    }

    @Override
    public long weightBytes() {
      return 96L + member.text().length() + address.length();
    }
  }

  /** How a lease ended. */
  enum LeaseEnd {
    /** Its time to live passed without a renewal. */
    EXPIRED,
    /** A client revoked it, or it was created for a grant that an operator ended by force. */
    REVOKED,
    /** The lock that it was created for was released, or the claimed work was finished. */
    RELEASED
  }

  /** A lease with keys, grants, waiters or a claim ended. They all ended in the same revision. */
  record OfLease(long revision, int ordinal, LeaseEnd end, LeaseId lease) implements Event {
    @Override
    public long digest() {
      return new Digest(3).add(end.name()).add(revision).add(ordinal).addNullable(lease).value();
    }

    @Override
    public long weightBytes() {
      return 64;
    }
  }
}
