package io.lockstep.kv.model;

import io.lockstep.kv.command.AuthMode;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Command.Put;
import io.lockstep.kv.command.Command.Revert;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.KeyCondition.Always;
import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.KeyRecord;
import io.lockstep.kv.command.LeaseBinding;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.Need;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Operation;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Transaction;
import io.lockstep.kv.command.Verb;
import io.lockstep.kv.watch.Event;
import io.lockstep.kv.watch.Event.KeyChange;
import io.lockstep.raft.bytes.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Contract (Writes and transactions): reverts. Compares all keys of both revisions. */
final class ModelReverts {
  private final KvModel model;

  ModelReverts(KvModel model) {
    this.model = model;
  }

  Result revert(Revert revert) {
    if (model.level < 3) {
      return new Failure.LevelTooLow(3);
    }
    for (long named : List.of(revert.toRevision(), revert.previewRevision())) {
      if (named <= model.history.compacted || named > model.revision()) {
        return new Failure.RevertOutOfHistory(named, model.history.compacted + 1, model.revision());
      }
    }
    List<Bytes> changed = writtenSince(revert.previewRevision(), revert.prefix());
    if (!changed.isEmpty()) {
      return new Failure.KeysChanged(changed.getFirst());
    }
    List<Bytes> written = writtenSince(revert.toRevision(), revert.prefix());
    if (written.size() > model.limits.keysOfRangeDeleteMax()) {
      return new Failure.RevertTooLarge(model.limits.keysOfRangeDeleteMax());
    }
    return restoreAllOrNone(written, model.history.at(revert.toRevision()).keys());
  }

  Result undo(long revision) {
    if (model.level < 4) {
      return new Failure.LevelTooLow(4);
    }
    if (revision <= model.history.compacted || revision > model.revision()) {
      return new Failure.RevertOutOfHistory(
          revision, model.history.compacted + 1, model.revision());
    }
    List<Bytes> changedSince = writtenSince(revision, Bytes.EMPTY);
    List<Bytes> written = new ArrayList<>();
    Map<Bytes, KeyRecord> target = new TreeMap<>();
    for (Event event : model.history.at(revision).events()) {
      if (event instanceof Event.OfKey change) {
        Failure forbidden = forbidden(change.key());
        if (forbidden != null) {
          return forbidden;
        }
        if (changedSince.contains(change.key())) {
          return new Failure.KeysChanged(change.key());
        }
        written.add(change.key());
        if (written.size() > model.limits.keysOfRangeDeleteMax()) {
          return new Failure.RevertTooLarge(model.limits.keysOfRangeDeleteMax());
        }
        if (change.previous() != null) {
          target.put(change.key(), change.previous());
        }
      }
    }
    return restoreAllOrNone(written, target);
  }

  private @Nullable Failure forbidden(Bytes key) {
    if (model.access.mode != AuthMode.ENFORCE) {
      return null;
    }
    Transaction read =
        new Transaction(List.of(), List.of(new Operation.Get(KeyRange.of(key), 1, false)), null);
    if (model.access.missing(model.clock.principal, new Command.Txn(read, List.of())) != null) {
      return new Failure.Forbidden(Need.on(ObjectKind.KEY, Verb.READ));
    }
    Command write = new Command.Delete(key, new Always(), List.of(), false);
    Need missing = model.access.missing(model.clock.principal, write);
    return missing == null ? null : new Failure.Forbidden(missing);
  }

  private Result restoreAllOrNone(List<Bytes> written, Map<Bytes, KeyRecord> target) {
    Map<Bytes, KeyRecord> before = new TreeMap<>(model.keys.records);
    Runnable restoreLeases = model.leases.savepoint();
    Result result = restore(written, target);
    if (result instanceof Failure) {
      model.keys.records.clear();
      model.keys.records.putAll(before);
      model.history.discardOpenEvents();
      restoreLeases.run();
    }
    return result;
  }

  private List<Bytes> writtenSince(long revision, Bytes prefix) {
    Map<Bytes, KeyRecord> then = model.history.at(revision).keys();
    TreeSet<Bytes> keys = new TreeSet<>(then.keySet());
    keys.addAll(model.keys.records.keySet());
    return keys.stream()
        .filter(key -> key.startsWith(prefix))
        .filter(key -> !Objects.equals(then.get(key), model.keys.records.get(key)))
        .toList();
  }

  private Result restore(List<Bytes> written, Map<Bytes, KeyRecord> target) {
    List<Bytes> deletes = written.stream().filter(key -> !target.containsKey(key)).toList();
    List<Put> puts = new ArrayList<>();
    long created = 0;
    long skipped = 0;
    for (KeyRecord old : written.stream().map(target::get).filter(Objects::nonNull).toList()) {
      KeyRecord now = model.keys.records.get(old.key());
      LeaseId id = old.meta().lease();
      boolean sameLease = now != null && Objects.equals(id, now.meta().lease());
      ModelLeases.Lease lease = id == null ? null : model.leases.running.get(id);
      if (id != null && !sameLease && (lease == null || lease.madeForKey)) {
        skipped++;
      } else if (!sameLease
          || !old.value().equals(now.value())
          || !old.contentType().equals(now.contentType())) {
        boolean judged = !sameLease && model.access.mode == AuthMode.ENFORCE;
        Need missing = judged ? model.access.missing(model.clock.principal, putOf(old)) : null;
        if (missing != null) {
          return new Failure.Forbidden(missing);
        }
        created += now == null ? 1 : 0;
        puts.add(putOf(old));
      }
    }
    deletes.forEach(key -> model.keys.remove(key, KeyChange.DELETE));
    for (Put put : puts) {
      if (model.keys.put(put) instanceof Failure failure) {
        return failure;
      }
    }
    return new Result.Reverted(created, puts.size() - created, deletes.size(), skipped);
  }

  private static Put putOf(KeyRecord old) {
    LeaseId id = old.meta().lease();
    LeaseBinding lease = id == null ? new LeaseBinding.Detach() : new LeaseBinding.Attach(id);
    return new Put(
        old.key(), old.value(), old.contentType(), lease, new Always(), List.of(), false);
  }
}
