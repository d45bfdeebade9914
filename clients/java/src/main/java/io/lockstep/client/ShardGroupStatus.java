package io.lockstep.client;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * The state of a group of shards.
 *
 * @param summary the counts
 * @param workers the workers
 * @param shards the shards by number, including those above a lowered count that still have an
 *     owner
 */
public record ShardGroupStatus(
    ShardGroupInfo summary, List<Worker> workers, List<Assignment> shards) {
  /** Copies the lists. */
  public ShardGroupStatus {
    workers = List.copyOf(workers);
    shards = List.copyOf(shards);
  }

  /** The states of a worker. */
  public enum WorkerState {
    /** It has a lease and takes shards. */
    ACTIVE,
    /** Its lease has ended, and its grace time runs. */
    AWAY,
    /** An operator has removed it, and its lease has not ended yet. */
    REMOVED
  }

  /** The states of a shard. */
  public enum ShardState {
    /** A worker owns it. */
    OWNED,
    /** Its owner must release it. */
    MOVING,
    /** It has been moving for longer than its owner's ttl. */
    OVERDUE,
    /** It waits for a worker that is away. */
    RESERVED,
    /** It has neither an owner nor a reservation. */
    UNOWNED
  }

  /**
   * One worker.
   *
   * @param name its name
   * @param state its state
   * @param leaseId its lease; empty while it is away
   * @param user the user that joined, if the cluster has users
   * @param weight its relative share
   * @param max the most shards that it takes
   * @param grace its grace time
   * @param expiresIn the rest of its lease, or of its grace time while it is away
   * @param target the number of its shards in a balanced group
   * @param owned its shards, including the moving ones
   * @param moving the shards that it must release, including the overdue ones
   * @param overdue the shards that have been moving for longer than its ttl
   * @param reserved the shards that wait for its return
   */
  public record Worker(
      String name,
      WorkerState state,
      Optional<String> leaseId,
      Optional<String> user,
      int weight,
      OptionalInt max,
      Duration grace,
      Duration expiresIn,
      int target,
      int owned,
      int moving,
      int overdue,
      int reserved) {}

  /**
   * One shard.
   *
   * @param number its number
   * @param state its state
   * @param worker its owner, or the worker for which it is reserved
   * @param token the fencing token; 0 without an owner
   * @param heldFor the age of the grant; zero without an owner
   */
  public record Assignment(
      int number, ShardState state, Optional<String> worker, long token, Duration heldFor) {}
}
