package io.lockstep.client;

import java.util.List;

/**
 * A lock in the list of {@link Admin#locks}.
 *
 * @param name the name
 * @param holders the 100 oldest holders
 * @param holderCount the number of all holders
 * @param waiters the number of waiters
 */
public record LockInfo(Bytes name, List<HolderInfo> holders, long holderCount, long waiters) {}
