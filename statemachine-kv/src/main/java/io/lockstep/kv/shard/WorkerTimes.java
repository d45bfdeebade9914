package io.lockstep.kv.shard;

/**
 * The times that limit the grace of a worker and delay its shards.
 *
 * @param usedGraceMillis the grace that earlier absences have used; above the grace in a crash loop
 * @param stableMillis the cluster time from which the lease has lived long enough to renew the
 *     grace
 * @param delayEndMillis the cluster time at which the rebalance delay ends
 */
public record WorkerTimes(long usedGraceMillis, long stableMillis, long delayEndMillis) {
  /** The times of a worker that has joined below the fifth level. */
  public static final WorkerTimes NONE = new WorkerTimes(0, 0, 0);
}
