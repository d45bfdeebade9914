package io.lockstep.kv.random;

import io.lockstep.kv.command.GuardKind;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LockGuard;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Result.LockGranted;
import io.lockstep.kv.command.Result.PeriodClaimed;
import io.lockstep.raft.bytes.Bytes;
import java.util.EnumSet;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Generates guards of the third level, with and without a lease. Most name a recent grant or claim.
 */
final class GuardGenerator {
  private static final List<GuardKind> KINDS =
      List.copyOf(EnumSet.range(GuardKind.LOCK, GuardKind.ONCE));

  private final SplittableRandom random;
  private final Remembered<LockGuard> granted;

  GuardGenerator(SplittableRandom random) {
    this.random = random;
    granted = new Remembered<>(random);
    granted.add(new LockGuard(GuardKind.ONCE, Bytes.utf8("once-0"), 1, new LeaseId(1, 1)));
  }

  void learn(Result result) {
    if (result instanceof LockGranted grant) {
      GuardKind kind = GuardKind.valueOf(grant.name().kind().name());
      granted.add(new LockGuard(kind, grant.name().text(), grant.token(), grant.lease()));
    } else if (result instanceof PeriodClaimed claim) {
      // The result has no name. Most claims use this one.
      granted.add(
          new LockGuard(GuardKind.ONCE, Bytes.utf8("once-0"), claim.token(), claim.lease()));
    }
  }

  /** True in one of {@code times} calls. */
  boolean oneIn(int times) {
    return random.nextInt(times) == 0;
  }

  LockGuard next() {
    LockGuard guard = granted.recent();
    return new LockGuard(
        oneIn(10) ? KINDS.get(random.nextInt(KINDS.size())) : guard.kind(),
        guard.name(),
        oneIn(10) ? granted.any().token() : guard.token(),
        oneIn(2) ? null : oneIn(5) ? granted.any().lease() : guard.lease());
  }
}
