package io.lockstep.client;

import java.util.Optional;

/**
 * An election in the list of {@link Admin#elections}.
 *
 * @param name the name
 * @param leader empty if the election is vacant
 * @param value the leader's value, if it has at most 1 KiB
 * @param candidates the number of waiting candidates
 */
public record ElectionInfo(
    Bytes name, Optional<HolderInfo> leader, Optional<Bytes> value, long candidates) {}
