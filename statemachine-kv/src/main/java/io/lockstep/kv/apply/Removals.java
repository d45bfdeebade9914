package io.lockstep.kv.apply;

import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.GrantReference;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.Operation;
import io.lockstep.kv.command.QuotaExemption;
import io.lockstep.kv.key.KeySpace;
import io.lockstep.kv.lease.Lease;
import io.lockstep.kv.lock.Lock;
import io.lockstep.kv.primitive.LatchOnceTable;
import io.lockstep.kv.shard.ShardGrant;
import io.lockstep.kv.shard.ShardGroup;
import io.lockstep.kv.shard.ShardWorker;
import io.lockstep.raft.bytes.Bytes;
import java.util.Objects;

/** Tells whether the target of a release or a delete exists, without executing the command. */
public final class Removals {
  private Removals() {}

  /** Ignores conditions and guards. Takes one search for each name or range in the command. */
  public static boolean hasTarget(State state, Command command) {
    return hasKeys(state.keys(), command)
        || hasGrant(state, command)
        || hasObject(state, command)
        || command instanceof Command.OfShards shards && hasTargetInGroup(state, shards);
  }

  private static boolean hasTargetInGroup(State state, Command.OfShards command) {
    ShardGroup group = state.shards().groups().get(command.group());
    return group != null
        && switch (command) {
          case Command.ReleaseShards release ->
              release.shards().stream()
                  .anyMatch(
                      shard -> {
                        ShardGrant grant = group.grant(shard, release.lease());
                        return grant != null && grant.isMoving();
                      });
          case Command.RemoveWorker remove -> {
            ShardWorker worker = group.workers().get(remove.worker());
            yield worker != null && !worker.removed();
          }
          case Command.DeleteGroup _ -> true;
          case Command.JoinGroup _, Command.ResizeGroup _ -> false;
        };
  }

  private static boolean hasKeys(KeySpace keys, Command command) {
    return command instanceof Command.Delete delete && keys.get(delete.key()) != null
        || command instanceof Command.DeletePrefix range && keys.count(range.prefix()) > 0
        || command instanceof Command.Txn txn
            && QuotaExemption.operationsOf(txn.transaction())
                .anyMatch(
                    step -> step instanceof Operation.Delete part && keys.count(part.range()) > 0);
  }

  private static boolean hasGrant(State state, Command command) {
    if (command instanceof Command.LockForce force) {
      Lock lock = state.locks().get(force.name());
      return lock != null
          && (force.token() == 0
              ? !lock.idle()
              : lock.grants().firstByToken(force.token()) != null);
    }
    return command instanceof Command.LockRelease release
            && isHeld(state, release.name(), release.grant())
        || command instanceof Command.ReleaseAfter later
            && isHeld(state, later.name(), later.grant())
        || command instanceof Command.Transfer transfer
            && isHeld(state, transfer.name(), transfer.claim())
        || command instanceof Command.CancelWait cancel
            && state.tickets().lockOf(cancel.ticket()) != null;
  }

  private static boolean isHeld(State state, LockName name, GrantReference reference) {
    return switch (reference) {
      case GrantReference.ByToken(long token) -> {
        Lock lock = state.locks().get(name);
        yield lock != null && lock.grants().firstByToken(token) != null;
      }
      case GrantReference.ByLease(LeaseId id) -> {
        Lease lease = state.leases().get(id);
        yield lease != null && lease.locks().contains(name);
      }
    };
  }

  private static boolean hasObject(State state, Command command) {
    LatchOnceTable table = state.latchesAndPeriods();
    return command instanceof Command.LeaseRevoke(LeaseId lease)
            && state.leases().get(lease) != null
        || command instanceof Command.FinishOnce finish
            && table.once(finish.name()).periodOfClaim(finish.token()) != null
        || command instanceof Command.RemoveOnce once && !table.once(once.name()).done().isEmpty()
        || command instanceof Command.RemoveLatch latch && table.latch(latch.name()) != null
        || command instanceof Command.RemovePool(Bytes pool)
            && Objects.equals(pool, state.workers().pools(pool).nextKey());
  }
}
