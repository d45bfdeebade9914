/**
 * The TCP connections to the other members. They carry checksummed frames, and a handshake admits
 * only members of the same cluster. {@code docs/internals/wire-format.md} is the reference.
 */
@NullMarked
package io.lockstep.raft.peer;

import org.jspecify.annotations.NullMarked;
