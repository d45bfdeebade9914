package io.lockstep.client;

import java.util.Optional;

/**
 * A shard that this worker owns, for one run of a {@link ShardGroup.Task}. Its name is {@code
 * GROUP/NUMBER}. All shards of a worker share one lease and its deadline.
 *
 * <p>Work until {@link #stopReason} has a value:
 *
 * <pre>{@code
 * client.shards("orders", 64).run(shard -> {
 *   while (shard.stopReason().isEmpty()) {
 *     consume(shard);
 *   }
 * });
 * }</pre>
 *
 * <p>{@link #isHeld} and {@link #check} do not show a move. A shard that must move stays {@link
 * State#HELD} until its task has ended, so the task can write a last checkpoint. After the task,
 * this object is {@link State#RELEASED} or {@link State#LOST}, and its listeners get no further
 * events.
 */
public interface Shard extends Grant {
  /** The reasons for which the client interrupts a task. */
  enum StopReason {
    /** The cluster has asked the worker to release the shard. */
    MOVING,
    /** The worker is leaving the group. */
    LEAVING,
    /** The lease is in doubt or lost. Stop at once. This reason replaces the others. */
    DOUBT
  }

  /** Returns the name of the group. */
  String group();

  /** Returns the number of the shard, from 0. */
  int number();

  /**
   * Returns the number of shards in the group. Only {@link ShardGroup#resizeKeepingTasks} changes
   * it while the task runs.
   */
  int count();

  /** Returns the name of this worker. */
  String worker();

  /** Returns the reason for which the task must stop. The client sets it before the interrupt. */
  Optional<StopReason> stopReason();

  /**
   * Asks the cluster for a signed grant (a JWS), which another service can verify. The result is
   * empty if the node cannot sign.
   */
  Optional<String> signedGrant();

  /** Throws UnsupportedOperationException, because the client releases a shard after its task. */
  @Override
  void close();
}
