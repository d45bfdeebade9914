package io.lockstep.kv.lock;

import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LockMode;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.Permits;

/**
 * A grant and the remaining time of its lease.
 *
 * @param expiresInMillis the time until the lease expires, measured from the cluster time of the
 *     view
 * @param permits {@link Permits#NONE} except for a semaphore
 */
public record GrantView(
    LockName name,
    LockMode mode,
    String owner,
    long token,
    LeaseId lease,
    long expiresInMillis,
    Permits permits) {}
