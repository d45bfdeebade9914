package io.lockstep.kv.apply;

import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Failure.StaleToken;
import io.lockstep.kv.command.GuardKind;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LockGuard;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.ShardName;
import io.lockstep.kv.command.TicketId;
import io.lockstep.kv.lease.Lease;
import io.lockstep.kv.lock.Grant;
import io.lockstep.kv.lock.Lock;
import io.lockstep.kv.primitive.OncePeriods;
import io.lockstep.kv.shard.ShardGrant;
import io.lockstep.raft.bytes.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Checks the guards of writes. Each guard takes O(log n), however many holders there are. */
final class Guards {
  private Guards() {}

  /** The failure of the first guard that does not hold; null if all hold. */
  static @Nullable Failure refusal(Draft draft, List<LockGuard> guards) {
    for (LockGuard guard : guards) {
      if (!holds(draft, guard)) {
        return new StaleToken(guard.kind(), guard.name(), guard.token(), latestToken(draft, guard));
      }
    }
    return null;
  }

  static boolean holds(Draft draft, LockGuard guard) {
    draft.meter.search(guard.name());
    if (guard.kind() == GuardKind.SHARD) {
      ShardGrant grant = shardGrant(draft, guard);
      return grant != null
          && grant.token() == guard.token()
          && (guard.lease() == null || grant.lease().equals(guard.lease()));
    }
    LockName name = guard.kind().lockName(guard.name());
    LeaseId lease = guard.lease();
    if (name == null) {
      OncePeriods once = draft.latchesAndPeriods.once(guard.name());
      Bytes period = once.periodOfClaim(guard.token());
      return period != null
          && (lease == null || lease.equals(once.running().require(period).lease()));
    }
    if (lease == null) {
      return draft.rules.holds(guard, draft.locks.get(name));
    }
    Lease holder = draft.leases.get(lease);
    TicketId ticket = holder == null ? null : holder.locks().get(name);
    return ticket != null
        && draft.locks.require(name).grants().require(ticket).token() == guard.token();
  }

  /** The current grant of the shard that a guard names; null if there is none. */
  static @Nullable ShardGrant shardGrant(Draft draft, LockGuard guard) {
    return draft.shards.grant(ShardName.parse(guard.name()));
  }

  private static long latestToken(Draft draft, LockGuard guard) {
    if (guard.kind() == GuardKind.SHARD) {
      ShardGrant grant = shardGrant(draft, guard);
      return grant == null ? 0 : grant.token();
    }
    LockName name = guard.kind().lockName(guard.name());
    if (name == null) {
      Long latest = draft.latchesAndPeriods.once(guard.name()).runningTokens().lastKey();
      return latest == null ? 0 : latest;
    }
    Lock lock = draft.locks.get(name);
    Grant latest = lock == null ? null : lock.grants().latest();
    return latest == null ? 0 : latest.token();
  }
}
