package io.lockstep.kv.command;

/** A shard of a group, and the token of its grant. */
public record ShardToken(int shard, long token) {}
