package io.lockstep.client;

/**
 * The summary of a group of shards.
 *
 * @param name the name of the group
 * @param count the number of shards
 * @param workerCount the number of workers
 * @param owned the shards with an owner, including the moving ones
 * @param moving the shards that their owner must release, including the overdue ones
 * @param overdue the shards that have been moving for longer than their owner's ttl
 * @param reserved the shards that wait for a worker in its grace time
 * @param unowned the shards with neither an owner nor a reservation
 * @param balanced whether the group has a worker, no move or reservation is open or pending, and no
 *     shard is failing or given back
 */
public record ShardGroupInfo(
    Bytes name,
    int count,
    int workerCount,
    int owned,
    int moving,
    int overdue,
    int reserved,
    int unowned,
    boolean balanced) {}
