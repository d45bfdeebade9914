package io.lockstep.client;

import java.time.Duration;

/**
 * The counts of one client since its creation. They include the client's own renewals.
 *
 * @param calls the calls that have ended, except those that wait for a grant or a latch
 * @param callTime the total time of these calls, with their retries
 * @param failedAttempts the attempts that got no response, or one such as 503
 * @param failedCalls the calls that the client gave up after such attempts
 * @param heldGrants the grants that the client renews now; all shards of a worker count as one
 * @param lostGrants the grants that the client found lost before the program closed them
 */
public record ClientStatistics(
    long calls,
    Duration callTime,
    long failedAttempts,
    long failedCalls,
    long heldGrants,
    long lostGrants) {}
