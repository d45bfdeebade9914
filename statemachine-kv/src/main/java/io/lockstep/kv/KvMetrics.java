package io.lockstep.kv;

/**
 * Sizes and times for metrics.
 *
 * @param workerIds the number of leased worker ids
 * @param idleLocks the number of remembered locks without holders and waiters
 * @param nextDueMillis the next cluster time at which something expires, such as a lease; {@link
 *     Long#MAX_VALUE} if nothing does
 * @param expiryLagMillis how late the most recently expired lease was ended, in cluster time after
 *     its deadline
 */
public record KvMetrics(
    long keys,
    long leases,
    long locksHeld,
    long workerIds,
    long idleLocks,
    long waiters,
    long storedAnswers,
    long historyRevisions,
    long historyBytes,
    long nextDueMillis,
    long expiryLagMillis) {}
