package io.lockstep.client;

import java.time.Duration;
import java.util.Optional;

/**
 * The holder of a lock or the leader of an election, at the time of a read.
 *
 * @param owner the name that its client gave
 * @param user the user that owns its lease, if there is one
 * @param token the fencing token
 * @param leaseId the id of its lease
 * @param shared whether others may hold the lock too
 * @param heldFor the time since the grant
 * @param expiresIn the remaining time of its lease
 */
public record HolderInfo(
    String owner,
    Optional<String> user,
    long token,
    String leaseId,
    boolean shared,
    Duration heldFor,
    Duration expiresIn) {}
