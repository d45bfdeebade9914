package io.lockstep.kv.command;

/**
 * A shard whose task keeps failing.
 *
 * @param reason at most {@link ShardLimits#REASON_BYTES_MAX} bytes of UTF-8
 */
public record FailedShard(ShardToken grant, String reason) {}
