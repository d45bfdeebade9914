package io.lockstep.kv.command;

import org.jspecify.annotations.Nullable;

/**
 * The metadata of a key.
 *
 * @param createRevision the revision of the put that created the key
 * @param modRevision the revision of the last put
 * @param version the number of puts since the key was created
 * @param lease the lease that the key is attached to, or null. The key is deleted when the lease
 *     ends
 */
public record KeyMeta(
    long createRevision, long modRevision, long version, @Nullable LeaseId lease) {}
