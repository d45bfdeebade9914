package io.lockstep.client;

import java.time.Duration;
import java.util.Map;

/**
 * A lease in the list of {@link Admin#leases}.
 *
 * @param id the id
 * @param ttl the time that each renewal gives
 * @param expiresIn the remaining time
 * @param keyCount the number of keys that end with the lease
 * @param labels the labels
 */
public record LeaseInfo(
    String id, Duration ttl, Duration expiresIn, long keyCount, Map<String, String> labels) {}
