package io.lockstep.raft;

/**
 * A link to another member on which messages wait behind other data.
 *
 * @param bytesPerSecond the rate at which the link carries this node's messages
 * @param delayMillis how much longer a round trip takes than on the idle link
 */
public record FullLink(NodeId to, long bytesPerSecond, long delayMillis) {}
