package io.lockstep.kv.model;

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
import java.util.function.Supplier;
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

  Result undo(Command.Undo undo) {
    long revision = undo.revision();
    int level = undo.isStep() ? 5 : 4;
    if (model.level < level) {
      return new Failure.LevelTooLow(level);
    }
    if (revision <= model.history.compacted || revision > model.revision()) {
      return new Failure.RevertOutOfHistory(
          revision, model.history.compacted + 1, model.revision());
    }
    List<Bytes> changedSince = writtenSince(revision, Bytes.EMPTY);
    if (undo.isStep()) {
      return step(undo, changedSince);
    }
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

  private Result step(Command.Undo undo, List<Bytes> changedSince) {
    List<Event> events = model.history.at(undo.revision()).events();
    List<Bytes> written = new ArrayList<>();
    Map<Bytes, KeyRecord> target = new TreeMap<>();
    int next = 0;
    int keys = 0;
    int skipped = 0;
    for (int i = undo.from(); i < events.size() && next == 0; i++) {
      if (!(events.get(i) instanceof Event.OfKey change)) {
        continue;
      }
      KeyRecord old = change.previous();
      if (++keys > model.limits.keysOfRangeDeleteMax()) {
        next = i;
      } else if (forbidden(change.key()) != null) {
        return forbidden(change.key());
      } else if (changedSince.contains(change.key())) {
        skipped += hasSameContent(old, model.keys.records.get(change.key())) ? 0 : 1;
      } else {
        written.add(change.key());
        if (old != null) {
          target.put(change.key(), old);
        }
      }
    }
    Result.Reverted rest = new Result.Reverted(0, 0, 0, skipped, next);
    return allOrNone(() ->
        switch (restore(written, target)) {
          case Result.Reverted done -> endStep(undo, done.plus(rest).withNext(rest.next()));
          case Result refused -> refused;
        });
  }

  private Result endStep(Command.Undo undo, Result.Reverted done) {
    Failure refusal = done.next() == 0 ? null : refusalToKeep(undo.revision());
    return refusal == null ? done : refusal;
  }

  /** The next step needs the revision, so the quota must have room for it. */
  @Nullable Failure refusalToKeep(long revision) {
    long needed = model.usedBytes() + model.history.openWeight() + 8_192;
    for (long older = model.history.compacted + 1; older < revision; older++) {
      needed -= model.history.weightOf(older);
    }
    long quota = model.limits.quotaBytes();
    return quota > 0 && needed > quota ? new Failure.QuotaExceeded(needed, quota) : null;
  }

  private static boolean hasSameContent(@Nullable KeyRecord one, @Nullable KeyRecord other) {
    return one == null || other == null
        ? one == null && other == null
        : putOf(one).equals(putOf(other));
  }

  private @Nullable Failure forbidden(Bytes key) {
    if (!model.access.isEnforcedFor(model.clock.principal)) {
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
    return allOrNone(() -> restore(written, target));
  }

  private Result allOrNone(Supplier<Result> changes) {
    Map<Bytes, KeyRecord> before = new TreeMap<>(model.keys.records);
    Runnable restoreLeases = model.leases.savepoint();
    Result result = changes.get();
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
        boolean judged = !sameLease && model.access.isEnforcedFor(model.clock.principal);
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
