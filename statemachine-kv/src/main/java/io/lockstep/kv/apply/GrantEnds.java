package io.lockstep.kv.apply;

import io.lockstep.kv.command.Command.LockRelease;
import io.lockstep.kv.command.Command.ReleaseAfter;
import io.lockstep.kv.command.Command.RenewWithTtl;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Failure.SeparateLease;
import io.lockstep.kv.command.GrantReference;
import io.lockstep.kv.command.GrantReference.ByToken;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Result.LockReleased;
import io.lockstep.kv.command.Result.Renewed;
import io.lockstep.kv.lease.Lease;
import io.lockstep.kv.lock.Grant;
import io.lockstep.kv.lock.GrantEnd;
import io.lockstep.kv.lock.Lock;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Commands that move the end of a grant. They change the grant's lease, so they refuse a lease that
 * was created for another purpose.
 */
final class GrantEnds {
  private GrantEnds() {}

  static Result releaseAfter(Draft draft, ReleaseAfter release) {
    Grant grant = find(draft, release.name(), release.grant());
    if (grant == null) {
      // Without a grant, a plain release changes nothing and says how the grant has ended.
      return LockCommands.release(draft, new LockRelease(release.name(), release.grant()));
    }
    if (!grant.ownsLease()) {
      return new SeparateLease();
    }
    Lease lease = draft.leases.require(grant.lease());
    draft.leases = draft.leases.with(lease.releasingAt(draft.now + release.delayMillis()));
    for (LockName name : draft.tickets.locksOf(grant.ticket())) {
      JobRuns.ended(draft, name, grant, GrantEnd.RELEASED);
    }
    return new LockReleased(release.name(), grant.token());
  }

  static Result renew(Draft draft, RenewWithTtl renew) {
    Failure refusal = LeaseCommands.ttlRefusal(draft, renew.ttlMillis());
    if (refusal != null) {
      return refusal;
    }
    Grant grant = find(draft, renew.name(), renew.grant());
    if (grant != null) {
      if (!grant.ownsLease()) {
        return new SeparateLease();
      }
      Lease lease = draft.leases.require(grant.lease());
      draft.leases = draft.leases.with(lease.renewed(draft.now, renew.ttlMillis()));
    }
    return new Renewed(List.of(LockCommands.renew(draft, renew.name(), renew.grant())));
  }

  private static @Nullable Grant find(Draft draft, LockName name, GrantReference reference) {
    Lock lock = draft.locks.get(name);
    return lock == null || reference instanceof ByToken(long token) && lock.ambiguous(token)
        ? null
        : LockCommands.currentGrant(draft, lock, reference);
  }
}
