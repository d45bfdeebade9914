package io.lockstep.kv.model;

import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Compare;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Failure.StaleToken;
import io.lockstep.kv.command.GuardKind;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LockGuard;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.Operation;
import io.lockstep.kv.command.Transaction;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Contract (Fencing tokens): the guards of writes. */
final class ModelGuards {
  /** A present grant or claim. */
  record Holder(long token, LeaseId lease) {}

  private final KvModel model;

  ModelGuards(KvModel model) {
    this.model = model;
  }

  /** Null if the guard holds. */
  @Nullable Failure failure(LockGuard guard) {
    long latest = 0;
    for (Holder holder : holders(guard)) {
      if (holder.token() == guard.token()
          && (guard.lease() == null || guard.lease().equals(holder.lease()))) {
        return null;
      }
      latest = Math.max(latest, holder.token());
    }
    return new StaleToken(guard.kind(), guard.name(), guard.token(), latest);
  }

  private List<Holder> holders(LockGuard guard) {
    return switch (guard.kind()) {
      case LOCK -> holders(LockName.lock(guard.name()));
      case ELECTION -> holders(LockName.election(guard.name()));
      case SEMAPHORE -> holders(LockName.semaphore(guard.name()));
      case ONCE -> model.latchesAndPeriods.claims(guard.name());
      case SHARD -> model.shards.holders(guard.name());
    };
  }

  private List<Holder> holders(LockName name) {
    ModelLocks.Lock lock = model.locks.byName.get(name);
    return lock == null
        ? List.of()
        : lock.grants.stream().map(grant -> new Holder(grant.token(), grant.lease())).toList();
  }

  /** Below the third level, a guard can name only a lock and a token. */
  boolean isLevelTooLow(Command command) {
    return model.level < 3
        && guardsOf(command).stream()
            .anyMatch(guard -> guard.kind() != GuardKind.LOCK || guard.lease() != null);
  }

  static List<LockGuard> guardsOf(Command command) {
    return switch (command) {
      case Command.Put put -> put.guards();
      case Command.Delete delete -> delete.guards();
      case Command.DeletePrefix delete -> delete.guards();
      case Command.Add add -> add.guards();
      case Command.Renew renew -> renew.guards();
      case Command.Txn txn -> {
        List<LockGuard> all = new ArrayList<>(txn.guards());
        addGuards(txn.transaction(), all);
        yield all;
      }
      default -> List.of();
    };
  }

  private static void addGuards(Transaction transaction, List<LockGuard> all) {
    for (Compare condition : transaction.conditions()) {
      if (condition instanceof Compare.LockHeld(LockGuard guard)) {
        all.add(guard);
      }
    }
    List<Operation> steps = new ArrayList<>(transaction.then());
    if (transaction.otherwise() != null) {
      steps.addAll(transaction.otherwise());
    }
    for (Operation step : steps) {
      if (step instanceof Operation.Nested(Transaction inner)) {
        addGuards(inner, all);
      }
    }
  }
}
