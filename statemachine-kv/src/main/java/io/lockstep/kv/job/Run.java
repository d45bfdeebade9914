package io.lockstep.kv.job;

import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.RunResult;
import io.lockstep.kv.map.Digest;
import io.lockstep.raft.bytes.Bytes;

/**
 * One grant of a job. Its times are those of the leader's wall clock.
 *
 * @param period empty for a lock
 * @param refused the starts that the cluster has refused while it ran
 */
public record Run(
    LeaseId lease,
    long token,
    Bytes owner,
    Bytes period,
    long startMillis,
    long endMillis,
    RunResult result,
    long refused) {
  public static Run started(LeaseId lease, long token, String owner, Bytes period, long now) {
    return new Run(lease, token, Bytes.utf8(owner), period, now, now, RunResult.RUNNING, 0);
  }

  public boolean isRunning() {
    return result.kind() == RunResult.Kind.RUNNING;
  }

  public long durationMillis(long now) {
    return Math.max(0, (isRunning() ? now : endMillis) - startMillis);
  }

  Run ended(RunResult end, long now) {
    return new Run(lease, token, owner, period, startMillis, now, end, refused);
  }

  Run withRefusal() {
    return new Run(lease, token, owner, period, startMillis, endMillis, result, refused + 1);
  }

  void addTo(Digest digest) {
    result
        .addTo(digest)
        .addNullable(lease)
        .add(token)
        .add(owner)
        .add(period)
        .add(startMillis)
        .add(endMillis)
        .add(refused);
  }
}
