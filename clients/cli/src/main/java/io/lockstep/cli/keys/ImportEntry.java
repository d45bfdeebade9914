package io.lockstep.cli.keys;

import io.lockstep.client.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * A key in a file to import.
 *
 * @param contentType null if the cluster chooses it from the value
 * @param leased whether the key had a lease
 */
record ImportEntry(Bytes key, Bytes value, @Nullable String contentType, boolean leased) {}
