package io.lockstep.kv.shard;

import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.map.Digest;

/**
 * The right of a worker to one shard. It ends with the worker's lease.
 *
 * @param token the revision of the grant
 * @param sinceMillis when it was granted, in cluster time
 * @param releaseByMillis the cluster time after which the release is overdue; 0 unless the worker
 *     was asked to release the shard
 */
public record ShardGrant(
    String worker, LeaseId lease, long token, long sinceMillis, long releaseByMillis) {
  public boolean isMoving() {
    return releaseByMillis > 0;
  }

  public boolean isOverdue(long clusterTimeMillis) {
    return isMoving() && clusterTimeMillis > releaseByMillis;
  }

  ShardGrant withReleaseBy(long millis) {
    return new ShardGrant(worker, lease, token, sinceMillis, millis);
  }

  long digest(int shard) {
    return new Digest(shard).add(worker).add(token).add(sinceMillis).add(releaseByMillis).value();
  }
}
