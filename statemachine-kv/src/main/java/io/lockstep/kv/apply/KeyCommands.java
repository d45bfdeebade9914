package io.lockstep.kv.apply;

import io.lockstep.kv.command.Bounds;
import io.lockstep.kv.command.Command.Add;
import io.lockstep.kv.command.Command.Delete;
import io.lockstep.kv.command.Command.DeletePrefix;
import io.lockstep.kv.command.Command.Put;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Failure.ConditionFailed;
import io.lockstep.kv.command.Failure.CounterOverflow;
import io.lockstep.kv.command.Failure.KeyLengthInvalid;
import io.lockstep.kv.command.Failure.KeyNotFound;
import io.lockstep.kv.command.Failure.MalformedCommand;
import io.lockstep.kv.command.Failure.NoLeaseToKeep;
import io.lockstep.kv.command.Failure.NotANumber;
import io.lockstep.kv.command.Failure.OutOfBounds;
import io.lockstep.kv.command.Failure.TooManyKeysInRange;
import io.lockstep.kv.command.Failure.TooManyKeysOnLease;
import io.lockstep.kv.command.Failure.ValueTooLarge;
import io.lockstep.kv.command.KeyCondition;
import io.lockstep.kv.command.KeyCondition.Absent;
import io.lockstep.kv.command.KeyCondition.Always;
import io.lockstep.kv.command.KeyCondition.Present;
import io.lockstep.kv.command.KeyCondition.RevisionIs;
import io.lockstep.kv.command.KeyMeta;
import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.KeyRecord;
import io.lockstep.kv.command.LeaseBinding;
import io.lockstep.kv.command.LeaseBinding.Attach;
import io.lockstep.kv.command.LeaseBinding.Detach;
import io.lockstep.kv.command.LeaseBinding.KeepLease;
import io.lockstep.kv.command.LeaseBinding.OwnTtl;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.Limits;
import io.lockstep.kv.command.Operation;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Result.Added;
import io.lockstep.kv.command.Result.KeyPut;
import io.lockstep.kv.command.Result.KeysDeleted;
import io.lockstep.kv.command.Result.TtlKeyPut;
import io.lockstep.kv.key.CounterValue;
import io.lockstep.kv.lease.Lease;
import io.lockstep.kv.lease.LeaseKind;
import io.lockstep.kv.watch.Event.KeyChange;
import io.lockstep.kv.watch.EventLog;
import io.lockstep.raft.bytes.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Commands that change keys. A write is checked in this order: lengths, guards, condition, lease,
 * quota. The first failure is the result, and then nothing changes.
 */
final class KeyCommands {
  private KeyCommands() {}

  static Result put(Draft draft, Put put) {
    KeyRecord previous = draft.keys.get(put.key());
    Failure refusal = putRefusal(draft, put, previous);
    if (refusal != null) {
      return refusal;
    }
    LeaseId lease = leaseAfter(draft, put, previous);
    LeaseId leaseBefore = previous == null ? null : previous.meta().lease();
    if (leaseBefore != null && !leaseBefore.equals(lease)) {
      detach(draft, leaseBefore, put.key());
    }
    if (put.lease() instanceof OwnTtl(long ttlMillis, long nonce)) {
      LeaseId own = new LeaseId(draft.index, nonce);
      draft.leases = draft.leases.with(draft.newLease(own, ttlMillis, LeaseKind.OF_KEY, List.of()));
    }
    if (lease != null && !lease.equals(leaseBefore)) {
      draft.leases = draft.leases.with(draft.leases.require(lease).withKey(put.key()));
    }
    KeyMeta meta = metaAfter(draft.nextRevision(), previous, lease);
    // Reuse the stored key, so that all versions of the key share one byte array.
    Bytes key = previous == null ? put.key() : previous.key();
    KeyRecord record = new KeyRecord(key, put.value(), put.contentType(), meta, draft.stamp());
    draft.meter.change(key);
    draft.meter.bytes(put.value().length());
    draft.keys = draft.keys.put(record);
    draft.keyChanged(KeyChange.PUT, key, record, previous);
    return put.lease() instanceof OwnTtl(long ttlMillis, long nonce)
        ? new TtlKeyPut(meta, previous == null, ttlMillis, ttlMillis)
        : new KeyPut(meta, previous == null);
  }

  static Result delete(Draft draft, Delete delete) {
    if (lengthInvalid(draft, delete.key())) {
      return new KeyLengthInvalid(Limits.keyBytesMax(draft.level));
    }
    KeyRecord previous = draft.keys.get(delete.key());
    Failure refusal = Guards.refusal(draft, delete.guards());
    if (refusal == null) {
      refusal = conditionRefusal(delete.condition(), previous, delete.returnCurrent());
    }
    if (refusal != null) {
      return refusal;
    }
    if (previous == null) {
      return new KeyNotFound();
    }
    remove(draft, previous, KeyChange.DELETE);
    return new KeysDeleted(1, false);
  }

  static Result deletePrefix(Draft draft, DeletePrefix delete) {
    if (delete.prefix().length() > Limits.keyBytesMax(draft.level)) {
      return new KeyLengthInvalid(Limits.keyBytesMax(draft.level));
    }
    Failure refusal = Guards.refusal(draft, delete.guards());
    if (refusal != null) {
      return refusal;
    }
    long max = draft.limits.keysOfRangeDeleteMax();
    long count = draft.keys.count(delete.prefix());
    if (delete.limit() == 0 && count > max) {
      return new TooManyKeysInRange(count, max);
    }
    long limit = delete.limit() == 0 ? max : Math.min(delete.limit(), max);
    return removeFirst(draft, KeyRange.prefix(delete.prefix()), count, limit);
  }

  /** Removes the first {@code limit} keys of a range that contains {@code count} keys. */
  static KeysDeleted removeFirst(Draft draft, KeyRange range, long count, long limit) {
    int removed = (int) Math.min(count, limit);
    int left = removed;
    for (KeyRecord record : draft.keys.startingAt(range.from()).values()) {
      if (left-- <= 0) {
        break;
      }
      LeaseId lease = record.meta().lease();
      if (lease != null) {
        detach(draft, lease, record.key());
      }
      draft.keyChanged(KeyChange.DELETE, record.key(), null, record);
    }
    draft.meter.change(range.from());
    draft.keys = draft.keys.removeRange(range.from(), removed);
    return new KeysDeleted(removed, count > removed);
  }

  static Result add(Draft draft, Add add) {
    if (lengthInvalid(draft, add.key())) {
      return new KeyLengthInvalid(Limits.keyBytesMax(draft.level));
    }
    KeyRecord previous = draft.keys.get(add.key());
    Failure refusal = Guards.refusal(draft, add.guards());
    if (refusal == null) {
      refusal = conditionRefusal(add.condition(), previous, add.returnCurrent());
    }
    Operation.Add addition = new Operation.Add(add.key(), add.delta(), add.bounds(), add.ttl());
    if (refusal != null) {
      return refusal;
    }
    Result result = add(draft, addition, previous);
    OwnTtl ttl = add.ttl();
    if (result instanceof OutOfBounds(long value, long sum, long bound, _)
        && previous != null
        && lacksTtl(draft, previous, ttl)
        && ttl != null
        && put(draft, plainPut(add.key(), previous.value(), previous.contentType(), ttl))
            instanceof TtlKeyPut) {
      // Without a time to live, this counter would refuse its caller for ever.
      return new OutOfBounds(value, sum, bound, ttl.ttlMillis());
    }
    return result;
  }

  /** Whether an addition gives an existing counter its {@code ttl}. */
  private static boolean lacksTtl(Draft draft, KeyRecord counter, @Nullable OwnTtl ttl) {
    return ttl != null && draft.level >= Level.ELEVENTH && counter.meta().lease() == null;
  }

  /** The time until a rate limit's counter expires; 0 for another counter. */
  private static long windowMillis(Draft draft, @Nullable KeyRecord counter, @Nullable OwnTtl ttl) {
    LeaseId lease = counter == null ? null : counter.meta().lease();
    return lease == null || ttl == null || draft.level < Level.ELEVENTH
        ? 0
        : Math.max(1, draft.leases.require(lease).expiresInMillis(draft.now));
  }

  /**
   * Adds to a counter whose key has a valid length.
   *
   * @param previous the counter's record; null if it does not exist
   */
  static Result add(Draft draft, Operation.Add add, @Nullable KeyRecord previous) {
    OwnTtl ttl = add.ttl();
    // A counter on a lease does not use the ttl, but a wrong one must not fail only in a new
    // window.
    Failure refusal = ttl == null ? null : LeaseCommands.ttlRefusal(draft, ttl.ttlMillis());
    if (refusal != null) {
      return refusal;
    }
    Long before = previous == null ? Long.valueOf(0) : number(draft, previous.value());
    if (before == null) {
      return new NotANumber();
    }
    long delta = add.delta();
    Bounds bounds = add.bounds();
    long sum = before + delta;
    if (((before ^ sum) & (delta ^ sum)) < 0) {
      // The sum overflowed: its sign differs from the signs of both numbers.
      return new CounterOverflow(before);
    }
    if (sum < bounds.min() || sum > bounds.max()) {
      long bound = sum < bounds.min() ? bounds.min() : bounds.max();
      return new OutOfBounds(before, sum, bound, windowMillis(draft, previous, ttl));
    }
    String contentType = previous == null ? CounterValue.CONTENT_TYPE : previous.contentType();
    boolean keepsLease = previous != null && !lacksTtl(draft, previous, ttl);
    LeaseBinding lease = keepsLease ? new KeepLease() : ttl != null ? ttl : new Detach();
    Result put = put(draft, plainPut(add.key(), CounterValue.print(sum), contentType, lease));
    if (put instanceof TtlKeyPut done) {
      return new Added(done.meta(), sum, done.created());
    }
    return put instanceof KeyPut done ? new Added(done.meta(), sum, done.created()) : put;
  }

  private static @Nullable Long number(Draft draft, Bytes value) {
    return draft.level >= Level.TENTH ? CounterValue.parse(value) : CounterValue.parseExact(value);
  }

  /** A put without guards or condition. */
  static Put plainPut(Bytes key, Bytes value, String contentType, LeaseBinding lease) {
    return new Put(key, value, contentType, lease, new Always(), List.of(), false);
  }

  /** Removes a key, and detaches it from its lease. */
  static void remove(Draft draft, KeyRecord record, KeyChange change) {
    LeaseId lease = record.meta().lease();
    if (lease != null) {
      detach(draft, lease, record.key());
    }
    removeDetached(draft, record, change);
  }

  /** Removes a key that has no lease, or whose lease is ending. */
  static void removeDetached(Draft draft, KeyRecord record, KeyChange change) {
    draft.meter.change(record.key());
    draft.keys = draft.keys.remove(record);
    draft.keyChanged(change, record.key(), null, record);
  }

  static boolean nameLengthInvalid(Bytes name) {
    return name.isEmpty() || name.length() > Limits.NAME_BYTES_MAX;
  }

  static boolean lengthInvalid(Draft draft, Bytes key) {
    return key.isEmpty() || key.length() > Limits.keyBytesMax(draft.level);
  }

  /**
   * Detaches a key from its lease. A lease that was created for one key ends when nothing is
   * attached to it any longer. No event reports this end.
   */
  private static void detach(Draft draft, LeaseId id, Bytes key) {
    draft.meter.change(key);
    Lease after = draft.leases.require(id).withoutKey(key);
    draft.leases = draft.leases.with(after);
    if (after.kind() == LeaseKind.OF_KEY && !after.holdsSomething()) {
      draft.endLease(after, draft.nextRevision());
    }
  }

  private static @Nullable Failure putRefusal(Draft draft, Put put, @Nullable KeyRecord previous) {
    if (lengthInvalid(draft, put.key())) {
      return new KeyLengthInvalid(Limits.keyBytesMax(draft.level));
    }
    if (put.value().length() > draft.limits.valueBytesMax()) {
      return new ValueTooLarge(draft.limits.valueBytesMax());
    }
    Failure refusal = Guards.refusal(draft, put.guards());
    if (refusal == null) {
      refusal = conditionRefusal(put.condition(), previous, put.returnCurrent());
    }
    if (refusal == null
        && previous == null
        && put.lease() instanceof KeepLease
        && draft.level >= 2) {
      refusal = new NoLeaseToKeep();
    }
    if (refusal == null && put.lease() instanceof Attach(LeaseId lease)) {
      refusal = attachRefusal(draft, lease, put.key());
    }
    if (refusal == null && put.lease() instanceof OwnTtl(long ttlMillis, long nonce)) {
      refusal = ownTtlRefusal(draft, ttlMillis, new LeaseId(draft.index, nonce));
    }
    return refusal == null ? quotaRefusal(draft, put, previous) : refusal;
  }

  private static @Nullable Failure ownTtlRefusal(Draft draft, long ttlMillis, LeaseId id) {
    return draft.leases.get(id) == null
        ? LeaseCommands.ttlRefusal(draft, ttlMillis)
        : new MalformedCommand("two leases of one id");
  }

  private static @Nullable Failure attachRefusal(Draft draft, LeaseId id, Bytes key) {
    Lease lease = draft.leases.get(id);
    if (lease == null) {
      return LeaseCommands.missingLeaseFailure(draft, id);
    }
    long max = draft.limits.keysOnLeaseMax();
    boolean room = lease.keys().size() < max || lease.keys().contains(key);
    return room ? null : new TooManyKeysOnLease(max);
  }

  private static @Nullable Failure quotaRefusal(
      Draft draft, Put put, @Nullable KeyRecord previous) {
    long before = previous == null ? 0 : previous.weightBytes();
    long after = KeyRecord.weightBytes(put.key(), put.value(), put.contentType());
    long lease = put.lease() instanceof OwnTtl ? Lease.WEIGHT_BYTES : 0;
    long history = draft.pendingBytes() + EventLog.weightOfAppend(before);
    return draft.growthRefusal(after - before + history + lease);
  }

  private static @Nullable LeaseId leaseAfter(Draft draft, Put put, @Nullable KeyRecord previous) {
    return switch (put.lease()) {
      case Detach() -> null;
      case KeepLease() -> previous == null ? null : previous.meta().lease();
      case Attach(LeaseId lease) -> lease;
      case OwnTtl(long ttlMillis, long nonce) -> new LeaseId(draft.index, nonce);
    };
  }

  private static KeyMeta metaAfter(
      long revision, @Nullable KeyRecord previous, @Nullable LeaseId lease) {
    return previous == null
        ? new KeyMeta(revision, revision, 1, lease)
        : new KeyMeta(
            previous.meta().createRevision(), revision, previous.meta().version() + 1, lease);
  }

  private static @Nullable Failure conditionRefusal(
      KeyCondition condition, @Nullable KeyRecord record, boolean returnCurrent) {
    boolean holds =
        switch (condition) {
          case Always() -> true;
          case Absent() -> record == null;
          case Present() -> record != null;
          case RevisionIs(long revision) ->
              record != null && record.meta().modRevision() == revision;
        };
    if (holds) {
      return null;
    }
    if (record == null) {
      return ConditionFailed.NO_KEY;
    }
    return returnCurrent
        ? new ConditionFailed(record.meta(), record.value(), record.contentType())
        : new ConditionFailed(record.meta(), null, null);
  }
}
