package io.lockstep.kv;

import io.lockstep.kv.command.AppliedResult;
import io.lockstep.raft.bytes.Bytes;

/**
 * An applied request that the state still remembers by its idempotency key.
 *
 * @param fingerprint the digests of the request's content
 * @param ageMillis the cluster time that has passed since the request was applied
 * @param answer the answer that a retry gets now
 */
public record KnownRequest(Bytes fingerprint, long ageMillis, AppliedResult answer) {}
