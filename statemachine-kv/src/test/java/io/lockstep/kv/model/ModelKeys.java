package io.lockstep.kv.model;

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
import io.lockstep.kv.command.Failure.TooManyKeysInRange;
import io.lockstep.kv.command.Failure.TooManyKeysOnLease;
import io.lockstep.kv.command.Failure.ValueTooLarge;
import io.lockstep.kv.command.KeyCondition;
import io.lockstep.kv.command.KeyCondition.Absent;
import io.lockstep.kv.command.KeyCondition.Always;
import io.lockstep.kv.command.KeyCondition.Present;
import io.lockstep.kv.command.KeyCondition.RevisionIs;
import io.lockstep.kv.command.KeyMeta;
import io.lockstep.kv.command.KeyRecord;
import io.lockstep.kv.command.LeaseBinding.Attach;
import io.lockstep.kv.command.LeaseBinding.Detach;
import io.lockstep.kv.command.LeaseBinding.KeepLease;
import io.lockstep.kv.command.LeaseBinding.OwnTtl;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LockGuard;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Result.Added;
import io.lockstep.kv.command.Result.KeyPut;
import io.lockstep.kv.command.Result.KeysDeleted;
import io.lockstep.kv.command.Result.TtlKeyPut;
import io.lockstep.kv.watch.Event.KeyChange;
import io.lockstep.raft.bytes.Bytes;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Contract (Writes and transactions): keys and their conditions. */
public final class ModelKeys {
  public final TreeMap<Bytes, KeyRecord> records = new TreeMap<>();
  private final KvModel model;

  ModelKeys(KvModel model) {
    this.model = model;
  }

  Result put(Put put) {
    KeyRecord before = records.get(put.key());
    if (!keyAllowed(put.key())) {
      return new KeyLengthInvalid(keyBytesMax());
    }
    if (put.value().length() > model.limits.valueBytesMax()) {
      return new ValueTooLarge(model.limits.valueBytesMax());
    }
    Failure failure = firstFailure(put.guards(), put.condition(), before, put.returnCurrent());
    if (failure != null) {
      return failure;
    }
    if (put.lease() instanceof KeepLease && before == null && model.level >= 2) {
      return new NoLeaseToKeep();
    }
    LeaseId lease = null;
    if (put.lease() instanceof KeepLease && before != null) {
      lease = before.meta().lease();
    }
    if (put.lease() instanceof Attach(LeaseId existing)) {
      if (!model.leases.running.containsKey(existing)) {
        return model.leases.missingLeaseFailure(existing);
      }
      List<Bytes> attached = keysOn(existing);
      boolean isNew = !attached.contains(put.key());
      if (isNew && attached.size() >= model.limits.keysOnLeaseMax()) {
        return new TooManyKeysOnLease(model.limits.keysOnLeaseMax());
      }
      lease = existing;
    }
    boolean hasTtl = put.lease() instanceof OwnTtl;
    if (put.lease() instanceof OwnTtl(long ttl, long nonce)) {
      lease = new LeaseId(model.index, nonce);
      if (model.leases.running.containsKey(lease)) {
        return new MalformedCommand("two leases of one id");
      }
      if (!model.leases.ttlAllowed(ttl)) {
        return model.leases.ttlFailure();
      }
    }
    long weightBefore = before == null ? 0 : weight(before);
    long weightAfter =
        220L + put.key().length() + put.value().length() + put.contentType().length();
    long growth = weightAfter - weightBefore + 1300 + weightBefore + model.history.openWeight();
    growth += hasTtl ? 400 : 0;
    Failure refusal = model.quotaRefusal(growth);
    if (refusal != null) {
      return refusal;
    }
    long revision = model.history.next();
    KeyMeta meta =
        before == null
            ? new KeyMeta(revision, revision, 1, lease)
            : new KeyMeta(
                before.meta().createRevision(), revision, before.meta().version() + 1, lease);
    KeyRecord after = new KeyRecord(put.key(), put.value(), put.contentType(), meta);
    if (put.lease() instanceof OwnTtl(long ttl, long nonce)) {
      model.leases.startForKey(lease, ttl);
    }
    records.put(put.key(), after);
    if (before != null) {
      model.leases.endIfUnused(before.meta().lease());
    }
    model.history.key(KeyChange.PUT, put.key(), after, before);
    return put.lease() instanceof OwnTtl(long ttl, long nonce)
        ? new TtlKeyPut(meta, before == null, ttl, ttl)
        : new KeyPut(meta, before == null);
  }

  /** An addition outside a transaction gives a counter its ttl even if it is refused. */
  Result addAlone(Add add) {
    KeyRecord before = records.get(add.key());
    Result result = add(add);
    if (result instanceof Failure.OutOfBounds refused && getsTtl(add, before)) {
      Put put =
          new Put(
              add.key(),
              before.value(),
              before.contentType(),
              add.ttl(),
              new Always(),
              List.of(),
              false);
      if (!(put(put) instanceof Failure)) {
        return new Failure.OutOfBounds(
            refused.value(), refused.sum(), refused.bound(), add.ttl().ttlMillis());
      }
    }
    return result;
  }

  private boolean getsTtl(Add add, KeyRecord before) {
    return model.level >= 11
        && add.ttl() != null
        && before != null
        && before.meta().lease() == null;
  }

  private long window(Add add, KeyRecord before) {
    return model.level < 11 || add.ttl() == null || before == null || before.meta().lease() == null
        ? 0
        : Math.max(1, model.leases.get(before.meta().lease()).deadline - model.now);
  }

  /** A counter is a key whose value is a decimal number. */
  Result add(Add add) {
    KeyRecord before = records.get(add.key());
    if (!keyAllowed(add.key())) {
      return new KeyLengthInvalid(keyBytesMax());
    }
    Failure failure = firstFailure(add.guards(), add.condition(), before, add.returnCurrent());
    if (failure != null) {
      return failure;
    }
    if (add.ttl() != null && !model.leases.ttlAllowed(add.ttl().ttlMillis())) {
      return model.leases.ttlFailure();
    }
    String text = number(before, model.level >= 10);
    if (text == null) {
      return new NotANumber();
    }
    BigInteger sum = new BigInteger(text).add(BigInteger.valueOf(add.delta()));
    if (!fits(sum)) {
      return new CounterOverflow(Long.parseLong(text));
    }
    if (sum.longValue() < add.bounds().min()) {
      return new Failure.OutOfBounds(
          Long.parseLong(text), sum.longValue(), add.bounds().min(), window(add, before));
    }
    if (sum.longValue() > add.bounds().max()) {
      return new Failure.OutOfBounds(
          Long.parseLong(text), sum.longValue(), add.bounds().max(), window(add, before));
    }
    String type = before == null ? "text/plain; charset=utf-8" : before.contentType();
    Bytes value = Bytes.utf8(sum.toString());
    Result result =
        put(
            new Put(
                add.key(),
                value,
                type,
                before != null && !getsTtl(add, before)
                    ? new KeepLease()
                    : add.ttl() != null ? add.ttl() : new Detach(),
                new Always(),
                List.of(),
                false));
    return result instanceof Failure
        ? result
        : new Added(records.get(add.key()).meta(), sum.longValueExact(), before == null);
  }

  /** The number of a counter, as text; null if the key has another value. */
  static @Nullable String number(@Nullable KeyRecord record, boolean allowsBlanks) {
    String text = record == null ? "0" : record.value().utf8();
    if (allowsBlanks && text.length() <= 64) {
      text = text.replaceAll("\\A[ \t\r\n]+|[ \t\r\n]+\\z", "");
    }
    return text.matches("0|-?[1-9][0-9]{0,18}") && fits(new BigInteger(text)) ? text : null;
  }

  private static boolean fits(BigInteger number) {
    return number.bitLength() < 64;
  }

  Result delete(Delete delete) {
    if (!keyAllowed(delete.key())) {
      return new KeyLengthInvalid(keyBytesMax());
    }
    KeyRecord before = records.get(delete.key());
    Failure failure =
        firstFailure(delete.guards(), delete.condition(), before, delete.returnCurrent());
    if (failure != null) {
      return failure;
    }
    if (before == null) {
      return new KeyNotFound();
    }
    remove(delete.key(), KeyChange.DELETE);
    return new KeysDeleted(1, false);
  }

  Result deletePrefix(DeletePrefix delete) {
    if (delete.prefix().length() > keyBytesMax()) {
      return new KeyLengthInvalid(keyBytesMax());
    }
    Failure failure = firstFailure(delete.guards(), new Always(), null, false);
    if (failure != null) {
      return failure;
    }
    List<Bytes> matching =
        new ArrayList<>(
            records.keySet().stream().filter(key -> key.startsWith(delete.prefix())).toList());
    long max = model.limits.keysOfRangeDeleteMax();
    if (delete.limit() == 0 && matching.size() > max) {
      return new TooManyKeysInRange(matching.size(), max);
    }
    long limit = delete.limit() == 0 ? max : Math.min(max, delete.limit());
    long deleted = 0;
    while (deleted < limit && !matching.isEmpty()) {
      remove(matching.removeFirst(), KeyChange.DELETE);
      deleted++;
    }
    return new KeysDeleted(deleted, !matching.isEmpty());
  }

  void remove(Bytes key, KeyChange change) {
    KeyRecord before = records.remove(key);
    model.leases.endIfUnused(before.meta().lease());
    model.history.key(change, key, null, before);
  }

  /** The keys attached to a lease, in order. */
  public List<Bytes> keysOn(LeaseId lease) {
    List<Bytes> keys = new ArrayList<>();
    for (KeyRecord record : records.values()) {
      if (lease.equals(record.meta().lease())) {
        keys.add(record.key());
      }
    }
    return keys;
  }

  private int keyBytesMax() {
    return model.level >= 4 ? 8_192 : 1_024;
  }

  private boolean keyAllowed(Bytes key) {
    return key.length() >= 1 && key.length() <= keyBytesMax();
  }

  /** Names are 1 to 1,024 bytes long. */
  static boolean lengthAllowed(Bytes name) {
    return name.length() >= 1 && name.length() <= 1_024;
  }

  @Nullable Failure firstFailure(
      List<LockGuard> guards,
      KeyCondition condition,
      @Nullable KeyRecord record,
      boolean withValue) {
    for (LockGuard guard : guards) {
      Failure stale = model.guards.failure(guard);
      if (stale != null) {
        return stale;
      }
    }
    boolean holds =
        switch (condition) {
          case Always always -> true;
          case Absent absent -> record == null;
          case Present present -> record != null;
          case RevisionIs wanted ->
              record != null && record.meta().modRevision() == wanted.revision();
        };
    if (holds) {
      return null;
    }
    return record == null
        ? new ConditionFailed(null, null, null)
        : new ConditionFailed(
            record.meta(),
            withValue ? record.value() : null,
            withValue ? record.contentType() : null);
  }

  static long weight(KeyRecord record) {
    return 220L + record.key().length() + record.value().length() + record.contentType().length();
  }

  long weight() {
    return records.values().stream().mapToLong(ModelKeys::weight).sum();
  }
}
